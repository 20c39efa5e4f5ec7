#include "cmd/console/json.h"

#include <cmath>
#include <utility>

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include "wire/base/utf8.h"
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
    const wire::Utf8Character character = wire::first_character(text);
    const size_t size = character.is_valid ? character.size : 0;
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
