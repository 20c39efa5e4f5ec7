#include "cmd/dataset/export/record_text.h"

#include <utility>

#include "cmd/dataset/encoding/stored_part.h"
#include "wire/json/json_scan.h"

namespace dataset {
namespace {

// Returns nothing if the JSON is not well formed.
std::optional<std::string> exported_json(ReadablePart readable) {
  // Without the blank, a number would count as incomplete.
  if (wire::scan_json(readable.json += '\n').state != wire::JsonScan::State::kComplete)
    return std::nullopt;
  std::string json;
  wire::append_compact(readable.json, json);
  return json;
}

}  // namespace

std::optional<RecordText> RecordTexts::of(const wire::RecordView& record, Part part,
                                          const SchemaVersion& name) {
  const schema::Schema* const schema = find(name);
  const auto bytes = part == Part::kKey ? record.key : record.value;
  if (schema == nullptr || !bytes) return std::nullopt;
  const std::string_view header = schema_header(record, part);
  if (header.empty() && leading_id(*bytes) != schemas_.versions.at(name).id) return std::nullopt;
  std::string data = std::string(indexes_in_header(header))
                         .append(bytes->substr(header.empty() ? kIdPrefixBytes : 0));
  // The header keeps the indexes, so it must have them all.
  if (schema->type() == schema::Type::kProtobuf && !header.empty() &&
      indexes_in_header(header).empty())
    return std::nullopt;
  auto readable = read_stored_part(*schema, data, part);
  if (!readable) return std::nullopt;
  const size_t window_size = readable->window_size;
  auto json = exported_json(*std::move(readable));
  // In a file, null is a tombstone.
  if (!json || *json == "null") return std::nullopt;
  RecordText text{.json = *std::move(json), .note = {.name = name.text(), .is_decoded = true}};
  text.note.suffix = data.substr(data.size() - window_size);
  data.resize(data.size() - window_size);
  text.note.message = schema->message_of(data);
  const auto plain = schema->encode(text.json, text.note.message);
  if (plain && *plain == data) return text;
  // The encoder of a JSON Schema drops escapes, so the style applies to the text of the line.
  const bool is_json = schema->type() == schema::Type::kJson;
  if (!plain && !is_json) return std::nullopt;
  const std::string_view base = is_json ? text.json : *plain;
  text.note.is_misfit = !plain;
  text.note.style = schema->style_of(data, base);
  const auto styled = schema->restyle(base, text.note.style);
  if (!styled || *styled != data) return std::nullopt;
  return text;
}

const schema::Schema* RecordTexts::find(const SchemaVersion& name) {
  constexpr size_t kParsedMax = 256;
  if (const auto known = parsed_.find(name); known != parsed_.end()) return known->second.get();
  if (parsed_.size() == kParsedMax) parsed_.clear();
  // An edit would put plain text into a field that a rule encrypts.
  const auto rules = wire::Json::parse(schemas_.versions.at(name).content.contract.rule_set());
  const auto parsed = schemas_.parse(name);
  const bool is_usable = parsed && !(rules && registry::has_data_rules(*rules));
  return parsed_.emplace(name, is_usable ? *parsed : nullptr).first->second.get();
}

}  // namespace dataset
