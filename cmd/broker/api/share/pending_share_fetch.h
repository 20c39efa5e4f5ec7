// One ShareFetch, from its arrival to its response.
//
// It reads what the partitions of its session offer, and acquires the records only when it is done
// waiting and within its quota.  The response also waits for the request's acknowledgements.  While it
// waits for records, the ParkedFetch keeps it.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "cluster/replica/partition_requests.h"
#include "cluster/share/share_sessions.h"
#include "cmd/broker/api/share/session_requests.h"
#include "wire/api/share_fetch.h"
#include "wire/base/reply.h"

namespace api::share_session {

class PendingShareFetch : public std::enable_shared_from_this<PendingShareFetch> {
 public:
  // REQUIRES: the session is open, and has counted the request.
  PendingShareFetch(RequestContext& context, const wire::ShareFetchRequest& request,
                    std::shared_ptr<cluster::share::ShareSession> session,
                    wire::Reply<wire::ShareFetchResponse> reply);

  // The response waits for this callback.  REQUIRES: before start().
  wire::Callback<void(Acknowledgements)> await_acknowledgements();
  void start(const Access& access, const wire::ShareFetchRequest& request);

 private:
  struct Item {
    TopicIdPartition id;
    // Valid while is_current().  Null if the session has no room for the partition.
    cluster::share::SessionPartition* entry = nullptr;
    wire::ErrorCode error = wire::ErrorCode::kNone;  // stays for the rest of the request
    bool was_read = false;
    bool is_in_response = false;
    cluster::share::Offer offer = {};
  };
  struct Outcome {
    size_t bytes = 0;
    bool is_enough = false;
    bool has_more = false;
  };

  // False once the session is closed, or has gone on with a later request.
  bool is_current() const { return session_->group != nullptr && session_->epoch == epoch_; }
  // Returns whether any partition exists and may be read.
  bool check_partitions(const Access& access);
  // Gives the item an open share partition, or an error.
  void attach(Item& item);
  void attempt();
  Outcome read_all();
  void read(Item& item, Outcome& outcome, int64_t& records_left);
  bool waits_for_disk();
  bool waits_for_sync();
  void park(const Outcome& outcome, wire::DurationMs wait_ms);
  void acquire_all(size_t bytes);
  void fail(wire::ErrorCode error);
  // The fetch or the acknowledgements are done.  Responds after both.
  void finish_part();
  wire::ShareFetchResponse response();

  Services& services_;
  const AdvertisedViewPtr view_;
  ResponseSlot& slot_;
  ResponseMemoryLimit* const memory_;            // null: there is no limit
  const std::shared_ptr<RequestCharge> charge_;  // null: nobody has a quota
  const std::shared_ptr<cluster::share::ShareSession> session_;
  const int32_t epoch_;  // of the session's next request
  const bool opens_session_;
  const int32_t lock_duration_ms_;
  const wire::DurationMs deadline_ms_;  // monotonic
  int32_t max_bytes_;
  int32_t min_bytes_;
  cluster::share::AcquireRequest request_;
  cluster::replica::ReadLimits limits_;
  wire::Reply<wire::ShareFetchResponse> reply_;

  std::vector<Item> items_;  // by id
  size_t first_item_ = 0;    // where the reads begin
  Acknowledgements acknowledgements_;
  wire::ErrorCode error_ = wire::ErrorCode::kNone;
  int unfinished_parts_ = 1;
  int disk_reads_ = 0;
  bool may_wait_ = false;  // some partition was worth waiting for
  bool may_wait_for_sync_;
};

}  // namespace api::share_session
