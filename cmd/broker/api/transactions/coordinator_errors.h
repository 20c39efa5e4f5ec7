// The errors of the transaction coordinator, as a client gets them.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "cmd/broker/api/services.h"
#include "wire/base/reply.h"
#include "wire/error_code.h"

namespace api {

// The first version of AddPartitionsToTxn, AddOffsetsToTxn and EndTxn whose clients know
// PRODUCER_FENCED (KIP-588).
inline constexpr int16_t kFencedVersion = 2;

inline wire::ErrorCode known_to_client(const Services& services, wire::ErrorCode error,
                                       int16_t version, int16_t fenced_version) {
  using wire::ErrorCode;
  // A coordinator that wakes from a pause judges by what it knew before, and these errors end a producer
  // or its transaction.
  const bool is_fatal =
      error == ErrorCode::kProducerFenced || error == ErrorCode::kInvalidTxnState ||
      error == ErrorCode::kInvalidProducerIdMapping || error == ErrorCode::kTransactionAbortable;
  if (is_fatal && services.coordinators.may_be_replaced()) return ErrorCode::kNotCoordinator;
  const bool is_new = error == ErrorCode::kProducerFenced && version < fenced_version;
  return is_new ? ErrorCode::kInvalidProducerEpoch : error;
}

// A reply that passes on the response with such an error.
template <typename Response>
wire::Reply<Response> with_known_errors(const Services& services, wire::Reply<Response> reply,
                                        int16_t version, int16_t fenced_version) {
  return wire::Reply<Response>([&services, reply = std::move(reply), version,
                                fenced_version](std::optional<Response> response) mutable {
    if (!response) return;  // the inner one is dropped with this
    response->error_code = known_to_client(services, response->error_code, version, fenced_version);
    reply(std::move(*response));
  });
}

}  // namespace api
