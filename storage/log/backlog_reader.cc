#include "storage/log/backlog_reader.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace storage {
namespace {

// Any reader of the file may load an evicted page again, unnoticed.  With the 3 s that a response may
// take, a checked page is trusted as long as LogChecks trusts a page that was just written.
constexpr wire::DurationMs kResultLifetimeMs = 6'000;
// Appends hide other changes of a file.
constexpr wire::DurationMs kGrownFileResultLifetimeMs = 3'000;
constexpr wire::DurationMs kDoubtLifetimeMs = 3'000;
// So many checks in a row may lose their pages before they are used.
constexpr int kWastedChecksMax = 3;
// For each log.  A result of 1 MiB takes 1 to 3 KiB.
constexpr size_t kResultsMax = 2'048;
constexpr size_t kCheckJobsMax = 1'024;
// So many index entries before its offset a check begins, for batches that confirm the first one.
constexpr ptrdiff_t kConfirmingEntries = 2;

// The first entry that ends at `offset` or later.
auto entry_for(const IndexedOffsets& indexed, wire::Offset offset) {
  return std::ranges::lower_bound(indexed.entries, offset - indexed.base_offset, {},
                                  &OffsetIndexEntry::key);
}

}  // namespace

BacklogReader::Found BacklogReader::read(const ReadRequest& request) {
  if (now_ms() < paused_until_ms_) return {};
  forget_results_if_evicted();
  ReadRequest rest = request;
  rest.offset = skip_gap(request.offset);
  if (rest.offset >= std::min(rest.upper_bound_offset, segments_.end_offset)) return {};
  if (const Result* const first = find(rest.offset, rest)) {
    if (auto found = read_from(*first, rest)) {
      if (!found->cold) wasted_checks_ = 0;
      return std::move(*found);
    }
    ++*evictions_;
    forget_results_if_evicted();
    if (request.has_waited && ++wasted_checks_ >= kWastedChecksMax) {
      // The page cache is too small, or the system cannot lend this file.
      paused_until_ms_ = now_ms() + kDoubtLifetimeMs;
      return {};
    }
  }
  if (!is_worth_a_thread(rest)) return {};
  return {.cold = await_check(rest.offset, rest.max_bytes, rest)};
}

bool BacklogReader::sweep() {
  const wire::TimestampMs now = now_ms();
  std::erase_if(results_, [&](const auto& each) {
    return each.first <= segments_.start_offset ||
           now - each.second.checked_ms >= kResultLifetimeMs;
  });
  std::erase_if(doubts_, [&](const auto& each) { return now >= each.second; });
  const bool has_unsent_parts = evictions_.use_count() > 1;
  return !has_unsent_parts && results_.empty() && doubts_.empty() && jobs_.empty() &&
         now >= paused_until_ms_;
}

// --- Reading what is checked ---------------------------------------------------------------------

void BacklogReader::forget_results_if_evicted() {
  const uint64_t evictions = *evictions_;
  if (std::exchange(known_evictions_, evictions) != evictions) results_.clear();
}

wire::Offset BacklogReader::skip_gap(wire::Offset offset) {
  const auto before = results_.find(offset);
  if (before == results_.end()) return offset;
  const size_t index = segments_.index_of(offset);
  Segment& segment = segments_[index];
  if (offset == segment.base_offset() || before->second.range().end().position < segment.size())
    return offset;
  const auto is_short = has_lost_end(segment, offset);
  return is_short && !*is_short ? segments_.end_of(index) : offset;
}

const BacklogReader::Result* BacklogReader::find(wire::Offset offset, const ReadRequest& request) {
  for (auto each = results_.upper_bound(offset);
       each != results_.end() && each->second.range().start().offset <= offset;
       each = results_.erase(each)) {
    const Result& result = each->second;
    const wire::DurationMs age_ms = now_ms() - result.checked_ms;
    if (age_ms >= kResultLifetimeMs) continue;
    const FileChange change = result.range().file_change();
    const bool is_fresh = request.has_waited || age_ms < kGrownFileResultLifetimeMs;
    if (change == FileChange::kNone || (change == FileChange::kUnknown && is_fresh)) return &result;
  }
  return nullptr;
}

