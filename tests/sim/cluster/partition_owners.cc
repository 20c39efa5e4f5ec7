#include "sim/cluster/partition_owners.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "wire/api/consumer_group_heartbeat.h"
#include "wire/api/streams_group_heartbeat.h"

namespace sim {
namespace {

// Longer than a run, so that only a session timeout removes a member.
constexpr int32_t kRebalanceTimeoutMs = 600'000;

class PartitionOwner;
struct OwnerGroup {
  std::vector<const PartitionOwner*> members;
  bool is_settled = false;
};

class PartitionOwner : public GroupMember {
 public:
  PartitionOwner(SimWorld& world, int number, const char* group, std::shared_ptr<OwnerGroup> peers)
      : GroupMember(world, number, group),
        peers_(std::move(peers)),
        revocations_(world.coverage.situation("a member of the " + group_ + " group revokes")) {
    peers_->members.push_back(this);
  }

  void next() override {
    const auto image = metadata();
    if (image == nullptr) return again();
    if (is_winding_down() && !peers_->is_settled)
      peers_->is_settled = are_owned(subscribed(*image));
    if (peers_->is_settled) return later(1);
    // It takes its time to revoke.
    if (owned_ != assigned_ && random_.chance(40)) {
      ++revocations_;
      owned_ = assigned_;
    }
    take_part(*image);
  }
  std::string unfinished_work() const override {
    return fmt::format("the {} group has a partition without an owner", group_);
  }

 protected:
  virtual Partitions subscribed(const cluster::metadata::MetadataImage& image) const = 0;

  void lose_partitions() override { owned_ = assigned_ = {}; }
  // Null if the coordinator knows them.
  const Partitions* owned_to_report() {
    if (!sends_all_ && reported_ == owned_) return nullptr;
    reported_ = owned_;
    return &reported_;
  }
  void assign(Partitions partitions) {
    world_.trace("{} has {} partitions of the {} group in epoch {}", member_id_, partitions.size(),
                 group_, epoch_);
    assigned_ = std::move(partitions);
    for (const PartitionKey& partition : assigned_) {
      owned_.insert(partition);
      for (const PartitionOwner* other : peers_->members) {
        // A member whose session has expired learns that late.
        if (other == this || !other->owned_.contains(partition)) continue;
        if (is_removed() || other->is_removed()) continue;
        world_.history.fail("{} and {} of the {} group both own partition {} of {}", member_id_,
                            other->member_id_, group_, partition.index,
                            partition.topic.to_string());
      }
    }
  }

 private:
  bool are_owned(const Partitions& partitions) const {
    return std::ranges::all_of(partitions, [this](const PartitionKey& partition) {
      return std::ranges::any_of(peers_->members, [&](const PartitionOwner* member) {
        return member->assigned_.contains(partition);
      });
    });
  }

  const std::shared_ptr<OwnerGroup> peers_;
  Partitions assigned_;
  Partitions owned_;  // with those that it has yet to revoke
  Partitions reported_;
  uint64_t& revocations_;
};

class ConsumerGroupMember final : public PartitionOwner {
 public:
  ConsumerGroupMember(SimWorld& world, int number, std::shared_ptr<OwnerGroup> peers)
      : PartitionOwner(world, number, "consumer", std::move(peers)),
        assignor_(random_.chance(50) ? "uniform" : "range"),
        has_pattern_(random_.chance(30)) {
    topics_.push_back(std::string(kPassingPrefix) + "0");
  }

 private:
  Partitions subscribed(const cluster::metadata::MetadataImage& image) const override {
    Partitions partitions;
    for (const std::string& name : topics_) {
      const auto topic = image.topic(name);
      for (int32_t index = 0; topic != nullptr && index < std::ssize(topic->partitions); ++index)
        partitions.insert({topic->id, index});
    }
    return partitions;
  }

