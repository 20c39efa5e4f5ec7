#include "cmd/client/records/reader.h"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "cmd/client/response_error.h"
#include "wire/records/control_record.h"

namespace client {
namespace {

// From version 13 on Fetch names topics by their ids, so it cannot read a topic's successor by mistake.
constexpr int16_t kFirstFetchWithIds = 13;
constexpr std::chrono::seconds kMetadataAge{2};

// The batches of aborted transactions in one answer: a producer's transaction is aborted from the
// offset that the answer names on, until its marker (KIP-98).
class AbortedBatches {
 public:
  explicit AbortedBatches(
      const std::optional<std::vector<wire::FetchResponse::AbortedTransaction>>& aborted) {
    if (aborted) begins_ = *aborted;
    std::sort(begins_.begin(), begins_.end(),
              [](const auto& a, const auto& b) { return a.first_offset < b.first_offset; });
  }

  bool contain(const wire::RecordBatchView& batch) {
    while (at_ < begins_.size() && begins_[at_].first_offset <= batch.last_offset()) {
      open_.insert(begins_[at_++].producer_id);
    }
    if (!open_.contains(batch.producer_id())) return false;
    // The one control batch that a producer's transaction has is its marker.
    if (batch.is_control()) open_.erase(batch.producer_id());
    return batch.is_transactional();
  }

