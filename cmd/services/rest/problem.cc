#include "cmd/services/rest/problem.h"

#include "wire/json/json_writer.h"

namespace rest {
namespace {

Code code_of(wire::ErrorCode code) {
  using wire::ErrorCode;
  switch (code) {
    case ErrorCode::kSaslAuthenticationFailed:
      return Code::kUnauthenticated;
    case ErrorCode::kTopicAuthorizationFailed:
    case ErrorCode::kGroupAuthorizationFailed:
    case ErrorCode::kClusterAuthorizationFailed:
      return Code::kUnauthorized;
    case ErrorCode::kUnknownTopicOrPartition:
      return Code::kUnknownTopicOrPartition;
    case ErrorCode::kGroupIdNotFound:
      return Code::kNoSuchGroup;
    case ErrorCode::kInvalidRequest:
    case ErrorCode::kInvalidTopicException:
    case ErrorCode::kTopicAlreadyExists:
    case ErrorCode::kInvalidPartitions:
    case ErrorCode::kInvalidReplicationFactor:
    case ErrorCode::kInvalidReplicaAssignment:
    case ErrorCode::kInvalidConfig:
    case ErrorCode::kInvalidGroupId:
    case ErrorCode::kPolicyViolation:
    case ErrorCode::kTopicDeletionDisabled:
      return Code::kRefusedByKafka;
    case ErrorCode::kBrokerNotAvailable:
      return Code::kUnavailable;
    default:
      return wire::is_retriable(code) ? Code::kRetriableKafkaError : Code::kKafkaError;
  }
}

}  // namespace

Problem::Problem(const wire::Error& error) : Problem(code_of(error.code), error.detail) {}

int Problem::status() const {
  const auto number = static_cast<int>(code);
  return number < 1000 ? number : number / 100;
}

Result<Body> no_content_or_error(const wire::Status& status) {
  if (!status.ok()) return status.error();
  return Body();
}

http::ServerResponse response_of(Result<Body> result, std::string_view content_type) {
  http::ServerResponse response{.content_type = content_type};
  if (result) {
    response.status = result->json.empty() ? 204 : result->status;
    response.body.push_back(std::move(result->json));
    response.receipt = std::move(result->receipt);
    return response;
  }
  const Problem& problem = result.error();
  wire::JsonWriter json;
  json.object().field("error_code", static_cast<int>(problem.code));
  response.status = problem.status();
  if (!problem.allow.empty()) response.headers.emplace_back("Allow", problem.allow);
  response.body.push_back(json.field("message", problem.message).take());
  return response;
}

}  // namespace rest
