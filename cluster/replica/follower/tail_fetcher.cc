#include "cluster/replica/follower/tail_fetcher.h"

#include <utility>
#include <vector>

#include "cluster/replica/follower/follower.h"
#include "wire/base/check.h"
#include "wire/base/log.h"

namespace cluster::replica {
namespace {

using wire::ErrorCode;

// Producers wait for that long at most.
constexpr wire::DurationMs kTailDeadlineMs = 200;
// The old leader is about to read the metadata that this broker has read.
constexpr wire::DurationMs kTailRetryMs = 2;

}  // namespace

TailFetcher::Key TailFetcher::key_of(const Partition& partition) {
  return {partition.topic_id(), partition.name().partition};
}

TailFetcher::~TailFetcher() {
  ports_.timers.cancel(timer_);
  for (const auto& [key, tail] : tails_) ports_.timers.cancel(tail.deadline);
}

void TailFetcher::add(const std::shared_ptr<Partition>& partition, wire::Callback<void()> done) {
  CHECK(partition->state() == ReplicaState::kTakingOver);
  const Key key = key_of(*partition);
  remove(*partition);
  Tail& tail =
      tails_.emplace(key, Tail{.partition = partition, .done = std::move(done)}).first->second;
  tail.deadline = ports_.timers.schedule(kTailDeadlineMs, [this, key] {
    tails_.at(key).deadline = kNoTimer;
    wire::log::info("{}: broker {} does not give its last records in time",
                    tails_.at(key).partition->name().to_string(), old_leader_);
    finish(key);
  });
  session_.put(partition->as_follower()->request(options_.partition_max_bytes));
  fetch_soon(0);
}

void TailFetcher::remove(const Partition& partition) {
  const auto found = tails_.find(key_of(partition));
  if (found == tails_.end()) return;
  ports_.timers.cancel(found->second.deadline);
  session_.forget(found->first);
  tails_.erase(found);
}

void TailFetcher::finish(const Key& key) {
  const auto found = tails_.find(key);
  if (found == tails_.end()) return;
  auto done = std::move(found->second.done);
  ports_.timers.cancel(found->second.deadline);
  session_.forget(key);
  tails_.erase(found);
  done();
}

void TailFetcher::fetch_soon(wire::DurationMs delay_ms) {
  if (timer_ != kNoTimer || in_flight_) return;
  timer_ = ports_.timers.schedule(delay_ms, [this] {
    timer_ = kNoTimer;
    fetch();
  });
}

void TailFetcher::fetch() {
  if (in_flight_ || session_.empty()) return;
  wire::FetchRequest request = ReplicaFetcher::request(ports_, options_);
  request.max_wait_ms = 0;
  request.min_bytes = 0;
  session_.next(request);
  in_flight_ = true;
  ports_.transport.send(broker_peer(old_leader_), std::move(request),
                        [this, alive = std::weak_ptr(alive_)](wire::Result<PeerResponse> result) {
                          if (!alive.expired()) receive(std::move(result));
                        });
}

void TailFetcher::receive(wire::Result<PeerResponse> result) {
  in_flight_ = false;
  auto* const response = result.ok() ? std::get_if<wire::FetchResponse>(&*result) : nullptr;
  std::vector<Key> finished;
  bool is_early = false;
  if (response == nullptr || response->error_code != ErrorCode::kNone) {
    for (const auto& [key, tail] : tails_) finished.push_back(key);
  } else {
    for (auto& topic : response->responses) {
      for (auto& data : topic.partitions) {
        const Key key{topic.topic_id, data.partition_index};
        const auto tail = tails_.find(key);
        // What was added since the request is asked for by the next one.
        if (tail == tails_.end() || !session_.sent(key)) continue;
        const bool waits = data.error_code == ErrorCode::kUnknownLeaderEpoch;
        is_early = is_early || waits;
        if (waits) continue;
        if (take(tail->second, std::move(data))) {
          session_.put(
              tail->second.partition->as_follower()->request(options_.partition_max_bytes));
        } else {
          finished.push_back(key);
        }
      }
    }
  }
  for (const Key& key : finished) finish(key);
  fetch_soon(is_early ? kTailRetryMs : 0);
}

bool TailFetcher::take(const Tail& tail, wire::FetchResponse::PartitionData data) {
  const bool has_more = data.error_code == ErrorCode::kNone && data.records &&
                        !data.records->empty() && data.diverging_epoch.epoch == wire::kNoEpoch;
  Follower* const follower = tail.partition->as_follower();
  if (!has_more || follower == nullptr) return false;
  const auto appended = follower->apply(
      {.records = *std::move(data.records), .leader_epoch = tail.partition->leader_epoch()});
  if (!appended.ok()) {
    wire::log::error("{}: the last records of its old leader cannot be appended, {}",
                     tail.partition->name().to_string(), appended.error().detail);
  }
  return appended.ok();
}

}  // namespace cluster::replica
