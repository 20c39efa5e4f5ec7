#include "cmd/dataset/encoding/part_encoder.h"

#include <fmt/core.h>

#include "cmd/dataset/encoded_topic.h"
#include "cmd/schema/cell.h"
#include "wire/base/utf8.h"

namespace dataset {
namespace {

bool has_json_values(const RecordFile* file) {
  if (file == nullptr) return false;
  const FileFormat format = file->options().format;
  return format != FileFormat::kText && format != FileFormat::kRecords && !is_table(format);
}

}  // namespace

bool PartEncoder::prepare(client::OutgoingRecord& record, Part part, const RecordFile* file) {
  // Confluent's serializers do the same with a null.
  if (part == Part::kValue && record.key && record.value == "null" && has_json_values(file))
    record.value.reset();
  return is_plain(record, part);
}

wire::Result<std::string> PartEncoder::encode(std::string_view bytes, const RecordFile* file) {
  if (file == nullptr) return encode_text(bytes);
  if (part_ == Part::kKey) {
    // `produce --key` stands in for a field that is null.
    const std::string_view field = file->key_member().json;
    return field.empty() || field == "null" ? encode_text(bytes) : encode_key_field(bytes, *file);
  }
  if (is_table(file->options().format)) return encode_cells(file->cells());
  return has_json_values(file) ? encode_json(bytes) : encode_text(bytes);
}

wire::Result<std::string> PartEncoder::encode_json(std::string_view json) {
  return encoder_.encode(json, [this](const std::string& text) {
    if (!std::exchange(has_warned_, true)) warn_(text);
  });
}

wire::Result<std::string> PartEncoder::encode_key_field(std::string_view key,
                                                        const RecordFile& file) {
  const auto& [name, json] = file.key_member();
  const bool is_cell = is_table(file.options().format);
  auto alone = encode_json(json);
  if (!alone && is_cell) alone = encode_json(schema::cell_as_literal(key));
  if (alone || json.starts_with('{')) return alone;
  // The schema of a key is often a record with this one field.
  const NamedCell cell{name, key};
  auto wrapped = is_cell
                     ? encode_cells({&cell, 1})
                     : encode_json(fmt::format("{{{}:{}}}", schema::cell_as_string(name), json));
  return wrapped ? wrapped : alone;
}

wire::Result<std::string> PartEncoder::encode_cells(std::span<const NamedCell> cells) {
  std::string json = "{";
  for (const auto& [column, text] : cells) {
    const std::string typed = encoder_.cell_json(column, text);
    if (typed.empty()) continue;
    if (json.size() > 1) json += ',';
    wire::append_quoted(column, json);
    (json += ':') += typed;
  }
  return encode_json(json += '}');
}

// The text is JSON, or else a string without its quotes.
wire::Result<std::string> PartEncoder::encode_text(std::string_view text) {
  auto as_json = encode_json(text);
  if (as_json || !wire::is_utf8(text)) return as_json;
  auto as_string = encode_json(schema::cell_as_string(text));
  return as_string || !text.starts_with('{') ? as_string : as_json;
}

}  // namespace dataset
