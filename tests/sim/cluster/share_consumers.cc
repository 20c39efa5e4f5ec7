#include "sim/cluster/share_consumers.h"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

#include "cluster/share/share_sessions.h"
#include "wire/api/incremental_alter_configs.h"
#include "wire/api/share_acknowledge.h"
#include "wire/api/share_fetch.h"
#include "wire/api/share_group_heartbeat.h"

namespace sim {
namespace {

using cluster::metadata::ConfigResourceType;
using cluster::metadata::MetadataImage;
using wire::ErrorCode;

enum : int8_t { kAccept = 1, kRelease = 2, kReject = 3 };

// What the members know together of one partition.
struct Deliveries {
  struct Accepted {
    wire::DurationMs at_ms = 0;
    wire::Epoch leader_epoch = 0;
  };

  const CommittedLog* log = nullptr;
  std::set<wire::Offset> processed;           // a member has tried to accept or reject them
  std::map<wire::Offset, Accepted> accepted;  // and was told that it has succeeded
  wire::Offset checked_end = 0;               // none below is skipped

  // In which the node has last been the leader.
  wire::Epoch epoch_of(wire::NodeId node) const {
    for (auto each = log->leaders.rbegin(); each != log->leaders.rend(); ++each) {
      if (each->second == node) return each->first;
    }
    return wire::kNoEpoch;
  }
};

struct ShareLedger {
  bool read_committed = false;
  std::map<PartitionKey, Deliveries> partitions;
  std::string skipped = "the share group has not begun";  // empty: the members may end
};

class ShareConsumer final : public GroupMember {
 public:
  ShareConsumer(SimWorld& world, int number, std::shared_ptr<ShareLedger> ledger)
      : GroupMember(world, number, "share"), ledger_(std::move(ledger)) {}

  void next() override;
  std::string unfinished_work() const override { return ledger_->skipped; }

 private:
  struct Session {
    int32_t epoch = 0;
    uint64_t connection = 0;
  };
  // The acknowledgements that are due for the records of the last fetch.
  using Acknowledgements = std::map<PartitionKey, std::map<wire::Offset, int8_t>>;

  bool is_configured(const MetadataImage& image) const {
    return !image.configs().find({ConfigResourceType::kGroup, group_}).empty();
  }
  void configure();
  void heartbeat(wire::NodeId coordinator) override;
  void lose_partitions() override;
  void disconnect(wire::NodeId node);
  void fetch(const MetadataImage& image);
  template <typename Response, typename Request>
  void send(wire::NodeId node, Request request);
  void on_acknowledged(wire::NodeId node, Deliveries& deliveries,
                       const std::map<wire::Offset, int8_t>& types);
  void take_records(const PartitionKey& key, const wire::ShareFetchResponse::PartitionData& data,
                    const Deliveries::Accepted& asked);
  std::string find_skipped();

