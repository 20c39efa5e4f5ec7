// LogReader: lists batches by their headers.
#include <algorithm>
#include <tuple>
#include <utility>

#include "storage/log/log_reader.h"
#include "wire/records/record_batch.h"

namespace storage {
namespace {

// Behind a batch of this size the next header is read alone.  Smaller batches are read in blocks.
constexpr int64_t kLargeBatchBytes = 4 << 10;
constexpr int64_t kHeaderBlockBytes = 16 << 10;
constexpr int64_t kHeaderPrefetchBytes = 1 << 20;
constexpr auto kHeaderBytes = static_cast<int64_t>(wire::kBatchHeaderSize);

// The producer of a batch of transactional records; else kNoProducerId.
wire::ProducerId transactional_producer(std::span<const uint8_t> header, const LogEntry& entry) {
  if (entry.magic < 2) return wire::kNoProducerId;
  const auto batch = wire::RecordBatchView::trusted(wire::Bytes::unowned(header));
  return batch.is_transactional() && !batch.is_control() ? batch.producer_id()
                                                         : wire::kNoProducerId;
}

void mark_aborted(std::vector<BatchExtent>& batches, const std::vector<wire::ProducerId>& producers,
                  std::vector<AbortedTransaction> aborted) {
  std::sort(aborted.begin(), aborted.end(), [](const auto& a, const auto& b) {
    return std::tie(a.producer_id, a.last_offset) < std::tie(b.producer_id, b.last_offset);
  });
  for (size_t i = 0; i < batches.size(); ++i) {
    BatchExtent& batch = batches[i];
    const auto next = std::partition_point(aborted.begin(), aborted.end(), [&](const auto& each) {
      return std::tie(each.producer_id, each.last_offset) <
             std::tie(producers[i], batch.last_offset);
    });
    batch.is_aborted = next != aborted.end() && next->producer_id == producers[i] &&
                       next->first_offset <= batch.last_offset;
  }
}

}  // namespace

wire::Result<ListedBatches> LogReader::try_listing(const ReadRequest& request,
                                                   wire::Offset last_offset) {
  if (auto status = folder_.check_online(); !status) return status.error();
  const auto start = locate(request.offset);
  if (!start) return start.error();
  ListedBatches listed;
  if (!*start) return listed;
  std::vector<BatchExtent>& batches = listed.batches;
  std::vector<wire::ProducerId> producers;
  Segment& segment = *(*start)->segment;
  ReadPlace place = **start;
  wire::Bytes block;
  std::span<const uint8_t> unread;  // of the block, from `place` on
  for (wire::Offset next = request.offset;
       next <= last_offset && place.position < segment.size();) {
    const int64_t left = segment.size() - place.position;
    if (unread.size() < wire::kBatchHeaderSize) {
      const bool is_large = batches.empty() || batches.back().size >= kLargeBatchBytes;
      const int64_t size = std::min(left, is_large ? kHeaderBytes : kHeaderBlockBytes);
      auto bytes = read_bytes(place, size, may_wait(request));
      if (!bytes) return bytes.error();
      if (!may_wait(request) && static_cast<int64_t>(bytes->size()) < size &&
          !tail_.holds(segment.base_offset(), place.position)) {
        auto waiting = must_wait(place, std::min(left, kHeaderPrefetchBytes));
        if (!waiting) return waiting.error();
        return ListedBatches{.cold = std::move(waiting->cold)};
      }
      block = std::move(*bytes);
      unread = block.span();
    }
    const auto read = read_log_entry(unread, place.position);
    if (!read) return read.error();
    if (!*read || (*read)->size > left) {
      return wire::Error{wire::ErrorCode::kCorruptMessage,
                         segment.path(kLogSuffix) + " ends in a batch"};
    }
    const LogEntry& entry = **read;
    const bool fits = entry.end() - (*start)->position <= request.max_bytes ||
                      (batches.empty() && request.min_one_message);
    if (!fits || entry.last_offset >= request.upper_bound_offset) break;
    // A wrapper of an old format names only its last offset.
    batches.push_back({entry.magic < 2 ? next : entry.base_offset, entry.last_offset, entry.size});
    if (request.with_aborted) producers.push_back(transactional_producer(unread, entry));
    next = entry.last_offset + 1;
    place.position = entry.end();
    unread = unread.subspan(std::min(unread.size(), static_cast<size_t>(entry.size)));
  }
  if (producers.empty()) return listed;
  auto aborted = aborted_in(request.offset, **start, place.position - (*start)->position,
                            batches.back().last_offset + 1);
  if (!aborted) return aborted.error();
  mark_aborted(batches, producers, std::move(*aborted));
  return listed;
}

wire::Result<ListedBatches> LogReader::list_batches(const ReadRequest& request,
                                                    wire::Offset last_offset) {
  note_reader(request);
  auto listed =
      needs_check(request) ? list_checked(request, last_offset) : try_listing(request, last_offset);
  if (listed || !is_being_read(listed.error())) return listed;
  return ListedBatches{.cold = ColdRange{.directory = &folder_.directory()}};
}

}  // namespace storage
