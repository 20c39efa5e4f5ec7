// Fetch (key 1), v0-v18.  v0-v3: message sets (fetch_conversion.h).  v3: a limit for all partitions.
// v4: isolation level.  v7: sessions (KIP-227).  v9: leader epochs.  v11: consumers may read from
// followers (KIP-392).  v12: flexible, divergence.  v13: topic ids.  v15: replica state.  v16: the new
// leader's address.  v17, v18: for the quorum's followers.
#include "wire/api/fetch.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "cluster/metadata/image.h"
#include "cluster/raft/driver.h"
#include "cluster/replica/fetch/fetch_session.h"
#include "cluster/replica/fetch/parked_fetch.h"
#include "cluster/replica/replica_set.h"
#include "cmd/broker/api/access/access.h"
#include "cmd/broker/api/emulated_release.h"
#include "cmd/broker/api/hints/read_watch.h"
#include "cmd/broker/api/leader_hint.h"
#include "cmd/broker/api/records/fetch_conversion.h"
#include "cmd/broker/api/records/handlers.h"
#include "cmd/broker/api/records/isolation_level.h"
#include "cmd/broker/api/records/read_replica.h"
#include "cmd/broker/api/records/sync_wait.h"
#include "cmd/broker/api/request_charge.h"
#include "cmd/broker/api/response_memory_limit.h"

namespace api {

namespace {

using cluster::replica::FetchContext;
using cluster::replica::FetchedPartition;
using cluster::replica::FetchPartition;
using cluster::replica::Isolation;
using cluster::replica::ParkedFetch;
using cluster::replica::Partition;
using cluster::replica::ReaderId;
using wire::ErrorCode;

// A fetch asks the disk threads for its bytes so many times.  If they have left memory again each
// time, it must get a response: the shard reads them itself or, where it may not wait for the disk,
// leaves them out.
constexpr int kDiskReadsMax = 8;
// In place of the bytes that a fetch misses.
constexpr size_t kWaitsForMemory = SIZE_MAX;
// A fetch that does not wait for records still waits so long for the memory of its first batch (KIP-74).
constexpr wire::DurationMs kMemoryWaitMs = 500;

wire::FetchResponse::PartitionData refused(wire::PartitionIndex partition, ErrorCode code) {
  wire::FetchResponse::PartitionData data;
  data.partition_index = partition;
  data.error_code = code;
  data.high_watermark = wire::kNoOffset;
  data.records.emplace();
  return data;
}

// The response to a request that cannot be served at all.  v13 and later: the code alone; before,
// the partitions have it, too.
wire::FetchResponse refuse_all(const wire::FetchRequest& request, int16_t version, ErrorCode code) {
  wire::FetchResponse response;
  response.error_code = code;
  response.session_id = request.session_id;
  if (version >= 13) return response;
  for (const auto& topic : request.topics) {
    auto& refused_topic = response.responses.emplace_back();
    refused_topic.topic = topic.topic;
    for (const auto& partition : topic.partitions)
      refused_topic.partitions.push_back(refused(partition.partition, code));
  }
  return response;
}

size_t records_size(const wire::FetchResponse::PartitionData& data) {
  return data.records ? data.records->size() : 0;
}

// A reader that does not wait, such as the repair of a replica, takes an empty response for the end of
// the records.  Clients retry this error.
void refuse_unread(std::vector<FetchedPartition>& results) {
  for (FetchedPartition& result : results) {
    if (result.fetch_offset < result.data.high_watermark)
      result.data = refused(result.target.partition, ErrorCode::kOffsetNotAvailable);
  }
}

// One fetch, from its arrival to its response.  While it waits for records, the ParkedFetch keeps
// it.
class PendingFetch : public std::enable_shared_from_this<PendingFetch> {
 public:
  PendingFetch(RequestContext& context, const wire::FetchRequest& request, FetchContext session,
               wire::Reply<wire::FetchResponse> reply);

  void start();

 private:
  struct Outcome {
    std::vector<FetchedPartition> results;
    size_t bytes = 0;
    bool is_urgent = false;  // has what must not wait: an error, a divergence, another replica
  };

