#include "cmd/cli/broker/dev_checks.h"

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include <fmt/core.h>

#include "cluster/config/broker_config.h"
#include "cluster/config/config_def.h"
#include "cluster/config/config_text.h"
#include "cluster/config/first_topics.h"
#include "cluster/config/sources/earlier_releases.h"
#include "cluster/config/validation/unsupported_values.h"
#include "cluster/metadata/topic_name.h"

namespace cli {
namespace {

using cluster::config::BrokerConfig;
using cluster::config::find_config;
using cluster::config::FirstTopic;
using cluster::config::invalid_config;

std::string lacks_brokers(int replicas, int brokers) {
  return fmt::format("{} replicas need as many brokers, and there {}", replicas,
                     brokers == 1 ? "is 1" : fmt::format("are {}", brokers));
}

// Empty if it can be created.
std::string why_no_first_topic(const FirstTopic& topic, int brokers) {
  if (auto why = cluster::metadata::invalid_topic_name(topic.name)) return *why;
  if (topic.name == cluster::metadata::kMetadataTopicName) return "the name is reserved";
  if (topic.replicas > brokers) return lacks_brokers(topic.replicas, brokers);
  if (topic.cleanup_policy.empty()) return {};
  const auto policy = cluster::config::parse_value(
      *find_config(cluster::config::Scope::kTopic, "cleanup.policy"), topic.cleanup_policy);
  return policy.ok() ? "" : policy.error().detail;
}

// Empty if it is known.
std::string why_no_property(const std::string& name) {
  using cluster::config::Scope;
  if (find_config(Scope::kBroker, name) != nullptr ||
      !cluster::config::describe_plugin_property(name).empty()) {
    return {};
  }
  if (cluster::config::is_of_another_release(name))
    return cluster::config::describe_name_of_another_release(name);
  const auto* of_topic = find_config(Scope::kTopic, name);
  if (of_topic != nullptr && !of_topic->broker_synonyms.empty()) {
    return fmt::format("{} is a topic config; the broker property for all topics is {}", name,
                       cluster::config::split_list(of_topic->broker_synonyms).front());
  }
  if (const auto nearest = cluster::config::nearest_config(Scope::kBroker, name))
    return fmt::format("Unknown property {}; did you mean {}?", name, *nearest);
  return fmt::format("Unknown property {}; `odradek config explain` describes those of a broker",
                     name);
}

}  // namespace

wire::Status check_first_topics(const cluster::config::Properties& node, int brokers) {
  const auto listed = node.find("odradek.create.topics");
  if (listed == node.end()) return {};
  const auto topics = cluster::config::parse_first_topics(listed->second);
  if (!topics.ok()) return topics.error();
  std::map<std::string, const FirstTopic*> earlier;
  for (const FirstTopic& topic : *topics) {
    std::string why = why_no_first_topic(topic, brokers);
    std::string metric_name = topic.name;
    std::replace(metric_name.begin(), metric_name.end(), '.', '_');
    const FirstTopic& other = *earlier.try_emplace(metric_name, &topic).first->second;
    if (other.name != topic.name) {
      why = fmt::format("it collides with {}, because '.' and '_' count as the same", other.name);
    } else if (other.partitions != topic.partitions || other.replicas != topic.replicas ||
               other.cleanup_policy != topic.cleanup_policy) {
      why = "it is listed twice, with different values";
    }
    if (why.empty()) continue;
    return invalid_config(
        fmt::format("topic {} of odradek.create.topics cannot be created: {}", topic.name, why));
  }
  return {};
}

wire::Status check_strictly(const cluster::config::Properties& node, int brokers) {
  for (const auto& [name, value] : node) {
    if (const std::string why = why_no_property(name); !why.empty()) return invalid_config(why);
  }
  std::vector<std::string> warnings;  // the node logs them
  const auto config = BrokerConfig::load(node, warnings);
  if (!config.ok()) return config.error();
  std::vector<const char*> factors = {"default.replication.factor"};
  // With a limit, internal topics make do with the brokers that there are.
  if (config->get_long("odradek.internal.topics.wait.ms") < 0) {
    factors.push_back("offsets.topic.replication.factor");
    factors.push_back("transaction.state.log.replication.factor");
  }
  for (const char* name : factors) {
    if (config->get_int(name) <= brokers) continue;
    return invalid_config(fmt::format("{}: {}. Lower it, or start more brokers", name,
                                      lacks_brokers(config->get_int(name), brokers)));
  }
  return check_first_topics(node, brokers);
}

}  // namespace cli
