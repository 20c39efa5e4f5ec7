#include "sim/cluster/scenario.h"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <optional>
#include <sstream>
#include <string_view>
#include <type_traits>

#include "sim/cluster/operations/kinds.h"
#include "wire/base/number.h"

namespace sim {
namespace {

struct ScriptedSetting {
  std::string_view name;
  int64_t least;
  int64_t most;
  void (*set)(SimSettings& settings, int64_t value);
};

template <auto Member>
void set_member(SimSettings& settings, int64_t value) {
  settings.*Member = static_cast<std::remove_reference_t<decltype(settings.*Member)>>(value);
}

constexpr ScriptedSetting kScriptedSettings[] = {
    {"controllers", 1, 5, set_member<&SimSettings::controllers>},
    {"brokers", 1, 5, set_member<&SimSettings::brokers>},
    {"combined", 0, 1, set_member<&SimSettings::combined>},
    {"calm", 0, 1, set_member<&SimSettings::one_by_one>},
    {"syncs", 0, 1, set_member<&SimSettings::syncs>},
    {"replicas", 1, 3, set_member<&SimSettings::replicas_max>},
    {"min-insync-replicas", 1, 3, set_member<&SimSettings::min_insync_replicas>},
    {"log-directories", 1, 3, set_member<&SimSettings::log_directories>},
    {"shares-metadata-directory", 0, 1, set_member<&SimSettings::shares_metadata_directory>},
    {"power-cut-percent", 0, 100, set_member<&SimSettings::power_cut_percent>},
    {"segment-bytes", 1'500, 1'000'000, set_member<&SimSettings::segment_bytes>},
    {"delete-retention-ms", 100, 86'400'000, set_member<&SimSettings::delete_retention_ms>},
    {"descriptors", 32, 1'000'000, set_member<&SimSettings::descriptors>},
    {"scrub", 0, 1, set_member<&SimSettings::scrubs>},
    {"damaged-replicas", 1, 2, set_member<&SimSettings::damaged_replicas>},
    {"consumer-group", 0, 1, set_member<&SimSettings::has_consumer_group>},
    {"share-group", 0, 1, set_member<&SimSettings::has_share_group>},
    {"streams-group", 0, 1, set_member<&SimSettings::has_streams_group>},
};

constexpr std::string_view kScriptedTopics[] = {kLastingTopic,       kIdleTopic,     kStreamTopic,
                                                kCompactedTopic,     kWindowedTopic, "passing-0",
                                                "__consumer_offsets"};

std::optional<int64_t> number_between(const std::string& word, int64_t least, int64_t most) {
  const auto value = wire::parse_number<int64_t>(word);
  return value && *value >= least && *value <= most ? value : std::nullopt;
}

void set_favourite(SimSettings& settings, const std::string& topic) {
  settings.favourite_topic = topic;
  settings.compacts_internal_topics = is_internal(topic);
  if (is_internal(topic) || topic == kLastingTopic || topic.starts_with(kPassingPrefix)) return;
  if (std::ranges::count(settings.topics, topic) == 0) settings.topics.push_back(topic);
}

}  // namespace

wire::Result<Scenario> Scenario::read(const std::string& path) {
  constexpr auto kInvalid = wire::ErrorCode::kInvalidConfig;
  std::ifstream file(path);
  Scenario scenario;
  std::string line;
  for (int number = 1; std::getline(file, line); ++number) {
    std::istringstream text(line.substr(0, line.find('#')));
    const std::vector<std::string> words(std::istream_iterator<std::string>(text), {});
    // prove.py reads the lines that begin with "finds".
    if (words.empty() || words[0] == "finds") continue;
    const std::string problem =
        words[0] == "set" ? scenario.add_setting(words) : scenario.add_operation(words);
    if (!problem.empty())
      return wire::Error{kInvalid, fmt::format("{}:{}: {}", path, number, problem)};
  }
  if (!file.eof()) return wire::Error{kInvalid, "cannot read " + path};
  return scenario;
}

std::string Scenario::add_setting(const std::vector<std::string>& words) {
  if (words.size() != 3) return "expected: set NAME VALUE";
  if (words[1] == "topic") {
    if (std::ranges::count(kScriptedTopics, words[2]) == 0) return "unknown topic " + words[2];
    changes_.emplace_back(
        [topic = words[2]](SimSettings& settings) { set_favourite(settings, topic); });
    return {};
  }
  const auto* const known = std::ranges::find(kScriptedSettings, words[1], &ScriptedSetting::name);
  if (known == std::end(kScriptedSettings)) return "unknown setting " + words[1];
  const auto value = number_between(words[2], known->least, known->most);
  if (!value) return fmt::format("{} must be {} to {}", words[1], known->least, known->most);
  changes_.emplace_back([known, value](SimSettings& settings) { known->set(settings, *value); });
  return {};
}

std::string Scenario::add_operation(const std::vector<std::string>& words) {
  const auto kinds = operation_kinds();
  const auto kind = std::ranges::find(kinds, words[0], &OperationKind::name);
  if (kind == kinds.end()) return "unknown operation " + words[0];
  if (operations_.contains(words[0])) return words[0] + " has a line already";
  Times& times = operations_[words[0]];
  if (words.size() == 1) return {};
  if (kind->has_own_timing || kind->use == OperationKind::Use::kCalmStep)
    return words[0] + " chooses its own moments; give it no times";
  const bool repeats = words[1] == "every" && words.size() == 3;
  if (!repeats && (words[1] != "at" || words.size() < 3))
    return "expected: OPERATION [at MS... | every MS]";
  for (size_t i = 2; i < words.size(); ++i) {
    const auto time_ms = number_between(words[i], 1, kFaultPhaseMs - 1);
    if (!time_ms) return fmt::format("a time must be 1 to {} ms", kFaultPhaseMs - 1);
    times.push_back(*time_ms);
  }
  while (repeats && times.back() + times.front() < kFaultPhaseMs)
    times.push_back(times.back() + times.front());
  return {};
}

void Scenario::apply(SimSettings& settings) const {
  for (const auto& change : changes_) change(settings);
  // What the seed has drawn must fit what the script has set.
  settings.min_insync_replicas = std::min(settings.min_insync_replicas, settings.replicas_max);
  if (!settings.syncs) settings.power_cut_percent = 0;
}

const Scenario::Times* Scenario::times_of(const std::string& operation) const {
  const auto found = operations_.find(operation);
  return found == operations_.end() ? nullptr : &found->second;
}

}  // namespace sim
