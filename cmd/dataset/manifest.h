// odradek.json: the topics, groups and schemas of a data folder (docs/reference/data-folder.md).
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/client/records/partitioner.h"
#include "cmd/services/registry/state/content.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace dataset {

// The newest format.  A manifest is written in it, unless it states format 1.
inline constexpr int64_t kFormatVersion = 3;
inline constexpr int32_t kPartitionsMax = 100'000;  // of one topic

using TopicConfigs = std::map<std::string, std::string>;

// How many records of a partition a group has read.  Offsets would not do: an import closes their gaps.
using GroupPositions = std::map<wire::PartitionIndex, int64_t>;
inline constexpr int64_t kEndPosition = INT64_MAX;

struct TopicEntry {
  // Of a JSON file at the top of the folder.
  enum class Content : uint8_t { kUnsaid, kValues, kRecords };

  int32_t partitions = -1;  // -1: the cluster's default, also of the replication factor
  int16_t replication_factor = -1;
  TopicConfigs configs;
  std::map<std::string, GroupPositions> groups;
  std::optional<client::Partitioner> partitioner;  // of the application's producers

  // How its file is read.
  Content content = Content::kUnsaid;
  std::string key_field;
  std::optional<std::string> key_separator;  // empty: the lines have no keys
  std::vector<std::string> columns;
  bool has_header = false;
  // Nothing: TOPIC-key and TOPIC-value, if there are such subjects.  Empty: none.
  std::optional<std::string> key_subject;
  std::optional<std::string> value_subject;
  std::string message;  // of Protobuf values

  bool describes_file() const {
    return !key_field.empty() || content != Content::kUnsaid || key_separator || !columns.empty() ||
           has_header || key_subject || value_subject || !message.empty();
  }
};

struct SchemaVersion {
  std::string subject;
  int32_t version = 0;

  // "orders-value/2", as records name it.
  std::string text() const { return subject + "/" + std::to_string(version); }
  // The version that one of this schema's references means.
  SchemaVersion resolve(const registry::Reference& reference) const;
  auto operator<=>(const SchemaVersion&) const = default;
};

struct SchemaEntry {
  std::string file;           // in schemas/
  registry::Content content;  // its text is in the file
  bool is_deleted = false;    // but records or other schemas need it
  std::optional<int32_t> id;  // in the registry of the export, within the subject's context
};

struct Schemas {
  std::map<SchemaVersion, SchemaEntry> versions;
  // Of the subjects that have their own level, of contexts such as ":.shop:", and under the empty
  // name that of the registry.
  std::map<std::string, std::string> compatibility;

  // With its references.  INVALID_REQUEST names the file.
  wire::Result<schema::SchemaPtr> parse(const SchemaVersion& name,
                                        schema::Origin origin = schema::Origin::kStored) const;
};

struct Manifest {
  std::map<std::string, TopicEntry> topics;
  Schemas schemas;
  int64_t stated_format = 0;  // 0: none
};

// INVALID_REQUEST names the line or the member that is wrong.
wire::Result<Manifest> parse_manifest(std::string_view text);
// Indented and sorted.  Fails if parse_manifest() would refuse its size.
wire::Result<std::string> manifest_text(const Manifest& manifest);

// Fails for an illegal name, and for a topic that brokers or a schema registry write themselves.
wire::Status check_topic_name(const std::string& name);

}  // namespace dataset