  Outcome read_all();
  // Those of a session that have nothing new need no read.
  bool pass_over_if_idle(const FetchPartition& asked);
  // From this replica, or the response that names a nearer one.
  wire::FetchResponse::PartitionData read(Partition& partition, const FetchPartition& asked);
  // Finds the topic's name and the partition of a target; or returns why there is none.
  ErrorCode locate(const cluster::replica::FetchTarget& target, std::string& topic,
                   std::shared_ptr<Partition>& partition) const;
  // TOPIC_AUTHORIZATION_FAILED where the cluster has ACLs that say so.
  ErrorCode judge(const FetchPartition& asked, const std::string& topic) const;
  // The error of a topic id that does not exist any more: a session remembers the topic's name, and
  // there may be another topic of that name.
  ErrorCode lost_topic(const FetchPartition& asked) const;
  // If read_all() did not find everything in memory: asks the disk threads for it, to call `again`
  // afterwards, and returns true.
  bool waits_for_disk(void (PendingFetch::*again)());
  // A fetch that must not wait for records still waits, once, for those that a producer knows to be
  // written.
  bool waits_for_sync(const Outcome& outcome);
  void respond(std::vector<FetchedPartition> results);
  void count(const std::vector<FetchedPartition>& results);
  bool is_within_quota(const std::vector<FetchedPartition>& results) const;
  void on_woken();
  // Whether the fetch gets its response, and does not wait for more.
  bool is_enough(const Outcome& outcome) const;
  bool has_later_segment(const Outcome& outcome) const;
  bool lacks_memory(const Outcome& outcome) const {
    return limits_.wanted_memory_bytes > 0 && outcome.bytes == 0 && !outcome.is_urgent;
  }
  // Fetch v0-v3: batches to message sets.  False if records were read and nothing is left of them.
  bool convert(std::vector<FetchedPartition>& results);
  // How many more bytes must become visible before the fetch reads again.
  size_t missing(const Outcome& outcome) const;
  void park(size_t missing_bytes, wire::DurationMs wait_ms,
            const std::vector<FetchedPartition>& results);
  // Counts the records against the limit of unread responses, until the client has read them.
  void reserve_memory(const std::vector<FetchedPartition>& results);

