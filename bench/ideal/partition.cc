#include "bench/ideal/partition.h"

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstring>

#include <fcntl.h>
#include <unistd.h>

#include "wire/base/big_endian.h"
#include "wire/base/crc32c.h"
#include "wire/records/record_batch.h"

namespace ideal {

namespace {

wire::Error failed(const std::string& path) {
  return {wire::ErrorCode::kKafkaStorageError, path + ": " + std::strerror(errno)};
}

bool is_intact(std::span<const uint8_t> batch) {
  if (!wire::is_batch(batch)) return false;
  return wire::crc32c(batch.subspan(wire::kBatchAttributesAt)) ==
         wire::load_big_endian<uint32_t>(batch.data() + wire::kBatchCrcAt);
}

}  // namespace

Partition::Partition(std::string prefix, const LogLimits& limits)
    : prefix_(std::move(prefix)), limits_(limits) {}

Partition::~Partition() {
  for (const Segment& segment : segments_) ::close(segment.fd);
}

wire::Result<wire::Offset> Partition::append(std::span<uint8_t> batch) {
  if (!is_intact(batch))
    return wire::Error{wire::ErrorCode::kCorruptMessage, "a batch that is damaged"};
  const auto size = static_cast<int64_t>(batch.size());
  if (segments_.empty() || segments_.back().size + size > limits_.segment_bytes) {
    if (auto begun = begin_segment(); !begun.ok()) return begun.error();
  } else if (unwritten_.size() == IOV_MAX) {
    if (auto flushed = flush(); !flushed.ok()) return flushed.error();
  }
  Segment& segment = segments_.back();
  const wire::Offset base = end_offset_;
  wire::store_big_endian<int64_t>(batch.data() + wire::kBatchBaseOffsetAt, base);
  wire::store_big_endian<int32_t>(batch.data() + wire::kBatchLeaderEpochAt, 0);
  end_offset_ +=
      wire::load_big_endian<int32_t>(batch.data() + wire::kBatchLastOffsetDeltaAt) + int64_t{1};
  segment.size += size;
  segment.batches.push_back({base, segment.size});
  bytes_ += size;
  unwritten_.push_back({batch.data(), batch.size()});
  unwritten_bytes_ += size;
  return base;
}

wire::Status Partition::flush() {
  if (unwritten_.empty()) return {};
  const Segment& segment = segments_.back();
  const ssize_t written =
      ::pwritev(segment.fd, unwritten_.data(), static_cast<int>(unwritten_.size()),
                segment.size - unwritten_bytes_);
  if (written != unwritten_bytes_) return failed(segment.path);
  unwritten_.clear();
  unwritten_bytes_ = 0;
  return {};
}

wire::Status Partition::begin_segment() {
  if (auto flushed = flush(); !flushed.ok()) return flushed;
  Segment& segment = segments_.emplace_back();
  segment.base_offset = end_offset_;
  segment.path = prefix_ + "-" + std::to_string(end_offset_) + ".log";
  segment.fd = ::open(segment.path.c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
  if (segment.fd < 0) return failed(segment.path);
  delete_old();
  return {};
}

void Partition::delete_old() {
  if (limits_.retention_bytes < 0) return;
  while (segments_.size() > 1 && bytes_ - segments_.front().size >= limits_.retention_bytes) {
    const Segment& oldest = segments_.front();
    ::unlink(oldest.path.c_str());
    ::close(oldest.fd);
    bytes_ -= oldest.size;
    segments_.pop_front();
  }
}

std::optional<Extent> Partition::read(wire::Offset offset, size_t bytes_max) const {
  const auto behind = std::upper_bound(
      segments_.begin(), segments_.end(), offset,
      [](wire::Offset wanted, const Segment& segment) { return wanted < segment.base_offset; });
  if (behind == segments_.begin() || offset >= end_offset_) return std::nullopt;
  const Segment& segment = *(behind - 1);
  const auto next = std::upper_bound(
      segment.batches.begin(), segment.batches.end(), offset,
      [](wire::Offset wanted, const Batch& batch) { return wanted < batch.base_offset; });
  const auto first = next - 1;
  const int64_t position = first == segment.batches.begin() ? 0 : (first - 1)->end;
  const int64_t limit = position + static_cast<int64_t>(bytes_max);
  auto end =
      std::upper_bound(first, segment.batches.end(), limit,
                       [](int64_t wanted, const Batch& batch) { return wanted < batch.end; });
  if (end == first) ++end;  // as a consumer has it: a batch is never too large
  return Extent{segment.fd, position, static_cast<size_t>((end - 1)->end - position)};
}

}  // namespace ideal