std::optional<BacklogReader::Found> BacklogReader::read_from(const Result& first_result,
                                                             const ReadRequest& request) {
  const size_t index = segments_.index_of(request.offset);
  Segment& segment = segments_[index];
  const CheckedRange& first = first_result.range();
  const auto start = first.last_boundary({INT64_MAX, request.offset});
  if (!start) return std::nullopt;
  const int64_t size = std::clamp<int64_t>(request.max_bytes, 0, segment.size() - start->position);
  const BatchBoundary limit{start->position + size, request.upper_bound_offset};
  RangeChecks checks = {first_result.check};
  const CheckedRange* last = &first;
  while (last->end().position < limit.position &&
         last->end().offset < std::min(limit.offset, segments_.end_of(index))) {
    const BatchBoundary reached = last->end();
    if (const Result* const next = find(reached.offset, request)) {
      checks.push_back(next->check);
      last = &next->range();
      continue;
    }
    // The reader must not run after the records that were appended while it waited.
    const bool may_have_grown = request.has_waited && &segment == &segments_.active();
    if (may_have_grown && !jobs_.contains(reached.offset)) break;
    auto cold = await_check(reached.offset, limit.position - reached.position, request);
    if (!cold) break;
    cold->size = size;
    return Found{.cold = std::move(cold)};
  }
  auto end = last->last_boundary(limit);
  if (end && end->position == start->position && request.min_one_message)
    end = first.next_boundary(*start);
  if (!end) return std::nullopt;
  if (end->position <= start->position || end->offset > limit.offset) return Found{};
  const int64_t bytes = end->position - start->position;
  wire::Bytes records = last->file->sendable(start->position, bytes);
  if (records.empty()) return std::nullopt;
  return Found{.records = checked_part(std::move(records), std::move(checks), evictions_),
               .segment = &segment,
               .next_offset = end->offset};
}

// --- Checking ------------------------------------------------------------------------------------

bool BacklogReader::is_worth_a_thread(const ReadRequest& request) const {
  Segment& segment = segments_[segments_.index_of(request.offset)];
  const auto indexed = segment.indexed_offsets();
  if (!indexed) return is_being_read(indexed.error());
  // The batch of the offset lies between the neighbours of this entry.
  const auto entry = entry_for(*indexed, request.offset);
  const int64_t from = entry == indexed->entries.begin() ? 0 : std::prev(entry)->position;
  const int64_t to =
      indexed->entries.end() - entry > 1 ? std::next(entry)->position : segment.size();
  const int64_t wanted = std::max(request.max_bytes, request.min_one_message ? to - from : 0);
  return std::min(wanted, segment.size() - from) >
         std::min(folder_.directory().services().shard_check_bytes_max, request.memory.bytes);
}

std::optional<ColdRange> BacklogReader::await_check(wire::Offset offset, int64_t max_bytes,
                                                    const ReadRequest& request) {
  if (request.may_wait || doubts_.contains(offset)) return std::nullopt;
  ColdRange cold{.directory = &folder_.directory(), .size = std::max<int64_t>(max_bytes, 1)};
  const auto running = jobs_.find(offset);
  std::shared_ptr<Job> job = running == jobs_.end() ? nullptr : running->second.lock();
  if (job == nullptr) {
    if (jobs_.size() + doubts_.size() >= kCheckJobsMax) return std::nullopt;
    auto check = plan_check(offset, cold.size);
    if (!check) return is_being_read(check.error()) ? std::optional(cold) : std::nullopt;
    check->upper_bound_offset = request.upper_bound_offset;
    job = std::make_shared<Job>(Job{std::move(*check), std::make_shared<CheckWaiters>()});
    // A follower's fetch also has the partitions that producers wait for.
    const DirectoryThreads& threads = folder_.directory().threads();
    start(job, request.is_for_replica ? threads.follower_checks : threads.checks);
  }
  cold.size = std::clamp<int64_t>(job->check.bounds.size - job->check.from.position, 1, cold.size);
  cold.check = job->waiters;
  return cold;
}