  Services& services_;
  AdvertisedViewPtr view_;
  ResponseSlot& slot_;
  ResponseMemoryLimit* memory_ = nullptr;  // null: there is no limit
  int16_t version_;
  int32_t max_wait_ms_;
  wire::DurationMs deadline_ms_;  // monotonic
  int32_t max_bytes_;
  int32_t min_bytes_;
  cluster::replica::ReadLimits limits_;
  const std::string rack_;                 // of the consumer, if it may be sent to another replica
  std::shared_ptr<RequestCharge> charge_;  // null: nobody has a quota
  std::optional<Access> access_;           // nothing: the cluster has no ACLs
  FetchContext session_;
  wire::Reply<wire::FetchResponse> reply_;
  bool passes_over_idle_ = false;
  bool includes_time_ = false;
  bool has_waited_ = false;
  bool has_waited_for_sync_ = false;
  int disk_reads_ = 0;
};

PendingFetch::PendingFetch(RequestContext& context, const wire::FetchRequest& request,
                           FetchContext session, wire::Reply<wire::FetchResponse> reply)
    : services_(context.services),
      view_(context.connection.view),
      slot_(context.slot),
      version_(context.api_version),
      max_wait_ms_(request.max_wait_ms),
      deadline_ms_(context.services.clock->monotonic_ms() + request.max_wait_ms),
      max_bytes_(std::min(request.max_bytes, context.services.records.fetch_max_bytes)),
      min_bytes_(std::min(request.min_bytes, max_bytes_)),
      rack_(rack_of(services_, request, version_)),
      charge_(context.slot.charge()),
      session_(std::move(session)),
      reply_(std::move(reply)) {
  limits_.isolation = static_cast<Isolation>(request.isolation_level);
  limits_.replica_id = version_ >= 15 ? request.replica_state.replica_id : request.replica_id;
  limits_.replica_epoch = request.replica_state.replica_epoch;
  limits_.only_from_leader = limits_.replica_id >= 0 || version_ < kFirstFetchFromFollowers;
  limits_.may_be_in_file = context.connection.sends_files && version_ > kLastFetchOfMessageSets;
  // Followers are not held to quotas of clients.
  if (charge_ != nullptr && limits_.replica_id >= 0) std::exchange(charge_, nullptr)->exempt();
  if (services_.clients.access_control != nullptr) access_.emplace(context);
  const bool is_follower =
      limits_.replica_id >= 0 && (!access_ || access_->may(Operation::kClusterAction));
  memory_ = is_follower ? context.connection.follower_memory : context.connection.client_memory;
  includes_time_ = is_follower && request.odradek_include_time;
  // A nearer replica may join the ISR of an idle partition.
  passes_over_idle_ = is_follower || (limits_.replica_id < 0 && rack_.empty());
  session_.note_reader(
      is_follower ? ReaderId{limits_.replica_id, limits_.replica_epoch}
                  : ReaderId{.is_read_committed = limits_.isolation == Isolation::kReadCommitted,
                             .acls_offset = access_ ? services_.image->acls_offset() : -1});
  if (charge_ == nullptr) return;
  // More could never be given: the client would ask for it again and again.
  max_bytes_ = std::min(max_bytes_, charge_->fetch_bytes_max());
  min_bytes_ = std::min(min_bytes_, max_bytes_);
}

ErrorCode PendingFetch::locate(const cluster::replica::FetchTarget& target, std::string& topic,
                               std::shared_ptr<Partition>& partition) const {
  const auto& image = *services_.image;
  const auto found = version_ >= 13 ? image.topic(target.topic_id) : image.topic(target.topic);
  if (!found)
    return version_ >= 13 ? ErrorCode::kUnknownTopicId : ErrorCode::kUnknownTopicOrPartition;
  topic = found->name;
  if (found->partition(target.partition) == nullptr) return ErrorCode::kUnknownTopicOrPartition;
  partition = services_.records.replicas->find(found->id, target.partition);
  return ErrorCode::kNone;
}

ErrorCode PendingFetch::judge(const FetchPartition& asked, const std::string& topic) const {
  if (!access_) return ErrorCode::kNone;
  // A session remembers what a topic was called that is gone.
  const std::string& name = !topic.empty()                ? topic
                            : !asked.target.topic.empty() ? asked.target.topic
                                                          : asked.last.topic;
  // An id that no topic has is refused as such.
  const bool is_nameless = name.empty() && version_ >= 13;
  const bool may = limits_.replica_id >= 0
                       ? access_->may(Operation::kClusterAction)
                       : is_nameless || access_->may(Operation::kRead, ResourceType::kTopic, name);
  return may ? ErrorCode::kNone : ErrorCode::kTopicAuthorizationFailed;
}

ErrorCode PendingFetch::lost_topic(const FetchPartition& asked) const {
  const auto namesake = services_.image->topic(asked.last.topic);
  return namesake && namesake->partition(asked.target.partition) != nullptr
             ? ErrorCode::kInconsistentTopicId
             : ErrorCode::kUnknownTopicOrPartition;
}

// Before Kafka 3.0, a consumer with hard limits got the beginning of a batch that exceeded them.  It
// then raises its limit or reports the record as too large; without records it waits for ever.
bool cuts_large_batch(const Services& services, int16_t version) {
  return version <= kLastFetchWithHardLimits && emulates_release_before(services, "3.0");
}

wire::FetchResponse::PartitionData PendingFetch::read(Partition& partition,
                                                      const FetchPartition& asked) {
  if (!rack_.empty()) {
    const wire::NodeId nearest =
        choose_read_replica(partition, asked.fetch_offset, rack_, *services_.image, *view_);
    if (nearest != wire::kNoNode) return partition.redirect(asked, nearest);
  }
  if (!cuts_large_batch(services_, version_) || asked.max_bytes <= 0 ||
      asked.max_bytes > limits_.max_bytes)
    return partition.read(asked, limits_);
  limits_.at_least_one_batch = true;
  wire::FetchResponse::PartitionData data = partition.read(asked, limits_);
  limits_.at_least_one_batch = false;
  // A slice would keep the whole batch in memory.
  if (const auto room = static_cast<size_t>(asked.max_bytes); records_size(data) > room)
    data.records = wire::Bytes::copy(data.records->span().first(room));
  return data;
}

bool PendingFetch::pass_over_if_idle(const FetchPartition& asked) {
  const auto known = asked.last.partition.lock();
  if (known == nullptr || !known->has_nothing_for(asked, limits_)) return false;
  if (access_ && limits_.replica_id < 0 &&
      !access_->may(Operation::kRead, ResourceType::kTopic, asked.last.topic, Audit::kSilent))
    return false;
  session_.set_idle(asked.target);
  return true;
}

PendingFetch::Outcome PendingFetch::read_all() {
  Outcome outcome;
  // A negative limit stays what it is for the first partition: its read fails at it.
  limits_.max_bytes = max_bytes_;
  limits_.set_memory(memory_ == nullptr ? storage::ReadMemory() : memory_->room());
  limits_.at_least_one_batch = version_ > kLastFetchWithHardLimits;
  limits_.may_wait = services_.disk == nullptr || disk_reads_ >= kDiskReadsMax;
  limits_.passes_over_cold = limits_.may_wait;
  limits_.cold.clear();
  limits_.has_new_offsets = false;
  session_.update_partitions();
  bool any_readable = session_.has_idle_partitions();
  for (const FetchPartition& asked : session_.partitions()) {
    if (passes_over_idle_ && pass_over_if_idle(asked)) {
      any_readable = true;
      continue;
    }
    if (outcome.results.empty()) outcome.results.reserve(session_.partitions().size());
    FetchedPartition& result = outcome.results.emplace_back();
    result.target = asked.target;
    result.fetch_offset = asked.fetch_offset;
    std::shared_ptr<Partition> partition;
    ErrorCode code = locate(asked.target, result.name, partition);
    if (code == ErrorCode::kUnknownTopicId && !asked.last.topic.empty()) code = lost_topic(asked);
    if (const ErrorCode denied = judge(asked, result.name); denied != ErrorCode::kNone)
      code = denied;
    if (code != ErrorCode::kNone) {
      // As in Apache Kafka, this error does not end the wait for records of the other partitions.
      result.data = refused(asked.target.partition, code);
      if (code == ErrorCode::kInconsistentTopicId) {
        any_readable = outcome.is_urgent = true;
        result.data.aborted_transactions.reset();
      }
      continue;
    }
    any_readable = true;
    result.data = partition ? read(*partition, asked)
                            : refused(asked.target.partition, ErrorCode::kNotLeaderOrFollower);
    if (!partition) result.data.aborted_transactions.reset();
    result.partition = std::move(partition);
    const bool failed = result.data.error_code != ErrorCode::kNone;
    if (failed || result.data.diverging_epoch.epoch != wire::kNoEpoch ||
        result.data.preferred_read_replica != wire::kNoNode)
      outcome.is_urgent = true;
    limits_.take(0);  // after an error, too
    outcome.bytes += records_size(result.data);
  }
  // A follower's read completes produce requests, and the next ones may have changed an idle partition.
  if (!any_readable || limits_.has_new_offsets || session_.has_more_partitions())
    outcome.is_urgent = true;
  return outcome;
}

void PendingFetch::start() {
  Outcome outcome = read_all();
  if (waits_for_disk(&PendingFetch::start) || waits_for_sync(outcome)) return;
  if (max_wait_ms_ <= 0 && lacks_memory(outcome)) {
    deadline_ms_ = services_.clock->monotonic_ms() + kMemoryWaitMs;
    return park(kWaitsForMemory, kMemoryWaitMs, outcome.results);
  }
  if (max_wait_ms_ <= 0 || is_enough(outcome)) return respond(std::move(outcome.results));
  park(missing(outcome), max_wait_ms_, outcome.results);
}

bool PendingFetch::waits_for_disk(void (PendingFetch::*again)()) {
  if (limits_.cold.empty() || limits_.passes_over_cold) return false;
  ++disk_reads_;
  limits_.has_waited = true;
  storage::wait_for(std::exchange(limits_.cold, {}), storage::LogDirectory::Patience::kShort,
                    [self = shared_from_this(), again] { (self.get()->*again)(); });
  return true;
}

bool PendingFetch::waits_for_sync(const Outcome& outcome) {
  const bool may_wait = max_wait_ms_ > 0 && min_bytes_ > 0;
  if (may_wait || has_waited_for_sync_ || outcome.bytes > 0 || outcome.is_urgent ||
      limits_.replica_id >= 0)
    return false;
  std::vector<std::shared_ptr<Partition>> unsynced;
  for (const FetchedPartition& result : outcome.results) {
    if (result.partition != nullptr && awaits_sync(*result.partition))
      unsynced.push_back(result.partition);
  }
  if (unsynced.empty()) return false;
  has_waited_for_sync_ = true;
  wait_for_sync(services_, unsynced, [self = shared_from_this()] { self->start(); });
  return true;
}

void PendingFetch::on_woken() {
  Outcome outcome = read_all();
  if (waits_for_disk(&PendingFetch::on_woken)) return;
  const wire::DurationMs left = deadline_ms_ - services_.clock->monotonic_ms();
  // What the high watermark has passed may still be undecided.
  const bool may_be_undecided = limits_.isolation == Isolation::kReadCommitted && max_wait_ms_ > 0;
  const bool may_wait = left > 0 && (may_be_undecided || lacks_memory(outcome));
  if (may_wait && !is_enough(outcome)) return park(missing(outcome), left, outcome.results);
  if (lacks_memory(outcome) && max_wait_ms_ <= 0 && version_ >= kFirstFetchFromFollowers)
    refuse_unread(outcome.results);
  respond(std::move(outcome.results));
}

bool PendingFetch::is_enough(const Outcome& outcome) const {
  if (outcome.is_urgent) return true;
  // While memory is short, the fetch waits for no more than fits, but still for something.
  if (limits_.wanted_memory_bytes > 0) return outcome.bytes > 0;
  return static_cast<int64_t>(outcome.bytes) >= min_bytes_ || has_later_segment(outcome);
}

bool PendingFetch::has_later_segment(const Outcome& outcome) const {
  // Its disk hangs, and the client would ask again at once.
  if (!limits_.cold.empty()) return false;
  return std::any_of(outcome.results.begin(), outcome.results.end(),
                     [this](const FetchedPartition& result) {
                       return result.partition != nullptr &&
                              result.partition->has_later_segment(
                                  result.fetch_offset, limits_.isolation, limits_.replica_id);
                     });
}

size_t PendingFetch::missing(const Outcome& outcome) const {
  // New records would cost the fetch its place in the queue for memory.
  if (limits_.wanted_memory_bytes > 0) return kWaitsForMemory;
  // A marker of a few bytes may decide all that came before it.
  if (limits_.isolation == Isolation::kReadCommitted) return 1;
  return static_cast<size_t>(min_bytes_) - outcome.bytes;
}

void PendingFetch::park(size_t missing_bytes, wire::DurationMs wait_ms,
                        const std::vector<FetchedPartition>& results) {
  has_waited_ = true;
  limits_.has_waited = false;
  std::vector<cluster::replica::WatchedPartition> watched;
  for (const FetchedPartition& result : results) {
    if (result.partition != nullptr)
      watched.push_back(
          {result.partition, result.fetch_offset, limits_.isolation, limits_.replica_id});
  }
  const auto parked = std::make_shared<ParkedFetch>(
      missing_bytes, *services_.timers, [self = shared_from_this()] { self->on_woken(); });
  session_.watch_idle_partitions(parked);
  parked->park(std::move(watched), wait_ms);
  if (missing_bytes == kWaitsForMemory)
    memory_->wait(parked, limits_.wanted_memory_bytes, *services_.timers);
}

void PendingFetch::reserve_memory(const std::vector<FetchedPartition>& results) {
  if (memory_ == nullptr) return;
  int64_t bytes = limits_.memory_bytes;
  if (version_ <= kLastFetchOfMessageSets) {
    bytes = 0;  // the conversion has freed what was read
    for (const FetchedPartition& result : results)
      bytes += static_cast<int64_t>(records_size(result.data));
  }
  slot_.set_reservation(memory_->reserve(bytes));
}

bool PendingFetch::convert(std::vector<FetchedPartition>& results) {
  bool was_empty = true;
  bool is_empty = true;
  for (FetchedPartition& result : results) {
    if (records_size(result.data) > 0) was_empty = false;
    convert_for_old_consumer(result, version_, result.fetch_offset, result.partition.get(),
                             *services_.records.conversion_memory);
    if (records_size(result.data) > 0 || result.data.error_code != ErrorCode::kNone) {
      is_empty = false;
    }
  }
  return was_empty || !is_empty;
}

void PendingFetch::respond(std::vector<FetchedPartition> results) {
  if (version_ <= kLastFetchOfMessageSets && !convert(results) && !has_waited_ &&
      max_wait_ms_ > 0) {
    // Only markers of transactions, or no memory: the client would repeat the fetch at once.
    return park(1, max_wait_ms_, results);
  }
  if (version_ < kFirstFetchWithZstd && emulates_release_before(services_, "4.0"))
    refuse_zstd_topics(results);
  if (!is_within_quota(results)) return reply_(session_.respond_without_results());
  std::vector<wire::FetchResponse::NodeEndpoint> endpoints;
  for (FetchedPartition& result : results) {
    ErrorCode& code = result.data.error_code;
    // Clients before v6 do not know KAFKA_STORAGE_ERROR and would not retry.
    if (code == ErrorCode::kKafkaStorageError && version_ <= 5)
      code = ErrorCode::kNotLeaderOrFollower;
    if (version_ < 16 ||
        (code != ErrorCode::kNotLeaderOrFollower && code != ErrorCode::kFencedLeaderEpoch))
      continue;
    std::string topic;
    std::shared_ptr<Partition> partition;
    if (locate(result.target, topic, partition) != ErrorCode::kNone) continue;
    const LeaderHint hint = leader_of(*services_.image, topic, result.target.partition);
    result.data.current_leader.leader_id = hint.leader_id;
    result.data.current_leader.leader_epoch = hint.leader_epoch;
    // Followers know the brokers.
    if (limits_.replica_id < 0) add_endpoint(endpoints, *services_.image, hint.leader_id, *view_);
  }
  count(results);
  reserve_memory(results);
  wire::FetchResponse response = session_.respond(std::move(results));
  response.node_endpoints = std::move(endpoints);
  if (includes_time_) response.odradek_time_ms = services_.clock->wall_ms();
  reply_(std::move(response));
}

bool PendingFetch::is_within_quota(const std::vector<FetchedPartition>& results) const {
  if (charge_ == nullptr) return true;
  size_t bytes = 0;
  for (const FetchedPartition& result : results) bytes += records_size(result.data);
  return charge_->may_fetch(bytes);
}

// Fetches of partitions that this broker does not have are not counted.
void PendingFetch::count(const std::vector<FetchedPartition>& results) {
  for (const FetchedPartition& result : results) {
    if (!result.partition) continue;
    if (limits_.replica_id >= 0) {
      result.partition->count_replicated(records_size(result.data));
      continue;
    }
    const ErrorCode code = result.data.error_code;
    result.partition->count_fetch(records_size(result.data), code != ErrorCode::kNone);
  }
}

// Whether a partition of the session exists, and the client may read it.
bool reads_anything(const RequestContext& context, const wire::FetchRequest& request,
                    const FetchContext& session) {
  const auto& image = *context.services.image;
  const Access access(context);
  const bool is_follower =
      (context.api_version >= 15 ? request.replica_state.replica_id : request.replica_id) >= 0;
  if (is_follower && !access.may(Operation::kClusterAction, Audit::kSilent)) return false;
  return std::any_of(
      session.partitions().begin(), session.partitions().end(), [&](const FetchPartition& asked) {
        const auto topic = context.api_version >= 13 ? image.topic(asked.target.topic_id)
                                                     : image.topic(asked.target.topic);
        return topic && topic->partition(asked.target.partition) != nullptr &&
               (is_follower ||
                access.may(Operation::kRead, ResourceType::kTopic, topic->name, Audit::kSilent));
      });
}

}  // namespace

void handle_fetch(RequestContext& context, wire::FetchRequest request,
                  wire::Reply<wire::FetchResponse> reply) {
  if (context.connection.kind == ListenerKind::kController) {
    if (!Access(context).may(Operation::kClusterAction)) {
      wire::FetchResponse refusal;
      refusal.error_code = ErrorCode::kClusterAuthorizationFailed;
      return reply(std::move(refusal));
    }
    return context.services.quorum.raft->handle(std::move(request), std::move(reply),
                                                context.connection.view->listener);
  }
  if (context.services.clients.registry != nullptr) watch_fetch(context, request);
  FetchContext session =
      context.services.records.fetch_sessions->begin(request, context.api_version);
  if (session.error() != ErrorCode::kNone) return reply(session.respond({}));
  if (!is_isolation_level(request.isolation_level)) {
    session.note_reader({});
    if (reads_anything(context, request, session))
      return reply(refuse_all(request, context.api_version, ErrorCode::kUnknownServerError));
  }
  std::make_shared<PendingFetch>(context, request, std::move(session), std::move(reply))->start();
}

}  // namespace api
