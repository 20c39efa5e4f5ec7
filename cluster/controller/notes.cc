#include "cluster/controller/notes.h"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "cluster/controller/features.h"
#include "cluster/metadata/entry_records.h"
#include "cluster/metadata/notes.h"
#include "wire/base/log.h"
#include "wire/base/number.h"

namespace cluster::controller {
namespace {

constexpr size_t kSchemaContextsMax = 10'000;
constexpr size_t kSchemaContextBytesMax = 4'096;

// Eligible leader replicas would delete these configs.
bool has_min_isr_of_one_broker(const ControllerState& state) {
  for (const auto& [resource, configs] : state.image->configs().all()) {
    if (resource.type == metadata::ConfigResourceType::kBroker && !resource.name.empty() &&
        configs->contains("min.insync.replicas")) {
      return true;
    }
  }
  return false;
}

}  // namespace

metadata::MetadataRecord note_record(std::string_view note, const std::string& key,
                                     std::optional<int32_t> value) {
  const metadata::ConfigResource resource{metadata::ConfigResourceType::kBroker, std::string(note)};
  const auto text = value ? std::optional(std::to_string(*value)) : std::nullopt;
  return {metadata::config_record(resource, key, text), 0};
}

ApiError raise_schema_ids(const ControllerState& state, const std::vector<ConfigChange>& changes,
                          std::vector<metadata::MetadataRecord>& records) {
  const metadata::ConfigMap& kept =
      state.image->configs().find(metadata::note_resource(metadata::kSchemaIdsNote));
  size_t contexts = kept.size();
  std::vector<metadata::MetadataRecord> raised;
  for (const ConfigChange& change : changes) {
    const auto id = wire::parse_number<int32_t>(change.value.value_or(""));
    if (change.operation != ConfigOperation::kSet || !id || !change.name.starts_with('.')) {
      return {wire::ErrorCode::kInvalidRequest,
              fmt::format("The resource {} takes only a schema id for a context, as in .shop=7",
                          metadata::kSchemaIdsNote)};
    }
    const auto known = kept.find(change.name);
    if (known == kept.end() &&
        (++contexts > kSchemaContextsMax || change.name.size() > kSchemaContextBytesMax)) {
      return {wire::ErrorCode::kPolicyViolation,
              fmt::format("The cluster keeps the schema ids of at most {} contexts, whose names "
                          "have at most {} bytes.",
                          kSchemaContextsMax, kSchemaContextBytesMax)};
    }
    if (known == kept.end() || wire::parse_number<int32_t>(known->second) < id)
      raised.push_back(note_record(metadata::kSchemaIdsNote, change.name, id));
  }
  records.insert(records.end(), raised.begin(), raised.end());
  return {};
}

std::vector<metadata::MetadataRecord> restored_features(const ControllerState& state) {
  if (state.options.emulates_release) return {};
  std::vector<metadata::MetadataRecord> records;
  for (const auto& [feature, level] :
       state.image->configs().find(metadata::note_resource(metadata::kFeaturesLeftOffNote))) {
    if (feature == metadata::kElrVersionFeature && has_min_isr_of_one_broker(state)) {
      wire::log::warn(
          "{} stays off, because a broker has its own dynamic min.insync.replicas. Delete that "
          "config, and restart the controller",
          feature);
      continue;
    }
    wire::UpdateFeaturesRequest request;
    auto& update = request.feature_updates.emplace_back();
    update.feature = feature;
    update.max_version_level =
        std::max(wire::parse_number<int16_t>(level).value_or(0), state.features().level(feature));
    const FeaturesDecision decision = update_features(state, {}, request);
    if (decision.response.error_code != wire::ErrorCode::kNone)
      wire::log::warn("{} stays off: {}", feature, decision.response.error_message.value_or(""));
    records.insert(records.end(), decision.records.begin(), decision.records.end());
  }
  return records;
}

}  // namespace cluster::controller
