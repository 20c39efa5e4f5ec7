#include "wire/json/json_writer.h"

#include <cmath>
#include <utility>

#include <fmt/core.h>

#include "wire/base/base64.h"
#include "wire/base/utf8.h"

namespace wire {

JsonWriter& JsonWriter::raw(std::string_view json) {
  if (std::exchange(needs_comma_, true)) text_ += ',';
  text_ += json;
  return *this;
}

JsonWriter& JsonWriter::open(char opening, char closing) {
  raw({&opening, 1});
  closings_ += closing;
  needs_comma_ = false;
  return *this;
}

JsonWriter& JsonWriter::end() {
  text_ += closings_.back();
  closings_.pop_back();
  needs_comma_ = true;
  return *this;
}

JsonWriter& JsonWriter::key(std::string_view name) {
  value(name);
  text_ += ':';
  needs_comma_ = false;
  return *this;
}

JsonWriter& JsonWriter::value(std::string_view text) {
  raw("\"");
  while (!text.empty()) {
    const std::string_view before = text;
    if (const char c = text.front(); c >= ' ' && c <= '~') {
      if (c == '"' || c == '\\') text_ += '\\';
      text_ += c;
      text.remove_prefix(1);
    } else if (const std::optional<uint32_t> code = take_utf8(text); code && *code >= ' ') {
      text_ += before.substr(0, before.size() - text.size());
    } else {
      text_ += fmt::format("\\u{:04x}", code.value_or(kReplacement));
    }
  }
  text_ += '"';
  return *this;
}

JsonWriter& JsonWriter::integer(int64_t number) {
  return raw(std::to_string(number));
}

JsonWriter& JsonWriter::value(double number) {
  return std::isfinite(number) ? raw(fmt::format("{}", number)) : null();
}

JsonWriter& JsonWriter::float64(double number) {
  if (std::isnan(number)) return value("NaN");
  if (std::isinf(number)) return value(number > 0 ? "Infinity" : "-Infinity");
  return value(number);
}

JsonWriter& JsonWriter::value(const Uuid& id) {
  return value(id.to_string());
}

JsonWriter& JsonWriter::value(const Bytes& bytes) {
  return value(encode_base64(bytes.view()));
}

JsonWriter& JsonWriter::known(std::string_view name, int64_t number) {
  return number < 0 ? key(name).null() : key(name).integer(number);
}

JsonWriter& JsonWriter::known(std::string_view name, std::string_view text) {
  return text.empty() ? key(name).null() : key(name).value(text);
}

void JsonWriter::records_field(std::string_view name, const std::optional<Bytes>& records) {
  if (records) {
    field(std::string(name) + "SizeInBytes", records->size());
  } else {
    key(name).null();
  }
}

std::string JsonWriter::take() {
  while (!closings_.empty()) end();
  needs_comma_ = false;
  return std::exchange(text_, {});
}

}  // namespace wire
