#include "sim/cluster/operations/operation.h"

#include <algorithm>
#include <utility>

#include <fmt/ranges.h>

#include "wire/api/alter_partition_reassignments.h"
#include "wire/api/create_topics.h"
#include "wire/api/incremental_alter_configs.h"
#include "wire/base/text.h"

namespace sim {
namespace {

using cluster::metadata::ConfigResourceType;

// Segments end often, so that retention and compaction have work within seconds.
std::map<std::string, std::string> configs_of(const std::string& topic, const SimWorld& world,
                                              RandomStream& random) {
  std::map<std::string, std::string> configs;
  // The state of a share partition with many unacknowledged records is one batch, which must fit.
  const int64_t least_bytes = topic == kShareStateTopic ? 20'000 : 0;
  configs["internal.segment.bytes"] =
      std::to_string(std::max(world.settings.segment_bytes, least_bytes));
  if (is_compacted(topic)) {
    configs["cleanup.policy"] = has_retention(topic) ? "compact,delete" : "compact";
    if (is_internal(topic) && !world.settings.compacts_internal_topics) return configs;
    configs["segment.ms"] = "300";
    configs["min.cleanable.dirty.ratio"] = "0.01";
    configs["delete.retention.ms"] = std::to_string(world.settings.delete_retention_ms);
  }
  if (has_retention(topic)) {
    configs["segment.ms"] = "500";
    const char* const limit = random.chance(50) ? "retention.ms" : "retention.bytes";
    configs[limit] = std::to_string(500 + random.up_to(3'000));
  }
  return configs;
}

}  // namespace

Operation::Operation(const OperationContext& context)
    : Requester(context.world, context.number, context.random),
      supervisor_(context.supervisor),
      disks_(context.disks),
      check_(context.check),
      log_(context.log),
      percent_(context.percent) {}

void Operation::begin() {
  after(50 + random_.up_to(101), [this] {
    if (world_.is_healed) return;
    if (random_.chance(percent_)) act();
    Operation::begin();
  });
}

std::optional<ChosenPartition> Operation::any_partition(
    const cluster::metadata::MetadataImage* image) {
  return choose_partition(
      image, [](std::string_view) { return true; }, 60);
}

bool Operation::may_lose_disk(const SimNode& node) {
  const auto has_fault = [this](const SimNode* member) { return disks_.has_fault(*member); };
  return !world_.model.has_damage() && std::ranges::none_of(world_.members, has_fault) &&
         is_redundant(world_, node);
}

bool Operation::may_damage(const SimNode& node) {
  if (!world_.settings.is_protected()) return may_lose_disk(node);
  const auto has_fault = [this](SimNode* member) {
    return disks_.has_fault(*member) || has_offline_directory(*member);
  };
  SimNode* const controller = active_controller(world_);
  if (controller == nullptr || world_.model.has_damage() ||
      std::ranges::any_of(world_.members, has_fault))
    return false;
  // An old log begins with one replica.
  for (const auto& [id, topic] : controller->services().image->topics().by_id()) {
    const auto& first = *topic->partition(0);
    if (first.has_replica(node.id()) && first.replicas.size() < first.adding_replicas.size() + 2)
      return false;
  }
  return true;
}

bool Operation::may_fail_disk(const SimNode& node) {
  if (!world_.settings.is_protected()) return !supervisor_.hides_data_loss();
  return !world_.model.has_damage_beside(node.id());
}

SimNode::Stop Operation::crash() {
  return random_.chance(world_.settings.power_cut_percent) ? SimNode::Stop::kPowerCut
                                                           : SimNode::Stop::kKill;
}

void Operation::create_topic(const std::string& name, int32_t partitions, int replicas,
                             wire::Callback<void(bool)> done) {
  wire::CreateTopicsRequest request;
  request.timeout_ms = 800;
  auto& topic = request.topics.emplace_back();
  topic.name = name;
  topic.num_partitions = partitions;
  topic.replication_factor = static_cast<int16_t>(replicas);
  for (const auto& [config, value] : configs_of(name, world_, random_))
    topic.configs.push_back({config, value});
  call<wire::CreateTopicsResponse>(
      any_broker(), std::move(request),
      [this, name, done = std::move(done)](auto response) mutable {
        const auto error =
            response ? response->topics.at(0).error_code : wire::ErrorCode::kNetworkException;
        world_.trace("topic {} is created: {}", name, wire::error_name(error));
        done(error == wire::ErrorCode::kNone);
      });
}

void Operation::reassign(const ChosenPartition& partition,
                         std::optional<std::vector<wire::NodeId>> replicas,
                         wire::Callback<void(bool)> done) {
  world_.trace("{} is reassigned to {}", partition.name(),
               replicas ? wire::join(*replicas, ", ") : "where it was");
  wire::AlterPartitionReassignmentsRequest request;
  request.timeout_ms = 800;
  auto& topic = request.topics.emplace_back();
  topic.name = partition.topic;
  topic.partitions.push_back({partition.key.index, std::move(replicas)});
  call<wire::AlterPartitionReassignmentsResponse>(
      any_broker(), std::move(request), [done = std::move(done)](auto response) mutable {
        done(response && response->error_code == wire::ErrorCode::kNone &&
             response->responses.at(0).partitions.at(0).error_code == wire::ErrorCode::kNone);
      });
}

void Operation::alter_configs(const std::string& topic, const ConfigChanges& changes,
                              uint64_t& applied) {
  constexpr int8_t kSet = 0;
  constexpr int8_t kDelete = 1;
  wire::IncrementalAlterConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type =
      static_cast<int8_t>(topic.empty() ? ConfigResourceType::kBroker : ConfigResourceType::kTopic);
  resource.resource_name = topic;
  for (const auto& [name, value] : changes) {
    world_.trace("{} of {} is set to {}", name, topic.empty() ? "all brokers" : topic,
                 value.value_or("its default"));
    resource.configs.push_back({name, value ? kSet : kDelete, value});
  }
  call<wire::IncrementalAlterConfigsResponse>(
      any_broker(), std::move(request), [this, &applied](auto response) {
        if (!response) return;
        const auto& result = response->responses.at(0);
        if (result.error_code == wire::ErrorCode::kNone) ++applied;
        if (result.error_code == wire::ErrorCode::kInvalidConfig)
          world_.history.fail("a config is refused: {}", result.error_message.value_or(""));
      });
}

std::string Operation::remove_configs(const std::vector<std::string>& names) {
  const auto image = metadata();
  if (image == nullptr) return "no broker serves";
  std::string missing;
  for (const auto& [resource, configs] : image->configs().all()) {
    ConfigChanges changes;
    for (const std::string& name : names) {
      if (configs->contains(name)) changes[name] = std::nullopt;
    }
    if (changes.empty()) continue;
    missing = fmt::format("{} of \"{}\" is still set", changes.begin()->first, resource.name);
    alter_configs(resource.name, changes, removals_);
  }
  return missing;
}

}  // namespace sim
