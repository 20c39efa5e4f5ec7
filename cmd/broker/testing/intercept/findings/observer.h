// Turns the requests that a broker's recorder sees, and their outcomes, into observations.
//
// It decodes only the requests of producers and consumers.  Lives on the handlers' shard.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/broker/testing/intercept/findings/observation.h"
#include "cmd/broker/testing/intercept/interceptor.h"
#include "wire/base/hash_map.h"
#include "wire/base/lifetime.h"

namespace api::findings {

class EvidenceLog;

class Observer {
 public:
  // REQUIRES: services outlives this.
  explicit Observer(Services& services) : services_(services) {}

  // Each of them gets all later observations.  REQUIRES: they outlive this, or the next call.
  void write_to(std::vector<EvidenceLog*> logs);
  bool is_observing() const { return !logs_.empty(); }

  // In place of request.pass_on().  `software` is the client's name for it (KIP-511), or empty.
  void pass_on(Intercepted& request, ResponseSlot& slot, std::string_view software);
  void on_connection_closed(const ConnectionInfo& connection);

 private:
  // What the logs know of an open connection, so that they get only changes.
  struct Session {
    std::map<Partition, wire::Offset> positions;
    std::string member_id;
    bool has_failed = false;  // so none of its later responses reaches the client
    bool has_lost_coordinator = false;
  };
  struct Exchange;

  bool is_of_interest(const Intercepted& request) const;
  void note_request(Exchange& exchange, const tree::Value& body, std::string_view software);
  void note_batches(Exchange& exchange, const tree::Value& body, std::string_view software);
  void note_offsets(Exchange& exchange, const tree::Value& body, std::string_view software);
  void note_positions(const Exchange& exchange, const tree::Value& body);
  void note_membership(Exchange& exchange, const tree::Value& body);
  void note_handling(Exchange& exchange) const;
  void note_outcome(Exchange& exchange, Outcome& outcome);
  void note_response(Exchange& exchange, const tree::Value& response);
  void note_appends(Exchange& exchange, const tree::Value* response, bool is_disconnected);
  void note_commits(Exchange& exchange, const tree::Value* response);
  // REQUIRES: the connection is open.
  void note_fetched(const Exchange& exchange, const Partition& partition, const tree::Value& entry);
  void note_missing_commits(const Exchange& exchange, const std::string& group_id,
                            const tree::Value& response);
  // Returns whether that is news.
  bool move_position(const Exchange& exchange, const Partition& partition, wire::Offset offset);
  void observe(const Exchange& exchange, Event event);
  void observe(uint64_t connection_id, const std::string& client_id, Event event);

  Services& services_;
  std::vector<EvidenceLog*> logs_;
  // By connection id.  The limits of connections bound it.
  wire::HashMap<uint64_t, Session> sessions_;
  wire::Lifetime lifetime_;
};

}  // namespace api::findings
