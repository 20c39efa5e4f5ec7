#include "cmd/cli/run/client_count.h"

#include <fmt/core.h>

#include "cmd/broker/testing/intercept/report/software_guess.h"
#include "cmd/broker/testing/intercept/report/verdict.h"
#include "wire/base/text.h"

namespace cli {
namespace {

std::string number_of(size_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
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

ClientCount count_clients(const api::report::Report& report) {
  ClientCount count;
  for (const auto& [key, client] : report.clients()) {
    if (!has_worked(client)) {
      ++count.idle;
    } else if (report.release == nullptr || !key.other_release) {
      ++count.tested;
    } else {
      ++count.of_other_releases;
      if (*key.other_release == nullptr) ++count.without_emulation;
      count.other_releases.insert(api::report::describe_emulation(*key.other_release));
    }
  }
  return count;
}

std::vector<std::string> describe_uncounted(const ClientCount& count) {
  std::vector<std::string> sentences;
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

}  // namespace cli
