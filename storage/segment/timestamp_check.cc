#include "storage/segment/timestamp_check.h"

#include <algorithm>
#include <utility>

#include "storage/segment/segment_scanner.h"
#include "wire/records/record.h"
#include "wire/records/record_timestamps.h"

namespace storage {

namespace {

// Of a file in which every batch is misdated, so much is one range: it takes little memory, and little
// time to search.
constexpr int64_t kRangeBytes = 16 << 10;
// Fetches wait for all earlier reads of their directory, so no read may be long.
constexpr int64_t kCheckStepBytes = 4 << 20;
constexpr int64_t kCheckWindowBytes = 256 << 10;

// What the header says counts where the records cannot be read, and where all have the header's time.
wire::TimestampMs newest_of(const wire::RecordBatchView& batch) {
  if (batch.timestamp_type() == wire::TimestampType::kLogAppendTime || batch.record_count() <= 0 ||
      !batch.has_known_codec()) {
    return batch.max_timestamp();
  }
  if (!batch.is_compressed()) return wire::newest_timestamp(batch).value_or(batch.max_timestamp());
  wire::TimestampMs newest = wire::kNoTimestamp;
  const auto read = wire::for_each_record_view(batch, wire::kDefaultInflateLimit,
                                               [&](const wire::RecordView& record) {
                                                 newest = std::max(newest, record.timestamp);
                                                 return true;
                                               });
  return read.ok() ? newest : batch.max_timestamp();
}

void note_misdated(const LogEntry& entry, wire::TimestampMs newest,
                   std::vector<MisdatedRange>& ranges) {
  if (!ranges.empty() && newest <= ranges.back().newest) return;
  if (ranges.empty() || entry.end() - ranges.back().position > kRangeBytes)
    ranges.push_back({.position = entry.position});
  ranges.back().newest = newest;
  ranges.back().end = entry.end();
}

// Returns where the next step begins; `size` if there is none.
wire::Result<int64_t> check_step(const File& file, int64_t from, int64_t size,
                                 CheckedTimestamps& checked) {
  SegmentScanner scanner(file, from, size, kCheckWindowBytes);
  while (scanner.position() - from < kCheckStepBytes) {
    const auto more = scanner.next();
    if (!more) return more.error();
    checked.has_damage |= scanner.invalid();
    if (!*more) return size;
    const LogEntry& entry = scanner.entry();
    wire::TimestampMs newest = entry.max_timestamp;
    if (entry.magic == 2) {
      auto bytes = scanner.bytes();
      if (!bytes) return bytes.error();
      if (!has_valid_crc(entry, *bytes)) {
        checked.has_damage = true;
        continue;
      }
      newest = newest_of(wire::RecordBatchView::trusted(std::move(*bytes)));
    }
    if (newest > entry.max_timestamp) note_misdated(entry, newest, checked.misdated);
    if (newest > checked.newest.timestamp) checked.newest = {newest, entry.last_offset};
  }
  return scanner.position();
}

}  // namespace

void TimestampCheck::State::read_step(File& file) {
  const auto direct = file.direct();
  const auto next = direct ? check_step(**direct, position, size, *result) : direct.error();
  if (next) {
    position = *next;
  } else {
    result = next.error();
  }
}

TimestampCheck::TimestampCheck(LogDirectory& directory, const std::shared_ptr<File>& file,
                               int64_t size, Urgency urgency) {
  static_assert(kReadAtOnceMax <= kCheckStepBytes);
  state_->size = size;
  const bool is_short = size <= kReadAtOnceMax;
  if (is_short && !directory.is_queuing()) {
    state_->read_step(*file);
    state_->done = true;
    return;
  }
  if (!is_short && urgency == Urgency::kBackground) state_->job = LogDirectory::Job::kIdle;
  run_job(directory, file, state_);
}

void TimestampCheck::run_job(LogDirectory& directory, const std::shared_ptr<File>& file,
                             const std::shared_ptr<State>& state) {
  directory.jobs(state->job)
      .run(
          [state, file] {
            while (state->has_more()) {
              state->read_step(*file);
              if (state->job == LogDirectory::Job::kRead) break;
            }
          },
          [&directory, state, file] {
            // The directory outlives the segment, whose end abandons the check.
            if (state->has_more()) return run_job(directory, file, state);
            state->done = true;
            if (auto callback = std::exchange(state->when_done, {})) callback();
          });
}

}  // namespace storage
