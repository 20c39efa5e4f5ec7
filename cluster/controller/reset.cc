#include "cluster/controller/reset.h"

#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "cluster/controller/default_min_isr.h"
#include "cluster/metadata/entry_records.h"
#include "cluster/metadata/notes.h"

namespace cluster::controller {
namespace {

using metadata::ConfigResourceType;
using metadata::MetadataRecord;

void reset_configs(const ControllerState& state, bool keeps_schemas,
                   std::vector<MetadataRecord>& records) {
  for (const auto& [resource, configs] : state.image->configs().all()) {
    if (resource.type == ConfigResourceType::kTopic) continue;  // they go with their topic
    if (metadata::is_note(resource) && (keeps_schemas || resource.name != metadata::kSchemaIdsNote))
      continue;
    const bool is_default = resource.type == ConfigResourceType::kBroker && resource.name.empty();
    for (const auto& [name, value] : *configs) {
      if (is_default && name == "min.insync.replicas" && state.features().elr_enabled()) {
        // As in activation_records().
        MetadataRecord first = cluster_min_isr_record(state);
        const auto& config = std::get<wire::ConfigRecord>(first.message);
        const auto origin = static_cast<int8_t>(state.image->configs().min_isr_origin(resource));
        if (config.value != value ||
            (config.odradek_origin != 0 && config.odradek_origin != origin))
          records.push_back(std::move(first));
        continue;
      }
      records.push_back({metadata::config_record(resource, name, std::nullopt), 0});
    }
  }
}

void reset_quotas(const metadata::MetadataImage& image, std::vector<MetadataRecord>& records) {
  for (const auto& [entity, quotas] : image.client_quotas()) {
    for (const auto& [key, value] : quotas)
      records.push_back(metadata::quota_record(entity, key, std::nullopt));
  }
}

void reset_users(const ControllerState& state, std::vector<MetadataRecord>& records) {
  for (const auto& [user, credential] : state.image->scram()) {
    wire::RemoveUserScramCredentialRecord record;
    record.mechanism = user.first;
    record.name = user.second;
    records.push_back({std::move(record), 0});
  }
  for (const MetadataRecord& record : state.options.bootstrap_records) {
    if (std::holds_alternative<wire::UserScramCredentialRecord>(record.message))
      records.push_back(record);
  }
}

}  // namespace

std::vector<MetadataRecord> reset_records(const ControllerState& state,
                                          std::string_view kept_topic) {
  const metadata::MetadataImage& image = *state.image;
  std::vector<MetadataRecord> records;
  reset_users(state, records);
  for (const auto& [id, topic] : image.topics().by_id()) {
    if (topic->name == kept_topic) continue;
    wire::RemoveTopicRecord record;
    record.topic_id = id;
    records.push_back({record, 0});
  }
  reset_configs(state, /*keeps_schemas=*/!kept_topic.empty(), records);
  reset_quotas(image, records);
  for (const auto& [id, acl] : image.acls()) {
    wire::RemoveAccessControlEntryRecord record;
    record.id = id;
    records.push_back({record, 0});
  }
  for (const auto& [id, token] : image.delegation_tokens()) {
    wire::RemoveDelegationTokenRecord record;
    record.token_id = id;
    records.push_back({std::move(record), 0});
  }
  return records;
}

}  // namespace cluster::controller
