#include "cmd/cli/run/chaos_search.h"

#include <algorithm>

namespace cli {
namespace {

using api::chaos::EventKind;

// A command often ends soon after the event that breaks it.  Uneven reads come first all the same,
// because other kinds bring them along, and would get the blame.  A restart comes last, because it also
// loses acknowledgements and changes leaders, and those kinds name the cause better.
std::vector<EventKind> latest_kinds_first(const std::vector<api::chaos::Event>& events) {
  std::vector<EventKind> kinds;
  for (auto event = events.rbegin(); event != events.rend(); ++event) {
    if (std::ranges::find(kinds, event->kind) == kinds.end()) kinds.push_back(event->kind);
  }
  std::ranges::stable_partition(kinds,
                                [](EventKind kind) { return kind == EventKind::kUnevenReads; });
  std::ranges::stable_partition(kinds, [](EventKind kind) { return kind != EventKind::kRestart; });
  return kinds;
}

}  // namespace

EventKinds kinds_of(const std::vector<api::chaos::Event>& events) {
  EventKinds kinds;
  for (const api::chaos::Event& event : events) kinds.insert(event.kind);
  return kinds;
}

FailureCause find_failure_cause(const std::vector<api::chaos::Event>& events, RepeatRound repeat) {
  using enum FailureCause::Verdict;
  const EventKinds struck = kinds_of(events);
  const std::optional<bool> fails_quietly = events.empty() ? true : repeat({});
  if (!fails_quietly) return {kUnknown, struck};
  if (*fails_quietly) return {kNeedsNoEvents, {}};

  const std::vector<EventKind> suspects = latest_kinds_first(events);
  for (const EventKind kind : suspects) {
    const std::optional<bool> fails = repeat({kind});
    if (!fails) return {kUnknown, struck};
    if (*fails) return {kNeedsEvents, {kind}};
  }
  const std::optional<bool> fails_again = suspects.size() == 1 ? false : repeat(struck);
  if (fails_again != true) return {fails_again ? kNotRepeated : kUnknown, struck};

  EventKinds needed = struck;
  for (auto kind = suspects.rbegin(); kind != suspects.rend() && needed.size() > 2; ++kind) {
    needed.erase(*kind);
    const std::optional<bool> fails = repeat(needed);
    if (fails != true) needed.insert(*kind);
    if (!fails) break;
  }
  return {kNeedsEvents, needed};
}

}  // namespace cli
