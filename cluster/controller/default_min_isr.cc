#include "cluster/controller/default_min_isr.h"

#include <algorithm>
#include <set>
#include <utility>
#include <variant>

#include "cluster/controller/min_isr_change.h"
#include "cluster/controller/topic_growth.h"
#include "cluster/metadata/entry_records.h"
#include "cluster/metadata/formerly_eligible.h"
#include "wire/base/log.h"

namespace cluster::controller {
namespace {

using metadata::ConfigOrigin;
using metadata::ConfigResource;
using metadata::ConfigResourceType;
using metadata::kMinIsrConfig;
using metadata::MetadataRecord;

constexpr int32_t kDerivedMinIsr = 2;

ConfigResource cluster_resource() {
  return {ConfigResourceType::kBroker, ""};
}

wire::ConfigRecord min_isr_record(const ConfigResource& resource, std::optional<int32_t> value,
                                  ConfigOrigin origin) {
  wire::ConfigRecord record = metadata::config_record(
      resource, kMinIsrConfig, value ? std::optional(std::to_string(*value)) : std::nullopt);
  record.odradek_origin = static_cast<int8_t>(origin);
  return record;
}

int32_t min_isr_of_properties(const ControllerState& state) {
  return state.highest_setting(kMinIsrConfig).value_or(state.options.default_min_insync_replicas);
}

// Apache Kafka and Odradek 0.4.0 do not record who has set the cluster's value.  A new cluster of
// theirs stores its controller's property, which is 1 by default.
bool follows_properties(const ControllerState& state) {
  const metadata::ConfigsImage& configs = state.image->configs();
  const auto stored = configs.cluster_default().find(kMinIsrConfig);
  if (stored == configs.cluster_default().end()) return false;
  const ConfigOrigin origin = configs.min_isr_origin(cluster_resource());
  if (origin != ConfigOrigin::kUnknown) return origin == ConfigOrigin::kDerived;
  return stored->second == "1" || stored->second == std::to_string(min_isr_of_properties(state));
}

// Returns whether somebody has set a value for the topics that have none of their own.
bool has_brokers_min_isr(const ControllerState& state) {
  const metadata::ConfigsImage& configs = state.image->configs();
  if (configs.cluster_default().contains(kMinIsrConfig) && !follows_properties(state)) return true;
  const auto& brokers = state.cluster().brokers;
  const auto has_dynamic_value = [&](const auto& broker) {
    return configs.broker(broker.first).contains(kMinIsrConfig);
  };
  if (std::ranges::any_of(brokers, has_dynamic_value)) return true;
  if (configs.cluster_default().contains(kMinIsrConfig))
    return state.highest_setting(kMinIsrConfig).has_value();
  // Each leader takes its own property then, and those without one would fall back to 1.
  return !brokers.empty() && std::ranges::all_of(brokers, [](const auto& broker) {
    return metadata::find_setting(broker.second->features, kMinIsrConfig).has_value();
  });
}

// Unless the cluster has a value, a derived one would override the properties of brokers that do not
// tell them.
bool may_derive(const ControllerState& state) {
  return state.options.replicates_by_default &&
         (state.image->configs().cluster_default().contains(kMinIsrConfig) ||
          metadata::do_all_brokers_replicate_by_default(state.cluster()));
}

// Replicas that a move is still adding do not count: the partition would refuse records meanwhile.
bool has_default_replicas(const metadata::PartitionPtr& partition) {
  return partition->replicas.size() >= partition->adding_replicas.size() + kDefaultReplicas;
}

// A topic gets its derived value when all partitions have three replicas, and keeps it while one has.
bool is_fully_replicated(const metadata::TopicImage& topic) {
  return std::ranges::all_of(topic.partitions, has_default_replicas);
}
bool is_partly_replicated(const metadata::TopicImage& topic) {
  return std::ranges::any_of(topic.partitions, has_default_replicas);
}

// What the records of an operation change, as far as it can affect a derived value.
struct MinIsrCauses {
  bool nodes = false;                    // registrations, or the dynamic value of brokers
  std::set<wire::Uuid> moved_topics;     // whose replicas change
  std::set<std::string> cleared_topics;  // whose own value is deleted

  bool any() const { return nodes || !moved_topics.empty() || !cleared_topics.empty(); }
};

MinIsrCauses causes_in(std::span<const MetadataRecord> records) {
  MinIsrCauses causes;
  for (const MetadataRecord& record : records) {
    const auto& message = record.message;
    if (const auto* const change = std::get_if<wire::PartitionChangeRecord>(&message)) {
      if (change->replicas || change->adding_replicas) causes.moved_topics.insert(change->topic_id);
    } else if (const auto* const config = std::get_if<wire::ConfigRecord>(&message)) {
      if (config->name != kMinIsrConfig) continue;
      const auto type = static_cast<ConfigResourceType>(config->resource_type);
      if (type == ConfigResourceType::kBroker) causes.nodes = true;
      if (type == ConfigResourceType::kTopic && !config->value)
        causes.cleared_topics.insert(config->resource_name);
    } else if (std::get_if<wire::RegisterBrokerRecord>(&message) != nullptr ||
               std::get_if<wire::UnregisterBrokerRecord>(&message) != nullptr ||
               std::get_if<wire::RegisterControllerRecord>(&message) != nullptr ||
               std::get_if<wire::UnregisterControllerRecord>(&message) != nullptr) {
      causes.nodes = true;
    }
  }
  return causes;
}

// Decides from the states before and after an operation.  A topic that has had three replicas and no
// derived value all along, as one of Odradek 0.4.0, keeps its minimum.
class MinIsrDerivation {
 public:
  MinIsrDerivation(const ControllerState& before, const ControllerState& after)
      : before_(before), after_(after), has_brokers_value_(has_brokers_min_isr(after)) {}

