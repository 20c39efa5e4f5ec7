#include "cmd/cli/run/chaos_text.h"

#include <algorithm>

#include <fmt/core.h>

#include "cmd/cli/terminal/escape.h"
#include "cmd/cli/terminal/output.h"
#include "wire/base/text.h"

namespace cli {
namespace {

using api::chaos::Event;
using api::chaos::row_of;

constexpr size_t kShownEventsMax = 30;

template <typename Kind, typename NameOf>
std::string describe_counts_of(std::string_view noun, const std::map<Kind, size_t>& counts,
                               NameOf name_of) {
  size_t sum = 0;
  std::vector<std::string> parts;
  for (const auto& [kind, count] : counts) {
    sum += count;
    parts.push_back(fmt::format("{} {}", count, name_of(kind)));
  }
  if (sum == 0) return fmt::format("no {}", noun);
  return fmt::format("{} {}{} ({})", sum, noun, sum == 1 ? "" : "s", wire::join(parts, ", "));
}

std::string describe_verdict(const FailedRound& round) {
  using enum FailureCause::Verdict;
  switch (round.cause.verdict) {
    case kNeedsEvents:
      return fmt::format("The command fails under {}, and passes without any event.",
                         list_kinds(round.cause.kinds));
    case kNeedsNoEvents:
      return round.events.empty()
                 ? "No event had struck when the command failed, so chaos is not the cause."
                 : "The command also fails without any event, so chaos is not the cause.";
    case kNotRepeated:
      return "The command has passed each repeat, so the failure depends on timing. A seed repeats "
             "the schedule, but clients batch and poll differently each time.";
    case kUnknown:
      break;
  }
  return "It is not known which of these events the failure needs.";
}

std::string table_of_events(const FailedRound& round) {
  std::vector<Event> shown = round.events;
  std::erase_if(shown, [&](const Event& event) { return !round.cause.kinds.contains(event.kind); });
  const size_t left_out = shown.size() - std::min(shown.size(), kShownEventsMax);
  shown.erase(shown.begin(), shown.begin() + static_cast<ptrdiff_t>(left_out));
  Table table({"TIME", "EVENT", "CLIENT", "WHAT HAPPENED"});
  for (const Event& event : shown) {
    table.add({time_of_day(event.time_ms), std::string(row_of(event.kind).name), event.client_id,
               event.what + "."});
  }
  return table.text() +
         (left_out > 0 ? fmt::format("{} earlier events are not shown.\n", left_out) : "");
}

std::string repeating_command(const FailedRound& round, const ChaosOptions& options,
                              const std::vector<std::string>& command) {
  std::vector<std::string> words = {"odradek", "run"};
  words.insert(words.end(), options.other_options.begin(), options.other_options.end());
  words.insert(words.end(), {"--chaos", "--chaos-seed", std::to_string(round.seed),
                             "--chaos-events", list_kinds(round.cause.kinds), "--"});
  for (const std::string& word : command) words.push_back(shell_word(word));
  return wire::join(words, " ");
}

}  // namespace

std::string list_kinds(const EventKinds& kinds) {
  std::vector<std::string> names;
  for (const api::chaos::EventKind kind : kinds) names.emplace_back(row_of(kind).name);
  return wire::join(names, ",");
}

std::string describe_event_counts(const EventCounts& counts) {
  return describe_counts_of("event", counts, [](auto kind) { return row_of(kind).name; });
}

std::string describe_hint_counts(const HintCounts& counts) {
  return describe_counts_of("hint", counts, [](std::string_view name) { return name; });
}

std::string explain_failed_round(const FailedRound& round, const ChaosOptions& options,
                                 const std::vector<std::string>& command) {
  std::string text = describe_verdict(round) + "\n";
  if (round.events.empty() || round.cause.kinds.empty()) return text;
  text += fmt::format("\n{}\n", table_of_events(round));
  if (round.cause.verdict == FailureCause::Verdict::kNeedsEvents || round.cause.kinds.size() == 1) {
    for (const api::chaos::EventKind kind : round.cause.kinds)
      text += fmt::format("Usual cause: {}\n", row_of(kind).usual_cause);
  }
  return text + fmt::format(
                    "If the client is a test's own, spare it with --chaos-spare CLIENT_ID.\n"
                    "Repeat it: {}\n",
                    repeating_command(round, options, command));
}

}  // namespace cli
