#include "cluster/replica/follower/fetch_session_handler.h"

#include <algorithm>
#include <cstdint>
#include <utility>

namespace cluster::replica {
namespace {

// Keys are sorted: those of a topic come one after the other.
template <typename Topic>
Topic& topic_of(std::vector<Topic>& topics, const wire::Uuid& id) {
  if (topics.empty() || topics.back().topic_id != id) topics.emplace_back().topic_id = id;
  return topics.back();
}

}  // namespace

void FetchSessionHandler::put(FetchPartition asked) {
  const Key key{asked.target.topic_id, asked.target.partition};
  Asked& known = partitions_[key];
  const bool is_same = known.sent && known.next.fetch_offset == asked.fetch_offset &&
                       known.next.current_leader_epoch == asked.current_leader_epoch &&
                       known.next.last_fetched_epoch == asked.last_fetched_epoch &&
                       known.next.log_start_offset == asked.log_start_offset;
  known.next = std::move(asked);
  if (!is_same) changed_.insert(key);
  forgotten_.erase(key);
}

void FetchSessionHandler::forget(const Key& key) {
  if (partitions_.erase(key) == 0) return;
  changed_.erase(key);
  forgotten_.insert(key);
}

std::optional<FetchPosition> FetchSessionHandler::sent(const Key& key) const {
  const auto found = partitions_.find(key);
  return found == partitions_.end() ? std::nullopt : found->second.sent;
}

void FetchSessionHandler::next(wire::FetchRequest& request) {
  if (std::ranges::any_of(ignored_, [this](const Key& key) { return asks_for(key); }))
    epoch_ = kBegin;
  ignored_.clear();
  request.session_id = id_;
  request.session_epoch = kind_ == Kind::kSessionless ? kSessionless : epoch_;
  const auto add = [&request](const Key& key, Asked& each) {
    const FetchPartition& asked = each.next;
    each.sent = {asked.fetch_offset, asked.current_leader_epoch};
    auto& partition = topic_of(request.topics, key.first).partitions.emplace_back();
    partition.partition = key.second;
    partition.current_leader_epoch = asked.current_leader_epoch;
    partition.fetch_offset = asked.fetch_offset;
    partition.last_fetched_epoch = asked.last_fetched_epoch;
    partition.log_start_offset = asked.log_start_offset;
    partition.partition_max_bytes = asked.max_bytes;
  };
  if (epoch_ == kBegin) {
    for (auto& [key, asked] : partitions_) add(key, asked);
  } else {
    for (const Key& key : changed_) add(key, partitions_.at(key));
    for (const Key& key : forgotten_)
      topic_of(request.forgotten_topics_data, key.first).partitions.push_back(key.second);
  }
  changed_.clear();
  forgotten_.clear();
}

void FetchSessionHandler::on_response(const wire::FetchResponse& response) {
  if (response.error_code == wire::ErrorCode::kFetchSessionIdNotFound) id_ = 0;
  if (response.error_code != wire::ErrorCode::kNone) return on_failure();
  id_ = response.session_id;
  // A leader without room for sessions gives none.
  epoch_ = id_ == 0 ? kBegin : epoch_ == INT32_MAX ? 1 : epoch_ + 1;
}

}  // namespace cluster::replica
