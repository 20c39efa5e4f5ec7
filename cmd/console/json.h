// The JSON of requests and responses under /api/v1/.
#pragma once

#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "cmd/http/server.h"
#include "wire/base/result.h"

namespace console {

// An object; an empty one if there is no body.  Its depth and its number of values are limited.
wire::Result<nlohmann::ordered_json> parse_body(const http::ServerRequest& request);

http::ServerResponse json_response(std::string text, int status = 200);
// {"error": name, "message": message}
http::ServerResponse error_response(int status, std::string_view name, std::string_view message);
// With the status that fits Kafka's error code.
http::ServerResponse error_response(const wire::Error& error);

// Writes JSON text without building a tree.  Bytes that are not UTF-8 become U+FFFD.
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
  JsonWriter& value(std::string_view text);
  // Templates, so that a pointer never becomes a bool, nor an int a double.
  template <std::integral T>
  JsonWriter& value(T number) {
    if constexpr (std::same_as<T, bool>) return raw(number ? "true" : "false");
    return integer(static_cast<int64_t>(number));
  }
  JsonWriter& value(double number);
  JsonWriter& value(const std::vector<std::string>& texts);
  JsonWriter& value(const std::vector<int32_t>& numbers);
  // REQUIRES: it is one JSON value.
  JsonWriter& raw(std::string_view json);

  JsonWriter& field(std::string_view name, std::string_view text) { return key(name).value(text); }
  template <typename T>
  requires(!std::convertible_to<T, std::string_view>) JsonWriter& field(std::string_view name,
                                                                        const T& any) {
    return key(name).value(any);
  }
  // Null for a negative number, or an empty text.
  JsonWriter& known(std::string_view name, int64_t number);
  JsonWriter& known(std::string_view name, std::string_view text);

  // Both close what is open.
  std::string take();
  http::ServerResponse response(int status = 200);

 private:
  JsonWriter& open(char opening, char closing);
  JsonWriter& integer(int64_t number);

  std::string text_;
  std::string closings_;
  bool needs_comma_ = false;
};

}  // namespace console
