// v2: POST /topics/T, and POST /topics/T/partitions/N.
#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include <fmt/compile.h>
#include <fmt/format.h>

#include "cmd/services/rest/json_members.h"
#include "cmd/services/rest/v2/routes.h"
#include "cmd/services/rest/writing.h"
#include "wire/json/json_scan.h"
#include "wire/json/json_writer.h"

namespace rest::v2 {
namespace {

using Record = ProduceBody::Record;

// The names and values of an object.  It keeps few: read_members() finds those of a larger object again.
class FoundMembers {
 public:
  void add(std::string_view item) {
    if (count_ < items_.size()) items_[count_] = item;
    ++count_;
  }
  bool expects_name() const { return count_ % 2 == 0; }
  // The result is valid until the next add().
  std::span<const std::string_view> take() {
    const size_t count = std::exchange(count_, 0);
    return std::span(items_).first(count <= items_.size() ? count : 0);
  }

 private:
  std::array<std::string_view, 16> items_;
  size_t count_ = 0;
};

// Gathers the records while the scanner checks the body, so that one pass does both.
class RecordGatherer {
 public:
  enum Level : uint8_t { kOfBody = 1, kOfList, kOfRecord };

  void visit(size_t level, std::string_view item) {
    if (level == kOfBody) return visit_member_of_body(item);
    if (!is_in_list_ || !list_) return;
    if (level == kOfRecord) return of_record_.add(item);
    if (auto added = add_record(item); !added) list_ = added.error();
  }
  std::span<const std::string_view> take_members_of_body() { return of_body_.take(); }

  // `json` is the value of the body's member `records`.
  Result<std::vector<Record>> take_records(std::string_view json) {
    if (!json.empty() && !json.starts_with('['))
      return Problem{Code::kBadRequest, "records must be a JSON array"};
    if (records_ && records_->empty()) {
      return Problem{Code::kUnprocessable,
                     R"(the body has no records. It looks like {"records": [{"value": ...}]})"};
    }
    return std::move(records_);
  }

 private:
  void visit_member_of_body(std::string_view item) {
    // As in read_members(), the last member of this name counts, unless it is null.
    if (is_in_list_ && item != "null") records_ = std::exchange(list_, std::vector<Record>());
    std::optional<std::string> buffer;
    is_in_list_ = of_body_.expects_name() && item.starts_with('"') &&
                  wire::json_member_name(item, buffer) == "records";
    of_body_.add(item);
    of_record_.take();
  }

  Result<> add_record(std::string_view json) {
    if (list_->size() == kRecordsMax) {
      return Problem{Code::kTooLarge,
                     fmt::format("a request takes at most {} records: send several", kRecordsMax)};
    }
    Record& record = list_->emplace_back();
    std::string_view partition;
    auto read =
        read_members(json, "a record",
                     {{"value", &record.value}, {"key", &record.key}, {"partition", &partition}},
                     of_record_.take());
    if (!read || partition.empty()) return read;
    const auto index = read_count("partition", partition);
    if (!index) return index.error();
    record.partition = *index;
    return {};
  }

