#include "cmd/cli/run/chaos_run.h"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/core.h>

#include "cmd/cli/run/chaos_search.h"
#include "cmd/cli/run/chaos_text.h"
#include "cmd/cli/run/client_count.h"
#include "cmd/cli/surface.h"
#include "cmd/cli/terminal/interrupt.h"
#include "cmd/cli/terminal/print.h"
#include "wire/base/ci_commands.h"

namespace cli {
namespace {

constexpr std::string_view kLostRecords = "lost records";

// Text of clients must not become a command of a CI system.
void tell(const std::string& text) {
  print_error("{}", wire::escape_ci_commands(text));
}

class ChaosRounds {
 public:
  ChaosRounds(RunOptions options, const ChaosOptions& chaos, RunCommand run,
              const WorkerSignals& signals)
      : options_(std::move(options)), chaos_(chaos), run_(run), signals_(signals) {
    options_.wants_findings = true;
  }

  CountedOutcome run_all() {
    CountedOutcome outcome;
    for (int round = 1; round <= chaos_.rounds; ++round) {
      options_.chaos = chaos_.first_plan;
      options_.chaos->seed += static_cast<uint64_t>(round - 1);
      tell(fmt::format("odradek run: chaos round {} of {}, seed {}\n", round, chaos_.rounds,
                       options_.chaos->seed));
      outcome = run_round(options_);
      if (is_cancelled()) mark_interrupted(outcome);
      if (!is_cancelled()) tell_findings(outcome);
      if (outcome.exit_code != kDone) {
        explain(round, *options_.chaos, outcome);
        return outcome;
      }
      // The uneven reads that a kind brings along do not test it.
      for (const api::chaos::Event& event : outcome.events) {
        if (chaos_.first_plan.kinds.contains(event.kind)) ++counts_[event.kind];
      }
    }
    return conclude(std::move(outcome));
  }

 private:
  static bool has_failed(const CountedOutcome& outcome) {
    return outcome.result == kCommandFailed || outcome.result == kLostRecords;
  }
  bool is_cancelled() const { return signals_.stop_signal() != 0 || signals_.is_abandoned(); }

  CountedOutcome run_round(const RunOptions& options) {
    CountedOutcome outcome = run_(options);
    if (outcome.exit_code == kDone &&
        std::ranges::any_of(outcome.findings, &api::report::Finding::is_certain_loss)) {
      outcome.exit_code = kFailed;
      outcome.result = kLostRecords;
    }
    return outcome;
  }

  // A command that handles Ctrl-C may exit with 0, but the rounds have not passed.
  void mark_interrupted(CountedOutcome& outcome) const {
    if (outcome.exit_code == kDone) outcome.exit_code = kSignalExitBase + signals_.stop_signal();
    outcome.result = "interrupted";
  }

  void tell_findings(const CountedOutcome& outcome) {
    for (const api::report::Finding& finding : outcome.findings) {
      if (!finding.is_certain_loss) ++hint_counts_[finding.kind_name()];
      tell(fmt::format("odradek run: {}: {}\n", finding.is_certain_loss ? "loss" : "hint",
                       finding.text()));
    }
    for (const std::string& note : outcome.notes) {
      if (told_notes_.insert(note).second) tell(fmt::format("odradek run: {}\n", note));
    }
  }

  // An interrupted round may have hung because of an event, so it shows them, but is not repeated.
  void explain(int round, const api::chaos::Plan& plan, const CountedOutcome& outcome) {
    const bool has_verdict = has_failed(outcome);
    if (!has_verdict && (!is_cancelled() || outcome.events.empty())) return;
    EventCounts counts;
    for (const api::chaos::Event& event : outcome.events) ++counts[event.kind];
    tell(fmt::format("odradek run: round {} has {} after {}\n", round,
                     outcome.result == kLostRecords ? "passed, but lost records"
                     : has_verdict                  ? "failed"
                                                    : "been interrupted",
                     describe_event_counts(counts)));
    const auto repeat = [&](const EventKinds& kinds) { return repeat_round(plan, kinds); };
    const FailureCause cause =
        (chaos_.explains && has_verdict) || outcome.events.empty()
            ? find_failure_cause(outcome.events, repeat)
            : FailureCause{FailureCause::Verdict::kUnknown, kinds_of(outcome.events)};
    if (signals_.is_abandoned()) return;
    tell("\n" + explain_failed_round({plan.seed, outcome.events, cause}, chaos_, options_.command));
  }

  std::optional<bool> repeat_round(api::chaos::Plan plan, const EventKinds& kinds) {
    tell(fmt::format("odradek run: repeating it {} ... ",
                     kinds.empty() ? "without any event" : "with " + list_kinds(kinds)));
    plan.kinds = kinds;
    RunOptions quiet = options_;
    quiet.chaos = std::move(plan);
    quiet.is_quiet = true;
    quiet.requires_clients = false;
    quiet.cluster.broker.report = {};
    const CountedOutcome outcome = run_round(quiet);
    tell(outcome.result + "\n");
    if (is_cancelled() || (outcome.exit_code != kDone && !has_failed(outcome))) return std::nullopt;
    return has_failed(outcome);
  }

  CountedOutcome conclude(CountedOutcome last) const {
    if (!counts_.empty()) {
      tell(fmt::format(
          "odradek run: {} passed under {}{}\n",
          chaos_.rounds == 1 ? "1 round has" : fmt::format("{} rounds have", chaos_.rounds),
          describe_event_counts(counts_),
          hint_counts_.empty() ? "" : ", but with " + describe_hint_counts(hint_counts_)));
      return last;
    }
    tell(
        "odradek run: Chaos was not tested: no event has struck. Events follow the requests of "
        "producers and consumers, and spare Odradek's own commands and the fixtures' own methods. "
        "Give more --chaos-rounds or --chaos-events, or fewer --chaos-spare.\n");
    last.result = kNotTested;
    if (options_.requires_clients) last.exit_code = kFailed;
    return last;
  }

  RunOptions options_;
  const ChaosOptions& chaos_;
  RunCommand run_;
  const WorkerSignals& signals_;
  EventCounts counts_;  // of the rounds that have passed
  HintCounts hint_counts_;
  std::set<std::string> told_notes_;
};

}  // namespace

CountedOutcome run_chaos_rounds(RunOptions options, const ChaosOptions& chaos, RunCommand run,
                                const WorkerSignals& signals) {
  return ChaosRounds(std::move(options), chaos, run, signals).run_all();
}

}  // namespace cli
