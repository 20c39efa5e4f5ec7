#include "cmd/dataset/manifest.h"

#include <algorithm>
#include <initializer_list>
#include <memory>
#include <utility>
#include <vector>

#include <fmt/core.h>

#include "cluster/metadata/topic_name.h"
#include "cmd/services/registry/state/imports.h"
#include "cmd/services/registry/state/records.h"
#include "cmd/services/registry/state/subject.h"
#include "wire/base/log.h"
#include "wire/base/number.h"
#include "wire/base/text.h"

namespace dataset {
namespace {

using wire::Json;

// Keeps the first error, and goes on with harmless values.
class ManifestParser {
 public:
  wire::Result<Manifest> parse(const Json& root) {
    if (const auto format = root["format"].integer(); format > kFormatVersion) {
      return schema::invalid(fmt::format(
          "the folder has format {}, and this release reads formats up to {}. Use a newer Odradek",
          *format, kFormatVersion));
    }
    check_members(root, {"format", "topics", "schemas", "compatibility", "global_compatibility"});
    number(root["format"], kFormatVersion);
    manifest_.stated_format = root["format"].integer().value_or(0);
    for (const Json& level : members(root["compatibility"]))
      manifest_.schemas.compatibility[level.name()] = text(level);
    if (const auto level = optional_text(root["global_compatibility"]))
      manifest_.schemas.compatibility[""] = *level;
    if (!root["schemas"].is_null() && !root["schemas"].is_array())
      refuse(root["schemas"], "a list");
    for (const Json& topic : members(root["topics"])) read_topic(topic);
    for (const Json& version : root["schemas"].items()) read_schema(version);
    if (!status_) return status_.error();
    return std::move(manifest_);
  }

 private:
  void fail(const std::string& why) {
    if (status_) status_ = schema::invalid(place_ + why);
  }
  void refuse(const Json& value, std::string_view wanted) {
    const std::string name = wire::log::printable(value.name());
    fail(fmt::format("{} must be {}, not {}", name.empty() ? "it" : '"' + name + '"', wanted,
                     wire::excerpt(value)));
  }

  const std::vector<Json>& members(const Json& object) {
    if (!object.is_null() && !object.is_object()) refuse(object, "an object");
    return object.items();
  }
  void check_members(const Json& object, std::initializer_list<const char*> known) {
    for (const Json& member : members(object)) {
      if (std::find(known.begin(), known.end(), member.name()) != known.end()) continue;
      fail(fmt::format("\"{}\" is none of {}", wire::log::printable(member.name()),
                       wire::join(std::vector<std::string>(known.begin(), known.end()), ", ")));
    }
  }
  // -1 if it is absent.
  int32_t number(const Json& value, int64_t highest) {
    const int64_t found = value.integer().value_or(0);
    if (found >= 1 && found <= highest) return static_cast<int32_t>(found);
    if (!value.is_null()) refuse(value, fmt::format("a number from 1 to {}", highest));
    return -1;
  }
  std::string text(const Json& value) {
    if (value.is_array() || value.is_object()) refuse(value, "a string");
    return value.is_null() ? "" : value.text();
  }
  std::optional<std::string> optional_text(const Json& value) {
    return value.is_null() ? std::nullopt : std::optional(text(value));
  }

  void read_file_options(const Json& json, TopicEntry& topic) {
    using Content = TopicEntry::Content;
    if (const auto content = optional_text(json["content"])) {
      topic.content = content == "records" ? Content::kRecords : Content::kValues;
      if (content != "records" && content != "values")
        refuse(json["content"], R"("values" or "records")");
    }
    topic.key_field = text(json["key"]);
    topic.key_separator = optional_text(json["key_separator"]);
    if (!topic.key_field.empty() && !topic.key_separator.value_or("").empty())
      fail(R"(it has "key" and "key_separator". Keep one of them)");
    const Json& columns = json["columns"];
    if (!columns.is_null() && (!columns.is_array() || columns.items().empty()))
      refuse(columns, "a list of names");
    for (const Json& column : columns.items()) topic.columns.push_back(text(column));
    topic.has_header = json["header"].is_true();
    if (!json["header"].is_null() && !json["header"].is_boolean())
      refuse(json["header"], "true or false");
    if (json["header"].is_boolean() && topic.has_header != topic.columns.empty())
      fail(R"(a CSV file has a "header", or else "columns" names them)");
    topic.key_subject = optional_text(json["key_subject"]);
    topic.value_subject = optional_text(json["value_subject"]);
    topic.message = text(json["message"]);
  }

