#include "cmd/client/missing_topic.h"

#include <algorithm>
#include <cstdint>
#include <string_view>

#include <fmt/core.h>

#include "cmd/client/client.h"
#include "wire/base/spelling.h"
#include "wire/base/text.h"

namespace client {
namespace {

// The edit distance is slow, so it is taken of few topics.
constexpr size_t kSimilarCandidatesMax = 100;
constexpr int kLettersApartMax = 4;

// Counts the letters that only one of the two has.
int letters_apart(std::string_view a, std::string_view b) {
  int16_t surplus[256] = {};
  int shared = 0;
  for (const char c : a) ++surplus[static_cast<uint8_t>(c)];
  for (const char c : b) shared += surplus[static_cast<uint8_t>(c)]-- > 0 ? 1 : 0;
  return static_cast<int>(a.size() + b.size()) - 2 * shared;
}

}  // namespace

std::vector<std::string> topic_names(Client& client) {
  std::vector<std::string> names;
  const auto metadata = client.metadata(std::nullopt);
  if (!metadata.ok()) return names;
  for (const auto& topic : metadata->topics) {
    if (!topic.is_internal) names.push_back(topic.name.value_or(""));
  }
  return names;
}

std::string similar_topic(const std::string& name, const std::vector<std::string>& topics) {
  std::vector<std::string> by_distance[kLettersApartMax + 1];
  for (const std::string& topic : topics) {
    if (topic == name) continue;
    if (wire::equals_ignore_case(topic, name)) return topic;
    const int apart = topic.starts_with(name) ? kLettersApartMax : letters_apart(topic, name);
    if (apart <= kLettersApartMax) by_distance[apart].push_back(topic);
  }
  std::vector<std::string> candidates;
  for (const auto& near : by_distance)
    candidates.insert(candidates.end(), near.begin(), near.end());
  candidates.resize(std::min(candidates.size(), kSimilarCandidatesMax));
  return wire::nearest(name, candidates).value_or("");
}

wire::Error misspelt_topic(const std::string& name, const std::string& meant) {
  return {wire::ErrorCode::kUnknownTopicOrPartition,
          fmt::format(R"(there is no topic "{}"; did you mean "{}"?)", name, meant)};
}

wire::Error absent_topic(const std::string& name) {
  return {
      wire::ErrorCode::kUnknownTopicOrPartition,
      fmt::format(R"(there is no topic "{0}": create it with `odradek topic create {0}`)", name)};
}

wire::Error missing_topic(Client& client, const std::string& name) {
  const std::string meant = similar_topic(name, topic_names(client));
  return meant.empty() ? absent_topic(name) : misspelt_topic(name, meant);
}

}  // namespace client
