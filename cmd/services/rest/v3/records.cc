// v3: POST of records.  The body has one JSON object for each, and so has the response.
#include <map>
#include <utility>

#include <absl/time/time.h>
#include <fmt/core.h>

#include "cmd/client/records/reader.h"
#include "cmd/services/rest/json_members.h"
#include "cmd/services/rest/v3/routes.h"
#include "cmd/services/rest/writing.h"
#include "wire/base/base64.h"
#include "wire/base/text.h"
#include "wire/json/json_scan.h"
#include "wire/json/json_writer.h"

namespace rest::v3 {
namespace {

// Each takes about 1 KiB of memory beside its key and value, and 250 bytes of the response.
constexpr size_t kObjectsMax = 50'000;
// Each may take the registry's time.
constexpr size_t kSchemasMax = 100;

Result<> parse_schema(std::string_view subject, std::string_view text, std::string_view id,
                      std::string_view version, SchemaChoice& choice) {
  const auto subject_name = read_text("subject", subject);
  if (!subject_name) return subject_name.error();
  const auto schema_text = read_text("schema", text);
  if (!schema_text) return schema_text.error();
  const auto id_number = read_count("schema_id", id);
  if (!id_number) return id_number.error();
  const auto version_number = read_count("schema_version", version);
  if (!version_number) return version_number.error();
  if (int{!text.empty()} + int{!id.empty()} + int{!version.empty()} > 1)
    return Problem{Code::kBadRequest, "give only one of schema, schema_id and schema_version"};
  choice = {
      subject_name->value_or(""), false, std::nullopt, *schema_text, *id_number, *version_number};
  return {};
}

Result<> parse_strategy(std::string_view json, RecordBody::Data& data) {
  if (json.empty()) return {};
  if (!data.schema.subject.empty())
    return Problem{Code::kBadRequest, "give only one of subject and subject_name_strategy"};
  if (json == R"("TOPIC_NAME")") return {};
  data.names_topic = json != R"("RECORD_NAME")";
  if (data.names_topic && json != R"("TOPIC_RECORD_NAME")")
    return Problem{Code::kBadRequest,
                   "subject_name_strategy is TOPIC_NAME, RECORD_NAME or TOPIC_RECORD_NAME"};
  data.schema.appends_record_name = true;
  if (data.schema.text || data.schema.id) return {};
  return Problem{Code::kBadRequest,
                 fmt::format("the subject_name_strategy {} needs schema or schema_id", json)};
}

Result<> parse_data(std::string_view name, std::string_view json, RecordBody::Data& data) {
  if (json.empty()) return {};
  data.is_given = true;
  std::string_view type;
  std::string_view strategy;
  std::string_view subject;
  std::string_view text;
  std::string_view id;
  std::string_view version;
  auto read = read_members(json, name,
                           {{"type", &type},
                            {"data", &data.json},
                            {"subject", &subject},
                            {"subject_name_strategy", &strategy},
                            {"schema", &text},
                            {"schema_id", &id},
                            {"schema_version", &version}});
  if (read) read = parse_schema(subject, text, id, version, data.schema);
  if (read) read = parse_strategy(strategy, data);
  if (!read) return read;
  if (type.empty()) {
    if (data.schema.text) return Problem{Code::kBadRequest, "a schema needs its type"};
    return {};
  }
  data.format = format_by_name(wire::trim(type, "\""));
  if (!data.format || wire::to_upper(type) != type)
    return Problem{Code::kBadRequest, "type is BINARY, JSON, STRING, AVRO, JSONSCHEMA or PROTOBUF"};
  if (!schema_type_of(*data.format) && (data.schema != SchemaChoice() || !strategy.empty()))
    return Problem{Code::kBadRequest, fmt::format("the type {} takes no schema", type)};
  data.schema.type = schema_type_of(*data.format);
  if (!data.schema.type || data.schema.text) return {};
  return Problem{Code::kBadRequest,
                 fmt::format("the type {} needs a schema. With schema_id, schema_version or the "
                             "latest version, leave the type out",
                             type)};
}

Result<> parse_headers(std::string_view list, client::OutgoingRecord& record) {
  if (list.empty()) return {};
  if (!list.starts_with('[')) return Problem{Code::kBadRequest, "headers must be a JSON array"};
  wire::JsonItems items(list);
  for (std::string_view json = items.next(); !json.empty(); json = items.next()) {
    std::string_view name_json;
    std::string_view value_json;
    if (auto read = read_members(json, "a header", {{"name", &name_json}, {"value", &value_json}});
        !read)
      return read;
    const auto name = read_text("name", name_json);
    const auto digits = read_text("value", value_json);
    // Unlike the data of a record, a header needs its padding in Confluent's proxy.
    const auto value = digits && *digits ? wire::decode_base64(**digits) : std::nullopt;
    if (!name || !*name || (!value && !value_json.empty()))
      return Problem{Code::kBadRequest, "a header needs a name, and its value in base64"};
    record.headers.emplace_back(**name, value);
  }
  return {};
}

std::string iso_time(wire::TimestampMs time_ms) {
  return absl::FormatTime("%E4Y-%m-%dT%H:%M:%E3SZ", absl::FromUnixMillis(time_ms),
                          absl::UTCTimeZone());
}

// Of one request.
class Serializers {
 public:
  explicit Serializers(const Call& call) : call_(call) {}