  void heartbeat(wire::NodeId coordinator) override {
    wire::ConsumerGroupHeartbeatRequest request;
    request.group_id = group_;
    request.member_id = member_id_;
    request.member_epoch = epoch_;
    if (sends_all_) {
      request.rebalance_timeout_ms = kRebalanceTimeoutMs;
      request.subscribed_topic_names = topics_;
      request.server_assignor = assignor_;
      if (has_pattern_) request.subscribed_topic_regex = std::string(kPassingPrefix) + ".*";
    }
    if (const Partitions* const owned = owned_to_report()) {
      auto& topics = request.topic_partitions.emplace();
      for (const PartitionKey& partition : *owned) {
        if (topics.empty() || topics.back().topic_id != partition.topic)
          topics.emplace_back().topic_id = partition.topic;
        topics.back().partitions.push_back(partition.index);
      }
    }
    call<wire::ConsumerGroupHeartbeatResponse>(
        coordinator, std::move(request), [this](auto response) {
          if (on_heartbeat(response) && response->assignment)
            assign(partitions_in(response->assignment->topic_partitions));
          again();
        });
  }

  std::vector<std::string> topics_ = first_topics();
  const std::string assignor_;
  const bool has_pattern_;
};

// Each topic is the source of a subtopology.  A task's key has the subtopology's number for a topic id.
class StreamsGroupMember final : public PartitionOwner {
 public:
  StreamsGroupMember(SimWorld& world, int number, std::shared_ptr<OwnerGroup> peers)
      : PartitionOwner(world, number, "streams", std::move(peers)) {}

 private:
  static PartitionKey task(size_t subtopology, int32_t index) { return {{0, subtopology}, index}; }

  Partitions subscribed(const cluster::metadata::MetadataImage& image) const override {
    Partitions tasks;
    for (size_t i = 0; i < topics_.size(); ++i) {
      const auto topic = image.topic(topics_[i]);
      for (int32_t index = 0; topic != nullptr && index < std::ssize(topic->partitions); ++index)
        tasks.insert(task(i, index));
    }
    return tasks;
  }

  void heartbeat(wire::NodeId coordinator) override {
    wire::StreamsGroupHeartbeatRequest request;
    request.group_id = group_;
    request.member_id = member_id_;
    request.member_epoch = epoch_;
    if (epoch_ == 0) {
      request.rebalance_timeout_ms = kRebalanceTimeoutMs;
      request.process_id = fmt::format("process-{}", number_);
      request.topology = wire::StreamsGroupHeartbeatRequest::Topology();
      auto& subtopologies = request.topology->subtopologies;
      for (size_t i = 0; i < topics_.size(); ++i) {
        subtopologies.emplace_back().subtopology_id = std::to_string(i);
        subtopologies.back().source_topics = {topics_[i]};
      }
    }
    if (const Partitions* const owned = owned_to_report()) {
      request.standby_tasks.emplace();
      request.warmup_tasks.emplace();
      auto& active = request.active_tasks.emplace();
      for (size_t i = 0; i < topics_.size(); ++i) {
        std::vector<int32_t> indexes;
        for (const PartitionKey& each : *owned) {
          if (each == task(i, each.index)) indexes.push_back(each.index);
        }
        if (!indexes.empty()) active.push_back({std::to_string(i), std::move(indexes)});
      }
    }
    call<wire::StreamsGroupHeartbeatResponse>(
        coordinator, std::move(request), [this](auto response) {
          again();
          if (!on_heartbeat(response) || !response->active_tasks) return;
          Partitions tasks;
          for (const auto& active : *response->active_tasks) {
            for (const int32_t index : active.partitions)
              tasks.insert(task(std::stoul(active.subtopology_id), index));
          }
          assign(std::move(tasks));
        });
  }

  const std::vector<std::string> topics_ = first_topics();
};

template <typename Member>
void add_owners(SimWorld& world, Clients& clients) {
  const auto group = std::make_shared<OwnerGroup>();
  for (uint64_t i = 2 + world.streams.of("group sizes").below(2); i > 0; --i)
    clients.push_back(std::make_unique<Member>(world, static_cast<int>(clients.size()), group));
}

}  // namespace

void add_consumer_group(SimWorld& world, Clients& clients) {
  add_owners<ConsumerGroupMember>(world, clients);
}

void add_streams_group(SimWorld& world, Clients& clients) {
  add_owners<StreamsGroupMember>(world, clients);
}

}  // namespace sim
