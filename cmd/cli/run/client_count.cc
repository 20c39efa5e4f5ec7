#include "cmd/cli/run/client_count.h"

#include <algorithm>

#include <fmt/core.h>
#include <fnmatch.h>

#include "cmd/broker/api/own_clients.h"
#include "cmd/broker/testing/intercept/report/software_guess.h"
#include "cmd/broker/testing/intercept/report/verdict.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace cli {
namespace {

// The clients behind the records() of the JVM's fixtures (packaging/jvm/core/io/odradek/Clients.java).
constexpr std::string_view kJvmFixtureClients = "odradek-fixture-*";

std::string number_of(size_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

bool has_used_records_or_group(const api::report::Client& client) {
  return std::ranges::any_of(client.requests, [](const auto& entry) {
    return api::report::uses_records_or_group(entry.first.api);
  });
}

bool may_be_spared(const std::string& pattern, const api::report::ClientKey& key,
                   const api::report::Client& client) {
  const auto matches = [&pattern](const std::string& id) {
    return ::fnmatch(pattern.c_str(), id.c_str(), 0) == 0;
  };
  const std::set<std::string>& ids = client.ids.all();
  if (key.id_pattern == api::report::kOthers || std::ranges::any_of(ids, matches)) return true;
  if (ids.size() < api::report::IdSample::kSizeMax) return false;
  // Of the ids beyond the sample, only the beginning is known.
  const std::string wanted = pattern.substr(0, pattern.find_first_of("*?[\\"));
  const std::string known = key.id_pattern.substr(0, key.id_pattern.find('*'));
  return wanted.starts_with(known) || known.starts_with(wanted);
}

}  // namespace

api::report::Report merge_for_run(const std::vector<api::report::Report>& parts,
                                  const cluster::config::Release* release) {
  std::vector<api::report::Report> relabelled;
  for (const api::report::Report& part : parts) {
    api::report::Report& copy = relabelled.emplace_back();
    copy.release = release;
    copy.brokers = part.brokers;
    for (const auto& [key, client] : part.clients())
      copy.merge(copy.key_for(key, part.release_of(key)), client);
  }
  api::report::Report merged = api::report::merge_reports(relabelled);
  merged.release = release;
  return merged;
}

api::report::Report without_own_commands(const api::report::Report& journal) {
  api::report::Report report;
  report.merge_brokers(journal);
  for (const auto& [key, client] : journal.clients()) {
    if (!api::is_own_command(key.id_pattern)) report.merge(key, client);
  }
  return report;
}

ClientCount count_clients(const api::report::Report& report) {
  ClientCount count;
  for (const auto& [key, client] : report.clients()) {
    if (report.release != nullptr && api::is_own_command(key.id_pattern)) continue;
    if (!has_worked(client) && !client.was_served) {
      ++count.idle;
    } else if (report.release != nullptr && key.other_release) {
      ++count.of_other_releases;
      if (*key.other_release == nullptr) ++count.without_emulation;
      count.other_releases.insert(api::report::describe_emulation(*key.other_release));
    } else if (key.id_pattern == kJvmFixtureClients) {
      continue;
    } else if (client.was_served) {
      ++count.tested;
    } else {
      ++(has_used_records_or_group(client) ? count.unserved : count.administering);
    }
  }
  return count;
}

std::string_view result_of_passed_command(const ClientCount& count) {
  if (count.missing_brokers > 0) return kNotCounted;
  if (count.tested > 0) return count.without_emulation > 0 ? kPartlyTested : kPassed;
  const bool has_only_administered =
      count.administering > 0 && count.unserved == 0 && count.of_other_releases == 0;
  return has_only_administered ? kOnlyAdministered : kNotTested;
}

std::vector<std::string> describe_uncounted(const ClientCount& count) {
  std::vector<std::string> sentences;
  if (count.tested == 0 && count.unserved > 0) {
    sentences.push_back(fmt::format(
        "{} sent such requests, but got only errors or no response; --report shows the errors.",
        number_of(count.unserved, "client")));
  }
  if (count.tested == 0 && count.administering > 0) {
    sentences.push_back(fmt::format("{} only administered, as a step does that creates topics.",
                                    number_of(count.administering, "client")));
  }
  if (count.tested == 0 && count.idle > 0) {
    sentences.push_back(
        fmt::format("{} only connected or fetched metadata, as a readiness probe does.",
                    number_of(count.idle, "client")));
  }
  if (count.of_other_releases > 0) {
    const std::vector<std::string> others(count.other_releases.begin(), count.other_releases.end());
    sentences.push_back(fmt::format("The count leaves out {} of brokers that ran {}.",
                                    number_of(count.of_other_releases, "client"),
                                    wire::join(others, " or ")));
  }
  if (count.missing_brokers > 0) {
    sentences.push_back(fmt::format(
        "The clients of {} are not known: a fixture in a container was not closed, or the disk "
        "of $TMPDIR is full.",
        number_of(count.missing_brokers, "broker")));
  }
  return sentences;
}

std::vector<std::string> describe_unmatched_spares(const api::report::Report& report,
                                                   const std::vector<std::string>& patterns) {
  constexpr size_t kNamesMax = 10;
  std::set<std::string> ids;
  for (const auto& [key, client] : report.clients()) {
    if (!api::is_own_command(key.id_pattern)) ids.insert(wire::log::printable(key.id_pattern));
  }
  // A run without clients says that by itself.
  if (ids.empty()) return {};
  std::vector<std::string> names(ids.begin(), ids.end());
  if (names.size() > kNamesMax) {
    names.resize(kNamesMax);
    names.push_back(fmt::format("and {} more", ids.size() - kNamesMax));
  }
  std::vector<std::string> sentences;
  for (const std::string& pattern : patterns) {
    const auto is_spared = [&pattern](const auto& row) {
      return may_be_spared(pattern, row.first, row.second);
    };
    if (std::ranges::any_of(report.clients(), is_spared)) continue;
    sentences.push_back(fmt::format(
        "--chaos-spare \"{}\" has matched no client of this round, whose client ids are: {}",
        wire::log::printable(pattern), wire::join(names, ", ")));
  }
  return sentences;
}

}  // namespace cli
