#include "cmd/broker/api/share/pending_share_fetch.h"

#include <algorithm>
#include <utility>

#include "cluster/replica/fetch/parked_fetch.h"
#include "cluster/replica/replica_set.h"
#include "cmd/broker/api/records/sync_wait.h"
#include "cmd/broker/api/request_charge.h"
#include "cmd/broker/api/response_memory_limit.h"

namespace api::share_session {

using cluster::share::AcquireMode;
using wire::ErrorCode;

namespace {

// As in Fetch: after so many rounds the shard reads from the disk itself.
constexpr int kDiskRoundsMax = 8;
// A session keeps so many partitions that it cannot read.  Others get their error once.
constexpr size_t kRefusedPartitionsMax = 1'000;

}  // namespace

PendingShareFetch::PendingShareFetch(RequestContext& context,
                                     const wire::ShareFetchRequest& request,
                                     std::shared_ptr<cluster::share::ShareSession> session,
                                     wire::Reply<wire::ShareFetchResponse> reply)
    : services_(context.services),
      view_(context.connection.view),
      slot_(context.slot),
      memory_(context.connection.client_memory),
      charge_(context.slot.charge()),
      session_(std::move(session)),
      epoch_(session_->epoch),
      opens_session_(request.share_session_epoch == cluster::share::kInitialEpoch),
      lock_duration_ms_(session_->group->config.share_record_lock_duration_ms),
      deadline_ms_(services_.clock->monotonic_ms() + request.max_wait_ms),
      max_bytes_(std::min(request.max_bytes, services_.records.fetch_max_bytes)),
      min_bytes_(request.min_bytes),
      request_{.owner = session_->owner,
               .mode = static_cast<AcquireMode>(request.share_acquire_mode),
               .max_records = request.max_records,
               .batch_size = request.batch_size},
      reply_(std::move(reply)),
      may_wait_for_sync_(request.max_wait_ms <= 0 || request.min_bytes <= 0) {
  if (charge_ != nullptr) max_bytes_ = std::min(max_bytes_, charge_->fetch_bytes_max());
  min_bytes_ = std::min(min_bytes_, max_bytes_);
  limits_.may_be_in_file = context.connection.sends_files;
}

wire::Callback<void(Acknowledgements)> PendingShareFetch::await_acknowledgements() {
  ++unfinished_parts_;
  return [self = shared_from_this()](Acknowledgements results) {
    self->acknowledgements_ = std::move(results);
    self->finish_part();
  };
}

void PendingShareFetch::start(const Access& access, const wire::ShareFetchRequest& request) {
  if (request.share_session_epoch == cluster::share::kFinalEpoch) return finish_part();
  const bool has_readable = check_partitions(access);
  if (request.is_renew_ack) return finish_part();
  if (has_readable && request_.mode != AcquireMode::kBatchOptimized &&
      request_.mode != AcquireMode::kRecordLimit) {
    return fail(ErrorCode::kUnknownServerError);
  }
  if (!has_readable || request_.max_records == 0 || max_bytes_ == 0) return acquire_all(0);
  attempt();
}

bool PendingShareFetch::check_partitions(const Access& access) {
  PartitionCheck check(access);
  auto& partitions = session_->partitions;
  items_.reserve(partitions.size());
  size_t refused = 0;
  for (auto at = partitions.begin(); at != partitions.end();) {
    auto& [id, entry] = *at;
    Item& item = items_.emplace_back(Item{id, &entry, check(id)});
    if (id <= session_->first_offered) first_item_ = items_.size();
    // Apache Kafka's session remembers the name of a deleted topic.
    if (item.error != ErrorCode::kUnknownTopicId) {
      entry.has_existed = true;
    } else if (entry.has_existed) {
      item.error = ErrorCode::kUnknownTopicOrPartition;
    }
    if (item.error != ErrorCode::kNone) entry.state.reset();
    if (item.error != ErrorCode::kNone && ++refused > kRefusedPartitionsMax) {
      item.entry = nullptr;
      at = partitions.erase(at);
    } else {
      ++at;
    }
  }
  return refused < items_.size();
}

void PendingShareFetch::attach(Item& item) {
  auto& state = item.entry->state;
  if (state != nullptr && state->check_open()) return state->note_fetch(request_.now_ms);
  if (state != nullptr) item.error = std::exchange(state, nullptr)->load_error();
  if (item.error != ErrorCode::kNone) return;
  auto partition = services_.records.replicas->find(item.id.topic_id, item.id.partition);
  if (partition != nullptr) {
    item.error = partition->check_leader(wire::kNoEpoch);
  } else {
    item.error = services_.image->topic(item.id.topic_id) ? ErrorCode::kNotLeaderOrFollower
                                                          : ErrorCode::kUnknownTopicOrPartition;
  }
  if (item.error == ErrorCode::kNone)
    state = services_.records.share_sessions->find_or_load(*session_->group, std::move(partition));
}

void PendingShareFetch::attempt() {
  if (!is_current()) {
    return fail(session_->group == nullptr ? ErrorCode::kShareSessionNotFound
                                           : ErrorCode::kInvalidShareSessionEpoch);
  }
  const Outcome outcome = read_all();
  if (waits_for_disk() || (outcome.bytes == 0 && waits_for_sync())) return;
  const wire::DurationMs left_ms = deadline_ms_ - services_.clock->monotonic_ms();
  if (outcome.is_enough || !may_wait_ || left_ms <= 0) return acquire_all(outcome.bytes);
  park(outcome, outcome.has_more ? 0 : left_ms);
}

PendingShareFetch::Outcome PendingShareFetch::read_all() {
  limits_.max_bytes = std::max(max_bytes_, 0);
  limits_.set_memory(memory_ == nullptr ? storage::ReadMemory() : memory_->room());
  limits_.at_least_one_batch = true;
  limits_.may_wait = services_.disk == nullptr || disk_reads_ >= kDiskRoundsMax;
  limits_.passes_over_cold = limits_.may_wait;
  limits_.cold.clear();
  request_.now_ms = services_.records.share_sessions->now_ms();
  Outcome outcome;
  int64_t records_left = request_.max_records;
  for (size_t i = 0; i < items_.size(); ++i) {
    Item& item = items_[(first_item_ + i) % items_.size()];
    item.offer = {};
    item.was_read = false;
    if (item.error == ErrorCode::kNone) read(item, outcome, records_left);
  }
  // More bytes would not fit, or would not be acquired.
  if (outcome.bytes > 0 &&
      (outcome.has_more || records_left <= 0 || limits_.wanted_memory_bytes > 0 ||
       static_cast<int64_t>(outcome.bytes) >= min_bytes_)) {
    outcome.is_enough = true;
  }
  return outcome;
}

void PendingShareFetch::read(Item& item, Outcome& outcome, int64_t& records_left) {
  const auto& state = item.entry->state;
  const bool was_attached = state != nullptr;
  const bool has_load_failed = was_attached && state->load_error() != ErrorCode::kNone;
  attach(item);
  // A member learns at once that a leader has moved.  An error that may repeat itself waits for the
  // other partitions, and a failed load for the timeout, or the member would ask again at once.
  if (has_load_failed || item.error == ErrorCode::kNone) {
    may_wait_ = true;
  } else if (was_attached) {
    outcome.is_enough = true;
  }
  if (item.error != ErrorCode::kNone) return;
  if (!state->can_acquire()) return;
  item.was_read = true;
  if (min_bytes_ <= 0) outcome.is_enough = true;
  if (max_bytes_ < 0) item.error = ErrorCode::kUnknownServerError;
  if (records_left <= 0 || max_bytes_ < 0) return;
  cluster::share::AcquireRequest request = request_;
  request.max_records = records_left;
  auto offer = state->offer(request, limits_);
  if (!offer) {
    item.error = offer.error().code;
    outcome.is_enough = true;
    return;
  }
  item.offer = std::move(*offer);
  records_left -= item.offer.count;
  outcome.bytes += item.offer.records.size();
  if (item.offer.has_more) outcome.has_more = true;
}

bool PendingShareFetch::waits_for_disk() {
  if (limits_.cold.empty() || limits_.passes_over_cold) return false;
  ++disk_reads_;
  limits_.has_waited = true;
  for (Item& item : items_) item.offer = {};  // no memory is reserved for them
  storage::wait_for(std::exchange(limits_.cold, {}), storage::LogDirectory::Patience::kShort,
                    [self = shared_from_this()] { self->attempt(); });
  return true;
}

// A fetch that does not wait for records still finds those that a producer knows to be written.
bool PendingShareFetch::waits_for_sync() {
  if (!std::exchange(may_wait_for_sync_, false)) return false;
  std::vector<std::shared_ptr<cluster::replica::Partition>> unsynced;
  for (const Item& item : items_) {
    if (item.was_read && awaits_sync(*item.entry->state->partition()))
      unsynced.push_back(item.entry->state->partition());
  }
  if (unsynced.empty()) return false;
  wait_for_sync(services_, unsynced, [self = shared_from_this()] { self->attempt(); });
  return true;
}

void PendingShareFetch::park(const Outcome& outcome, wire::DurationMs wait_ms) {
  disk_reads_ = 0;
  limits_.has_waited = false;
  // A marker of a few bytes may decide all that came before it.
  const int64_t missing = session_->group->config.share_read_committed
                              ? 1
                              : min_bytes_ - static_cast<int64_t>(outcome.bytes);
  const auto parked = std::make_shared<cluster::replica::ParkedFetch>(
      static_cast<size_t>(std::max<int64_t>(missing, 1)), *services_.timers,
      [self = shared_from_this()] { self->attempt(); });
  std::vector<cluster::replica::WatchedPartition> watched;
  for (Item& item : items_) {
    item.offer = {};
    if (item.error != ErrorCode::kNone) continue;
    item.entry->state->watch(parked);
    // New records are of no use to a partition at its limit of records in flight.
    if (item.was_read) watched.push_back({item.entry->state->partition()});
  }
  parked->park(std::move(watched), wait_ms);
  if (limits_.wanted_memory_bytes > 0)
    memory_->wait(parked, limits_.wanted_memory_bytes, *services_.timers);
}

void PendingShareFetch::acquire_all(size_t bytes) {
  if (memory_ != nullptr) slot_.set_reservation(memory_->reserve(limits_.memory_bytes));
  for (size_t i = 0; i < items_.size(); ++i) {
    const Item& item = items_[(first_item_ + i) % items_.size()];
    if (item.offer.count == 0) continue;
    session_->first_offered = item.id;
    break;
  }
  // A throttled member gets no records, so others can have them.
  if (charge_ != nullptr && !charge_->may_fetch(bytes)) return finish_part();
  for (Item& item : items_) {
    // Java's consumer ends at this error.  Its next fetch loads the state again.
    if (item.error == ErrorCode::kCoordinatorNotAvailable) item.error = ErrorCode::kNone;
    item.is_in_response = item.error != ErrorCode::kNone;
    if (item.entry == nullptr) continue;
    if (item.was_read) {
      if (item.offer.count > 0) item.entry->state->acquire(item.offer);
      item.entry->state->partition()->count_fetch(item.offer.records.size(), item.is_in_response);
      if (item.offer.count > 0 || item.entry->is_due) item.is_in_response = true;
    }
    if (item.is_in_response) item.entry->is_due = item.error != ErrorCode::kNone;
    if (opens_session_) item.entry->is_due = false;
  }
  finish_part();
}

void PendingShareFetch::fail(ErrorCode error) {
  error_ = error;
  finish_part();
}

void PendingShareFetch::finish_part() {
  if (--unfinished_parts_ > 0) return;
  reply_(error_ == ErrorCode::kNone ? response() : refusal<wire::ShareFetchResponse>(error_));
}

wire::ShareFetchResponse PendingShareFetch::response() {
  wire::ShareFetchResponse response;
  response.acquisition_lock_timeout_ms = lock_duration_ms_;
  auto acknowledged = acknowledgements_.begin();
  const auto add_result = [&acknowledged](wire::ShareFetchResponse::PartitionData& data) {
    data.acknowledge_error_code = acknowledged->second.error;
    data.acknowledge_error_message = std::move(acknowledged->second.message);
    ++acknowledged;
  };
  for (Item& item : items_) {
    if (!item.is_in_response) continue;
    while (acknowledged != acknowledgements_.end() && acknowledged->first < item.id)
      add_result(add_partition(response, acknowledged->first));
    auto& data = add_partition(response, item.id);
    data.error_code = item.error;
    data.records = std::move(item.offer.records);
    data.acquired_records = cluster::share::acquired_records(item.offer.selection);
    if (acknowledged != acknowledgements_.end() && acknowledged->first == item.id) add_result(data);
  }
  while (acknowledged != acknowledgements_.end())
    add_result(add_partition(response, acknowledged->first));
  add_leaders(response, *services_.image, *view_);
  return response;
}

}  // namespace api::share_session
