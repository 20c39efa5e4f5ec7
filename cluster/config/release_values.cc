#include "cluster/config/release_values.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <vector>

#include "wire/base/text.h"

namespace cluster::config {
namespace {

constexpr ConfigDef kRemovedTopicRows[] = {
    {"message.downconversion.enable", Type::kBoolean, "true", any(), Update::kClusterWide,
     Effect::kNoFeature, "Records are always converted for older clients."},
    {"message.format.version", Type::kString, kNull, valid(Valid::Kind::kNotEmpty),
     Update::kClusterWide, Effect::kNoFeature,
     "Records are kept in the newest format, and converted for older clients."},
    {kTimestampDifference, Type::kLong, "9223372036854775807", at_least(0), Update::kClusterWide,
     Effect::kYes, "How far a record's time may be from the broker's when it arrives."},
};

// Lists could have empty elements until KIP-1161, mostly by a comma at their end.
std::string without_empty_elements(std::string_view list) {
  std::vector<std::string> elements = wire::split(list, ',');
  std::erase_if(elements, [](const std::string& each) { return wire::java_trim(each).empty(); });
  return wire::join(elements, ",");
}

// `limits`: MIN..MAX, where either may be missing.
wire::Result<std::string> parse_within(std::string_view limits, const ConfigDef& config,
                                       std::string_view text) {
  const std::string_view min = limits.substr(0, limits.find(".."));
  const std::string_view max = limits.substr(min.size() + 2);
  constexpr double kEndless = std::numeric_limits<double>::infinity();
  ConfigDef earlier = config;
  earlier.valid =
      between(min.empty() ? -kEndless : to_double(min), max.empty() ? kEndless : to_double(max));
  auto value = parse_value(earlier, text);
  if (!value.ok() || config.name == "segment.bytes" || config.name == "log.segment.bytes")
    return value;
  // It means the same or nearly so, as -2 and -1 do for retention.ms, and the code relies on the limits.
  const double nearest =
      std::clamp(to_double(*value), config.valid.min, config.valid.max.value_or(kEndless));
  return parse_value(config, std::to_string(static_cast<int64_t>(nearest)));
}

}  // namespace

wire::Result<std::string> parse_value_in(const Release* release, const ConfigDef& config,
                                         std::string_view text) {
  auto today = parse_value(config, text);
  if (today.ok() || release == nullptr) return today;
  if (config.type == Type::kList && config.valid.kind != Valid::Kind::kOneOf &&
      is_before(*release, "4.2")) {
    return parse_value(config, without_empty_elements(text));
  }
  if (config.name == "security.inter.broker.protocol" && is_before(*release, "3.3"))
    return parse_value(config, wire::to_upper(text));
  const std::string_view limits = value_in(*release, &Release::limits, config.name);
  return limits.empty() ? today : parse_within(limits, config, text);
}

wire::Result<std::string> parse_stored_value(const ConfigDef& config, std::string_view text) {
  for (const Release& release : releases()) {
    if (auto value = parse_value_in(&release, config, text); value.ok()) return value;
  }
  return parse_value(config, text);
}

std::span<const ConfigDef> removed_topic_configs() {
  return kRemovedTopicRows;
}

const ConfigDef* find_topic_config_in(const Release* release, std::string_view name) {
  for (const ConfigDef& row : kRemovedTopicRows) {
    if (row.name == name && release != nullptr && is_before(*release, "4.0")) return &row;
  }
  return find_config(Scope::kTopic, name);
}

}  // namespace cluster::config
