#include "storage/producer/producer_snapshot.h"

#include <algorithm>
#include <array>
#include <memory>
#include <span>
#include <utility>

#include "storage/directory/checkpoint_text.h"
#include "wire/base/big_endian.h"
#include "wire/base/crc32c.h"
#include "wire/base/elapsed.h"

namespace storage {

namespace {

constexpr int16_t kVersion = 1;
constexpr size_t kCrcAt = 2;
constexpr size_t kBodyAt = 6;
constexpr size_t kForgottenIdsAt = 24;

void store_entry(uint8_t* at, wire::ProducerId id, const ProducerState& state) {
  const ProducedBatch batch = state.has_batches() ? state.last_batch() : ProducedBatch();
  wire::store_big_endian<int64_t>(at, id);
  wire::store_big_endian<int16_t>(at + 8, state.epoch);
  wire::store_big_endian<int32_t>(at + 10, batch.last_sequence);
  wire::store_big_endian<int64_t>(at + 14, batch.last_offset);
  wire::store_big_endian<int32_t>(at + 22, batch.offset_delta);
  wire::store_big_endian<int64_t>(at + 26, state.last_timestamp);
  wire::store_big_endian<int32_t>(at + 34, state.coordinator_epoch);
  wire::store_big_endian<int64_t>(at + 38, state.open_transaction_offset);
}

void store_earlier_batch(uint8_t* at, wire::ProducerId id, const ProducedBatch& batch) {
  wire::store_big_endian<int64_t>(at, id);
  wire::store_big_endian<int32_t>(at + 8, batch.last_sequence);
  wire::store_big_endian<int64_t>(at + 12, batch.last_offset);
  wire::store_big_endian<int32_t>(at + 20, batch.offset_delta);
  wire::store_big_endian<int64_t>(at + 24, batch.timestamp);
}

// Takes this producer's batches off the front of `rows`.
void load_earlier_batches(std::span<const uint8_t>& rows, wire::ProducerId id,
                          wire::Offset last_offset, ProducerState& state) {
  while (rows.size() >= kSnapshotBatchSize && wire::load_big_endian<int64_t>(rows.data()) == id) {
    const ProducedBatch batch{.last_sequence = wire::load_big_endian<int32_t>(rows.data() + 8),
                              .offset_delta = wire::load_big_endian<int32_t>(rows.data() + 20),
                              .last_offset = wire::load_big_endian<int64_t>(rows.data() + 12),
                              .timestamp = wire::load_big_endian<int64_t>(rows.data() + 24)};
    if (batch.last_offset >= 0 && batch.last_offset < last_offset) state.add_batch(batch);
    rows = rows.subspan(kSnapshotBatchSize);
  }
}

size_t stored_size(const ForgottenProducers& forgotten) {
  if (forgotten.empty() && forgotten.stamped_offset == wire::kNoOffset) return 0;
  return kForgottenIdsAt + forgotten.ids.highest_of_blocks().size_bytes();
}

void store_forgotten(uint8_t* at, const ForgottenProducers& forgotten) {
  wire::store_big_endian<int64_t>(at, wire::kNoProducerId);
  wire::store_big_endian<int64_t>(at + 8, forgotten.latest_ms);
  wire::store_big_endian<int64_t>(at + 16, forgotten.stamped_offset);
  at += kForgottenIdsAt;
  for (const wire::ProducerId id : forgotten.ids.highest_of_blocks()) {
    wire::store_big_endian<int64_t>(at, id);
    at += sizeof(id);
  }
}

ForgottenProducers load_forgotten(std::span<const uint8_t> rest) {
  ForgottenProducers forgotten;
  if (rest.size() < kForgottenIdsAt ||
      wire::load_big_endian<int64_t>(rest.data()) != wire::kNoProducerId)
    return forgotten;
  forgotten.latest_ms = wire::load_big_endian<int64_t>(rest.data() + 8);
  forgotten.stamped_offset = wire::load_big_endian<int64_t>(rest.data() + 16);
  for (size_t at = kForgottenIdsAt; at + sizeof(int64_t) <= rest.size(); at += sizeof(int64_t))
    forgotten.ids.add(wire::load_big_endian<int64_t>(rest.data() + at));
  return forgotten;
}

std::array<uint8_t, kSnapshotHeaderSize> snapshot_header(size_t count, uint32_t crc) {
  std::array<uint8_t, kSnapshotHeaderSize> header = {};
  wire::store_big_endian<int16_t>(header.data(), kVersion);
  wire::store_big_endian<uint32_t>(header.data() + kCrcAt, crc);
  wire::store_big_endian<int32_t>(header.data() + kBodyAt, static_cast<int32_t>(count));
  return header;
}

}  // namespace

SnapshotEncoder::SnapshotEncoder(ProducerTable producers) : producers_(std::move(producers)) {
  const auto header = snapshot_header(producers_.size(), 0);
  crc_ = wire::crc32c(std::span(header).subspan(kBodyAt));
}

wire::Bytes SnapshotEncoder::next_entries(size_t count) {
  if (!next_id_) return {};
  const size_t bytes_each =
      has_all_entries_ ? kSnapshotBytesOfProducerMax - kSnapshotEntrySize : kSnapshotEntrySize;
  const size_t forgotten_bytes = stored_size(producers_.forgotten());
  auto buffer = std::make_shared_for_overwrite<uint8_t[]>(
      std::min(count, producers_.size()) * bytes_each + forgotten_bytes);
  uint8_t* const data = buffer.get();
  size_t size = 0;
  const auto add_entry = [&](wire::ProducerId id, const ProducerState& state) {
    store_entry(data + size, id, state);
    size += kSnapshotEntrySize;
    has_earlier_batches_ |= state.batch_count() > 1;
  };
  const auto add_batches = [&](wire::ProducerId id, const ProducerState& state) {
    for (size_t index = 0; index + 1 < state.batch_count(); ++index, size += kSnapshotBatchSize)
      store_earlier_batch(data + size, id, state.batches()[index]);
  };
  next_id_ = has_all_entries_ ? producers_.visit_from(*next_id_, count, add_batches)
                              : producers_.visit_from(*next_id_, count, add_entry);
  if (!next_id_ && !std::exchange(has_all_entries_, true) && has_earlier_batches_)
    next_id_ = INT64_MIN;
  if (!next_id_ && forgotten_bytes > 0) {
    store_forgotten(data + size, producers_.forgotten());
    size += forgotten_bytes;
  }
  crc_ = wire::crc32c({data, size}, crc_);
  position_ += static_cast<int64_t>(size);
  return {std::move(buffer), data, size};
}

wire::Bytes SnapshotEncoder::header() const {
  const auto header = snapshot_header(producers_.size(), crc_);
  return wire::Bytes::copy(std::span<const uint8_t>(header));
}

wire::Bytes encode_producer_snapshot(const ProducerStates& states) {
  SnapshotEncoder encoder(states.table());
  std::string file(kSnapshotHeaderSize, '\0');
  while (!encoder.is_done()) file += encoder.next_entries(SIZE_MAX).view();
  file.replace(0, kSnapshotHeaderSize, encoder.header().view());
  return wire::Bytes::adopt(std::move(file));
}

wire::Result<ProducerStates> decode_producer_snapshot(const wire::Bytes& bytes,
                                                      const std::string& path,
                                                      wire::TimestampMs now_ms,
                                                      wire::DurationMs expiration_ms) {
  if (bytes.size() < kSnapshotHeaderSize) return malformed(path, "it is shorter than its header");
  if (wire::load_big_endian<int16_t>(bytes.data()) != kVersion) {
    return malformed(path, "its version is not 1");
  }
  const auto count = wire::load_big_endian<int32_t>(bytes.data() + kBodyAt);
  if (count < 0 ||
      (bytes.size() - kSnapshotHeaderSize) / kSnapshotEntrySize < static_cast<size_t>(count)) {
    return malformed(path, "it is shorter than its number of entries");
  }
  if (wire::load_big_endian<uint32_t>(bytes.data() + kCrcAt) !=
      wire::crc32c(bytes.span().subspan(kBodyAt))) {
    return malformed(path, "its checksum does not match");
  }
  ProducerStates states;
  const uint8_t* at = bytes.data() + kSnapshotHeaderSize;
  std::span<const uint8_t> earlier =
      bytes.span().subspan(kSnapshotHeaderSize + static_cast<size_t>(count) * kSnapshotEntrySize);
  for (int32_t i = 0; i < count; ++i, at += kSnapshotEntrySize) {
    const auto id = wire::load_big_endian<int64_t>(at);
    ProducerState state;
    state.epoch = wire::load_big_endian<int16_t>(at + 8);
    state.last_timestamp = wire::load_big_endian<int64_t>(at + 26);
    state.coordinator_epoch = wire::load_big_endian<int32_t>(at + 34);
    state.open_transaction_offset =
        std::max(wire::load_big_endian<int64_t>(at + 38), wire::kNoOffset);
    const ProducedBatch batch{.last_sequence = wire::load_big_endian<int32_t>(at + 10),
                              .offset_delta = wire::load_big_endian<int32_t>(at + 22),
                              .last_offset = wire::load_big_endian<int64_t>(at + 14),
                              .timestamp = state.last_timestamp};
    load_earlier_batches(earlier, id, batch.last_offset, state);
    if (batch.last_offset >= 0) state.add_batch(batch);
    if (state.open_transaction_offset == wire::kNoOffset &&
        wire::elapsed_ms(state.last_timestamp, now_ms) >= expiration_ms) {
      continue;
    }
    states.load(id, state);
  }
  ForgottenProducers forgotten = load_forgotten(earlier);
  forgotten.expire_until(now_ms - expiration_ms);
  states.load(forgotten);
  return states;
}

}  // namespace storage
