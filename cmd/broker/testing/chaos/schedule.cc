#include "cmd/broker/testing/chaos/schedule.h"

#include <algorithm>

#include "wire/base/check.h"
#include "wire/base/random.h"

namespace api::chaos {
namespace {

// Of two events that are due at one request, the earlier one in this list strikes.
std::vector<EventKind> kinds_at(Occasion occasion) {
  using enum EventKind;
  switch (occasion) {
    case Occasion::kWrite:
      return {kLostAck, kLeaderChange, kRestart};
    case Occasion::kRead:
      return {kRebalance, kExpelledMember, kLeaderChange, kRestart};
    case Occasion::kHeartbeat:
      return {kRebalance};
    case Occasion::kCommit:
      return {kExpelledMember, kLostCommit, kCoordinatorMove, kRestart};
    case Occasion::kEndOfTransaction:
      return {kTransactionTimeout, kLateEffect, kLostAck, kCoordinatorMove};
    case Occasion::kTopicChange:
      return {kLateEffect};
  }
  return {};
}

// At which of a subject's chances an event strikes first.
struct Place {
  int64_t first;
  int64_t last;
  bool is_long;
};
constexpr std::array<Place, Schedule::kSeedsPerCycle> kPlaces = {
    {{1, 1, true}, {2, 2, false}, {1, 1, false}, {3, 6, true}, {7, 30, true}}};

constexpr int64_t kFirstGapMin = 5;
constexpr int64_t kFirstGapMax = 25;
constexpr int64_t kGapGrowth = 4;

// These cost clients seconds or make them repeat their work, so they come again later than the others.
bool is_costly(EventKind kind) {
  return kind == EventKind::kRebalance || kind == EventKind::kExpelledMember ||
         kind == EventKind::kTransactionTimeout || kind == EventKind::kRestart;
}

uint64_t mix(uint64_t first, uint64_t second) {
  return wire::SeededRandom(wire::SeededRandom(first).next() + second).next();
}

int64_t draw_between(wire::Random& random, int64_t first, int64_t last) {
  return first + static_cast<int64_t>(random.below(static_cast<uint64_t>(last - first + 1)));
}

}  // namespace

std::vector<Schedule::Countdown> Schedule::start_countdowns(Occasion occasion) {
  const auto index = static_cast<size_t>(occasion);
  const uint64_t subject = subject_counts_.at(index)++;
  // Each cycle shifts the occasions against each other, so other events meet.
  const uint64_t shift = mix((seed_ - 1) / kSeedsPerCycle, index) % kSeedsPerCycle;
  uint64_t place_index = seed_ % kSeedsPerCycle + shift + subject;
  wire::SeededRandom random(mix(mix(seed_, index), subject));
  std::vector<Countdown> countdowns;
  for (const EventKind kind : kinds_at(occasion)) {
    const Place& place = kPlaces.at(place_index++ % kSeedsPerCycle);
    const int64_t chances = draw_between(random, place.first, place.last);
    const int64_t gap = draw_between(random, kFirstGapMin, kFirstGapMax);
    if (!kinds_.contains(kind)) continue;
    countdowns.push_back(
        {{kind, place.is_long}, chances, is_costly(kind) ? gap * kGapGrowth : gap});
  }
  return countdowns;
}

std::vector<DueEvent> Schedule::count(const Chance& chance) {
  if (countdowns_.size() == kSubjectsMax) countdowns_.clear();
  const auto [entry, is_new] = countdowns_.try_emplace(chance);
  if (is_new) entry->second = start_countdowns(chance.occasion);
  std::vector<DueEvent> due;
  for (Countdown& countdown : entry->second) {
    if (--countdown.chances_left <= 0) due.push_back(countdown.event);
  }
  return due;
}

void Schedule::note_struck(const Chance& chance, EventKind kind) {
  const auto entry = countdowns_.find(chance);
  CHECK(entry != countdowns_.end());
  for (Countdown& countdown : entry->second) {
    if (countdown.event.kind != kind) continue;
    countdown.chances_left = std::exchange(countdown.next_gap, countdown.next_gap * kGapGrowth);
    countdown.event.is_long = !countdown.event.is_long;
  }
}

}  // namespace api::chaos
