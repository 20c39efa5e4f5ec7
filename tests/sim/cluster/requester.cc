#include "sim/cluster/requester.h"

#include <vector>

#include "cluster/coordinator/partition_hash.h"

namespace sim {

cluster::metadata::ImagePtr Requester::metadata() const {
  const size_t first = random_.below(world_.members.size());
  for (size_t i = 0; i < world_.members.size(); ++i) {
    SimNode& node = *world_.members[(first + i) % world_.members.size()];
    if (node.is_running() && node.is_broker() && !node.is_paused()) return node.services().image;
  }
  return nullptr;
}

wire::NodeId Requester::any_broker() const {
  const size_t first = random_.below(world_.members.size());
  for (size_t i = 0; i < world_.members.size(); ++i) {
    const SimNode& node = *world_.members[(first + i) % world_.members.size()];
    if (node.is_running() && node.is_broker()) return node.id();
  }
  return wire::kNoNode;
}

wire::NodeId Requester::leader_of(const cluster::metadata::MetadataImage& image,
                                  const PartitionKey& key) {
  const auto topic = image.topic(key.topic);
  const auto* partition = topic == nullptr ? nullptr : topic->partition(key.index);
  if (partition == nullptr) return wire::kNoNode;
  wire::Epoch& known = leader_epochs_.try_emplace(key, wire::kNoEpoch).first->second;
  if (partition->leader_epoch < known) return wire::kNoNode;
  known = partition->leader_epoch;
  return partition->leader;
}

wire::NodeId Requester::coordinator_of(const cluster::metadata::MetadataImage& image,
                                       std::string_view topic, std::string_view id) {
  const auto found = image.topic(topic);
  if (found == nullptr || found->partitions.empty()) return wire::kNoNode;
  const auto count = static_cast<int32_t>(found->partitions.size());
  return leader_of(image, {found->id, cluster::coordinator::partition_for_key(id, count)});
}

std::optional<ChosenPartition> Requester::choose_partition(
    const cluster::metadata::MetadataImage* image, bool (*accepts)(std::string_view topic),
    uint64_t favourite_percent) {
  if (image == nullptr) return std::nullopt;
  const bool wants_favourite = random_.chance(favourite_percent);
  std::vector<const cluster::metadata::TopicImage*> topics;
  for (const auto& [id, topic] : image->topics().by_id()) {
    if (!accepts(topic->name) || topic->name == world_.reserved_topic) continue;
    const bool is_wanted = wants_favourite && topic->name == world_.settings.favourite_topic;
    if (is_wanted) topics.clear();
    topics.push_back(topic.get());
    if (is_wanted) break;
  }
  if (topics.empty()) return std::nullopt;
  const auto& topic = *random_.pick(topics);
  const auto index = static_cast<wire::PartitionIndex>(random_.below(topic.partitions.size()));
  return ChosenPartition{{topic.id, index}, topic.name};
}

uint64_t Requester::connection_id() const {
  return static_cast<uint64_t>(address()) * 1'000'000 + connections_;
}

void Requester::send(wire::NodeId to, api::ListenerKind listener,
                     std::shared_ptr<PendingCall> pending, wire::Callback<void()> serve) {
  SimNode* const node = world_.node(to);
  after(node == nullptr ? 1 : world_.settings.request_timeout_ms, [this, pending] {
    if (!pending->is_finished) ++connections_;
    pending->finish(false);
  });
  if (node == nullptr) return;
  const auto arrivals = world_.network.send(address(), to);
  if (arrivals.count == 0) return;
  after(*arrivals.begin(),
        [node, listener, pending = std::move(pending), serve = std::move(serve)]() mutable {
          const bool listens =
              listener == api::ListenerKind::kBroker ? node->is_running() : node->is_up();
          if (!listens) return pending->finish(false);
          node->arrive([pending, serve = std::move(serve)]() mutable {
            if (!pending->is_finished) serve();
          });
        });
}

void Requester::send_response(wire::NodeId from, std::shared_ptr<PendingCall> pending) {
  const auto arrivals = world_.network.send(from, address());
  if (arrivals.count == 0) return;
  after(*arrivals.begin(), [pending = std::move(pending)] { pending->finish(true); });
}

}  // namespace sim
