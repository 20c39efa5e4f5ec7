#include "cmd/broker/http/console/json.h"

#include <utility>

#include <nlohmann/json.hpp>

#include "cmd/client/advice.h"
#include "wire/json/json_input.h"

namespace console {
namespace {

constexpr size_t kJsonDepthMax = 16;
constexpr size_t kJsonValuesMax = 1'000;

int http_status_of(wire::ErrorCode code) {
  using Code = wire::ErrorCode;
  if (wire::error_name(code).ends_with("_AUTHORIZATION_FAILED")) return 403;
  if (code == Code::kSaslAuthenticationFailed) return 401;
  if (code == Code::kUnknownTopicOrPartition || code == Code::kGroupIdNotFound ||
      code == Code::kOffsetOutOfRange || code == Code::kResourceNotFound ||
      code == Code::kTransactionalIdNotFound) {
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

wire::Result<nlohmann::ordered_json> parse_json_object(std::string_view text, size_t values_max) {
  auto body = wire::parse_json_input(text.empty() ? "{}" : text,
                                     {.depth_max = kJsonDepthMax, .values_max = values_max});
  if (body && !body->is_object())
    return wire::Error{wire::ErrorCode::kInvalidRequest, "the body is not a JSON object"};
  return body;
}

wire::Result<nlohmann::ordered_json> parse_body(const http::ServerRequest& request) {
  return parse_json_object(request.body, kJsonValuesMax);
}

http::ServerResponse json_response(std::string text, int status) {
  http::ServerResponse response{.status = status, .content_type = "application/json"};
  text += '\n';
  response.body.push_back(std::move(text));
  return response;
}

http::ServerResponse error_response(int status, std::string_view name, std::string_view message) {
  return json_response(JsonWriter().object().field("error", name).field("message", message).take(),
                       status);
}

http::ServerResponse error_response(const wire::Error& error) {
  return error_response(http_status_of(error.code), wire::error_name(error.code),
                        error.detail.empty() ? std::string(wire::error_message(error.code))
                                             : client::without_advice(error));
}

http::ServerResponse no_route(const http::NoRoute& missed, std::string_view advice) {
  if (missed.methods.empty()) return error_response(404, "NOT_FOUND", "there is no such path");
  http::ServerResponse response = error_response(405, "METHOD_NOT_ALLOWED", advice);
  response.headers.emplace_back("Allow", missed.allow());
  return response;
}

}  // namespace console