  void read_topic(const Json& json) {
    place_.clear();
    if (auto checked = check_topic_name(json.name()); !checked) fail(checked.error().detail);
    place_ = fmt::format("topic \"{}\": ", json.name());
    check_members(json, {"partitions", "replication_factor", "partitioner", "configs", "groups",
                         "content", "key", "key_separator", "columns", "header", "key_subject",
                         "value_subject", "message"});
    TopicEntry& topic = manifest_.topics[json.name()];
    topic.partitions = number(json["partitions"], kPartitionsMax);
    topic.replication_factor = static_cast<int16_t>(number(json["replication_factor"], INT16_MAX));
    topic.partitioner = client::partitioner_by_name(text(json["partitioner"]));
    if (!topic.partitioner && !json["partitioner"].is_null())
      refuse(json["partitioner"],
             R"("murmur2" for Java, "crc32" for librdkafka or "fnv1a" for Sarama)");
    read_file_options(json, topic);
    for (const Json& config : members(json["configs"])) topic.configs[config.name()] = text(config);
    for (const Json& group : members(json["groups"])) {
      for (const Json& position : members(group))
        read_position(position, topic.partitions, topic.groups[group.name()]);
    }
  }

  void read_position(const Json& json, int32_t partitions, GroupPositions& into) {
    const std::string& name = json.name();
    const auto partition = wire::parse_number<wire::PartitionIndex>(name).value_or(-1);
    if (partition < 0 || partition >= partitions || std::to_string(partition) != name) {
      fail(fmt::format(R"(a group names the partition "{}", which "partitions" must include)",
                       wire::log::printable(name)));
    }
    into[partition] = json.text() == "end" ? kEndPosition : json.integer().value_or(-1);
    if (into[partition] < 0) refuse(json, "a number of records or \"end\"");
  }

  void read_schema(const Json& json) {
    place_ = fmt::format("schema \"{}\": ", wire::log::printable(json["subject"].text()));
    check_members(json, {"subject", "version", "id", "file", "schemaType", "references", "metadata",
                         "ruleSet", "deleted"});
    const SchemaVersion name{text(json["subject"]), number(json["version"], INT32_MAX)};
    const std::string file = text(json["file"]);
    if (name.subject.empty() || name.version < 0 || file.empty())
      fail(R"(it needs "subject", "version" and "file")");
    if (file.find('/') != std::string::npos ||
        std::ranges::any_of(file, [](char c) { return static_cast<uint8_t>(c) < ' '; }))
      refuse(json["file"], "the name of a file in schemas/");
    auto content = registry::Content::read(json);
    if (!content) return fail(content.error().message);
    SchemaEntry entry{file, std::move(*content), json["deleted"].is_true(), std::nullopt};
    if (const int32_t id = number(json["id"], INT32_MAX); id > 0) entry.id = id;
    if (!manifest_.schemas.versions.emplace(name, std::move(entry)).second)
      fail(fmt::format("version {} is listed twice", name.version));
  }

