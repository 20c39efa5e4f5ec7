// What stands behind the RequestHook.  The recorder, the tap, the emulation of other releases and
// faults stand between dispatch() and the handlers, which know nothing of them.
//
//   dispatch() -> recorder -> tap -> versions -> faults -> chaos -> login, quotas, guard, handler
//
// While no interceptor is set, a request pays one branch.  All of it runs on the handlers' shard.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "cmd/broker/api/own_clients.h"
#include "cmd/broker/api/request_context.h"
#include "cmd/broker/api/response_errors.h"
#include "wire/base/bytes.h"
#include "wire/base/callback.h"

namespace api {

namespace tree {
struct Value;
}

// A request on its way to its handler.  Valid during Interceptor::take() only.
struct Intercepted {
  Services& services;
  ConnectionInfo& connection;  // its client may not have logged in yet
  wire::Bytes frame;           // header and body, without the size
  size_t body_position = 0;
  wire::ApiKey key;
  int16_t version;  // of ApiVersions also one that is not served: then the client id is empty
  int32_t correlation_id;
  std::string client_id;
  std::string fault;  // the id of the fault that has struck it
  size_t next_stage = 0;

  wire::Bytes body() const { return frame.slice(body_position); }
  // Whether it has come on a listener for clients, from one that has logged in if it must.
  bool is_of_admitted_client() const;
  bool is_internal() const { return is_internal_client(connection, client_id); }
  bool is_of_own_command() const { return is_own_command(client_id); }
  void replace_body(const tree::Value& changed);
  // Gives the request to the next interceptor, or to its handler.
  void pass_on(ResponseSlot& slot);
};

class Interceptor {
 public:
  enum Stage : uint8_t { kRecorder, kTap, kVersions, kFaults, kChaos };

  // Before it returns, it calls request.pass_on(), or takes over the duty to fill or fail the slot.
  // Requests cannot be passed on later, so those of a connection keep their order.
  virtual void take(Intercepted& request, ResponseSlot& slot) = 0;

 protected:
  ~Interceptor() = default;
};

// Null removes it.  REQUIRES: an interceptor is removed before it is destroyed.
void set_interceptor(Services& services, Interceptor::Stage stage, Interceptor* interceptor);

// What the stages behind an interceptor have made of a request.
struct Outcome {
  ResponseSlot& slot;    // the one that the interceptor has got
  wire::Writer message;  // header and body; empty for a Produce with acks=0
  bool has_failed = false;
  std::string failure;      // why the connection is to be closed
  ErrorCounts errors = {};  // as last given to ResponseSlot::note_errors()

  void replace_body(wire::ApiKey key, int16_t version, int32_t correlation_id,
                    const tree::Value& changed);
  // Fills or fails the slot.
  void deliver();
};

// A slot for pass_on() whose outcome goes to `done`, now or later, which must call deliver() or
// fill or fail `slot` itself.  The interceptor may be gone by then.
ResponseSlot& catch_outcome(ResponseSlot& slot, wire::Callback<void(Outcome)> done);

// The RequestHook while an interceptor is set.
void intercept(Services& services, ConnectionInfo& connection, wire::Bytes&& frame,
               ResponseSlot& slot);

}  // namespace api
