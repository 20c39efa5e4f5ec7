#include "cluster/config/first_topics.h"

#include <optional>

#include <fmt/core.h>

#include "wire/base/number.h"
#include "wire/base/text.h"

namespace cluster::config {
namespace {

constexpr std::string_view kSeparators = ",;\n\r";
constexpr std::string_view kBlanks = " \t'\"";
constexpr int kTopicFields = 4;

// A number of at least one; nothing is `fallback`.
template <typename Number>
std::optional<Number> count_of(std::string_view text, Number fallback) {
  if (text.empty()) return fallback;
  const auto value = wire::parse_number<Number>(text);
  return value >= 1 ? value : std::nullopt;
}

// The comma of "t:1:1:compact,delete" belongs to the list of policies.
bool continues_policy(const FirstTopic& previous, std::string_view entry) {
  return (previous.cleanup_policy == "compact" && entry == "delete") ||
         (previous.cleanup_policy == "delete" && entry == "compact");
}

}  // namespace

wire::Result<std::vector<FirstTopic>> parse_first_topics(std::string_view text) {
  std::vector<FirstTopic> topics;
  for (std::string_view entry : wire::split_words(text, kSeparators)) {
    const bool follows_comma =
        text.substr(0, static_cast<size_t>(entry.data() - text.data())).ends_with(',');
    entry = wire::trim(entry, kBlanks);
    if (entry.empty()) continue;
    if (follows_comma && !topics.empty() && continues_policy(topics.back(), entry)) {
      topics.back().cleanup_policy.append(",").append(entry);
      continue;
    }
    std::vector<std::string> fields = wire::split(entry, ':', kTopicFields);
    fields.resize(kTopicFields);
    FirstTopic topic;
    topic.name = wire::trim(fields[0], kBlanks);
    const auto partitions = count_of(wire::trim(fields[1], kBlanks), topic.partitions);
    const auto replicas = count_of(wire::trim(fields[2], kBlanks), topic.replicas);
    topic.cleanup_policy = wire::trim(fields[3], kBlanks);
    if (topic.name.empty() || !partitions || !replicas) {
      return wire::Error{
          wire::ErrorCode::kInvalidConfig,
          fmt::format("odradek.create.topics: \"{}\" is not of the form "
                      "name[:partitions[:replicas[:cleanup.policy]]], as in tweets:3:1:compact",
                      entry)};
    }
    topic.partitions = *partitions;
    topic.replicas = *replicas;
    topics.push_back(std::move(topic));
  }
  return topics;
}

}  // namespace cluster::config
