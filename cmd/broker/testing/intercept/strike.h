// What a fault does to one request and to its response.
#pragma once

#include <cstdint>
#include <string>

#include "cmd/broker/testing/intercept/fault.h"
#include "cmd/broker/testing/intercept/injected_error.h"
#include "cmd/broker/testing/intercept/interceptor.h"

namespace api {

class Strike {
 public:
  // False if the fault does not match `body`, or the response would have no place for its error.
  bool plan(const Fault& fault, const Intercepted& request, const tree::Value& body);

  // Passes on what does not fail of the request.  `done` gets the outcome with the fault in it, and
  // has the duties that catch_outcome() names.  REQUIRES: plan() has succeeded.
  void carry_out(Intercepted& request, ResponseSlot& slot, wire::Callback<void(Outcome)> done) &&;

  // These are its two steps.  The first takes out of the request what fails.
  void change_request(Intercepted& request) const;
  // Of a request that is not served, `outcome` is empty.
  void change_outcome(Outcome& outcome) const;

 private:
  enum class Served : uint8_t { kNothing, kRest, kAll };

  bool has_place_for_error() const;
  bool is_served() const { return served_ != Served::kNothing; }
  void note_refused_batches(Services& services) const;

  wire::ApiKey key_ = {};
  int32_t correlation_id_ = 0;
  Served served_ = Served::kAll;
  std::string closing_reason_;  // not empty: the client gets no response
  tree::InjectedError error_;
  tree::Value failed_;  // the two parts of the request
  tree::Value rest_;
};

// A Fetch in a session names only the partitions that have changed (KIP-227).  This makes its client
// name all of them each time, as a broker without room for sessions does.  False: the request has
// got its response, and the client will send a full one.
bool leave_fetch_session(Intercepted& request, tree::Value& body, ResponseSlot& slot);

}  // namespace api
