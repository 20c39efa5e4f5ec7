// The error code of a broker's response as an Error.
#pragma once

#include "cmd/client/errors.h"
#include "wire/base/result.h"

namespace client {

// Returns the error of a response or of a part of it, in the broker's own words if it has any.
template <typename Part>
wire::Error error_in(const Part& part) {
  if constexpr (requires { part.error_message; }) {
    return {part.error_code, describe(part.error_code, part.error_message)};
  } else {
    return {part.error_code, describe(part.error_code)};
  }
}

// Makes a call fail also if its response has an error code.
template <typename Response>
wire::Result<Response> checked(wire::Result<Response> response) {
  if (response.ok() && response->error_code != wire::ErrorCode::kNone) return error_in(*response);
  return response;
}

}  // namespace client
