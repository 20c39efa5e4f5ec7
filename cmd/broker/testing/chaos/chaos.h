// Causes the events of `odradek run --chaos` in a broker, at the requests that the schedule names.
//
//   request -> is its client a target? -> the schedule counts a chance -> a due event strikes -> the file
//
// An event changes the real state of the broker wherever it has one: a member is removed, an epoch is
// raised, a transaction is aborted.  Only the time that an election or a load takes is imitated, by
// refusals.  The functions for producers, readers and groups have a source file each.
//
// Lives on the handlers' shard.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "cluster/metadata/topics.h"
#include "cmd/broker/testing/chaos/run_files.h"
#include "cmd/broker/testing/chaos/schedule.h"
#include "cmd/broker/testing/chaos/uneven_reads.h"
#include "cmd/broker/testing/intercept/fault.h"
#include "cmd/broker/testing/intercept/held_responses.h"
#include "cmd/broker/testing/intercept/interceptor.h"
#include "wire/base/lifetime.h"
#include "wire/reader.h"

namespace api::chaos {

class Chaos final : public Interceptor {
 public:
  // No further event strikes after so many.
  static constexpr size_t kEventsMax = 100'000;
  // A table of connections or subscriptions is emptied at this size.
  static constexpr size_t kRememberedMax = 10'000;
  // In its long form, an election or the load of a coordinator takes so long.
  static constexpr wire::DurationMs kRefusalMs = 250;
  // Most consumers send a heartbeat every 3 s.  Some send none while they wait for records.
  static constexpr wire::DurationMs kHeartbeatWaitMs = 3'500;
  // The response to that heartbeat waits for so long until the consumer fetches again, which shows that
  // it has the records.  librdkafka fetches before its application polls, so that gets a moment more.
  static constexpr wire::DurationMs kNextFetchWaitMs = 1'000;
  static constexpr wire::DurationMs kPollTimeMs = 100;

  // Returns null unless the broker has the test controls, and its run has a plan in `files`.
  // REQUIRES: services and the connections outlive the result.
  static wire::Result<std::unique_ptr<Chaos>> start_if_planned(Services& services,
                                                               storage::FileSystem& files);

  Chaos(Services& services, Plan plan, EventFile file);
  ~Chaos();
  Chaos(const Chaos&) = delete;
  Chaos& operator=(const Chaos&) = delete;

  void take(Intercepted& request, ResponseSlot& slot) override;

 private:
  // The tap and the refusals name chaos as they name a fault.
  static constexpr std::string_view kFaultId = "chaos";

  // A sentence on what an event has done.  Nothing means that it could not happen, and stays due.
  using Happened = std::optional<std::string>;

  // Requests that match the fault are refused until then.
  struct Refusal {
    Fault fault;
    wire::DurationMs until_ms = 0;  // monotonic
  };
  // A Fetch, as far as its response needs it.
  struct Reader {
    std::string client_id;
    uint64_t connection = 0;
    int32_t correlation_id = 0;
    int16_t version = 0;
    bool is_uneven = false;
  };

  template <typename Request>
  static std::optional<Request> decode(const Intercepted& request) {
    wire::Reader reader(request.body());
    Request decoded;
    decoded.decode(reader, request.version);
    return reader.ok() ? std::optional(std::move(decoded)) : std::nullopt;
  }

  // --- chaos.cc
  bool is_target(const Intercepted& request) const;
  // A request has the name or the id, by its version.  Returns null if the topic does not exist.
  cluster::metadata::TopicPtr topic_of(const std::string& name, const wire::Uuid& id) const;
  // Each function that takes a request returns whether it has passed the request on or responded.
  bool take_by_api(Intercepted& request, ResponseSlot& slot);
  bool take_topic_change(Intercepted& request, ResponseSlot& slot);
  // Counts the chance, and lets `cause` try the due events until one has happened.
  bool strike(const Chance& chance, const std::string& client_id,
              absl::FunctionRef<Happened(DueEvent)> cause);
  void record(EventKind kind, const std::string& client_id, std::string what);
  bool refuse(const Fault& fault, Intercepted& request, ResponseSlot& slot);
  bool refuse_if_unavailable(Intercepted& request, ResponseSlot& slot);
  void keep_refusing(Fault fault);
  void drop(uint64_t connection, ResponseSlot& slot);
  bool is_dropped(const Intercepted& request) const;
  std::string restart();
  void pass_on_with_wide_window(wire::DurationMs RaceWindows::*window, Intercepted& request,
                                ResponseSlot& slot);

