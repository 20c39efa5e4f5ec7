#include "cmd/shims/kafka/offsets_formatter.h"

#include <optional>
#include <string_view>

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include "wire/coordinator/offset_commit.h"
#include "wire/json/json_text.h"
#include "wire/reader.h"

namespace cli::shims {
namespace {

// Type 0 is that of the oldest releases. Both have the same fields.
constexpr int16_t kLastOffsetKeyType = 1;

struct OffsetRecord {
  int16_t type = 0;
  wire::OffsetCommitKey key;
  int16_t version = 0;
  std::optional<wire::OffsetCommitValue> value;  // nothing: a tombstone
};

std::string offset_json(const OffsetRecord& record) {
  nlohmann::ordered_json document;
  document["key"]["type"] = record.type;
  auto& key = document["key"]["data"];
  key["group"] = record.key.group;
  key["topic"] = record.key.topic;
  key["partition"] = record.key.partition;
  auto& value = document["value"];
  if (record.value) {
    value["version"] = record.version;
    auto& data = value["data"];
    data["offset"] = record.value->offset;
    if (record.version >= 3) data["leaderEpoch"] = record.value->leader_epoch;
    data["metadata"] = record.value->metadata;
    data["commitTimestamp"] = record.value->commit_timestamp;
    if (record.version == 1) data["expireTimestamp"] = record.value->expire_timestamp;
    if (!record.value->topic_id.is_zero()) data["topicId"] = record.value->topic_id.to_string();
  }
  return wire::json_text(document);
}

std::string legacy_offset_line(const OffsetRecord& record) {
  const std::string key =
      fmt::format("[{},{},{}]::", record.key.group, record.key.topic, record.key.partition);
  if (!record.value) return key + "NULL\n";
  const wire::OffsetCommitValue& value = *record.value;
  return fmt::format(
      "{}OffsetAndMetadata(offset={}, leaderEpoch={}, metadata={}, commitTimestamp={}, "
      "expireTimestamp={})\n",
      key, value.offset,
      value.leader_epoch < 0 ? "Optional.empty" : fmt::format("Optional[{}]", value.leader_epoch),
      value.metadata, value.commit_timestamp,
      value.expire_timestamp == -1 ? "None" : fmt::format("Some({})", value.expire_timestamp));
}

}  // namespace

wire::Status append_offset_record(const wire::RecordView& record, OffsetsLayout layout,
                                  std::string& to) {
  if (!record.key) return {};
  const auto unreadable = [&](const char* part) {
    return wire::Error{wire::ErrorCode::kCorruptMessage,
                       fmt::format("Could not read record at offset {}: its {} is not that of a "
                                   "committed offset",
                                   record.offset, part)};
  };
  OffsetRecord read;
  wire::Reader key(wire::Bytes::copy(*record.key));
  key.read(read.type);
  if (key.ok() && (read.type < 0 || read.type > kLastOffsetKeyType)) return {};
  read.key.decode(key, 0);
  if (!key.ok()) return unreadable("key");
  if (record.value) {
    wire::Reader value(wire::Bytes::copy(*record.value));
    value.read(read.version);
    if (read.version < 0 || read.version > wire::OffsetCommitValue::kMaxVersion)
      return unreadable("value");
    read.value.emplace().decode(value, read.version);
    if (!value.ok()) return unreadable("value");
  }
  to += layout == OffsetsLayout::kJson ? offset_json(read) : legacy_offset_line(read);
  return {};
}

}  // namespace cli::shims
