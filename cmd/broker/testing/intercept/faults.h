// The faults of a node (`odradek fault`).  Of those that match a request, the oldest strikes it.
//
// A delay holds back the response and never the request, so requests take effect in their order.
// It intercepts only while it has faults.  Lives on the handlers' shard, in a shared_ptr.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "cmd/broker/testing/intercept/fault.h"
#include "cmd/broker/testing/intercept/held_responses.h"
#include "cmd/broker/testing/intercept/interceptor.h"

namespace api {

class Strike;

class Faults final : public Interceptor, public std::enable_shared_from_this<Faults> {
 public:
  static constexpr size_t kFaultsMax = 1000;

  // REQUIRES: services and the connections outlive this.
  explicit Faults(Services& services);
  ~Faults();
  Faults(const Faults&) = delete;
  Faults& operator=(const Faults&) = delete;

  // Gives it an id if it has none.  DUPLICATE_RESOURCE if its id is taken.
  wire::Status add(Fault fault);
  // Those that have struck often enough stay until they are cleared.  The newest is the last.
  const std::vector<Fault>& all() const { return faults_; }
  const Fault* find(std::string_view id) const;
  int64_t next_id() const { return next_id_; }
  // Removes one fault, or all, and sends the responses that they delay.  Returns how many.
  size_t clear(std::string_view id = {});

  void take(Intercepted& request, ResponseSlot& slot) override;

 private:
  // A connection that has lost a request.  What the client has sent behind it is lost, too.
  struct Dropped {
    uint64_t connection;
    wire::DurationMs closes_at_ms;
    std::string fault;
  };

  void strike(Fault& fault, Strike planned, const tree::Value& body, Intercepted& request,
              ResponseSlot& slot);
  void deliver_after(wire::DurationMs delay_ms, const std::string& fault, Outcome outcome);

  Services& services_;
  std::vector<Fault> faults_;
  int64_t next_id_ = 1;
  HeldResponses delayed_;  // by the id of their fault
  std::vector<Dropped> dropped_;
};

}  // namespace api