  const std::shared_ptr<ShareLedger> ledger_;
  std::vector<PartitionKey> assigned_;
  std::map<wire::NodeId, Session> sessions_;
  Acknowledgements due_;
  wire::NodeId due_at_ = wire::kNoNode;
  wire::DurationMs heartbeat_due_ms_ = 0;
  uint64_t& accepts_ = world_.coverage.operation("accept a record of a share group");
  uint64_t& redeliveries_ = world_.coverage.situation("a share group gets a record again");
};

void ShareConsumer::next() {
  const auto image = metadata();
  if (image == nullptr || image->topic(kShareStateTopic) == nullptr) return again();
  if (!is_configured(*image)) return configure();
  for (const std::string& name : first_topics()) {
    const auto topic = image->topic(name);
    for (int32_t index = 0; topic != nullptr && index < std::ssize(topic->partitions); ++index)
      ledger_->partitions[{topic->id, index}].log = &world_.history.log({topic->id, index}, name);
  }
  if (is_winding_down() && !ledger_->skipped.empty()) ledger_->skipped = find_skipped();
  if (ledger_->skipped.empty()) return later(1);
  if (epoch_ <= 0 || world_.scheduler.now() >= heartbeat_due_ms_) return take_part(*image);
  if (!due_.empty() && random_.chance(40))
    return send<wire::ShareAcknowledgeResponse>(due_at_, wire::ShareAcknowledgeRequest());
  fetch(*image);
}

// With the highest delivery limit, which no record reaches here.
void ShareConsumer::configure() {
  wire::IncrementalAlterConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = static_cast<int8_t>(ConfigResourceType::kGroup);
  resource.resource_name = group_;
  resource.configs = {{"share.auto.offset.reset", 0, "earliest"},
                      {"share.delivery.count.limit", 0, "25"},
                      {"share.isolation.level", 0,
                       ledger_->read_committed ? "read_committed" : "read_uncommitted"}};
  call<wire::IncrementalAlterConfigsResponse>(any_broker(), std::move(request),
                                              [this](auto) { again(); });
}

void ShareConsumer::heartbeat(wire::NodeId coordinator) {
  wire::ShareGroupHeartbeatRequest request;
  request.group_id = group_;
  request.member_id = member_id_;
  request.member_epoch = epoch_;
  if (sends_all_) request.subscribed_topic_names = first_topics();
  call<wire::ShareGroupHeartbeatResponse>(coordinator, std::move(request), [this](auto response) {
    heartbeat_due_ms_ = world_.scheduler.now() + 200;
    if (on_heartbeat(response) && response->assignment) {
      const Partitions partitions = partitions_in(response->assignment->topic_partitions);
      assigned_.assign(partitions.begin(), partitions.end());
    }
    again();
  });
}

void ShareConsumer::lose_partitions() {
  assigned_.clear();
  // Sometimes no broker notices, and the locks expire.
  while (!sessions_.empty() && random_.chance(80)) disconnect(sessions_.begin()->first);
  sessions_.clear();
  due_.clear();
}

// As ClientConnections::closed() does.
void ShareConsumer::disconnect(wire::NodeId id) {
  SimNode* const node = world_.node(id);
  const uint64_t connection = sessions_[id].connection;
  sessions_.erase(id);
  if (!node->is_up()) return;
  node->arrive([node, connection] {
    if (node->is_running())
      node->services().records.share_sessions->on_connection_closed(connection);
  });
}

void ShareConsumer::fetch(const MetadataImage& image) {
  if (due_.empty() && assigned_.empty()) return again();
  const wire::NodeId leader = due_.empty() ? leader_of(image, random_.pick(assigned_)) : due_at_;
  if (leader == wire::kNoNode) return again();
  // A leader that has not read the group's configs would begin at the end.
  SimNode& node = *world_.node(leader);
  if (node.is_running() && !is_configured(*node.services().image)) return again();
  wire::ShareFetchRequest request;
  request.max_wait_ms = 100;
  request.min_bytes = 1;
  request.max_records = request.batch_size = static_cast<int32_t>(1 + random_.up_to(60));
  request.share_acquire_mode = random_.chance(30) ? 1 : 0;
  for (const PartitionKey& key : assigned_) {
    if (due_.contains(key) || leader_of(image, key) != leader) continue;
    request.topics.emplace_back().topic_id = key.topic;
    request.topics.back().partitions.emplace_back().partition_index = key.index;
  }
  send<wire::ShareFetchResponse>(leader, std::move(request));
}

// Adds the session and the acknowledgements that are due.
template <typename Response, typename Request>
void ShareConsumer::send(wire::NodeId node, Request request) {
  Session& session = sessions_[node];
  if (session.epoch == 0) session.connection = connection_id();
  request.group_id = group_;
  request.member_id = member_id_;
  request.share_session_epoch = session.epoch++;
  for (const auto& [key, types] : due_) {
    request.topics.emplace_back().topic_id = key.topic;
    auto& partition = request.topics.back().partitions.emplace_back();
    partition.partition_index = key.index;
    for (const auto& [offset, type] : types) {
      partition.acknowledgement_batches.push_back({offset, offset, {type}});
      if (type != kRelease) ledger_->partitions[key].processed.insert(offset);
    }
  }
  std::map<PartitionKey, wire::Epoch> epochs;
  for (const auto& [key, deliveries] : ledger_->partitions) epochs[key] = deliveries.epoch_of(node);
  call<Response>(node, std::move(request),
                 [this, node, sent = std::exchange(due_, {}), epochs = std::move(epochs),
                  sent_ms = world_.scheduler.now()](std::optional<Response> response) mutable {
                   again();
                   if (!response || response->error_code != ErrorCode::kNone)
                     return disconnect(node);
                   due_at_ = node;
                   for (const auto& topic : response->responses) {
                     for (const auto& data : topic.partitions) {
                       const PartitionKey key{topic.topic_id, data.partition_index};
                       ErrorCode error = data.error_code;
                       if constexpr (std::is_same_v<Response, wire::ShareFetchResponse>) {
                         error = data.acknowledge_error_code;
                         take_records(key, data, {sent_ms, epochs[key]});
                       }
                       if (error == ErrorCode::kNone)
                         on_acknowledged(node, ledger_->partitions[key], sent[key]);
                     }
                   }
                 });
}

void ShareConsumer::on_acknowledged(wire::NodeId node, Deliveries& deliveries,
                                    const std::map<wire::Offset, int8_t>& types) {
  for (const auto& [offset, type] : types) {
    if (type == kRelease) continue;
    ++accepts_;
    deliveries.accepted.try_emplace(
        offset, Deliveries::Accepted{world_.scheduler.now(), deliveries.epoch_of(node)});
  }
}

// `asked`: when the request was sent, and to which leader.
void ShareConsumer::take_records(const PartitionKey& key,
                                 const wire::ShareFetchResponse::PartitionData& data,
                                 const Deliveries::Accepted& asked) {
  if (data.acquired_records.empty()) return;
  const Deliveries& deliveries = ledger_->partitions.at(key);
  const CommittedLog& log = *deliveries.log;
  const std::vector<LogEntry> entries = parse_entries(data.records);
  for (const auto& range : data.acquired_records) {
    world_.trace("{} acquires {} to {} of {}, delivery {}", member_id_, range.first_offset,
                 range.last_offset, log.name(), range.delivery_count);
    if (range.delivery_count > 1) ++redeliveries_;
    for (wire::Offset offset = range.first_offset; offset <= range.last_offset; ++offset) {
      // A leader that has been replaced delivers from what it knew, until it hears of that.
      const auto accepted = deliveries.accepted.find(offset);
      if (accepted != deliveries.accepted.end() && accepted->second.at_ms <= asked.at_ms &&
          accepted->second.leader_epoch <= asked.leader_epoch)
        world_.history.fail("{}: offset {} was accepted, and is delivered again", log.name(),
                            offset);
      const auto committed = log.from(offset);
      const auto has_offset = [offset](const LogEntry& entry) {
        return entry.base <= offset && offset < entry.next;
      };
      if (committed.empty() || (!log.is_compacted() && std::ranges::none_of(entries, has_offset)))
        return world_.history.fail("{}: offset {} is acquired without its record", log.name(),
                                   offset);
      // Compaction leaves gaps where aborted records were.
      if (ledger_->read_committed && committed.front().kind == CommittedEntry::Kind::kAborted &&
          std::ranges::any_of(entries, has_offset) && !log.is_compacted())
        world_.history.fail("{}: a share group gets the aborted offset {}", log.name(), offset);
      // Until its lock expires, the stored state has accepted records behind one that is not.
      if (!world_.is_healed && range.delivery_count < 4 && random_.chance(2)) continue;
      const uint64_t draw = random_.below(100);
      due_[key][offset] = draw < 5 && range.delivery_count < 4 ? kRelease
                          : draw < 10                          ? kReject
                                                               : kAccept;
    }
  }
}

// The first record that is in the log, and that no member has accepted or rejected.
std::string ShareConsumer::find_skipped() {
  for (auto& [key, deliveries] : ledger_->partitions) {
    const CommittedLog& log = *deliveries.log;
    deliveries.checked_end = std::max(deliveries.checked_end, log.highest_start);
    for (const CommittedEntry& entry : log.from(deliveries.checked_end)) {
      using Kind = CommittedEntry::Kind;
      if (entry.kind == Kind::kMarker) continue;
      if (entry.kind == Kind::kAborted && (ledger_->read_committed || log.is_compacted())) continue;
      for (wire::Offset at = std::max(entry.base, deliveries.checked_end); at < entry.next; ++at) {
        deliveries.checked_end = at;
        const auto may_be_compacted = [&](const KeyedRecord& record) {
          return record.offset == at && (!record.value || log.is_superseded(record));
        };
        if (!deliveries.processed.contains(at) &&
            std::ranges::none_of(entry.records, may_be_compacted))
          return fmt::format("the share group has skipped offset {} of {}", at, log.name());
      }
    }
  }
  return {};
}

}  // namespace

void add_share_group(SimWorld& world, Clients& clients) {
  const auto ledger = std::make_shared<ShareLedger>();
  RandomStream& random = world.streams.of("share group");
  ledger->read_committed = random.chance(50);
  for (uint64_t i = 1 + random.below(3); i > 0; --i)
    clients.push_back(
        std::make_unique<ShareConsumer>(world, static_cast<int>(clients.size()), ledger));
}

}  // namespace sim
