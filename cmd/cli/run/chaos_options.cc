#include "cmd/cli/run/chaos_options.h"

#include <algorithm>
#include <utility>

#include <CLI/CLI.hpp>
#include <fmt/core.h>

#include "cmd/broker/testing/chaos/schedule.h"
#include "cmd/cli/terminal/escape.h"
#include "cmd/cli/value_rules.h"
#include "cmd/client/errors.h"
#include "cmd/platform/os/system_random.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace cli {
namespace {

constexpr const char* kChaosGroup = "Chaos";
constexpr int kChaosRoundsMax = 100'000;
constexpr int64_t kChaosSeedMax = 1'000'000'000'000;

// It is short enough to be typed, and the first of a cycle of the schedule.
uint64_t random_chaos_seed() {
  constexpr uint64_t kCycles = 20'000;
  return os::SystemRandom().below(kCycles) * api::chaos::Schedule::kSeedsPerCycle + 1;
}

wire::Result<std::set<api::chaos::EventKind>> event_kinds_of(const CLI::Option& option) {
  std::set<api::chaos::EventKind> kinds;
  std::vector<std::string> all_names;
  for (const api::chaos::EventKindRow& row : api::chaos::kEventKinds) {
    all_names.emplace_back(row.name);
    if (option.count() == 0) kinds.insert(row.kind);
  }
  for (const std::string& list : option.results()) {
    for (const std::string& name : wire::split(list, ',')) {
      const auto kind = api::chaos::find_event_kind(wire::trim(name));
      if (!kind) {
        return client::wrong(fmt::format("--chaos-events has no kind \"{}\". It takes some of {}",
                                         wire::log::printable(name), wire::join(all_names, ",")));
      }
      kinds.insert(*kind);
    }
  }
  return kinds;
}

std::vector<std::string> spared_clients_of(const CLI::Option& option) {
  std::vector<std::string> patterns;
  for (const std::string& list : option.results()) {
    for (const std::string& pattern : wire::split(list, ','))
      patterns.emplace_back(wire::trim(pattern));
  }
  return patterns;
}

// CLI11 lets any flag have a value.
wire::Status check_chaos_flags(const CLI::App& command) {
  for (const CLI::Option* option : command.get_options()) {
    if (option->get_group() != kChaosGroup || option->get_expected_max() != 0) continue;
    for (const std::string& value : option->results()) {
      if (value == "true") continue;
      return client::wrong(
          fmt::format("{} takes no value, but has \"{}\". Give it alone, or leave it out. For "
                      "several rounds, give --chaos-rounds N",
                      option->get_name(), wire::log::printable(value)));
    }
  }
  return {};
}

// Each name of a flag stands for a value, as --no-require-clients does for "false".
std::string flag_word(const CLI::Option& flag, const std::string& value) {
  for (const std::string& name : flag.get_lnames()) {
    if (flag.get_flag_value(name, "") == value) return "--" + name;
  }
  return fmt::format("{}={}", flag.get_name(), shell_word(value));
}

std::vector<std::string> options_beside_chaos(const CLI::App& command) {
  std::vector<std::string> words;
  for (const CLI::Option* option : command.get_options()) {
    const std::string name = option->get_name();
    const bool chooses_events = option->get_group() == kChaosGroup && name != "--chaos-spare";
    if (chooses_events || !option->nonpositional()) continue;
    const bool is_flag = option->get_expected_max() == 0;
    for (const std::string& value : option->results()) {
      if (is_flag) {
        words.push_back(flag_word(*option, value));
      } else {
        words.insert(words.end(), {name, shell_word(value)});
      }
    }
  }
  return words;
}

}  // namespace

void add_chaos_options(CLI::App& command) {
  command.add_flag("--chaos")
      ->description(
          "Strike the clients with what a production cluster does, such as lost acknowledgements "
          "and rebalances. The other options of this group imply it")
      ->group(kChaosGroup);
  command.add_option("--chaos-rounds")
      ->description("Run the command up to N times with other events, until a round fails")
      ->type_name("N")
      ->check(number_from(1, kChaosRoundsMax))
      ->group(kChaosGroup);
  command.add_option("--chaos-seed")
      ->description("The schedule of the first round; a random one by default")
      ->type_name("N")
      ->check(number_from(int64_t{1}, kChaosSeedMax))
      ->group(kChaosGroup);
  command.add_option("--chaos-events")
      ->description("Only these kinds of event, such as lost-ack,rebalance")
      ->type_name("KIND,...")
      ->take_all()
      ->group(kChaosGroup);
  command.add_option("--chaos-spare")
      ->description("Aim no event at these clients, such as a test's own; * matches any text")
      ->type_name("CLIENT_ID,...")
      ->take_all()
      ->group(kChaosGroup);
  command.add_flag("--no-chaos-explain")
      ->description("Do not repeat a failed round to find the kinds of event that it needs")
      ->group(kChaosGroup);
}

wire::Result<std::optional<ChaosOptions>> chaos_options_of(const CLI::App& command) {
  const auto is_chaos = [](const CLI::Option* option) {
    return option->get_group() == kChaosGroup && option->count() > 0;
  };
  if (std::ranges::none_of(command.get_options(), is_chaos)) return std::optional<ChaosOptions>();
  if (const wire::Status checked = check_chaos_flags(command); !checked.ok())
    return checked.error();
  auto kinds = event_kinds_of(*command.get_option("--chaos-events"));
  if (!kinds.ok()) return kinds.error();
  const CLI::Option& seed = *command.get_option("--chaos-seed");
  const CLI::Option& rounds = *command.get_option("--chaos-rounds");
  return std::optional(ChaosOptions{
      .first_plan = {.seed = seed.count() > 0 ? seed.as<uint64_t>() : random_chaos_seed(),
                     .kinds = *std::move(kinds),
                     .spared = spared_clients_of(*command.get_option("--chaos-spare"))},
      .rounds = rounds.count() > 0 ? rounds.as<int>() : 1,
      .explains = command.count("--no-chaos-explain") == 0,
      .other_options = options_beside_chaos(command)});
}

}  // namespace cli