  // Returns the member of the response that describes the key or value; empty if there is none.
  Result<std::string> serialize(const char* name, RecordBody::Data data,
                                std::optional<std::string>& bytes) {
    if (!data.is_given) return std::string();
    if (data.format && !data.schema.type) return run(Serializer(*data.format), data.json, bytes);
    if (data.schema.subject.empty() && data.names_topic)
      data.schema.subject =
          call_.arguments[1] + "-" + (data.schema.appends_record_name ? "" : name);
    auto known = with_schemas_.find(data.schema);
    if (known == with_schemas_.end()) {
      if (with_schemas_.size() == kSchemasMax)
        return Problem{Code::kTooLarge, fmt::format("a request takes {} schemas", kSchemasMax)};
      known = with_schemas_.emplace(data.schema, Serializer::of_schema(call_, data.schema)).first;
    }
    if (known->second) return run(*known->second, data.json, bytes);
    Problem problem = known->second.error();
    if (!data.format) problem.message += ". For data without a schema, give a type such as JSON";
    return problem;
  }

 private:
  static Result<std::string> run(const Serializer& serializer, std::string_view data,
                                 std::optional<std::string>& bytes) {
    auto serialized = serializer.serialize(data);
    if (!serialized) return serialized.error();
    bytes = std::move(*serialized);
    wire::JsonWriter json;
    json.object().field("type", wire::to_upper(name_of(serializer.format())));
    if (const ChosenSchema* const schema = serializer.schema()) {
      json.field("subject", schema->subject).field("schema_id", schema->id);
      json.field("schema_version", schema->version);
    }
    return json.field("size", bytes ? bytes->size() : 0).take();
  }

  const Call& call_;
  std::map<SchemaChoice, Result<Serializer>> with_schemas_;
};

struct Described {
  std::string key;
  std::string value;
};

Result<Described> add_record(std::string_view json, Serializers& serializers,
                             std::vector<client::OutgoingRecord>& records) {
  auto body = parse_record(json);
  if (!body) return body.error();
  auto key = serializers.serialize("key", std::move(body->key), body->record.key);
  if (!key) return key.error();
  auto value = serializers.serialize("value", std::move(body->value), body->record.value);
  if (!value) return value.error();
  records.push_back(std::move(body->record));
  return Described{std::move(*key), std::move(*value)};
}

std::string failure_json(const Problem& problem) {
  wire::JsonWriter json;
  json.object().field("error_code", static_cast<int>(problem.code));
  return json.field("message", problem.message).take();
}

std::string result_json(const Call& call, const Described& described,
                        const WrittenRecord& written) {
  if (written.error) return failure_json(*written.error);
  wire::JsonWriter json;
  json.object().field("error_code", 200).field("cluster_id", call.arguments[0]);
  json.field("topic_name", call.arguments[1]).field("partition_id", written.partition);
  json.field("offset", written.offset).field("timestamp", iso_time(written.timestamp));
  if (!described.key.empty()) json.key("key").raw(described.key);
  if (!described.value.empty()) json.key("value").raw(described.value);
  return json.take();
}

}  // namespace

Result<RecordBody> parse_record(std::string_view json) {
  RecordBody body;
  std::string_view partition;
  std::string_view time;
  std::string_view headers;
  std::string_view key;
  std::string_view value;
  auto read = read_members(json, "a record",
                           {{"value", &value},
                            {"key", &key},
                            {"partition_id", &partition},
                            {"timestamp", &time},
                            {"headers", &headers}});
  if (read) read = parse_data("key", key, body.key);
  if (read) read = parse_data("value", value, body.value);
  if (read) read = parse_headers(headers, body.record);
  if (!read) return Problem{Code::kBadRequest, read.error().message};
  const auto index = read_count("partition_id", partition);
  if (!index) return index.error();
  body.record.partition = index->value_or(-1);
  if (time.empty()) return body;
  body.record.timestamp = client::parse_time(std::string(wire::trim(time, "\""))).value_or(-1);
  if (body.record.timestamp >= 0) return body;
  return Problem{Code::kBadRequest, "timestamp is a time such as 2026-01-31T12:00:00Z"};
}

Result<Body> produce(Call& call) {
  std::string_view text = wire::trim(call.request.body);
  std::vector<std::string_view> objects;
  // All of them first, so that a malformed body writes nothing.
  while (!text.empty() || objects.empty()) {
    if (objects.size() == kObjectsMax) {
      return Problem{Code::kTooLarge,
                     fmt::format("a request takes at most {} records: send several", kObjectsMax)};
    }
    const auto object = take_json(text);
    if (!object) return object.error();
    objects.push_back(*object);
  }
  const auto writer = open_writer(call, call.arguments[1]);
  if (!writer) return writer.error();
  Serializers serializers(call);
  std::vector<client::OutgoingRecord> records;
  std::vector<Result<Described>> added;
  added.reserve(objects.size());
  for (const std::string_view object : objects)
    added.push_back(add_record(object, serializers, records));
  const auto written = write_records(call, **writer, records);
  Body body;
  auto next = written.begin();
  for (const Result<Described>& each : added) {
    body.json += each ? result_json(call, *each, *next++) : failure_json(each.error());
    body.json += "\r\n";
  }
  return body;
}

}  // namespace rest::v3
