// What a route of the REST proxy returns: a value, or an error with the code of Confluent's API.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "cmd/platform/http/server.h"
#include "wire/base/result.h"

namespace rest {

// The first three digits are the HTTP status.
enum class Code : int32_t {
  kBadRequest = 400,
  kNotFound = 404,
  kMethodNotAllowed = 405,
  kNotAcceptable = 406,
  kTooLarge = 413,
  kUnsupportedMediaType = 415,
  kUnprocessable = 422,
  kTooManyConsumers = 429,
  kBadFetchMinBytes = 40001,
  kRefusedByKafka = 40002,
  kUnauthenticated = 40101,
  kUnauthorized = 40301,
  kNoSuchTopic = 40401,
  kNoSuchPartition = 40402,
  kNoSuchConsumer = 40403,
  kUnknownTopicOrPartition = 40403,
  kNoLeader = 40404,
  kNoSuchGroup = 40405,
  kWrongFormat = 40601,
  kSerializerFailed = 40801,
  kConsumerExists = 40902,
  kIllegalState = 40903,
  kKeySchemaMissing = 42201,
  kValueSchemaMissing = 42202,
  kBadConsumerConfig = 42204,
  kBadSchema = 42205,
  kRegistryFailed = 42207,
  kKafkaError = 50002,
  kRetriableKafkaError = 50003,
  kUnavailable = 50302,
};

struct Problem {
  Problem(Code number, std::string text) : code(number), message(std::move(text)) {}
  // Translates an error of a broker, or of the client.
  Problem(const wire::Error& error);

  int status() const;

  Code code;
  std::string message;
  bool is_of_absent_registry = false;
  std::string allow;  // the header of that name, for kMethodNotAllowed
};

template <typename T = void>
using Result = wire::Result<T, Problem>;

struct Body {
  std::string json;  // empty: 204
  int status = 200;
  std::shared_ptr<http::Receipt> receipt = nullptr;
};

Result<Body> no_content_or_error(const wire::Status& status);

// `content_type` must be a constant.
http::ServerResponse response_of(Result<Body> result, std::string_view content_type);

}  // namespace rest