  FoundMembers of_body_;
  FoundMembers of_record_;
  bool is_in_list_ = false;
  Result<std::vector<Record>> list_ = std::vector<Record>();     // the one that is being scanned
  Result<std::vector<Record>> records_ = std::vector<Record>();  // the last complete one
};

Result<SchemaChoice> parse_schema_choice(const std::string& name, std::string_view text_json,
                                         std::string_view id_json) {
  auto text = read_text(name, text_json);
  if (!text) return text.error();
  const auto id = read_count(name + "_id", id_json);
  if (!id) return id.error();
  SchemaChoice choice;
  choice.id = *id;
  choice.text = std::move(*text);
  return choice;
}

struct Part {
  const char* name;
  std::string_view Record::*json;
  SchemaChoice ProduceBody::*schema;
  std::optional<std::string> client::OutgoingRecord::*bytes;
  Code without_schema;
};
constexpr Part kKey{"key", &Record::key, &ProduceBody::key_schema, &client::OutgoingRecord::key,
                    Code::kKeySchemaMissing};
constexpr Part kValue{"value", &Record::value, &ProduceBody::value_schema,
                      &client::OutgoingRecord::value, Code::kValueSchemaMissing};

bool names_schema(const ProduceBody& body, const Part& part) {
  return (body.*part.schema).text || (body.*part.schema).id;
}

Result<> check_has_schemas(const ProduceBody& body) {
  for (const Part& part : {kKey, kValue}) {
    if ((body.*part.schema).text && (body.*part.schema).id) {
      return Problem{Code::kBadRequest,
                     fmt::format("give only one of {0}_schema and {0}_schema_id", part.name)};
    }
    const auto has_part = [&](const Record& record) { return !(record.*part.json).empty(); };
    if (names_schema(body, part) || std::ranges::none_of(body.records, has_part)) continue;
    return Problem{
        part.without_schema,
        fmt::format("the records have {0}s, so the body needs {0}_schema or {0}_schema_id",
                    part.name)};
  }
  return {};
}

// Returns the id of the schema, if there is one.
Result<std::optional<int32_t>> serialize(const Call& call, Format format, const ProduceBody& body,
                                         const Part& part,
                                         std::vector<client::OutgoingRecord>& records) {
  SchemaChoice choice = body.*part.schema;
  choice.subject = call.arguments[0] + "-" + part.name;
  choice.type = schema_type_of(format);
  if (choice.type && !names_schema(body, part)) return std::optional<int32_t>();
  const auto serializer = choice.type ? Serializer::of_schema(call, choice) : Serializer(format);
  if (!serializer) return serializer.error();
  for (size_t at = 0; at < records.size(); ++at) {
    const std::string_view json = body.records[at].*part.json;
    if (json.empty()) continue;
    auto bytes = serializer->serialize(json);
    if (!bytes) {
      return Problem{bytes.error().code,
                     fmt::format("the {} of record {}: {}", part.name, at, bytes.error().message)};
    }
    records[at].*part.bytes = std::move(*bytes);
  }
  return serializer->schema() != nullptr ? std::optional(serializer->schema()->id) : std::nullopt;
}

// Returns the status of the response.
int write_offsets(const std::vector<WrittenRecord>& results, wire::JsonWriter& json) {
  int status = 200;
  std::array<char, 128> entry = {};  // The longest has 86 bytes.
  json.array("offsets");
  for (const WrittenRecord& result : results) {
    if (!result.error) {
      // Member by member, the response would cost as much as the reading of the request.
      const char* const end = fmt::format_to(
          entry.data(),
          FMT_COMPILE(R"({{"partition":{},"offset":{},"error_code":null,"error":null}})"),
          result.partition, result.offset);
      json.raw({entry.data(), end});
      continue;
    }
    const Problem problem(*result.error);
    const bool is_of_rights = problem.status() == 401 || problem.status() == 403;
    const Code code = is_of_rights                             ? problem.code
                      : wire::is_retriable(result.error->code) ? Code::kRetriableKafkaError
                                                               : Code::kKafkaError;
    if (is_of_rights) status = problem.status();
    json.object().key("partition").null().key("offset").null();
    json.field("error_code", static_cast<int>(code)).field("error", problem.message).end();
  }
  json.end();
  return status;
}

}  // namespace

Result<ProduceBody> parse_produce_body(std::string_view text) {
  RecordGatherer gatherer;
  const auto visit = [&gatherer](size_t level, std::string_view item) {
    gatherer.visit(level, item);
  };
  const auto object = text.empty() ? Result<std::string_view>("{}")
                                   : take_json(text, RecordGatherer::kOfRecord, visit);
  if (!object) return object.error();
  if (!text.empty()) return Problem{Code::kBadRequest, "the body has more than one JSON value"};
  std::string_view list;
  std::string_view key_text;
  std::string_view key_id;
  std::string_view value_text;
  std::string_view value_id;
  const auto read = read_members(*object, "the body",
                                 {{"records", &list},
                                  {"key_schema", &key_text},
                                  {"key_schema_id", &key_id},
                                  {"value_schema", &value_text},
                                  {"value_schema_id", &value_id}},
                                 gatherer.take_members_of_body());
  if (!read) return read.error();
  auto records = gatherer.take_records(list);
  if (!records) return records.error();
  auto key_schema = parse_schema_choice("key_schema", key_text, key_id);
  if (!key_schema) return key_schema.error();
  auto value_schema = parse_schema_choice("value_schema", value_text, value_id);
  if (!value_schema) return value_schema.error();
  return ProduceBody{std::move(*records), std::move(*key_schema), std::move(*value_schema)};
}

Result<Body> produce(Call& call) {
  const auto body = parse_produce_body(call.request.body);
  if (!body) return body.error();
  const Format format = format_of_body(call.request.content_type).value_or(Format::kBinary);
  if (auto checked = schema_type_of(format) ? check_has_schemas(*body) : Result<>(); !checked)
    return checked.error();
  // Before a schema is registered for a topic that there cannot be.
  const auto writer = open_writer(call, call.arguments[0]);
  if (!writer) return writer.error();
  const int32_t partition = call.arguments.size() > 1 ? call.number(1) : -1;
  if (partition >= (*writer)->partition_count()) {
    const auto found =
        find_partition(call.access.client, call.arguments[0], partition, Code::kNoSuchTopic);
    if (!found) return found.error();
  }
  std::vector<client::OutgoingRecord> records(body->records.size());
  for (size_t at = 0; at < records.size(); ++at)
    records[at].partition = body->records[at].partition.value_or(partition);
  const auto key_id = serialize(call, format, *body, kKey, records);
  if (!key_id) return key_id.error();
  const auto value_id = serialize(call, format, *body, kValue, records);
  if (!value_id) return value_id.error();
  wire::JsonWriter json;
  const int status = write_offsets(write_records(call, **writer, records), json.object());
  json.field("key_schema_id", *key_id).field("value_schema_id", *value_id);
  return Body{json.take(), status};
}

}  // namespace rest::v2
