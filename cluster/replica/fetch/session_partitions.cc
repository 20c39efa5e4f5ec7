#include "cluster/replica/fetch/session_partitions.h"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "cluster/replica/fetch/parked_fetch.h"
#include "cluster/replica/leader/leader.h"

namespace cluster::replica {

size_t FetchTargetHash::operator()(const FetchTarget& target) const {
  const size_t topic = target.topic.empty() ? std::hash<wire::Uuid>()(target.topic_id)
                                            : std::hash<std::string>()(target.topic);
  return topic * 31 + static_cast<size_t>(target.partition);
}

std::vector<FetchPartition> SessionPartitions::active() const {
  std::vector<FetchPartition> requests;
  requests.reserve(active_.size());
  for (const Entry& entry : active_) requests.push_back(entry.request);
  return requests;
}

SessionPartitions::Entry* SessionPartitions::find(const FetchTarget& target) {
  const auto found = by_target_.find(target);
  return found == by_target_.end() ? nullptr : found->second;
}

void SessionPartitions::upsert(FetchPartition request) {
  if (Entry* const known = find(request.target)) {
    activate(*known);
    request.last = std::move(known->request.last);
    // In each leader epoch a follower needs one response to know that its leader has taken over.
    if (is_for_follower_ && request.current_leader_epoch != known->request.current_leader_epoch)
      request.last.high_watermark = wire::kNoOffset;
    known->request = std::move(request);
    return;
  }
  Entry& added = active_.emplace_back(*this, std::move(request));
  added.place = std::prev(active_.end());
  by_target_.emplace(added.request.target, &added);
}

void SessionPartitions::forget(const FetchTarget& target) {
  Entry* const entry = find(target);
  if (entry == nullptr) return;
  activate(*entry);
  by_target_.erase(target);
  active_.erase(entry->place);
}

LastResponse* SessionPartitions::last_response(const FetchTarget& target) {
  Entry* const entry = find(target);
  if (entry == nullptr) return nullptr;
  // The caller may name another Partition, and the entry must not stay in the list of this one.
  activate(*entry);
  return &entry->request.last;
}

void SessionPartitions::move_to_end(const FetchTarget& target) {
  const Entry* const entry = find(target);
  if (entry != nullptr && !entry->is_idle) active_.splice(active_.end(), active_, entry->place);
}

void SessionPartitions::note_fetch(ReaderId reader, wire::TimestampMs now_ms) {
  if (reader != reader_) activate_all();
  if (reader != reader_ || now_ms - looks_began_ms_ >= kIdleMsMax) {
    looks_left_ = idle_.size();
    looks_began_ms_ = now_ms;
  }
  if (looks_left_ > 0) look_at_idle(now_ms - fetched_at_ms_);
  reader_ = reader;
  fetched_at_ms_ = now_ms;
}

void SessionPartitions::set_idle(const FetchTarget& target) {
  Entry* const entry = find(target);
  if (entry == nullptr || entry->is_idle) return;
  const std::shared_ptr<Partition> partition = entry->request.last.partition.lock();
  if (partition == nullptr) return;
  partition->parked_fetches().add_idle(*entry);
  entry->is_idle = true;
  entry->responses_before = responses_;
  idle_.splice(idle_.end(), active_, entry->place);
}

void SessionPartitions::activate(Entry& entry) {
  if (!std::exchange(entry.is_idle, false)) return;
  active_.splice(active_.end(), idle_, entry.place);
  ++activations_;
  std::shared_ptr<Partition> partition = entry.request.last.partition.lock();
  if (partition == nullptr) return;
  partition->parked_fetches().remove_idle(entry);
  if (reader_.replica_id < 0) {
    partition->count_empty_fetches(responses_ - entry.responses_before);
  } else if (Leader* const leader = partition->as_leader()) {
    // The leader has not heard of the fetches since, and the follower was caught up at each of them.
    leader->note_caught_up(reader_.replica_id, fetched_at_ms_);
  }
  if (const auto fetch = parked_fetch_.lock()) {
    fetch->watch({.partition = std::move(partition),
                  .fetch_offset = entry.request.fetch_offset,
                  .isolation = reader_.is_read_committed ? Isolation::kReadCommitted
                                                         : Isolation::kReadUncommitted,
                  .replica_id = reader_.replica_id});
  }
}

void SessionPartitions::look_at_idle(wire::DurationMs since_last_fetch_ms) {
  const size_t share = size() * static_cast<size_t>(since_last_fetch_ms) / kIdleMsMax;
  const size_t count = std::min({looks_left_, idle_.size(), std::max(kLooksAtOnce, share)});
  for (size_t i = 0; i < count; ++i) activate(idle_.front());
  looks_left_ = idle_.empty() ? 0 : looks_left_ - count;
}

void SessionPartitions::activate_all() {
  while (!idle_.empty()) activate(idle_.front());
}

}  // namespace cluster::replica
