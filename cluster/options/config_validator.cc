#include "cluster/options/config_validator.h"

#include <utility>

#include <fmt/core.h>
#include <re2/re2.h>

#include "cluster/config/config_layers.h"
#include "cluster/config/config_text.h"
#include "cluster/config/release_configs.h"
#include "cluster/config/release_values.h"
#include "cluster/config/releases.h"
#include "cluster/config/validation/value_rules.h"
#include "cluster/metadata/tiered_topics.h"
#include "cluster/metadata/topic_name.h"
#include "wire/base/log.h"
#include "wire/base/number.h"
#include "wire/base/text.h"

namespace cluster::options {
namespace {

using config::ConfigDef;
using config::find_config;
using config::invalid_config;
using config::invalid_request;
using config::parse_value;
using config::Scope;
using config::Source;
using config::to_long;
using controller::ConfigLayers;
using controller::EffectiveConfig;
using metadata::ConfigMap;
using metadata::ConfigResource;
using metadata::ConfigResourceType;
using wire::Error;
using wire::ErrorCode;
using wire::Result;
using wire::Status;

constexpr int64_t kLeastPushIntervalMs = 100;

std::optional<Scope> scope_of(ConfigResourceType type) {
  switch (type) {
    case ConfigResourceType::kTopic:
      return Scope::kTopic;
    case ConfigResourceType::kBroker:
      return Scope::kBroker;
    case ConfigResourceType::kGroup:
      return Scope::kGroup;
    case ConfigResourceType::kClientMetrics:
      return Scope::kClientMetrics;
    default:
      return std::nullopt;
  }
}

Status check_values(Scope scope, const ConfigMap& configs, std::string_view unknown,
                    ErrorCode unknown_code) {
  for (const auto& [name, value] : configs) {
    const ConfigDef* row = find_config(scope, name);
    if (row == nullptr) return Error{unknown_code, fmt::format("{}{}", unknown, name)};
    Result<std::string> parsed = parse_value(*row, value);
    if (!parsed.ok()) return parsed.error();
  }
  return {};
}

Status check_topic_values(const config::Release* release, const ConfigMap& configs,
                          const ConfigMap& existing) {
  for (const auto& [name, value] : configs) {
    // What a topic got from another release does not hold up other changes.
    const auto stored = existing.find(name);
    const bool is_kept = stored != existing.end() && stored->second == value;
    const ConfigDef* const row = is_kept ? config::find_stored_topic_config(name)
                                         : config::find_topic_config_in(release, name);
    if (row == nullptr) return invalid_config("Unknown topic config name: " + name);
    const auto parsed = is_kept ? config::parse_stored_value(*row, value)
                                : config::parse_value_in(release, *row, value);
    if (!parsed.ok()) return parsed.error();
    const bool is_emulated = name == config::kMessageFormat && is_before(release, "3.0");
    if (!is_kept && !is_emulated && row->effect != config::Effect::kYes &&
        find_config(Scope::kTopic, name) == nullptr)
      wire::log::warn("the topic config {} has no effect. {}", name, row->documentation);
  }
  return {};
}

Status check_broker_name(std::string_view name) {
  if (name.empty()) return {};
  const auto id = wire::parse_number<int32_t>(name);
  if (!id) {
    return invalid_request("Unable to parse broker name as a base 10 number.");
  }
  if (*id < 0) return invalid_request("Invalid negative broker ID.");
  return {};
}

// What of a client a subscription may ask for (KIP-714).
bool is_match_parameter(std::string_view name) {
  for (const std::string_view known :
       {"client_instance_id", "client_id", "client_software_name", "client_software_version",
        "client_source_address", "client_source_port"}) {
    if (name == known) return true;
  }
  return false;
}

// name=pattern pairs.
Status check_match(std::string_view text) {
  const Result<std::string> list = parse_value(*find_config(Scope::kClientMetrics, "match"), text);
  if (!list.ok()) return list.error();
  for (const std::string& pair : config::split_list(*list)) {
    const size_t equals = pair.find('=');
    const std::string_view name = wire::trim(std::string_view(pair).substr(0, equals), " ");
    const std::string_view pattern =
        equals == std::string::npos ? ""
                                    : wire::trim(std::string_view(pair).substr(equals + 1), " ");
    const bool fine = is_match_parameter(name) && !pattern.empty() &&
                      pattern.find('=') == std::string_view::npos &&
                      re2::RE2(std::string(pattern), re2::RE2::Quiet).ok();
    if (!fine) return invalid_config(fmt::format("Illegal client matching pattern: {}", pair));
  }
  return {};
}

Status check_client_metrics(const ConfigResource& resource, const ConfigMap& configs) {
  if (resource.name.empty()) {
    return invalid_request("Subscription name can't be empty");
  }
  Status values =
      check_values(Scope::kClientMetrics, configs,
                   "Unknown client metrics configuration: ", ErrorCode::kInvalidRequest);
  if (!values.ok()) return values;
  if (const auto interval = configs.find("interval.ms"); interval != configs.end()) {
    const int64_t value =
        to_long(*parse_value(*find_config(Scope::kClientMetrics, "interval.ms"), interval->second));
    if (value < kLeastPushIntervalMs || value > config::kHourMs) {
      return invalid_request(fmt::format(
          "Invalid value {} for interval.ms, interval must be between 100 and 3600000 (1 hour)",
          value));
    }
  }
  const auto match = configs.find("match");
  return match == configs.end() ? Status() : check_match(match->second);
}

// A broker's value in the unit of the topic property.
std::string converted(std::string_view synonym, const std::string& value) {
  int64_t unit = 1;
  if (synonym.ends_with(".hours")) unit = config::kHourMs;
  if (synonym.ends_with(".minutes")) unit = config::kMinuteMs;
  if (unit == 1) return value;
  const Result<std::string> number = parse_value(*find_config(Scope::kBroker, synonym), value);
  return number.ok() ? std::to_string(to_long(*number) * unit) : value;
}

// REQUIRES: each value has its type.
Status check_streams_configs(const ConfigMap& configs) {
  if (const auto tags = configs.find("streams.rack.aware.assignment.tags"); tags != configs.end()) {
    // Parsing drops duplicates.
    const auto once =
        config::parse_value(*config::find_config(Scope::kGroup, tags->first), tags->second);
    if (config::split_list(*once).size() < config::split_list(wire::java_trim(tags->second)).size())
      return invalid_config(tags->first + " must not contain duplicate tag keys.");
  }
  const auto assignor = configs.find("streams.assignor.name");
  if (assignor == configs.end() || wire::java_trim(assignor->second) == "sticky") return {};
  return invalid_config(
      fmt::format("{} '{}' is not a registered task assignor. Registered assignors are: [sticky].",
                  assignor->first, wire::java_trim(assignor->second)));
}

// In a mixed cluster, Apache Kafka's brokers rely on the controller for this rule (KIP-950).
Status check_remote_records_stay(const ConfigMap& configs, const ConfigMap& existing) {
  if (!metadata::is_tiered(existing) || metadata::is_tiered(configs) ||
      metadata::is_set_to_true(configs, "remote.log.delete.on.disable"))
    return {};
  return invalid_config(
      "Without remote.storage.enable=true the topic loses its records in tiered storage. To delete "
      "them, also set remote.log.delete.on.disable=true.");
}

}  // namespace

Status TableConfigValidator::validate(const ConfigResource& resource, const ConfigMap& configs,
                                      const ConfigMap& existing) const {
  switch (resource.type) {
    case ConfigResourceType::kTopic:
      if (resource.name.empty()) {
        return invalid_request("Default topic resources are not allowed.");
      }
      if (auto problem = metadata::invalid_topic_name(resource.name)) {
        return Error{ErrorCode::kInvalidTopicException, *std::move(problem)};
      }
      if (Status kept = check_remote_records_stay(configs, existing); !kept.ok()) return kept;
      if (Status values = check_topic_values(config_.release(), configs, existing); !values.ok())
        return values;
      return validate_topic(configs);
    case ConfigResourceType::kBroker:
      return check_broker_name(resource.name);
    case ConfigResourceType::kClientMetrics:
      return check_client_metrics(resource, configs);
    case ConfigResourceType::kGroup:
      if (resource.name.empty()) {
        return invalid_request("Default group resources are not allowed.");
      }
      return validate_group(configs);
    default:
      return invalid_request(
          fmt::format("Unknown resource type {}", static_cast<int>(resource.type)));
  }
}

Status TableConfigValidator::validate_group(const ConfigMap& configs) const {
  Status values = check_values(Scope::kGroup, configs,
                               "Unknown group config name: ", ErrorCode::kInvalidConfig);
  if (!values.ok()) return values;
  const ConfigMap nothing;
  if (auto broken = config::broken_group_rule(configs, {config_, nothing, nothing})) {
    return invalid_config(*std::move(broken));
  }
  return check_streams_configs(configs);
}

// REQUIRES: each value has its type.
Status TableConfigValidator::validate_topic(const ConfigMap& configs) const {
  const ConfigMap nothing;
  const config::Layers layers{config_, nothing, nothing};
  const auto number = [&](std::string_view name) {
    return to_long(
        *config::resolve_topic(*find_config(Scope::kTopic, name), configs, layers).value);
  };
  const int64_t least = number("min.compaction.lag.ms");
  const int64_t most = number("max.compaction.lag.ms");
  if (least > most) {
    return invalid_config(
        fmt::format("conflict topic config setting min.compaction.lag.ms ({}) > "
                    "max.compaction.lag.ms ({})",
                    least, most));
  }
  if (metadata::is_tiered(configs)) {
    return invalid_config(
        "Tiered Storage functionality is disabled in the broker. Topic cannot be configured with "
        "remote log storage.");
  }
  return {};
}

// Of the other kinds of resources Apache's controller does not know the types.
bool TableConfigValidator::is_list(ConfigResourceType type, std::string_view name) const {
  if (type != ConfigResourceType::kTopic && type != ConfigResourceType::kBroker) return false;
  const std::optional<Scope> scope = scope_of(type);
  const ConfigDef* row = scope.has_value() ? find_config(*scope, name) : nullptr;
  return row != nullptr && row->type == config::Type::kList;
}

std::optional<std::string> TableConfigValidator::default_value(ConfigResourceType type,
                                                               std::string_view name) const {
  const std::optional<Scope> scope = scope_of(type);
  const ConfigDef* row = scope.has_value() ? find_config(*scope, name) : nullptr;
  if (row == nullptr || row->default_value == config::kNull || row->required()) return std::nullopt;
  return row->default_value;
}

// KafkaConfigSchema: unlike DescribeConfigs it names the layer that the value really comes from.
std::vector<EffectiveConfig> TableConfigValidator::effective_topic_configs(
    const ConfigMap& topic, const ConfigLayers& layers) const {
  std::vector<EffectiveConfig> all;
  for (const ConfigDef* row : config::configs(Scope::kTopic)) {
    const bool is_shown =
        !row->internal && config::is_described_in(config_.release(), Scope::kTopic, row->name);
    if (!is_shown && !topic.contains(row->name)) continue;
    EffectiveConfig& effective = all.emplace_back();
    effective.name = row->name;
    effective.sensitive = row->sensitive();
    if (row->default_value != config::kNull) effective.value = row->default_value;
    if (const auto own = topic.find(row->name); own != topic.end()) {
      effective.value = own->second;
      effective.source = static_cast<int8_t>(Source::kTopic);
      continue;
    }
    const std::vector<std::string> synonyms = config::split_list(row->broker_synonyms);
    if (const config::Release* release = config_.release(); release && !synonyms.empty()) {
      const std::string_view value =
          value_in(*release, &config::Release::defaults, synonyms.front());
      if (!value.empty()) effective.value = value;
    }
    const auto take_from = [&](const ConfigMap& map, Source source) {
      for (const std::string& synonym : synonyms) {
        const auto found = map.find(synonym);
        if (found == map.end()) continue;
        effective.value = converted(synonym, found->second);
        effective.source = static_cast<int8_t>(source);
        return true;
      }
      return false;
    };
    (void)(take_from(layers.broker, Source::kBroker) ||
           take_from(layers.cluster_default, Source::kAllBrokers) ||
           take_from(config_.given(), Source::kFile));
  }
  for (const ConfigDef& row : config::removed_configs_in(config_.release(), Scope::kTopic)) {
    const config::Resolved resolved =
        config::resolve_topic(row, topic, {config_, layers.broker, layers.cluster_default});
    EffectiveConfig& effective = all.emplace_back();
    effective.name = row.name;
    effective.value = resolved.value;
    effective.source = static_cast<int8_t>(resolved.source);
  }
  return all;
}

std::string TableConfigValidator::effective_topic_config(std::string_view name,
                                                         const ConfigMap& topic,
                                                         const ConfigLayers& layers) const {
  const ConfigDef* row = find_config(Scope::kTopic, name);
  if (row == nullptr) return {};
  return config::resolve_topic(*row, topic, {config_, layers.broker, layers.cluster_default})
      .value.value_or(std::string());
}

}  // namespace cluster::options
