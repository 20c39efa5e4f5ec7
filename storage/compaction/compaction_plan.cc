#include "storage/compaction/compaction_plan.h"

#include <algorithm>

#include "storage/log/retention.h"
#include "wire/base/elapsed.h"

namespace storage {

namespace {

// Appends close segments themselves.  Records that are old when they arrive would otherwise cost a
// compaction of the whole log at each look of the cleaner.
constexpr wire::DurationMs kIdleMs = 60'000;

// Undecided transactions, and what is not replicated, lie behind it.
wire::Offset last_stable_offset(const Log& log) {
  return std::min(log.noted_high_watermark(), log.first_unstable_offset().value_or(INT64_MAX));
}

// Where the first closed segment from the `first`th on begins that is younger than
// min.compaction.lag.ms; INT64_MAX if none is.
wire::Result<wire::Offset> find_too_young(Log& log, size_t first) {
  const wire::DurationMs lag_ms = log.options().min_compaction_lag_ms;
  if (lag_ms <= 0) return INT64_MAX;
  const LogSegments& segments = log.segments();
  for (size_t i = first; i + 1 < segments.size(); ++i) {
    const auto newest = segments[i].retention_timestamp();
    if (!newest) return newest.error();
    // An empty segment has only its file's time, which is by this node's clock.
    const wire::Clock& clock = segments[i].size() > 0 ? log.expiry() : log.folder().clock();
    const wire::TimestampMs now_ms = expiry_now_ms(clock, lag_ms, segments[i], *newest);
    if (wire::elapsed_ms(*newest, now_ms) < lag_ms) return segments[i].base_offset();
  }
  return INT64_MAX;
}

}  // namespace

wire::Result<Cleanable> find_cleanable(Log& log) {
  const LogSegments& segments = log.segments();
  const wire::Clock& clock = log.expiry();
  auto& compacted_offset = log.swaps().compacted_offset;
  Cleanable result{.first_dirty_offset = compacted_offset.value_or(segments.start_offset)};
  if (result.first_dirty_offset < segments.start_offset ||
      result.first_dirty_offset > segments.end_offset) {
    // Records below were deleted, or the end was lost: begin again.
    result.first_dirty_offset = segments.start_offset;
    compacted_offset = segments.start_offset;
  }
  const wire::Offset first_dirty = result.first_dirty_offset;
  const wire::TimestampMs now = clock.wall_ms();
  // Not the active segment, nothing undecided or unreplicated, nothing that a recovery may have to
  // read again, nothing younger than min.compaction.lag.ms.
  wire::Offset bound = std::min(
      {last_stable_offset(log), segments.active().base_offset(), log.syncs().recovery_point()});
  const wire::DurationMs most_age =
      std::max<wire::DurationMs>(log.options().max_compaction_lag_ms, 0);
  const size_t first = segments.index_of(first_dirty);
  const auto too_young = find_too_young(log, first);
  if (!too_young) return too_young.error();
  bound = std::min(bound, *too_young);
  // A recovery must be able to tell what a truncation, or the last compaction, has left to do.
  const bool is_unsettled = log.markers().truncation() != nullptr || log.swaps().awaits_sync();
  // Without the time, tombstones would count as compacted and yet have no delete horizon.
  bound = is_unsettled || !log.expiry().knows_time() ? first_dirty : std::max(bound, first_dirty);
  const size_t end =
      bound >= segments.active().base_offset() ? segments.size() - 1 : segments.index_of(bound);
  result.upper_bound_offset = segments[end].base_offset();
  for (size_t i = 0; i < end; ++i) {
    if (segments[i].base_offset() < first_dirty) result.clean_bytes += segments[i].size();
    if (i >= first) result.dirty_bytes += segments[i].size();
  }
  // Not asked of every segment unless there is a limit.
  for (size_t i = first; most_age < now && i + 1 < segments.size() && !result.overdue; ++i) {
    const auto oldest = segments[i].first_timestamp();
    if (!oldest) return oldest.error();
    const wire::TimestampMs due_before = clock.expiry_now_ms(most_age) - most_age;
    result.overdue = *oldest > 0 && *oldest < due_before;
    if (result.overdue) result.overdue_ms = due_before - *oldest;
  }
  return result;
}

bool compaction_needs_checkpoint(const Log& log) {
  return log.syncs().recovery_point() < log.segments().active().base_offset() ||
         log.swaps().awaits_sync();
}

wire::Status roll_overdue(Log& log) {
  const LogSegments& segments = log.segments();
  const wire::Clock& clock = log.expiry();
  const wire::DurationMs lag = log.options().max_compaction_lag_ms;
  const wire::TimestampMs now = clock.wall_ms();
  if (lag <= 0 || lag >= now || log.folder().is_closed() || !log.directory().online() ||
      segments.active().size() == 0)
    return {};
  const auto oldest = segments.active().first_timestamp();
  if (!oldest) return oldest.error();
  if (*oldest <= 0 || *oldest >= clock.expiry_now_ms(lag) - lag) return {};
  if (auto status = log.write_gathered(); !status) return status;
  const wire::DurationMs idle_ms = std::min(lag, kIdleMs);
  const bool is_idle = clock.expiry_now_ms(idle_ms) - segments.active().modified_ms() >= idle_ms;
  return is_idle ? log.roll() : wire::Status();
}

wire::Result<CompactionPlan> plan_compaction(Log& log, const Cleanable& what) {
  const LogSegments& segments = log.segments();
  const wire::Clock& clock = log.expiry();
  if (auto status = log.folder().check_appendable(); !status) return status.error();
  if (!log.expiry().knows_time())
    return wire::Error{wire::ErrorCode::kLeaderNotAvailable, "no leader has sent its time yet"};
  const wire::TimestampMs horizons_now = clock.expiry_now_ms(log.options().delete_retention_ms);
  const wire::TimestampMs now = clock.wall_ms();
  CompactionPlan plan{
      .path = log.path(),
      .first_dirty_offset = what.first_dirty_offset,
      .upper_bound_offset = what.upper_bound_offset,
      .high_watermark = std::max(log.noted_high_watermark(), what.upper_bound_offset),
      .now_ms = now,
      .skipped_ms = std::max<wire::DurationMs>(horizons_now - now, 0),
      .uncertainty_ms = log.expiry().uncertainty_ms(),
      .options = log.options(),
      .epochs = log.leader_epochs(),
      .has_other_replicas = log.checks().has_other_replicas(),
      .truncations = segments.truncations()};
  for (size_t i = 0; i + 1 < segments.size(); ++i) {
    if (segments[i].base_offset() >= what.upper_bound_offset) break;
    plan.sources.push_back({.base_offset = segments[i].base_offset(),
                            .next_base_offset = segments[i + 1].base_offset(),
                            .size = segments[i].size(),
                            .modified_ms = segments[i].modified_ms()});
  }
  for (size_t i = 0; i < segments.size(); ++i) {
    const auto complete = log.aborts().collect(i, 0, what.upper_bound_offset, plan.aborted);
    if (!complete) return complete.error();
    if (*complete) break;
  }
  plan.producers = log.producers().table();
  return plan;
}

bool holds(const Log& log, const CompactionPlan& plan, size_t first_source) {
  const LogSegments& segments = log.segments();
  if (log.folder().is_closed() || log.suspect_mark() || segments.truncations() != plan.truncations)
    return false;
  if (first_source == plan.sources.size()) return true;
  size_t at = segments.index_of(plan.sources[first_source].base_offset);
  for (size_t i = first_source; i < plan.sources.size(); ++i, ++at) {
    if (at + 1 >= segments.size()) return false;
    if (segments[at].base_offset() != plan.sources[i].base_offset ||
        segments[at].size() != plan.sources[i].size) {
      return false;
    }
  }
  return true;
}

}  // namespace storage
