#include "cluster/share_state/state_records.h"

#include <algorithm>
#include <map>
#include <utility>

#include "cluster/share_state/state_batches.h"
#include "wire/base/check.h"
#include "wire/coordinator/share_snapshot.h"
#include "wire/coordinator/share_update.h"
#include "wire/reader.h"
#include "wire/writer.h"

namespace cluster::share_state {
namespace {

using coordinator::leading_int16;
using coordinator::Record;
using wire::ShareSnapshotValue;
using wire::ShareUpdateValue;

constexpr int16_t kSnapshotType = wire::ShareSnapshotKey::kApiKey;
constexpr int16_t kUpdateType = wire::ShareUpdateKey::kApiKey;
constexpr int16_t kRowType = -1;  // no record's
constexpr int16_t kValueVersion = 0;

// Both records and the row have the same fields in their keys.
wire::Bytes encode_key(int16_t type, const ShareKey& key) {
  wire::Writer writer;
  writer.write(type);
  wire::ShareSnapshotKey{key.group_id, key.topic_id, key.partition}.encode(writer, 0);
  return writer.take_contiguous();
}

// Skips the type or version in front.
template <typename Message>
bool decode_body(const wire::Bytes& bytes, Message& message) {
  wire::Reader reader(bytes);
  int16_t prefix = 0;
  reader.read(prefix);
  message.decode(reader, 0);
  return reader.ok();
}

std::optional<ShareKey> decode_key(const wire::Bytes& bytes) {
  wire::ShareSnapshotKey key;
  if (!decode_body(bytes, key)) return std::nullopt;
  return ShareKey{std::move(key.group_id), key.topic_id, key.partition};
}

void write_snapshot(wire::Writer& writer, const StateRow& row) {
  ShareSnapshotValue value;
  value.snapshot_epoch = row.snapshot_epoch;
  value.state_epoch = row.state.state_epoch;
  value.leader_epoch = row.state.leader_epoch;
  value.start_offset = row.state.start_offset;
  value.delivery_complete_count = row.state.delivery_complete_count;
  value.create_timestamp = row.create_timestamp;
  value.write_timestamp = row.write_timestamp;
  copy_batches(row.state.batches, value.state_batches);
  value.encode(writer, kValueVersion);
}

void take_snapshot(StateRow& row, const ShareSnapshotValue& value) {
  row.state = {value.state_epoch, value.leader_epoch, value.start_offset,
               value.delivery_complete_count};
  copy_batches(value.state_batches, row.state.batches);
  row.snapshot_epoch = value.snapshot_epoch;
  row.create_timestamp = value.create_timestamp;
  row.write_timestamp = value.write_timestamp;
}

void take_update(StateRow& row, const ShareUpdateValue& value) {
  ShareState& state = row.state;
  if (value.start_offset != wire::kNoOffset) state.start_offset = value.start_offset;
  if (value.leader_epoch != wire::kNoEpoch) state.leader_epoch = value.leader_epoch;
  state.delivery_complete_count = value.delivery_complete_count;
  copy_batches(value.state_batches, state.batches);
  state.batches = combine_batches(std::move(state.batches), state.start_offset);
}

wire::Bytes encode_row(const StateRow& row) {
  wire::Writer writer;
  writer.write(row.snapshot_offset);
  writer.write(row.updates_since_snapshot);
  writer.write(row.highest_leader_epoch);
  writer.write(row.highest_state_epoch);
  write_snapshot(writer, row);
  return writer.take_contiguous();
}

void apply_record(std::optional<StateRow>& row, const coordinator::AppendedRecord& appended) {
  const Record& record = appended.record;
  if (!record.value) return row.reset();
  // A pruned log may begin with updates.  A snapshot or a tombstone follows them.
  if (!row) {
    row = StateRow();
    row->snapshot_offset = appended.offset;
  }
  if (leading_int16(record.key.view()) == kSnapshotType) {
    ShareSnapshotValue value;
    decode_body(*record.value, value);
    take_snapshot(*row, value);
    row->snapshot_offset = appended.offset;
    row->updates_since_snapshot = 0;
    row->highest_state_epoch = std::max(row->highest_state_epoch, value.state_epoch);
  } else {
    ShareUpdateValue value;
    decode_body(*record.value, value);
    take_update(*row, value);
    ++row->updates_since_snapshot;
  }
  row->highest_leader_epoch = std::max(row->highest_leader_epoch, row->state.leader_epoch);
}

}  // namespace

Record snapshot_record(const ShareKey& key, const StateRow& row) {
  wire::Writer writer;
  writer.write(kValueVersion);
  write_snapshot(writer, row);
  return {encode_key(kSnapshotType, key), writer.take_contiguous()};
}

Record update_record(const ShareKey& key, int32_t snapshot_epoch, const ShareState& change) {
  ShareUpdateValue value;
  value.snapshot_epoch = snapshot_epoch;
  value.leader_epoch = change.leader_epoch;
  value.start_offset = change.start_offset;
  value.delivery_complete_count = change.delivery_complete_count;
  copy_batches(change.batches, value.state_batches);
  wire::Writer writer;
  writer.write(kValueVersion);
  value.encode(writer, kValueVersion);
  return {encode_key(kUpdateType, key), writer.take_contiguous()};
}

Record state_tombstone(const ShareKey& key) {
  return {encode_key(kSnapshotType, key), std::nullopt};
}

std::string row_key(const ShareKey& key) {
  return std::string(encode_key(kRowType, key).view());
}

std::optional<ShareKey> parse_row_key(std::string_view key) {
  if (leading_int16(key) != kRowType) return std::nullopt;
  return decode_key(wire::Bytes::copy(key));
}

std::optional<StateRow> parse_row(std::string_view value) {
  wire::Reader reader(wire::Bytes::copy(value));
  StateRow row;
  reader.read(row.snapshot_offset);
  reader.read(row.updates_since_snapshot);
  reader.read(row.highest_leader_epoch);
  reader.read(row.highest_state_epoch);
  ShareSnapshotValue snapshot;
  snapshot.decode(reader, kValueVersion);
  if (!reader.ok()) return std::nullopt;
  take_snapshot(row, snapshot);
  return row;
}

coordinator::LogReplay::Verdict inspect_state_record(Record& record) {
  using Verdict = coordinator::LogReplay::Verdict;
  const std::optional<int16_t> type = leading_int16(record.key.view());
  if (!type) return Verdict::kRefuse;
  if (*type != kSnapshotType && *type != kUpdateType) return Verdict::kSkip;
  if (!decode_key(record.key)) return Verdict::kRefuse;
  if (!record.value) return *type == kSnapshotType ? Verdict::kTake : Verdict::kSkip;
  if (leading_int16(record.value->view()) != kValueVersion) return Verdict::kRefuse;
  ShareSnapshotValue snapshot;
  ShareUpdateValue update;
  const bool parses = *type == kSnapshotType ? decode_body(*record.value, snapshot)
                                             : decode_body(*record.value, update);
  return parses ? Verdict::kTake : Verdict::kRefuse;
}

void fold_state_records(const coordinator::MaterializedState& rows,
                        std::span<coordinator::AppendedRecord> records) {
  std::map<std::string, std::optional<StateRow>> folded;
  for (coordinator::AppendedRecord& appended : records) {
    const std::optional<ShareKey> key = decode_key(appended.record.key);
    CHECK(key);
    const auto [entry, is_first] = folded.try_emplace(row_key(*key));
    std::optional<StateRow>& row = entry->second;
    if (is_first) {
      if (const auto stored = rows.get(coordinator::View::kLatest, entry->first))
        row = parse_row(*stored);
    }
    apply_record(row, appended);
    appended.record = {wire::Bytes::copy(entry->first), std::nullopt};
    if (row) appended.record.value = encode_row(*row);
  }
}

}  // namespace cluster::share_state