  std::vector<MetadataRecord> records_for(const MinIsrCauses& causes) && {
    if (causes.nodes) on_nodes_changed();
    for (const wire::Uuid& id : causes.moved_topics) on_moved(id);
    for (const std::string& name : causes.cleared_topics) {
      if (const metadata::TopicPtr topic = after_.topics().find(name)) derive(*topic);
    }
    return std::move(records_);
  }

 private:
  void on_nodes_changed() {
    if (after_.options.replicates_by_default && follows_properties(after_)) store_properties();
    const bool has_derived_values = after_.image->configs().has_derived_topic_configs();
    if (has_brokers_value_ ? !has_derived_values : !has_brokers_min_isr(before_)) return;
    for (const auto& [id, topic] : after_.topics().by_id()) derive(*topic);
  }

  void store_properties() {
    const metadata::ConfigsImage& configs = after_.image->configs();
    const std::string& stored = configs.cluster_default().find(kMinIsrConfig)->second;
    const std::string wanted = std::to_string(min_isr_of_properties(after_));
    if (stored != wanted) {
      wire::log::info(
          "the cluster's min.insync.replicas changes from {} to {}, as the nodes' "
          "properties say",
          stored, wanted);
    } else if (configs.min_isr_origin(cluster_resource()) == ConfigOrigin::kDerived) {
      return;
    }
    records_.push_back(cluster_min_isr_record(after_));
  }

  void on_moved(const wire::Uuid& id) {
    const metadata::TopicPtr earlier = before_.topics().find(id);
    const metadata::TopicPtr topic = after_.topics().find(id);
    if (earlier == nullptr || topic == nullptr) return;
    const bool is_full = is_fully_replicated(*topic);
    if (is_full == is_fully_replicated(*earlier) && is_partly_replicated(*topic)) return;
    // The topics of transactions and of share groups are created with a value of their own.
    const std::optional<int32_t> own = grown_min_isr(after_, topic->name);
    if (!own) return derive(*topic);
    if (!is_full || after_.min_isr(*topic) >= *own) return;
    wire::log::info("{} has all its replicas, and gets min.insync.replicas={}", topic->name, *own);
    records_.push_back(
        {min_isr_record({ConfigResourceType::kTopic, topic->name}, own, ConfigOrigin::kUnknown),
         0});
  }

  void derive(const metadata::TopicImage& topic) {
    const ConfigResource resource{ConfigResourceType::kTopic, topic.name};
    const metadata::ConfigsImage& configs = after_.image->configs();
    if (configs.min_isr_origin(resource) == ConfigOrigin::kDerived) {
      if (has_brokers_value_ || !is_partly_replicated(topic))
        records_.push_back({min_isr_record(resource, std::nullopt, ConfigOrigin::kUnknown), 0});
    } else if (!has_brokers_value_ && is_fully_replicated(topic) && may_derive(after_) &&
               !configs.find(resource).contains(kMinIsrConfig)) {
      records_.push_back({min_isr_record(resource, kDerivedMinIsr, ConfigOrigin::kDerived), 0});
    }
  }

  const ControllerState& before_;
  const ControllerState& after_;
  const bool has_brokers_value_;
  std::vector<MetadataRecord> records_;
};

}  // namespace

MetadataRecord cluster_min_isr_record(const ControllerState& state) {
  if (!state.options.replicates_by_default) {
    return {min_isr_record(cluster_resource(), state.options.default_min_insync_replicas,
                           ConfigOrigin::kUnknown),
            0};
  }
  return {min_isr_record(cluster_resource(), min_isr_of_properties(state), ConfigOrigin::kDerived),
          0};
}

std::optional<wire::ConfigRecord> new_topic_min_isr(const ControllerState& state,
                                                    const std::string& topic, size_t replicas) {
  if (replicas < kDefaultReplicas || !may_derive(state) || has_brokers_min_isr(state))
    return std::nullopt;
  return min_isr_record({ConfigResourceType::kTopic, topic}, kDerivedMinIsr,
                        ConfigOrigin::kDerived);
}

std::vector<MetadataRecord> default_min_isr_changes(const ControllerState& state,
                                                    std::span<const MetadataRecord> records) {
  const MinIsrCauses causes = causes_in(records);
  if (!causes.any()) return {};
  const ControllerState after = state.after(records);
  std::vector<MetadataRecord> changes = MinIsrDerivation(state, after).records_for(causes);
  add_min_isr_changes(after, changes);
  return changes;
}

}  // namespace cluster::controller
