#include "storage/log/checked_part.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include <fmt/core.h>

namespace storage {
namespace {

// Any reader of the file may load an evicted page again, unnoticed.
constexpr wire::DurationMs kUnsentCheckLifetimeMs = 3'000;

class CheckedPlace final : public wire::Bytes::FilePlace {
 public:
  CheckedPlace(wire::Bytes part, RangeChecks checks, std::shared_ptr<EvictionCount> evictions)
      : FilePlace(nullptr, part.file_place()->descriptor, part.file_place()->position),
        checks_(std::move(checks)),
        part_(std::move(part)),
        evictions_(std::move(evictions)),
        earlier_evictions_(*evictions_) {}

  bool is_ready(int64_t from, int64_t size) const override {
    if (!part_.file_place()->is_ready(from, size)) {
      ++*evictions_;
      return false;
    }
    return from + size <= rechecked_end_ ||
           (!expired_at_ms_ && *evictions_ == earlier_evictions_ &&
            checks_.back()->range.file_change() != FileChange::kRewritten);
  }

  void note_age(int64_t age_ms) const override {
    if (age_ms - expired_at_ms_.value_or(0) < kUnsentCheckLifetimeMs) return;
    expired_at_ms_ = age_ms;
    rechecked_end_ = 0;
  }

  std::string reload(int64_t from, int64_t size) const override {
    const int64_t end = from + size;
    for (const auto& first_check : checks_) {
      const int64_t until = std::min(end, first_check->range.end().position);
      if (until <= from) continue;
      RangeCheck check = *first_check;
      check.from = *std::prev(
          std::ranges::upper_bound(check.range.boundaries, from, {}, &BatchBoundary::position));
      check.is_from_index = false;
      check.offset = check.from.offset;
      check.max_bytes = until - check.from.position;
      check.expected_end_position = until;
      check.range.file = checks_.back()->range.file;  // the part keeps this one open
      check.run_on_disk();
      if (check.outcome != RangeCheck::Outcome::kValid || check.range.end().position < until) {
        return fmt::format(
            "the disk has returned no valid batches from offset {} on. Check the disk",
            check.range.boundaries.empty() ? check.offset : check.range.end().offset);
      }
      from = check.range.end().position;  // a large batch is checked once for all its pieces
    }
    rechecked_end_ = from;
    return {};
  }

 private:
  const RangeChecks checks_;
  const wire::Bytes part_;
  const std::shared_ptr<EvictionCount> evictions_;
  const uint64_t earlier_evictions_;
  mutable std::atomic<int64_t> rechecked_end_ = 0;
  mutable std::optional<wire::DurationMs> expired_at_ms_;  // an age; only the sender uses it
};

}  // namespace

wire::Bytes checked_part(wire::Bytes part, RangeChecks checks,
                         std::shared_ptr<EvictionCount> evictions) {
  const size_t size = part.size();
  return wire::Bytes::of_file(
      std::make_shared<CheckedPlace>(std::move(part), std::move(checks), std::move(evictions)),
      size);
}

}  // namespace storage
