// An entry has its size in one byte, the id in eight, and then a varlong for each field of the state.
// The fields of a batch are differences to the batch before it.
#include "storage/producer/packed_producer.h"

#include <array>
#include <cstdint>

#include "wire/base/big_endian.h"
#include "wire/base/check.h"
#include "wire/base/varint.h"

namespace storage {
namespace {

constexpr size_t kPackedIdAt = 1;
constexpr size_t kPackedFieldsAt = kPackedIdAt + sizeof(wire::ProducerId);
// Each field of 32 bits, or a difference of two, takes five bytes at most.
constexpr size_t kPackedBytesMax =
    kPackedFieldsAt + (1 + ProducerState::kBatchesKept) * 2 * (5 + wire::kMaxVarlongSize) + 1;
static_assert(kPackedBytesMax <= UINT8_MAX);

// Clients choose their timestamps, so these two wrap around.
int64_t wrapping_difference(int64_t left, int64_t right) {
  return static_cast<int64_t>(static_cast<uint64_t>(left) - static_cast<uint64_t>(right));
}

int64_t wrapping_sum(int64_t left, int64_t right) {
  return static_cast<int64_t>(static_cast<uint64_t>(left) + static_cast<uint64_t>(right));
}

ProducedBatch before_first_batch(const ProducerState& state) {
  return {.last_offset = 0, .timestamp = state.last_timestamp};
}

}  // namespace

void PackedProducer::append(wire::ProducerId id, const ProducerState& state, std::string& entries) {
  std::array<uint8_t, kPackedBytesMax> entry = {};
  wire::store_big_endian(entry.data() + kPackedIdAt, id);
  uint8_t* at = entry.data() + kPackedFieldsAt;
  const auto put = [&at](int64_t field) { at = wire::put_varlong(at, field); };
  put(state.epoch);
  put(state.coordinator_epoch);
  put(state.last_timestamp);
  put(state.open_transaction_offset);
  ProducedBatch before = before_first_batch(state);
  for (const ProducedBatch& batch : state.batches()) {
    put(batch.offset_delta);
    put(int64_t{batch.last_sequence} - before.last_sequence - batch.offset_delta);
    put(wrapping_difference(batch.last_offset, before.last_offset));
    put(wrapping_difference(batch.timestamp, before.timestamp));
    before = batch;
  }
  entry[0] = static_cast<uint8_t>(at - entry.data());
  entries.append(reinterpret_cast<const char*>(entry.data()), entry[0]);
}

PackedProducer::PackedProducer(std::string_view entries)
    : bytes_(entries.substr(0, static_cast<uint8_t>(entries.front()))) {}

wire::ProducerId PackedProducer::id() const {
  return wire::load_big_endian<wire::ProducerId>(reinterpret_cast<const uint8_t*>(bytes_.data()) +
                                                 kPackedIdAt);
}

ProducerState PackedProducer::state() const {
  const auto* at = reinterpret_cast<const uint8_t*>(bytes_.data());
  const uint8_t* const end = at + bytes_.size();
  at += kPackedFieldsAt;
  const auto next = [&at, end] {
    int64_t field = 0;
    at = wire::get_varlong(at, end, field);
    CHECK(at != nullptr);
    return field;
  };
  ProducerState state;
  state.epoch = static_cast<wire::ProducerEpoch>(next());
  state.coordinator_epoch = static_cast<wire::Epoch>(next());
  state.last_timestamp = next();
  state.open_transaction_offset = next();
  ProducedBatch batch = before_first_batch(state);
  while (at != end) {
    batch.offset_delta = static_cast<int32_t>(next());
    batch.last_sequence = static_cast<int32_t>(next() + batch.last_sequence + batch.offset_delta);
    batch.last_offset = wrapping_sum(batch.last_offset, next());
    batch.timestamp = wrapping_sum(batch.timestamp, next());
    state.add_batch(batch);
  }
  return state;
}

}  // namespace storage
