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

wire::Status replay_batches(SegmentScanner& scanner, wire::Offset from, wire::Offset recovered_from,
                            ReplayedProducers& replayed) {
  for (wire::Offset next_offset = from;;) {
    const auto more = scanner.next();
    if (!more) return more.error();
    if (scanner.invalid()) note_damage(next_offset, replayed);
    if (!*more) return {};
    const wire::Offset offset =
        std::exchange(next_offset, std::max(from, scanner.entry().last_offset + 1));
    if (scanner.entry().last_offset < from) continue;
    replayed.bytes += scanner.entry().size;
    if (scanner.entry().magic != 2) continue;
    // One turned bit can take away the id of a producer, but not its epoch as well.
    const bool has_id = scanner.header().has_producer_id();
    if (!has_id && scanner.header().producer_epoch() == wire::kNoProducerEpoch) continue;
    if (!scanner.header().is_control() && offset >= recovered_from) {
      if (has_id) replayed.states.replay(scanner.header());
      continue;
    }
    auto bytes = scanner.bytes();
    if (!bytes) return bytes.error();
    if (!has_valid_crc(scanner.entry(), *bytes)) note_damage(offset, replayed);
    if (!has_id) continue;
    const auto completed =
        replayed.states.replay(wire::RecordBatchView::trusted(std::move(*bytes)));
    if (completed && completed->aborted) replayed.aborted.push_back(*completed);
  }
}

wire::Status replay_segment(FileSystem& files, const ProducerSources& sources,
                            const ProducerSources::SegmentFiles& segment, wire::Offset from,
                            ReplayedProducers& replayed) {
  const auto path = [&](std::string_view suffix) {
    return join_path(sources.folder, segment_file_name(segment.base_offset, suffix)) +
           segment.suffix;
  };
  int64_t position = 0;
  if (from > segment.base_offset) {
    OffsetIndex index;
    if (auto status = index.load(files, path(kOffsetIndexSuffix)); !status) return status;
    const OffsetIndexEntry* const entry = index.lookup(from - segment.base_offset);
    if (entry != nullptr && entry->position < segment.size) position = entry->position;
  }
  const auto file = files.open(path(kLogSuffix), OpenMode::kRead);
  if (!file) return file.error();
  SegmentScanner scanner(**file, position, segment.size, SegmentScanner::Read::kHeaders);
  return replay_batches(scanner, std::max(from, segment.base_offset), sources.recovered_from,
                        replayed);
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
      restore_snapshot(files, sources, replayed).value_or(sources.start_offset);
  if (from >= sources.end_offset) return replayed;
  const auto& segments = sources.segments;
  for (size_t i = 0; i < segments.size(); ++i) {
    const bool is_below = i + 1 < segments.size() && segments[i + 1].base_offset <= from;
    if (is_below || segments[i].size == 0) continue;
    if (auto status = replay_segment(files, sources, segments[i], from, replayed); !status)
      return status.error();
  }
  return replayed;
}

}  // namespace storage
