#include "cluster/metadata/configs.h"

#include <utility>

#include "cluster/metadata/delta.h"
#include "cluster/metadata/entry_records.h"
#include "cluster/metadata/formerly_eligible.h"
#include "cluster/metadata/snapshot.h"

namespace cluster::metadata {

namespace {

// The topics whose min.insync.replicas has gone from 1 to more, or back.
std::vector<wire::Uuid> topics_with_other_protection(const ConfigsImage& before,
                                                     const MetadataImage& after,
                                                     const ConfigResource& changed) {
  std::vector<wire::Uuid> ids;
  const auto consider = [&](const TopicPtr& topic) {
    if (topic != nullptr && (recorded_min_isr(before, topic->name) < 2) !=
                                (recorded_min_isr(after.configs(), topic->name) < 2))
      ids.push_back(topic->id);
  };
  if (changed.type == ConfigResourceType::kTopic) {
    consider(after.topics().find(changed.name));
  } else {
    for (const auto& [id, topic] : after.topics().by_id()) consider(topic);
  }
  return ids;
}

// `before` is the image without the record.  Only a new cluster stores its first value with eligible
// leader replicas already on, so any other record of the log that has no origin is a client's.
ConfigOrigin origin_of(const wire::ConfigRecord& record, const ConfigResource& resource,
                       bool is_of_snapshot, const MetadataImage& before) {
  if (!record.value) return ConfigOrigin::kUnknown;
  const auto origin = static_cast<ConfigOrigin>(record.odradek_origin);
  if (origin != ConfigOrigin::kUnknown || is_of_snapshot ||
      resource != ConfigResource{ConfigResourceType::kBroker, ""})
    return origin;
  const bool is_first = before.features().elr_enabled() &&
                        !before.configs().cluster_default().contains(kMinIsrConfig);
  return is_first ? ConfigOrigin::kUnknown : ConfigOrigin::kClient;
}

}  // namespace

const ConfigMap& ConfigsImage::find(const ConfigResource& resource) const {
  static const ConfigMap nothing;
  const std::shared_ptr<const ConfigMap>* found = resources_.find(resource);
  return found == nullptr ? nothing : **found;
}

const ConfigMap& ConfigsImage::topic(std::string_view name) const {
  return find({ConfigResourceType::kTopic, std::string(name)});
}

const ConfigMap& ConfigsImage::broker(wire::NodeId id) const {
  return find({ConfigResourceType::kBroker, std::to_string(id)});
}

const ConfigMap& ConfigsImage::cluster_default() const {
  return find({ConfigResourceType::kBroker, ""});
}

ConfigMap ConfigsImage::set_by_clients(const ConfigResource& resource) const {
  ConfigMap configs = find(resource);
  if (resource.type == ConfigResourceType::kTopic &&
      min_isr_origin(resource) == ConfigOrigin::kDerived)
    configs.erase(std::string(kMinIsrConfig));
  return configs;
}

ConfigOrigin ConfigsImage::min_isr_origin(const ConfigResource& resource) const {
  const ConfigOrigin* const found = min_isr_origins_.find(resource);
  return found == nullptr ? ConfigOrigin::kUnknown : *found;
}

bool ConfigsImage::has_derived_topic_configs() const {
  const bool has_cluster =
      min_isr_origin({ConfigResourceType::kBroker, ""}) != ConfigOrigin::kUnknown;
  return min_isr_origins_.size() > (has_cluster ? 1U : 0U);
}

void ConfigsImage::set_min_isr_origin(const ConfigResource& resource, ConfigOrigin origin) {
  if (origin == ConfigOrigin::kUnknown) {
    min_isr_origins_.erase(resource);
  } else {
    min_isr_origins_.insert_or_assign(resource, origin);
  }
}

void ConfigsImage::put(ConfigResource resource, ConfigMap configs) {
  if (configs.empty()) {
    resources_.erase(resource);
    min_isr_origins_.erase(resource);
  } else {
    resources_.insert_or_assign(std::move(resource),
                                std::make_shared<const ConfigMap>(std::move(configs)));
  }
}

bool ConfigsImage::operator==(const ConfigsImage& other) const {
  if (resources_.size() != other.resources_.size()) return false;
  for (const auto& [resource, configs] : resources_) {
    if (other.find(resource) != *configs) return false;
    if (other.min_isr_origin(resource) != min_isr_origin(resource)) return false;
  }
  return true;
}

wire::Status MetadataDelta::apply(const wire::ConfigRecord& record, wire::Offset offset) {
  ConfigResource resource{static_cast<ConfigResourceType>(record.resource_type),
                          record.resource_name};
  ConfigMap configs = next_->configs_.find(resource);
  if (record.value) {
    configs[record.name] = *record.value;
  } else {
    configs.erase(record.name);
  }
  changes_.configs.insert(resource);
  if (record.name == kMinIsrConfig)
    next_->configs_.set_min_isr_origin(resource, origin_of(record, resource, offset < 0, *next_));
  // The record of a snapshot is no change.
  const bool changes_min_isr = offset >= 0 && record.name == kMinIsrConfig;
  const ConfigsImage before = changes_min_isr ? next_->configs_ : ConfigsImage();
  next_->configs_.put(resource, std::move(configs));
  if (!changes_min_isr) return {};
  // A leader commits alone under a minimum of 1.  Without eligible leader replicas, an earlier one may have.
  const auto is_outdated = [this](const PartitionImage& partition, wire::NodeId) {
    return partition.has_leader() || !next_->features().elr_enabled();
  };
  for (const wire::Uuid& id : topics_with_other_protection(before, *next_, resource))
    forget_formerly_eligible(*touch(id), is_outdated);
  return {};
}

void MetadataDelta::erase_configs(const ConfigResource& resource) {
  if (next_->configs_.find(resource).empty()) return;
  next_->configs_.put(resource, {});
  changes_.configs.insert(resource);
}

wire::ConfigRecord config_record(const ConfigResource& resource, std::string_view name,
                                 std::optional<std::string> value) {
  wire::ConfigRecord record;
  record.resource_type = static_cast<int8_t>(resource.type);
  record.resource_name = resource.name;
  record.name = name;
  record.value = std::move(value);
  return record;
}

void write_configs(const MetadataImage& image, std::vector<MetadataRecord>& records) {
  for (const auto& [resource, configs] : image.configs().all()) {
    for (const auto& [name, value] : *configs) {
      wire::ConfigRecord record = config_record(resource, name, value);
      if (name == kMinIsrConfig)
        record.odradek_origin = static_cast<int8_t>(image.configs().min_isr_origin(resource));
      records.push_back({std::move(record), 0});
    }
  }
}

}  // namespace cluster::metadata