  // --- chaos_producers.cc
  bool take_produce(Intercepted& request, ResponseSlot& slot);
  bool take_end_of_transaction(Intercepted& request, ResponseSlot& slot);
  static void lose_response(Intercepted& request, ResponseSlot& slot);

  // --- chaos_readers.cc
  bool take_find_coordinator();
  bool take_fetch(Intercepted& request, ResponseSlot& slot);
  void on_fetched(const Reader& reader, Outcome outcome);
  void deliver_records(const Reader& reader, const cluster::metadata::TopicImage& topic,
                       wire::PartitionIndex index, Outcome outcome);

  // --- chaos_groups.cc
  bool take_join(Intercepted& request, ResponseSlot& slot);
  bool take_sync(Intercepted& request, ResponseSlot& slot);
  bool take_heartbeat(Intercepted& request, ResponseSlot& slot);
  bool take_consumer_heartbeat(Intercepted& request, ResponseSlot& slot);
  template <typename Request>
  bool take_commit(Intercepted& request, ResponseSlot& slot);
  bool take_offset_commit(Intercepted& request, ResponseSlot& slot);
  void note_subscription(const std::string& client_id, const std::vector<std::string>& topics,
                         const std::string& group_id);
  std::string subject_of(const cluster::metadata::TopicImage& topic,
                         const std::string& group_id) const;
  void pass_on_heartbeat(const std::string& group_id, Intercepted& request, ResponseSlot& slot);
  Happened rebalance(const std::string& group_id, DueEvent due);
  // Refuses the request, and has the coordinator of this partition elected again.
  bool move_coordinator(std::string_view topic, wire::PartitionIndex partition,
                        tree::Selector selector, DueEvent due, Intercepted& request,
                        ResponseSlot& slot);
  Happened expel_client(const std::string& group_id, const std::string& client_id);
  // A member may learn of an event only by its next heartbeat, when a short test would be over.  So the
  // group gets no further records until a member has a new assignment, or for `limit_ms`.
  void pause(const std::string& group_id, wire::DurationMs limit_ms);
  void resume(const std::string& group_id);
  wire::DurationMs pause_left_ms(const std::string& group_id) const;
  // These name the holders of the responses that wait for a group or a client.
  static std::string until_heartbeat(const std::string& group_id) {
    return "heartbeat " + group_id;
  }
  static std::string until_assignment(const std::string& group_id) {
    return "assignment " + group_id;
  }
  static std::string until_fetch(const std::string& client_id) { return "fetch " + client_id; }

  Services& services_;
  const Plan plan_;
  Schedule schedule_;
  EventFile file_;
  size_t events_left_ = kEventsMax;

  std::vector<Refusal> refusals_;
  uint64_t last_connection_ = 0;
  // The connections up to this one were open before the last restart.
  std::optional<uint64_t> last_stale_connection_;
  // With several shards, requests may still come on a connection that is being closed.
  std::set<uint64_t> dropped_connections_;
  UnevenReads uneven_reads_;
  wire::DurationMs brief_fetches_until_ms_ = 0;              // monotonic
  std::map<std::string, wire::DurationMs> paused_until_ms_;  // by group; monotonic
  // No event strikes the next commit of these groups, which follows a long rebalance.  A failed commit
  // would deliver again what the revocation has dropped, and so hide that bug.
  std::set<std::string> spared_commits_;
  // A Fetch names no group.  This has the last one that each client id has joined with each topic.
  std::map<std::pair<std::string, std::string>, std::string> groups_;
  // All topics of a subscription are one subject, and the transactions that commit for it share it.
  // Else an application with many topics, or with a new producer after each failure, would get events
  // faster than it recovers from them.
  std::map<std::string, std::string> group_subjects_;
  std::map<std::string, std::string> transaction_subjects_;
  HeldResponses held_;
  wire::Lifetime lifetime_;
};

}  // namespace api::chaos