  Manifest manifest_;
  std::string place_;
  wire::Status status_;
};

void write_strings(std::string_view name, const std::map<std::string, std::string>& strings,
                   wire::JsonWriter& json) {
  if (strings.empty()) return;
  json.object(name);
  for (const auto& [key, value] : strings) json.field(key, value);
  json.end();
}

void write_file_options(const TopicEntry& topic, wire::JsonWriter& json) {
  using Content = TopicEntry::Content;
  if (topic.content != Content::kUnsaid)
    json.field("content", topic.content == Content::kRecords ? "records" : "values");
  if (!topic.key_field.empty()) json.field("key", topic.key_field);
  if (topic.key_separator) json.field("key_separator", *topic.key_separator);
  if (!topic.columns.empty()) json.field("columns", topic.columns);
  if (topic.has_header) json.field("header", true);
  if (topic.key_subject) json.field("key_subject", *topic.key_subject);
  if (topic.value_subject) json.field("value_subject", *topic.value_subject);
  if (!topic.message.empty()) json.field("message", topic.message);
}

void write_topic_entry(const TopicEntry& topic, wire::JsonWriter& json) {
  if (topic.partitions > 0) json.field("partitions", topic.partitions);
  if (topic.replication_factor > 0) json.field("replication_factor", topic.replication_factor);
  if (topic.partitioner) json.field("partitioner", client::partitioner_name(*topic.partitioner));
  write_file_options(topic, json);
  write_strings("configs", topic.configs, json);
  if (topic.groups.empty()) return;
  json.object("groups");
  for (const auto& [group, positions] : topic.groups) {
    json.object(group);
    for (const auto& [partition, position] : positions) {
      json.key(std::to_string(partition));
      position == kEndPosition ? json.value("end") : json.value(position);
    }
    json.end();
  }
  json.end();
}

void write_schema_entry(const SchemaEntry& entry, wire::JsonWriter& json) {
  const registry::Content& content = entry.content;
  if (entry.id) json.field("id", *entry.id);
  json.field("file", entry.file).field("schemaType", schema::name_of(content.type));
  if (entry.is_deleted) json.field("deleted", true);
  if (!content.contract.metadata().empty()) json.key("metadata").raw(content.contract.metadata());
  if (!content.contract.rule_set().empty()) json.key("ruleSet").raw(content.contract.rule_set());
  if (content.references.empty()) return;
  json.array("references");
  for (const registry::Reference& each : content.references) {
    json.object().field("name", each.name).field("subject", each.subject);
    json.field("version", each.version).end();
  }
  json.end();
}

}  // namespace

SchemaVersion SchemaVersion::resolve(const registry::Reference& reference) const {
  using registry::Subject;
  return {Subject::parse(reference.subject, Subject::parse(subject).context).text(),
          reference.version};
}

wire::Result<schema::SchemaPtr> Schemas::parse(const SchemaVersion& name,
                                               schema::Origin origin) const {
  const auto find = [this](const registry::Subject& subject,
                           int32_t version) -> registry::Result<registry::ContentPtr> {
    const SchemaVersion wanted{subject.text(), version};
    if (const auto found = versions.find(wanted); found != versions.end())
      return std::make_shared<const registry::Content>(found->second.content);
    return registry::Refusal{
        registry::Code::kInvalidSchema,
        "odradek.json lacks its reference " + wire::log::printable(wanted.text())};
  };
  const SchemaEntry& entry = versions.at(name);
  auto parsed = registry::parse_content(
      entry.content, registry::Subject::parse(name.subject).context, origin, find);
  if (parsed) return std::move(*parsed);
  return schema::invalid(fmt::format("schemas/{}: {}", entry.file, parsed.error().message));
}

wire::Result<Manifest> parse_manifest(std::string_view text) {
  const auto root = Json::parse(text, Json::Comments::kSkip);
  if (!root) return root.error();
  return ManifestParser().parse(*root);
}

wire::Result<std::string> manifest_text(const Manifest& manifest) {
  wire::JsonWriter json;
  json.object().field("format", manifest.stated_format == 1 ? 1 : kFormatVersion).object("topics");
  for (const auto& [name, topic] : manifest.topics) {
    write_topic_entry(topic, json.object(name));
    json.end();
  }
  json.end();
  auto levels = manifest.schemas.compatibility;
  if (const auto global = levels.extract("")) json.field("global_compatibility", global.mapped());
  write_strings("compatibility", levels, json);
  if (!manifest.schemas.versions.empty()) json.array("schemas");
  for (const auto& [name, entry] : manifest.schemas.versions) {
    json.object().field("subject", name.subject).field("version", name.version);
    write_schema_entry(entry, json);
    json.end();
  }
  const auto tree = Json::parse(json.take());
  if (!tree) return schema::invalid("choose fewer topics: " + tree.error().detail);
  return wire::json_text(*tree, {.indents = true}) + "\n";
}

wire::Status check_topic_name(const std::string& name) {
  if (cluster::metadata::invalid_topic_name(name)) {
    return schema::invalid(
        fmt::format("\"{}\" cannot be a topic, whose name has up to 249 ASCII letters, digits, "
                    "`.`, `_` and `-`",
                    wire::log::printable(name)));
  }
  if (name != registry::kSchemasTopic && name != "__consumer_offsets" &&
      name != "__transaction_state" && name != "__share_group_state")
    return {};
  return schema::invalid(fmt::format(
      "{} is an internal topic. A data folder has groups and schemas in odradek.json", name));
}

}  // namespace dataset
