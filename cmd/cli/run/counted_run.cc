#include "cmd/cli/run/counted_run.h"

#include <cstdio>
#include <utility>
#include <vector>

#include <fmt/core.h>

#include "cmd/broker/testing/intercept/report/report_file.h"
#include "cmd/broker/testing/intercept/report/report_journal.h"
#include "cmd/cli/broker/enclosing_run.h"
#include "cmd/cli/run/client_count.h"
#include "cmd/cli/run/run_folder.h"
#include "cmd/cli/surface.h"
#include "cmd/cli/terminal/print.h"
#include "storage/fs/posix_file_system.h"
#include "wire/base/text.h"

namespace cli {
namespace {

bool needs_findings(const RunOptions& options) {
  return options.wants_findings || options.cluster.broker.report.is_wanted();
}

bool needs_clients(const RunOptions& options) {
  return options.requires_clients || needs_findings(options);
}

CountedOutcome without_count(const RunOutcome& ended, const RunOptions& options,
                             const wire::Error& why) {
  print_error("odradek run: the clients were not counted: {}\n", why.detail);
  if (ended.exit_code != kDone) return {ended.exit_code, ended.result};
  return {needs_clients(options) ? kFailed : kDone, std::string(kNotCounted)};
}

std::string describe_no_client(const cluster::config::Release* release) {
  constexpr const char* kWhy = "has served a produce, fetch or group request";
  if (release == nullptr) return fmt::format("Nothing was tested: no broker of this run {}.", kWhy);
  return fmt::format("Apache Kafka {} was not tested: no broker that acts as it {}.", release->name,
                     kWhy);
}

wire::Status write_report_of_run(const ReportOptions& options, const RunFolder& folder,
                                 RunJournals journals, const ClientCount& count,
                                 const cluster::config::Release* release,
                                 const api::report::Findings& findings) {
  auto own = read_saved_report(folder.path());
  if (!own.ok()) return own.error();
  journals.with_all_requests.push_back(*std::move(own));
  api::report::Report report =
      without_own_commands(merge_for_run(journals.with_all_requests, release));
  report.is_partial =
      count.missing_brokers > 0 || (count.tested == 0 && count.of_other_releases > 0);
  report.notes = describe_uncounted(count);
  report.findings = findings;
  if (count.tested == 0) {
    report.notes.insert(report.notes.begin(), describe_no_client(release) +
                                                  " `odradek run --help` has the usual causes.");
  }
  report.notes.emplace_back(
      "The report covers the brokers of the run, and those that its command has started, such as "
      "the brokers of fixtures. It does not cover a broker that was started elsewhere.");
  return write_report(options, report);
}

// Prints at most one line.
CountedOutcome judge_run(const RunOutcome& ended, const ClientCount& count,
                         const RunOptions& options) {
  CountedOutcome outcome{ended.exit_code, ended.result, count.tested};
  std::vector<std::string> sentences = describe_uncounted(count);
  // A command that has failed claims nothing, and its own output says why.
  if (ended.result != kPassed && count.tested == 0) return outcome;
  if (ended.result == kPassed) outcome.result = result_of_passed_command(count);
  if (count.tested == 0) sentences.insert(sentences.begin(), describe_no_client(ended.release));
  if (outcome.result == kPartlyTested) {
    sentences.emplace_back(
        "Pass ODRADEK_AS_VERSION on to those tests, in tox with pass_env, or name a release in "
        "them.");
  }
  if (outcome.result != ended.result && options.requires_clients) {
    outcome.exit_code = kFailed;
    outcome.needs_causes = outcome.result == kNotTested && count.unserved == 0;
    if (!outcome.needs_causes)
      sentences.emplace_back("If that is as intended, give --no-require-clients.");
  }
  // Whoever needs no clients and names no release is not asking what was tested.
  const bool is_of_interest = options.requires_clients || ended.release != nullptr;
  if (is_of_interest && !sentences.empty())
    print_error("odradek run: {}\n", wire::join(sentences, " "));
  return outcome;
}

CountedOutcome run_in_folder(RunOptions options, const RunFolder& folder, WorkerSignals& signals) {
  DevOptions& broker = options.cluster.broker;
  options.folder = folder.path();
  broker.settings.push_back(fmt::format("{}={}", api::report::kRunDirectoryConfig, folder.path()));
  if (broker.report.is_wanted())
    broker.settings.push_back(fmt::format("{}={}", api::report::kDirectoryConfig, folder.path()));
  const RunOutcome ended = run_with_brokers(options, signals);
  if (signals.is_abandoned()) return {ended.exit_code, ended.result};
  if (const wire::Status passed = folder.pass_on_to_enclosing_run(); !passed.ok())
    print_error("odradek run: the outer run misses these clients: {}\n", passed.error().detail);
  auto journals = folder.read();
  if (!journals.ok()) return without_count(ended, options, journals.error());
  const api::report::Report clients = merge_for_run(journals->all, ended.release);
  ClientCount count = count_clients(clients);
  count.missing_brokers = journals->missing;
  api::report::Findings findings;
  if (needs_findings(options)) findings = folder.read_findings(journals->missing);
  const wire::Status reported =
      broker.report.is_wanted() ? write_report_of_run(broker.report, folder, *std::move(journals),
                                                      count, ended.release, findings)
                                : wire::Status();
  CountedOutcome outcome = judge_run(ended, count, options);
  outcome.findings = std::move(findings.all);
  outcome.notes = std::move(findings.notes);
  if (options.chaos && count.missing_brokers == 0) {
    for (std::string& note : describe_unmatched_spares(clients, options.chaos->spared))
      outcome.notes.push_back(std::move(note));
  }
  if (reported.ok()) return outcome;
  const int exit_code = fail(reported.error().detail);
  if (outcome.exit_code != kDone) return outcome;
  outcome.exit_code = exit_code;
  outcome.result = "no report";
  return outcome;
}

// A run within the command of another one passes that one's chaos on.
wire::Status write_chaos_plan(const RunOptions& options, const RunFolder& folder) {
  storage::PosixFileSystem files;
  const auto plan = options.chaos ? wire::Result(options.chaos)
                                  : api::chaos::read_plan(files, find_enclosing_run());
  if (!plan.ok()) return plan.error();
  return plan->has_value() ? api::chaos::write_plan(files, folder.path(), **plan) : wire::Status();
}

CountedOutcome run_with_chaos_plan(RunOptions options, const RunFolder& folder,
                                   WorkerSignals& signals) {
  if (const wire::Status written = write_chaos_plan(options, folder); !written.ok())
    return {fail(written.error()), "not started"};
  CountedOutcome outcome = run_in_folder(std::move(options), folder, signals);
  if (signals.is_abandoned()) return outcome;
  storage::PosixFileSystem files;
  auto events = api::chaos::read_events(files, folder.path());
  if (!events.ok()) return CountedOutcome{fail(events.error()), std::string(kNotCounted)};
  outcome.events = *std::move(events);
  return outcome;
}

}  // namespace

CountedOutcome run_and_count(RunOptions options, const wire::Result<std::string>& run_directory,
                             size_t number, WorkerSignals& signals) {
  const auto detail =
      needs_findings(options) ? RunFolder::Detail::kRequests : RunFolder::Detail::kClients;
  const wire::Result<RunFolder> folder = run_directory.ok()
                                             ? RunFolder::create(*run_directory, number, detail)
                                             : run_directory.error();
  if (folder.ok()) {
    CountedOutcome outcome = run_with_chaos_plan(std::move(options), *folder, signals);
    // Each broker of a round leaves up to 16 MiB, and there may be thousands of rounds.
    remove_run_directory(folder->path());
    return outcome;
  }
  if (needs_clients(options)) return {fail(folder.error().detail), "not started"};
  return without_count(run_with_brokers(options, signals), options, folder.error());
}

}  // namespace cli