 private:
  std::vector<wire::FetchResponse::AbortedTransaction> begins_;
  size_t at_ = 0;
  std::set<wire::ProducerId> open_;
};

}  // namespace

wire::Error no_committed_offset(const std::string& group, const TopicPartition& partition) {
  return {wire::ErrorCode::kOffsetOutOfRange,
          fmt::format("group \"{}\" has no offset for {}, and auto.offset.reset allows no other",
                      group, partition.to_string())};
}

void RecordReader::assign(const Positions& positions, const StartPosition& start) {
  late_start_ = start;
  // A leader that has failed since the last metadata is not tried again.
  if (lacks_leader()) leaders_.clear();
  partitions_.clear();
  for (const auto& [name, offset] : positions) {
    partitions_[name] = {.next = offset, .leader = known_leader(name)};
    layouts_.try_emplace(name.topic);
  }
}

bool RecordReader::lacks_leader() const {
  return std::ranges::any_of(
      partitions_, [](const auto& entry) { return entry.second.leader == wire::kNoNode; });
}

wire::NodeId RecordReader::known_leader(const TopicPartition& name) const {
  const auto topic = leaders_.find(name.topic);
  const auto index = static_cast<size_t>(name.partition);
  return topic != leaders_.end() && index < topic->second.size() ? topic->second[index]
                                                                 : wire::kNoNode;
}

void RecordReader::watch(const std::vector<std::string>& topics) {
  for (const std::string& topic : topics) layouts_.try_emplace(topic);
}

void RecordReader::watch_only(const std::vector<std::string>& topics) {
  const std::set<std::string> kept(topics.begin(), topics.end());
  std::erase_if(layouts_, [&](const auto& entry) { return !kept.contains(entry.first); });
  std::erase_if(leaders_, [&](const auto& entry) { return !kept.contains(entry.first); });
  std::erase_if(partitions_, [&](const auto& entry) { return !kept.contains(entry.first.topic); });
  watch(topics);
  // A stall of what was read before must not shorten the timeout for these.
  stall_wait_.reset();
}

Positions RecordReader::positions() const {
  Positions positions;
  for (const auto& [name, partition] : partitions_) positions[name] = partition.next;
  return positions;
}

void RecordReader::rewind(const TopicPartition& partition, wire::Offset offset) {
  Partition& rewound = partitions_.at(partition);
  rewound.next = offset;
  rewound.leader_epoch = wire::kNoEpoch;
}

wire::Status RecordReader::refresh_metadata() {
  std::vector<std::string> wanted;
  if (finder_) {
    auto found = finder_();
    if (!found.ok()) return found.error();
    wanted = *std::move(found);
    watch(wanted);
  }
  std::vector<std::string> names;
  for (const auto& [name, layout] : layouts_) names.push_back(name);
  const auto metadata = client_.metadata(names);
  if (!metadata.ok()) return metadata.error();
  metadata_due_ = std::chrono::steady_clock::now() + kMetadataAge;
  leaders_.clear();
  for (const auto& topic : metadata->topics) {
    const std::string name = topic.name.value_or("");
    if (!layouts_.contains(name)) continue;
    if (auto applied = apply_metadata(name, topic); !applied.ok()) return applied;
    if (finder_ && topic.partitions.empty() &&
        std::find(wanted.begin(), wanted.end(), name) == wanted.end()) {
      layouts_.erase(name);
      std::erase_if(partitions_, [&](const auto& entry) { return entry.first.topic == name; });
    }
  }
  return {};
}

wire::Status RecordReader::apply_metadata(const std::string& name, const TopicMetadata& topic) {
  if (topic.error_code != wire::ErrorCode::kNone && !wire::is_retriable(topic.error_code)) {
    return wire::Error{topic.error_code,
                       fmt::format("topic \"{}\": {}", name, describe(topic.error_code))};
  }
  TopicLayout& layout = layouts_.at(name);
  const auto count = static_cast<int32_t>(topic.partitions.size());
  const bool is_recreated = count > 0 && !layout.id.is_zero() && topic.topic_id != layout.id;
  if (options_.is_bounded && (is_recreated || (count == 0 && layout.partition_count > 0))) {
    return wire::Error{wire::ErrorCode::kUnknownTopicOrPartition,
                       fmt::format("topic \"{}\" was deleted before it was read to its end", name)};
  }
  if (is_recreated) {
    client_.caller().warn(
        fmt::format("topic \"{}\" was deleted and created again; reading from its start", name));
  }
  layout.partition_count = count;
  if (count > 0) layout.id = topic.topic_id;
  const bool follows = options_.reads_whole_topics && !options_.is_bounded && count > 0;
  auto entry = partitions_.lower_bound({name, 0});
  while (entry != partitions_.end() && entry->first.topic == name) {
    if (is_recreated) entry->second = {};
    entry->second.leader = wire::kNoNode;
    entry =
        follows && entry->first.partition >= count ? partitions_.erase(entry) : std::next(entry);
  }
  std::vector<wire::NodeId>& leaders = leaders_[name];
  leaders.assign(topic.partitions.size(), wire::kNoNode);
  for (const auto& found : topic.partitions) {
    if (const auto index = static_cast<size_t>(found.partition_index); index < leaders.size())
      leaders[index] = found.leader_id;
    const TopicPartition partition{name, found.partition_index};
    if (follows || partitions_.contains(partition)) partitions_[partition].leader = found.leader_id;
  }
  return {};
}

wire::Status RecordReader::find_late_starts() {
  std::set<TopicPartition> late;
  for (const auto& [name, partition] : partitions_) {
    if (partition.next == wire::kNoOffset && partition.leader != wire::kNoNode) late.insert(name);
  }
  if (late.empty()) return {};
  const auto offsets = available_offsets(client_, late, late_start_, options_.isolation);
  if (!offsets.ok()) return offsets.error();
  for (const auto& [name, offset] : *offsets) {
    partitions_.at(name).next = offset;
    if (offset == wire::kNoOffset) partitions_.at(name).leader = wire::kNoNode;
  }
  return {};
}

std::map<wire::NodeId, std::vector<TopicPartition>> RecordReader::partitions_by_leader() {
  std::map<wire::NodeId, std::vector<TopicPartition>> by_leader;
  for (const auto& [name, partition] : partitions_) {
    if (partition.leader != wire::kNoNode) {
      by_leader[partition.leader].push_back(name);
    } else if (name.partition < layouts_.at(name.topic).partition_count) {
      stall_ = {wire::ErrorCode::kLeaderNotAvailable, name.to_string() + " has no leader"};
    } else {
      stall_ = {wire::ErrorCode::kUnknownTopicOrPartition,
                fmt::format("topic \"{}\" has no partition {}", name.topic, name.partition)};
    }
  }
  for (const auto& [topic, layout] : layouts_) {
    if (layout.partition_count > 0) continue;
    stall_ = {wire::ErrorCode::kUnknownTopicOrPartition,
              fmt::format("there is no topic \"{}\"", topic)};
  }
  if (layouts_.empty()) stall_ = {wire::ErrorCode::kUnknownTopicOrPartition, "no topic matches"};
  return by_leader;
}

std::vector<std::pair<wire::NodeId, std::vector<TopicPartition>>> RecordReader::in_turn(
    std::map<wire::NodeId, std::vector<TopicPartition>> by_leader) const {
  std::vector<std::pair<wire::NodeId, std::vector<TopicPartition>>> turns(
      std::make_move_iterator(by_leader.begin()), std::make_move_iterator(by_leader.end()));
  for (auto& [leader, names] : turns) {
    if (const auto first = first_partitions_.find(leader); first != first_partitions_.end())
      std::rotate(names.begin(), std::upper_bound(names.begin(), names.end(), first->second),
                  names.end());
  }
  const auto is_later = [this](const auto& turn) { return turn.first > first_leader_; };
  std::rotate(turns.begin(), std::ranges::find_if(turns, is_later), turns.end());
  return turns;
}

wire::Status RecordReader::poll(absl::FunctionRef<bool(const FetchedRecord&)> visit) {
  if (lacks_leader() || std::chrono::steady_clock::now() >= metadata_due_) {
    if (auto refreshed = refresh_metadata(); !refreshed.ok()) return refreshed;
  }
  if (auto found = find_late_starts(); !found.ok()) return found;
  stall_.reset();
  const auto by_leader = in_turn(partitions_by_leader());
  wire::NodeId showing = wire::kNoNode;
  const auto note_turn = [&](const FetchedRecord& record) {
    const bool is_taken = visit(record);
    if (showing == wire::kNoNode) first_leader_ = record.broker;
    if ((is_taken || showing == wire::kNoNode) &&
        std::exchange(showing, record.broker) != record.broker)
      first_partitions_.insert_or_assign(record.broker, record.partition);
    return is_taken;
  };
  const auto show_record = options_.takes_turns ? decltype(visit)(note_turn) : visit;
  bool go_on = true;
  for (const auto& [leader, names] : by_leader) {
    const auto share = options_.max_wait_ms / static_cast<int32_t>(by_leader.size());
    if (auto fetched = fetch(leader, names, share, show_record, go_on); !fetched.ok())
      return fetched;
    if (!go_on) return {};
  }
  if (!stall_) {
    stall_wait_.reset();
    if (by_leader.empty()) client_.caller().sleep();  // a member without partitions
    return {};
  }
  if (!stall_wait_)
    stall_wait_.emplace(client_.caller(),
                        options_.is_bounded ? client_.options().api_timeout_ms : INT64_MAX);
  return stall_wait_->again(stall_->detail) || !stall_wait_->is_over() ? wire::Status() : *stall_;
}

wire::FetchRequest RecordReader::fetch_request(const std::vector<TopicPartition>& names,
                                               int32_t max_wait_ms) const {
  wire::FetchRequest request;
  request.max_wait_ms = max_wait_ms;
  request.min_bytes = 1;
  request.max_bytes = options_.fetch_bytes;
  request.isolation_level = static_cast<int8_t>(options_.isolation);
  for (const TopicPartition& name : names) {
    if (request.topics.empty() || request.topics.back().topic != name.topic) {
      request.topics.emplace_back().topic = name.topic;
      request.topics.back().topic_id = layouts_.at(name.topic).id;
    }
    auto& partition = request.topics.back().partitions.emplace_back();
    partition.partition = name.partition;
    partition.fetch_offset = partitions_.at(name).next;
    partition.partition_max_bytes = options_.partition_fetch_bytes;
  }
  return request;
}

wire::Status RecordReader::fetch(wire::NodeId leader, const std::vector<TopicPartition>& names,
                                 int32_t max_wait_ms,
                                 absl::FunctionRef<bool(const FetchedRecord&)> visit, bool& go_on) {
  auto connection = client_.node(leader);
  if (!connection.ok()) return part_from(names, connection.error());
  const wire::FetchRequest request = fetch_request(names, max_wait_ms);
  std::map<wire::Uuid, std::string> topic_names;
  for (const auto& topic : request.topics) topic_names[topic.topic_id] = topic.topic;
  const bool has_ids = !topic_names.contains(wire::Uuid());
  auto response = (*connection)
                      ->call<wire::FetchResponse>(
                          request, has_ids ? kFirstFetchWithIds : kFirstFetchWithIds - 1);
  if (!response.ok()) return part_from(names, response.error());
  if (response->error_code != wire::ErrorCode::kNone) return error_in(*response);
  for (const auto& topic : response->responses) {
    for (const auto& data : topic.partitions) {
      const TopicPartition name{topic.topic.empty() ? topic_names[topic.topic_id] : topic.topic,
                                data.partition_index};
      if (!partitions_.contains(name)) continue;
      const auto done = data.error_code == wire::ErrorCode::kNone ? show(name, data, visit, go_on)
                                                                  : recover(name, data.error_code);
      if (!done.ok() || !go_on) return done;
    }
  }
  return {};
}

wire::Status RecordReader::part_from(const std::vector<TopicPartition>& names,
                                     const wire::Error& why) {
  for (const TopicPartition& name : names) partitions_.at(name).leader = wire::kNoNode;
  if (why.code != wire::ErrorCode::kNetworkException) return why;
  stall_ = {why.code, fmt::format("the leader of {}: {}", names.front().to_string(), why.detail)};
  return {};
}

wire::Status RecordReader::reset_offset(const TopicPartition& name) {
  using Kind = StartPosition::Kind;
  Partition& partition = partitions_.at(name);
  if (!options_.may_reset) {
    return wire::Error{
        wire::ErrorCode::kOffsetOutOfRange,
        fmt::format("offset {} of {} is out of range, and auto.offset.reset allows no other",
                    partition.next, name.to_string())};
  }
  const Kind kind = options_.reset.kind == Kind::kLatest ? Kind::kLatest : Kind::kEarliest;
  const bool is_time = options_.reset.kind == Kind::kTimestamp;
  auto offsets = start_offsets(
      client_, {name}, is_time ? options_.reset : StartPosition{.kind = kind}, options_.isolation);
  // Any other position could be out of range again, so the nearer end of the log stands for it.
  const bool is_an_end = options_.reset.kind == kind && options_.reset.value == 0;
  if (offsets.ok() && !is_time && !is_an_end && partition.next > offsets->at(name)) {
    offsets = start_offsets(client_, {name}, {.kind = Kind::kLatest}, options_.isolation);
  }
  if (!offsets.ok()) return offsets.error();
  client_.caller().warn(fmt::format("offset {} of {} is out of range; reading from offset {}",
                                    partition.next, name.to_string(), offsets->at(name)));
  rewind(name, offsets->at(name));
  return {};
}

wire::Status RecordReader::recover(const TopicPartition& name, wire::ErrorCode error) {
  if (error == wire::ErrorCode::kOffsetOutOfRange) return reset_offset(name);
  const wire::Error why{error, name.to_string() + ": " + describe(error)};
  if (!wire::is_retriable(error) || error == wire::ErrorCode::kCorruptMessage) return why;
  partitions_.at(name).leader = wire::kNoNode;
  stall_ = why;
  return {};
}

void RecordReader::tell_of_open_transaction(const TopicPartition& name,
                                            const wire::FetchResponse::PartitionData& data) {
  const wire::Offset stable = data.last_stable_offset;
  if (const auto known = transaction_waits_.find(name);
      known != transaction_waits_.end() && known->second.offset != stable)
    transaction_waits_.erase(known);
  if (options_.isolation != Isolation::kReadCommitted || stable < 0 ||
      stable >= data.high_watermark || partitions_.at(name).next < stable)
    return;
  transaction_waits_.try_emplace(name, TransactionWait{stable, Wait(client_.caller(), INT64_MAX)})
      .first->second.wait.tell(fmt::format(
          "{}: waiting for the transaction that is open at offset {} of {}; `odradek txn list` "
          "shows it",
          name.to_string(), stable, data.high_watermark));
}

wire::Status RecordReader::show(const TopicPartition& name,
                                const wire::FetchResponse::PartitionData& data,
                                absl::FunctionRef<bool(const FetchedRecord&)> visit, bool& go_on) {
  if (options_.tells_of_open_transactions) tell_of_open_transaction(name, data);
  if (!data.records) return {};
  Partition& partition = partitions_.at(name);
  const bool committed_only = options_.isolation == Isolation::kReadCommitted;
  AbortedBatches aborted(data.aborted_transactions);
  wire::BatchIterator batches(*data.records);
  while (go_on && batches.next()) {
    const wire::RecordBatchView& batch = batches.batch();
    if (!batch.crc_is_valid()) {
      return wire::Error{
          wire::ErrorCode::kCorruptMessage,
          fmt::format(
              "{} is damaged at the offsets {} to {}: the checksum does not "
              "match. Read from a later offset, or restore a backup. See `odradek cluster damage`",
              name.to_string(), batch.base_offset(), batch.last_offset())};
    }
    const bool hidden = committed_only && aborted.contain(batch);
    partition.leader_epoch = batch.partition_leader_epoch();
    if (!batch.is_control() && !hidden) {
      auto walked = wire::for_each_record_view(
          batch, wire::kDefaultInflateLimit, [&](const wire::RecordView& record) {
            if (record.offset < partition.next) return true;
            go_on = visit({name, record, batch.timestamp_type(), partition.leader, &batch, &data});
            partition.next = record.offset + 1;
            return go_on;
          });
      if (!walked.ok()) {
        return wire::Error{
            walked.error().code,
            fmt::format("{} cannot be read at the offsets {} to {}: {}. Read from a later offset",
                        name.to_string(), batch.base_offset(), batch.last_offset(),
                        walked.error().detail)};
      }
    }
    if (go_on) partition.next = std::max(partition.next, batch.next_offset());
  }
  return batches.status();
}

}  // namespace client
