#include "cmd/console/json.h"

#include <cmath>
#include <utility>

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include "wire/json/json_text.h"

namespace console {
namespace {

// The parser's time grows with the square of an object's members, and a copy recurses.
constexpr int kJsonValuesMax = 1'000;
constexpr int kJsonDepthMax = 16;

bool is_small_json(std::string_view text) {
  int values = 0;
  int depth = 0;
  bool is_quoted = false;
  for (size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '"') is_quoted = !is_quoted;
    if (is_quoted && c == '\\') ++at;
    if (is_quoted) continue;
    if (c == ']' || c == '}') --depth;
    if ((c == '[' || c == '{') && ++depth > kJsonDepthMax) return false;
    if (c == ',' && ++values > kJsonValuesMax) return false;
  }
  return true;
}

// Of the character at the start; 0 if there is none (RFC 3629).
size_t character_bytes(std::string_view text) {
  const auto first = static_cast<uint8_t>(text[0]);
  if (first < 0x80) return 1;
  const size_t size = first < 0xE0 ? 2 : first < 0xF0 ? 3 : 4;
  if (first < 0xC2 || first > 0xF4 || size > text.size()) return 0;
  for (size_t i = 1; i < size; ++i) {
    if ((static_cast<uint8_t>(text[i]) & 0xC0) != 0x80) return 0;
  }
  const auto second = static_cast<uint8_t>(text[1]);
  const bool is_overlong = (first == 0xE0 && second < 0xA0) || (first == 0xF0 && second < 0x90);
  const bool is_no_letter = (first == 0xED && second > 0x9F) || (first == 0xF4 && second > 0x8F);
  return is_overlong || is_no_letter ? 0 : size;
}

int http_status_of(wire::ErrorCode code) {
  using Code = wire::ErrorCode;
  if (wire::error_name(code).ends_with("_AUTHORIZATION_FAILED")) return 403;
  if (code == Code::kSaslAuthenticationFailed) return 401;
  if (code == Code::kUnknownTopicOrPartition || code == Code::kGroupIdNotFound ||
      code == Code::kOffsetOutOfRange) {
    return 404;
  }
  if (code == Code::kNonEmptyGroup || code == Code::kTopicAlreadyExists ||
      code == Code::kInconsistentTopicId)
    return 409;
  if (code == Code::kMessageTooLarge) return 413;
  if (code == Code::kUnknownServerError) return 500;
  return wire::is_retriable(code) || code == Code::kBrokerNotAvailable ? 503 : 400;
}

}  // namespace

wire::Result<nlohmann::ordered_json> parse_body(const http::ServerRequest& request) {
  if (!is_small_json(request.body)) {
    return wire::Error{wire::ErrorCode::kInvalidRequest,
                       fmt::format("the body has more than {} values or {} levels", kJsonValuesMax,
                                   kJsonDepthMax)};
  }
  auto body = wire::parse_json(request.body.empty() ? std::string_view("{}") : request.body);
  if (!body.is_object())
    return wire::Error{wire::ErrorCode::kInvalidRequest, "the body is not a JSON object"};
  return wire::Result<nlohmann::ordered_json>(std::move(body));
}

http::ServerResponse json_response(std::string text, int status) {
  http::ServerResponse response{.status = status, .content_type = "application/json"};
  text += '\n';
  response.body.push_back(std::move(text));
  return response;
}

http::ServerResponse error_response(int status, std::string_view name, std::string_view message) {
  return JsonWriter().object().field("error", name).field("message", message).response(status);
}

http::ServerResponse error_response(const wire::Error& error) {
  return error_response(http_status_of(error.code), wire::error_name(error.code),
                        error.detail.empty() ? wire::error_message(error.code) : error.detail);
}

size_t utf8_prefix(std::string_view text) {
  size_t at = 0;
  while (at < text.size()) {
    const size_t size = character_bytes(text.substr(at));
    if (size == 0) break;
    at += size;
  }
  return at;
}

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
    const size_t size = character_bytes(text);
    const auto first = static_cast<uint8_t>(text[0]);
    if (size == 0) {
      text_ += "\\ufffd";
    } else if (first < ' ') {
      text_ += fmt::format("\\u{:04x}", int{first});
    } else {
      if (first == '"' || first == '\\') text_ += '\\';
      text_.append(text.data(), size);
    }
    text.remove_prefix(size == 0 ? 1 : size);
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

JsonWriter& JsonWriter::value(const std::vector<std::string>& texts) {
  array();
  for (const std::string& text : texts) value(text);
  return end();
}

JsonWriter& JsonWriter::value(const std::vector<int32_t>& numbers) {
  array();
  for (const int32_t number : numbers) integer(number);
  return end();
}

JsonWriter& JsonWriter::known(std::string_view name, int64_t number) {
  return number < 0 ? key(name).null() : key(name).integer(number);
}

JsonWriter& JsonWriter::known(std::string_view name, std::string_view text) {
  return text.empty() ? key(name).null() : key(name).value(text);
}

std::string JsonWriter::take() {
  while (!closings_.empty()) end();
  return std::move(text_);
}

http::ServerResponse JsonWriter::response(int status) {
  return json_response(take(), status);
}

}  // namespace console
