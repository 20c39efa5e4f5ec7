// Writes JSON text on one line, without building a tree.  A tree is written by json_text.h.
//
// Messages write themselves through it in the form of Kafka's own tools: camelCase keys, bytes as
// base64, ids as text, records as their size.  Fields that the version does not have, and tagged
// fields at their default, are left out.
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "wire/base/bytes.h"
#include "wire/base/uuid.h"
#include "wire/error_code.h"

namespace wire {

class JsonWriter {
 public:
  // Each is closed by end().  With a name: as a member of the open object.
  JsonWriter& object() { return open('{', '}'); }
  JsonWriter& array() { return open('[', ']'); }
  JsonWriter& object(std::string_view name) { return key(name).object(); }
  JsonWriter& array(std::string_view name) { return key(name).array(); }
  JsonWriter& end();

  JsonWriter& key(std::string_view name);
  JsonWriter& null() { return raw("null"); }
  // REQUIRES: it is one JSON value.
  JsonWriter& raw(std::string_view json);
  // Each byte that is not UTF-8 becomes U+FFFD.
  JsonWriter& value(std::string_view text);
  // Templates, so that a pointer never becomes a bool, nor an int a double.
  template <std::integral T>
  JsonWriter& value(T number) {
    if constexpr (std::same_as<T, bool>) return raw(number ? "true" : "false");
    return integer(static_cast<int64_t>(number));
  }
  // JSON has only finite numbers.  The others are null here, and text in float64(), as Kafka's tools
  // write them.
  JsonWriter& value(double number);
  JsonWriter& float64(double number);
  JsonWriter& value(const Uuid& id);
  JsonWriter& value(const Bytes& bytes);
  JsonWriter& value(ErrorCode code) { return integer(static_cast<int16_t>(code)); }
  template <typename T>
  JsonWriter& value(const std::optional<T>& any) {
    return any ? value(*any) : null();
  }
  template <typename T>
  JsonWriter& value(const std::vector<T>& elements) {
    array();
    for (const T& element : elements) value(element);
    return end();
  }

  JsonWriter& field(std::string_view name, std::string_view text) { return key(name).value(text); }
  template <typename T>
  requires(!std::convertible_to<T, std::string_view>) JsonWriter& field(std::string_view name,
                                                                        const T& any) {
    return key(name).value(any);
  }
  // Null for a negative number, or an empty text.
  JsonWriter& known(std::string_view name, int64_t number);
  JsonWriter& known(std::string_view name, std::string_view text);

  // A struct of a message, or an array of them.
  template <typename T>
  void field(std::string_view name, const T& structs, int16_t version) {
    key(name).write_structs(structs, version);
  }
  // "recordsSizeInBytes": 70, or "records": null.
  void records_field(std::string_view name, const std::optional<Bytes>& records);

  // Of the text so far, in bytes.
  size_t size() const { return text_.size(); }
  // Closes what is open.  The writer is empty afterwards.
  std::string take();

 private:
  JsonWriter& open(char opening, char closing);
  JsonWriter& integer(int64_t number);

  template <typename T>
  void write_structs(const T& one, int16_t version) {
    one.write_json(*this, version);
  }
  template <typename T>
  void write_structs(const std::optional<T>& any, int16_t version) {
    if (any) return write_structs(*any, version);
    null();
  }
  template <typename T>
  void write_structs(const std::vector<T>& elements, int16_t version) {
    array();
    for (const T& element : elements) element.write_json(*this, version);
    end();
  }

  std::string text_;
  std::string closings_;
  bool needs_comma_ = false;
};

}  // namespace wire
