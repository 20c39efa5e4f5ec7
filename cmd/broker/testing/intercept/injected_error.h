// Puts an error into the response of any API, where that API's clients look for it.
//
// A response has an entry for each topic, partition or group that its request has.  The error goes
// to the outermost struct that is selected and has an error code.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "cmd/broker/api/response_errors.h"
#include "cmd/broker/testing/intercept/selector.h"
#include "wire/error_code.h"

namespace api::tree {

// Adds the entries that `request` asks for to `response`, with the schema's defaults.
void add_entries(const Value& request, int16_t version, Value& response);

ErrorCounts count_errors(const Value& response);

// Of the entries of a response that have an error code and are selected.
enum class ErrorLevel : uint8_t { kOutermost, kBelowTop, kInnermost };

struct InjectedError {
  wire::ErrorCode code = wire::ErrorCode::kNone;
  std::string message = {};
  int16_t version = 0;
  Selector selector = {};
  Conditions met_by_request = 0;  // a response does not repeat the group of its request
  ErrorLevel level = ErrorLevel::kOutermost;

  // Returns how many entries have the error.  They keep only the fields that identify them.
  size_t put_into(Value& response) const;
};

}  // namespace api::tree