wire::Result<RangeCheck> BacklogReader::plan_check(wire::Offset offset, int64_t max_bytes) const {
  const size_t index = segments_.index_of(offset);
  Segment& segment = segments_[index];
  if (auto status = segments_.write_gathered(); !status) return status.error();
  auto file = segment.file();
  if (!file) return file.error();
  const auto indexed = segment.indexed_offsets();
  if (!indexed) return indexed.error();
  const auto entries = indexed->entries;
  const auto entry = entry_for(*indexed, offset);

  RangeCheck check;
  check.offset = offset;
  check.max_bytes = max_bytes;
  check.bounds = {segment.base_offset(), segments_.end_of(index), segment.size()};
  LeaderEpochs epochs = epochs_;
  epochs.truncate_from_start(check.bounds.base_offset);
  epochs.truncate_from_end(check.bounds.end_offset);
  check.epochs = epochs;  // a copy has no spare capacity
  check.range.file = std::move(*file);
  check.from = {0, segment.base_offset()};
  const auto before = results_.find(offset);
  if (before != results_.end() && offset > segment.base_offset()) {
    check.from = before->second.range().end();
  } else if (entry - entries.begin() >= kConfirmingEntries) {
    check.from.position = std::prev(entry, kConfirmingEntries)->position;
    check.is_from_index = check.from.position > 0;
  }
  if (check.from.position >= segment.size())
    return wire::Error{wire::ErrorCode::kCorruptMessage, "the segment ends before the offset"};
  const auto first_at = [&](int64_t position) {
    return std::ranges::lower_bound(entries, position, {},
                                    [](const auto& each) { return int64_t{each.position}; });
  };
  const int64_t latest_start =
      std::max(check.from.position, entry == entries.end() ? segment.size() : entry->position);
  const auto last = first_at(latest_start + max_bytes);
  check.expected_end_position =
      last == entries.end() ? segment.size() : std::min<int64_t>(last->position, segment.size());
  check.index.assign(first_at(check.from.position), first_at(check.expected_end_position + 1));
  return check;
}

void BacklogReader::start(const std::shared_ptr<Job>& job, DiskExecutor& threads) {
  jobs_[job->check.offset] = job;
  // The job's callback owns it, so that the waiting requests never end on another thread.
  threads.run([check = &job->check] { check->run_in_page_cache(); },
              [weak = weak_from_this(), job] {
                const auto waiters = std::exchange(job->waiters, nullptr);
                if (const auto self = weak.lock()) self->finish(job);
                for (auto& waiter : std::exchange(*waiters, {})) waiter();
              });
}

void BacklogReader::finish(const std::shared_ptr<Job>& job) {
  RangeCheck& check = job->check;
  if (check.outcome == RangeCheck::Outcome::kNotCached && folder_.check_online()) {
    return folder_.directory()
        .jobs(LogDirectory::Job::kRead)
        .run([&check] { check.run_on_disk(); },
             [weak = weak_from_this(), job] {
               if (const auto self = weak.lock()) self->finish(job);
             });
  }
  jobs_.erase(check.offset);
  if (check.outcome == RangeCheck::Outcome::kValid) return keep(std::move(check));
  doubts_[check.offset] = now_ms() + kDoubtLifetimeMs;
}

void BacklogReader::keep(RangeCheck check) {
  forget_results_if_evicted();
  const wire::Offset start = check.range.start().offset;
  const wire::Offset end = check.range.end().offset;
  if (results_.size() >= kResultsMax) {
    std::erase_if(results_, [this](const auto& each) {
      return next_number_ - each.second.number > kResultsMax / 2;
    });
  }
  auto each = results_.upper_bound(start);
  while (each != results_.end() && each->first <= end) {
    const bool is_contained = each->second.range().start().offset >= start;
    each = is_contained ? results_.erase(each) : std::next(each);
  }
  // Another check has covered the range meanwhile.
  each = results_.lower_bound(end);
  if (each != results_.end() && each->second.range().start().offset <= start) return;
  results_.emplace_hint(
      each, end,
      Result{std::make_shared<const RangeCheck>(std::move(check)), now_ms(), next_number_++});
}

}  // namespace storage
