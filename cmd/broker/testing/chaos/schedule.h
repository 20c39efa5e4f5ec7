// Decides at which requests events are due.  It has no clock, so it also hits a test of one second.
//
// Each request that an event could strike is a chance for it.  The chances are counted for each
// subject, such as a topic or a group, so every test of a suite gets events of its own.  Five seeds in a
// row, from 1, 6, 11 and so on, try each kind twice at a subject's first chance, once at its second, and
// twice later.  The gaps between further events grow, so a long test gets few.
//
// When a kind is due does not depend on which other kinds are in the plan.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cmd/broker/testing/chaos/event_kind.h"

namespace api::chaos {

enum class Occasion : uint8_t {
  kWrite,
  kRead,  // The response to a Fetch has records.
  kHeartbeat,
  kCommit,
  kEndOfTransaction,
  kTopicChange,
};
inline constexpr size_t kOccasionCount = 6;

struct Chance {
  Occasion occasion = {};
  std::string subject;

  auto operator<=>(const Chance&) const = default;
};

struct DueEvent {
  EventKind kind = {};
  // Some kinds have a brief and a long form, which expose different faults.
  bool is_long = false;
};

class Schedule {
 public:
  // So many seeds in a row try each kind at each place.
  static constexpr uint64_t kSeedsPerCycle = 5;
  // At this number it forgets all subjects, and takes them for new ones.
  static constexpr size_t kSubjectsMax = 10'000;

  Schedule(uint64_t seed, std::set<EventKind> kinds) : seed_(seed), kinds_(std::move(kinds)) {}

  // Counts the chance, and returns the events that are due.  Each stays due until note_struck().
  std::vector<DueEvent> count(const Chance& chance);
  // REQUIRES: the last count() has returned this kind for this chance.
  void note_struck(const Chance& chance, EventKind kind);

 private:
  struct Countdown {
    DueEvent event;
    int64_t chances_left = 0;
    int64_t next_gap = 0;
  };

  std::vector<Countdown> start_countdowns(Occasion occasion);

  const uint64_t seed_;
  const std::set<EventKind> kinds_;
  std::map<Chance, std::vector<Countdown>> countdowns_;
  std::array<uint64_t, kOccasionCount> subject_counts_ = {};
};

}  // namespace api::chaos
