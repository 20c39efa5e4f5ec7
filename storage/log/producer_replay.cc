#include "storage/log/producer_replay.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "storage/producer/producer_snapshot.h"
#include "storage/segment/segment.h"

namespace storage {
namespace {

// Returns its offset.
std::optional<wire::Offset> restore_snapshot(FileSystem& files, const ProducerSources& sources,
                                             ReplayedProducers& replayed) {
  for (auto offset = sources.snapshots.rbegin(); offset != sources.snapshots.rend(); ++offset) {
    const std::string path = join_path(sources.folder, segment_file_name(*offset, kSnapshotSuffix));
    const auto bytes = read_file(files, path);
    auto states =
        bytes ? decode_producer_snapshot(*bytes, path, sources.now_ms, sources.expiration_ms)
              : wire::Result<ProducerStates>(bytes.error());
    if (states) {
      replayed.states.restore(std::move(*states));
      return *offset;
    }
    replayed.unreadable_snapshots.push_back(states.error());
  }
  return std::nullopt;
}

void note_damage(wire::Offset offset, ReplayedProducers& replayed) {
  if (replayed.first_damage == wire::kNoOffset) replayed.first_damage = offset;
  replayed.last_damage = offset;
}

// One turned bit can take away the id of a producer, but not its epoch as well.
bool names_producer(const SegmentScanner& scanner) {
  return scanner.entry().magic == 2 &&
         (scanner.header().has_producer_id() ||
          scanner.header().producer_epoch() != wire::kNoProducerEpoch);
}

// False if it is damaged.
wire::Result<bool> replay_batch(SegmentScanner& scanner, bool is_recovered,
                                ReplayedProducers& replayed) {
  // An old format has no producers.  But no checksum covers the magic byte.
  const bool is_old = scanner.entry().magic != 2;
  if (!is_old && !names_producer(scanner)) return true;
  const bool has_id = !is_old && scanner.header().has_producer_id();
  if (!is_old && is_recovered && !scanner.header().is_control()) {
    if (has_id) replayed.states.replay(scanner.header());
    return true;
  }
  auto bytes = scanner.bytes();
  if (!bytes) return bytes.error();
  const bool is_valid = has_valid_crc(scanner.entry(), *bytes);
  if (!has_id) return is_valid;
  const auto completed = replayed.states.replay(wire::RecordBatchView::trusted(std::move(*bytes)));
  if (completed && completed->aborted) replayed.aborted.push_back(*completed);
  return is_valid;
}

struct ReplayedRange {
  wire::Offset segment_base = 0;
  wire::Offset from = 0;
  wire::Offset end = 0;
};

wire::Status replay_batches(SegmentScanner& scanner, const ReplayedRange& range,
                            wire::Offset recovered_from, ReplayedProducers& replayed) {
  wire::Offset previous_end = range.segment_base;
  wire::Offset previous_offset = range.from;
  bool follows_producer = false;
  for (;;) {
    // Where it should begin.
    const wire::Offset offset = std::clamp(previous_end, range.from, range.end - 1);
    const auto more = scanner.next();
    if (!more) return more.error();
    if (scanner.invalid()) note_damage(offset, replayed);
    if (!*more) return {};
    const LogEntry entry = scanner.entry();
    const bool has_producer = names_producer(scanner);
    // Nor does one cover the base offset.  Either of two batches that overlap may be the damaged one.
    if ((entry.base_offset < previous_end && (has_producer || follows_producer)) ||
        (entry.last_offset >= range.end && has_producer))
      note_damage(previous_offset, replayed);
    previous_end = entry.last_offset + 1;
    previous_offset = offset;
    follows_producer = has_producer;
    if (entry.last_offset < range.from) continue;
    replayed.bytes += entry.size;
    if (entry.base_offset <= replayed.first_gap) replayed.first_gap = entry.last_offset + 1;
    const auto is_valid = replay_batch(scanner, offset >= recovered_from, replayed);
    if (!is_valid) return is_valid.error();
    if (!*is_valid) note_damage(offset, replayed);
  }
}

wire::Status replay_segment(FileSystem& files, const ProducerSources& sources,
                            const ProducerSources::SegmentFiles& segment,
                            const ReplayedRange& range, ReplayedProducers& replayed) {
  const auto path = [&](std::string_view suffix) {
    return join_path(sources.folder, segment_file_name(segment.base_offset, suffix)) +
           segment.suffix;
  };
  int64_t position = 0;
  if (range.from > segment.base_offset) {
    OffsetIndex index;
    if (auto status = index.load(files, path(kOffsetIndexSuffix)); !status) return status;
    // The batch before the first one confirms its offset.
    const OffsetIndexEntry* const entry = index.lookup(range.from - 1 - segment.base_offset);
    if (entry != nullptr && entry->position < segment.size) position = entry->position;
  }
  const auto file = files.open(path(kLogSuffix), OpenMode::kRead);
  if (!file) return file.error();
  SegmentScanner scanner(**file, position, segment.size, SegmentScanner::Read::kHeaders);
  return replay_batches(scanner, range, std::max(sources.recovered_from, sources.start_offset),
                        replayed);
}

wire::Status replay_segments(FileSystem& files, const ProducerSources& sources, wire::Offset from,
                             ReplayedProducers& replayed) {
  replayed.first_gap = from;
  if (from >= sources.end_offset) return {};
  const auto& segments = sources.segments;
  for (size_t i = 0; i < segments.size(); ++i) {
    const ReplayedRange range{
        .segment_base = segments[i].base_offset,
        .from = std::max(from, segments[i].base_offset),
        .end = i + 1 < segments.size() ? segments[i + 1].base_offset : sources.end_offset};
    if (range.from >= range.end || segments[i].size == 0) continue;
    if (auto status = replay_segment(files, sources, segments[i], range, replayed); !status)
      return status;
  }
  return {};
}

bool is_whole_below(wire::Offset offset, const ReplayedProducers& replayed) {
  return replayed.first_gap >= offset &&
         (replayed.first_damage == wire::kNoOffset || replayed.first_damage >= offset);
}

}  // namespace

AbortedTransaction to_index_entry(const CompletedTransaction& aborted) {
  return {.producer_id = aborted.producer_id,
          .first_offset = aborted.first_offset,
          .last_offset = aborted.last_offset,
          .last_stable_offset = aborted.last_stable_offset};
}

wire::Result<ReplayedProducers> replay_producers(FileSystem& files,
                                                 const ProducerSources& sources) {
  ReplayedProducers replayed;
  // Also after a clean stop: a log without a snapshot may have lost it.
  const wire::Offset from =
      restore_snapshot(files, sources, replayed).value_or(sources.segments.front().base_offset);
  const wire::Offset start = sources.start_offset;
  wire::Status status = replay_segments(files, sources, from, replayed);
  if (status && from < start && !is_whole_below(start, replayed)) {
    replayed = {.states = {}, .unreadable_snapshots = std::move(replayed.unreadable_snapshots)};
    status = replay_segments(files, sources, start, replayed);
  }
  if (!status) return status.error();
  std::erase_if(replayed.aborted, [start](const auto& each) { return each.last_offset < start; });
  return replayed;
}

}  // namespace storage
