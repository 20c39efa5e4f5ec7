#include "cmd/broker/http/console/api/scanned_record.h"

#include <algorithm>
#include <optional>
#include <string_view>

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include "cmd/broker/http/console/json.h"
#include "wire/base/base64.h"
#include "wire/base/utf8.h"
#include "wire/json/json_text.h"

namespace console {
namespace {

constexpr size_t kHeadersShownMax = 50;
constexpr size_t kHeaderBytesShownMax = 256;
// A larger record is cut even if the caller asks for whole ones.
constexpr size_t kWholeRecordBytesMax = size_t{64} << 20;
constexpr size_t kWholeRecordHeadersMax = 10'000;
// A control character is \u0000 in JSON.
constexpr size_t kEscapeBytes = 6;
// The names and numbers of a record, with its transaction's outcome, and those of one header.
constexpr size_t kRecordFrameBytes = 512;
constexpr size_t kHeaderFrameBytes = 96;

using Decoding = std::optional<wire::Result<registry::Decoded>>;

// The key and the value of a record, by their schemas.
struct Decodings {
  Decoding key;
  Decoding value;

  Decodings(const client::FetchedRecord& fetched, const ScanOptions& options) {
    if (options.decoder == nullptr) return;
    key = options.decoder->decode(fetched.partition.topic, fetched.record, registry::Part::kKey);
    value =
        options.decoder->decode(fetched.partition.topic, fetched.record, registry::Part::kValue);
  }
};

std::optional<std::string_view> decoded_text(const Decoding& decoding) {
  if (!decoding || !decoding->ok()) return std::nullopt;
  return (*decoding)->json;
}

void write_decoding(JsonWriter& json, const Decoding& decoding, size_t limit) {
  if (!decoding) return;
  if (!decoding->ok()) return void(json.field("decode_error", decoding->error().detail));
  const std::string_view text = (*decoding)->json;
  json.object("decoded")
      .field("schema", (*decoding)->schema)
      .field("type", name_of((*decoding)->type));
  json.field("size", text.size())
      .field("text", text.substr(0, wire::utf8_prefix(text.substr(0, limit))));
  if (text.size() > limit) json.field("cut", true);
  json.end();
}

void write_bytes(JsonWriter& json, std::string_view name, std::optional<std::string_view> bytes,
                 size_t limit, const Decoding& decoding = std::nullopt) {
  if (!bytes) return void(json.key(name).null());
  const std::string_view shown = bytes->substr(0, limit);
  const bool is_cut = shown.size() < bytes->size();
  json.object(name).field("size", bytes->size());
  // The cut may fall into a character.
  if (wire::utf8_prefix(bytes->substr(0, limit + 3)) >= shown.size()) {
    json.field("text", shown.substr(0, wire::utf8_prefix(shown)));
  } else {
    json.field("base64", wire::encode_base64(shown));
  }
  if (is_cut) json.field("cut", true);
  write_decoding(json, decoding, limit);
  json.end();
}

// Python's json.dumps() writes "Z\u00fcrich", and the page shows "Zürich".
bool has_text_in_escaped_string(std::string_view bytes, std::string_view part) {
  if (bytes.find('\\') == std::string_view::npos) return false;
  for (size_t begin = bytes.find('"'); begin != std::string_view::npos;) {
    size_t end = begin + 1;
    bool has_escape = false;
    for (; end < bytes.size() && bytes[end] != '"'; ++end) {
      if (bytes[end] != '\\') continue;
      has_escape = true;
      ++end;
    }
    if (has_escape) {
      const auto text = wire::parse_json(bytes.substr(begin, end + 1 - begin));
      if (text.is_string() && has_text(text.get_ref<const std::string&>(), part)) return true;
    }
    begin = bytes.find('"', end + 1);
  }
  return false;
}

// As Kafka's IntegerSerializer and LongSerializer write it.
bool is_serialized_number(std::string_view bytes, std::string_view digits) {
  if (bytes.size() != sizeof(int32_t) && bytes.size() != sizeof(int64_t)) return false;
  uint64_t bits = 0;
  for (const char byte : bytes) bits = bits << 8 | static_cast<uint8_t>(byte);
  const int64_t number =
      bytes.size() == sizeof(int32_t) ? static_cast<int32_t>(bits) : static_cast<int64_t>(bits);
  return std::to_string(number) == digits;
}

void write_cut_record(JsonWriter& json, const client::FetchedRecord& fetched,
                      const ScanOptions& options) {
  const size_t limit = options.value_bytes;
  const Decodings decodings(fetched, options);
  const wire::RecordView& record = fetched.record;
  write_bytes(json, "key", record.key, limit, decodings.key);
  write_bytes(json, "value", record.value, limit, decodings.value);
  json.field("header_count", record.headers.size()).array("headers");
  for (size_t i = 0; i < std::min(record.headers.size(), kHeadersShownMax); ++i) {
    json.object().field("key", record.headers[i].key.substr(0, kHeaderBytesShownMax));
    if (record.headers[i].key.size() > kHeaderBytesShownMax) json.field("key_cut", true);
    write_bytes(json, "value", record.headers[i].value, std::min(limit, kHeaderBytesShownMax));
    json.end();
  }
  json.end();
}

bool is_shown_whole(const wire::RecordView& record, const ScanOptions& options) {
  return options.is_whole && record.size <= kWholeRecordBytesMax &&
         record.headers.size() <= kWholeRecordHeadersMax;
}

// It is always base64, because the escapes of JSON make text up to six times as long.
void append_whole_bytes(std::optional<std::string_view> bytes, std::string& json) {
  if (!bytes) return void(json += "null");
  // Three bytes make four letters, so only the last piece is padded.
  constexpr size_t kPieceBytes = size_t{3} << 14;
  json += fmt::format(R"({{"size":{},"base64":")", bytes->size());
  for (size_t at = 0; at < bytes->size(); at += kPieceBytes)
    json += wire::encode_base64(bytes->substr(at, kPieceBytes));
  json += R"("})";
}

