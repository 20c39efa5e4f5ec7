// The place of one request's response in the queue of its connection.
//
// Responses leave in the order of their requests, whatever order they are ready in.  The handler
// calls either fill() or fail(), once; the slot may be gone afterwards.  A slot outlives its
// connection while its request is pending.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "cmd/broker/api/memory_reservation.h"
#include "wire/writer.h"

namespace api {

class ErrorCounts;
class RequestCharge;

// What a response means for the connection while its client logs in (security/login.h).
enum class LoginStep : uint8_t {
  kNone,
  kTokensFollow,  // the client sends bare tokens, without a request around them
  kLoggedIn,
  kFailed,  // the connection is closed behind this response
};

class ResponseSlot {
 public:
  // Takes the response's header and body, without the size prefix, before fill().  Large bytes are
  // not copied.
  wire::Writer& response() { return response_; }
  // response() is complete; if it is empty, nothing is sent.
  virtual void fill() = 0;
  // There is no response: closes the connection and logs why.
  virtual void fail(std::string_view reason) = 0;

  // The errors in the response, before fill(); not called if there are none.
  virtual void note_errors(const ErrorCounts&) {}

  void suppress_response() { suppressed_ = true; }
  bool suppressed() const { return suppressed_; }

  // Whether the connection's shard has found all batches of the request sound (produce_precheck.h).
  bool is_prechecked() const { return is_prechecked_; }
  void set_prechecked(bool is_prechecked) { is_prechecked_ = is_prechecked; }

  // What the request costs its client; null: no client has a quota.
  const std::shared_ptr<RequestCharge>& charge() const { return charge_; }
  void set_charge(std::shared_ptr<RequestCharge> charge) { charge_ = std::move(charge); }
  // Before fill(): the connection is not read for so long after this response (KIP-219).
  void set_throttle_ms(int32_t throttle_ms) { throttle_ms_ = throttle_ms; }
  // Before fill().  `reason`: why it failed, for the log.
  void set_login_step(LoginStep step, std::string reason = {}) {
    login_step_ = step;
    login_failure_ = std::move(reason);
  }
  // Before fill(): the memory of the records in the response.
  void set_reservation(MemoryReservation reservation) { reservation_ = std::move(reservation); }
  // A token without bytes is sent as a response of size 0.
  void send_if_empty() { sends_empty_ = true; }

 protected:
  ~ResponseSlot() = default;
  bool suppressed_ = false;
  bool sends_empty_ = false;
  LoginStep login_step_ = LoginStep::kNone;
  bool is_prechecked_ = false;
  int32_t throttle_ms_ = 0;
  std::shared_ptr<RequestCharge> charge_;
  MemoryReservation reservation_;
  wire::Writer response_;
  std::string login_failure_;
};

}  // namespace api