// A JsonWriter would copy a large value several times while its text grows.
void append_whole_record(const wire::RecordView& record, std::string& json) {
  append_whole_bytes(record.key, json += R"(,"key":)");
  append_whole_bytes(record.value, json += R"(,"value":)");
  json += fmt::format(R"(,"header_count":{},"headers":[)", record.headers.size());
  for (const wire::RecordHeader& header : record.headers) {
    if (&header != record.headers.data()) json += ',';
    json += fmt::format(R"({{"key":{},"value":)", JsonWriter().value(header.key).take());
    append_whole_bytes(header.value, json);
    json += '}';
  }
  json += "]}";
}

}  // namespace

bool matches_filters(const client::FetchedRecord& fetched, const ScanOptions& options) {
  if (!options.key && options.text.empty() && !options.field) return true;
  const wire::RecordView& record = fetched.record;
  const Decodings decodings(fetched, options);
  const auto key = decoded_text(decodings.key);
  // A key that is a string is found without its quotes, too.
  if (options.key && record.key != *options.key && key != *options.key &&
      key != '"' + *options.key + '"' &&
      !is_serialized_number(record.key.value_or(""), *options.key))
    return false;
  if (options.field &&
      !options.field->matches(decoded_text(decodings.value).value_or(record.value.value_or(""))))
    return false;
  if (options.text.empty()) return true;
  const auto has = [&](std::optional<std::string_view> bytes) {
    return bytes &&
           (has_text(*bytes, options.text) || has_text_in_escaped_string(*bytes, options.text));
  };
  for (const wire::RecordHeader& header : record.headers) {
    if (has(header.key) || has(header.value)) return true;
  }
  return has(record.key) || has(record.value) || has(key) || has(decoded_text(decodings.value));
}

std::string record_json(const client::FetchedRecord& fetched, const ScanOptions& options) {
  const wire::RecordView& record = fetched.record;
  JsonWriter json;
  json.object().field("partition", fetched.partition.partition).field("offset", record.offset);
  json.known("timestamp", record.timestamp);
  if (!is_shown_whole(record, options)) {
    write_cut_record(json, fetched, options);
    return json.take();
  }
  std::string text = json.take();
  text.pop_back();  // The object goes on.
  text.reserve(record_json_bytes_max(record, options));
  append_whole_record(record, text);
  return text;
}

size_t record_json_bytes_max(const wire::RecordView& record, const ScanOptions& options) {
  if (is_shown_whole(record, options)) {
    size_t bytes = kRecordFrameBytes + record.size + (record.size / 3);
    for (const wire::RecordHeader& header : record.headers)
      bytes += kHeaderFrameBytes + (kEscapeBytes * header.key.size());
    return bytes;
  }
  const size_t headers = std::min(record.headers.size(), kHeadersShownMax);
  size_t shown = headers * 2 * kHeaderBytesShownMax;
  for (const auto& part : {record.key, record.value}) {
    if (!part) continue;
    shown += std::min(part->size(), options.value_bytes);
    if (options.decoder != nullptr) shown += options.value_bytes;
  }
  return kRecordFrameBytes + (headers * kHeaderFrameBytes) + (kEscapeBytes * shown);
}

}  // namespace console
