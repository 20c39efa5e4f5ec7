#include "cmd/cli/admin/cluster_changes.h"

#include <algorithm>
#include <cstdio>
#include <functional>

#include <CLI/CLI.hpp>
#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include "cmd/cli/admin/accept_replica.h"
#include "cmd/cli/admin/move_throttle.h"
#include "cmd/cli/admin/move_wait.h"
#include "cmd/cli/admin/unclean_election.h"
#include "cmd/cli/commands.h"
#include "cmd/cli/terminal/output.h"
#include "cmd/cli/terminal/warnings.h"
#include "cmd/cli/value_rules.h"
#include "cmd/cli/verbs.h"
#include "cmd/client/admin/active_controller.h"
#include "cmd/client/admin/move_plan.h"
#include "cmd/client/wait.h"
#include "wire/base/text.h"

namespace cli {
namespace {

using wire::NodeId;

// Topics that are created during a drain may get replicas on its broker, so it looks again.
constexpr int kDrainRoundsMax = 10;

struct ChangeOptions {
  Surface surface;
  std::vector<std::string> topics;
  std::vector<NodeId> brokers;
  size_t replicas = 0;
  int64_t throttle = 0;  // bytes a second
  bool unthrottle = false;
  bool unclean = false;
  bool cancel = false;
  bool no_wait = false;
};

// Prints the failures, and returns whether there was none.  Adds the successes to `done`.
bool all_ok(const std::map<client::TopicPartition, client::Outcome>& outcomes,
            wire::ErrorCode tolerated, std::set<client::TopicPartition>& done) {
  bool ok = true;
  for (const auto& [partition, outcome] : outcomes) {
    if (outcome.ok()) done.insert(partition);
    if (outcome.ok() || outcome.code == tolerated) continue;
    fail(wire::Error{outcome.code,
                     outcome.name + ": " + client::describe(outcome.code, outcome.message)});
    ok = false;
  }
  return ok;
}

// "3 partitions `what`", or their names under `key`.
void print_changed(const ChangeOptions& options, const std::set<client::TopicPartition>& partitions,
                   const char* key, const char* what) {
  if (!options.surface.json()) {
    std::printf("%zu partitions %s\n", partitions.size(), what);
    return;
  }
  nlohmann::ordered_json names = nlohmann::ordered_json::array();
  for (const client::TopicPartition& name : partitions)
    names.push_back({{"topic", name.topic}, {"partition", name.partition}});
  print_json({{key, std::move(names)}});
}

// Every change needs the controller, and the named topics.
wire::Result<std::vector<client::TopicDescription>> prepare_change(client::Client& client,
                                                                   const ChangeOptions& options) {
  if (const auto controller = wait_for_controller(client); !controller.ok())
    return controller.error();
  return find_topics(client, options.topics);
}

wire::Result<client::Survey> survey_everything(client::Client& client) {
  auto survey = survey_cluster(client, client::MovesUnderWay::kListed);
  if (!survey.ok()) return survey;
  const auto probe = connect_probe(client);
  if (!probe.ok()) return probe.error();
  if (const auto listed = survey_log_dirs(**probe, *survey); !listed.ok()) return listed.error();
  return survey;
}

std::string hidden_names(const client::Survey& survey) {
  return wire::join(std::vector(survey.hidden_topics.begin(), survey.hidden_topics.end()), ", ");
}

int elect(client::Client& client, const ChangeOptions& options) {
  auto topics = prepare_change(client, options);
  if (!topics.ok()) return fail(topics.error());
  std::string hidden;
  // The controller would elect the replicas of hidden topics without a look at their logs.
  if (options.unclean && options.topics.empty()) {
    auto survey = survey_everything(client);
    if (!survey.ok()) return fail(survey.error());
    hidden = hidden_names(*survey);
    topics = std::move(survey->topics);
  }
  std::optional<std::set<client::TopicPartition>> partitions;
  if (options.unclean || !options.topics.empty()) partitions.emplace();
  for (const client::TopicDescription& topic : *topics) {
    for (const client::PartitionState& partition : topic.partitions)
      partitions->insert({topic.name, partition.index});
  }
  auto outcomes = options.unclean
                      ? elect_newest_logs(client, partitions)
                      : client::elect_leaders(client, client::ElectionType::kPreferred, partitions);
  if (!outcomes.ok()) return fail(outcomes.error());
  const wire::Status completed =
      options.unclean ? complete_unclean_election(client, *outcomes) : wire::Status();
  std::set<client::TopicPartition> elected;
  const bool ok = all_ok(*outcomes, wire::ErrorCode::kElectionNotNeeded, elected);
  print_changed(options, elected, "elected", "have a new leader");
  if (!completed.ok()) return fail(completed.error());
  if (hidden.empty()) return ok ? kDone : kFailed;
  return fail("ACLs hide these topics, so they have had no election: " + hidden +
              ". That needs the operation Describe on them");
}

// Makes the plan, and waits for the brokers that it needs as long as --wait says.
wire::Result<client::MovePlan> make_plan(
    client::Client& client, client::Survey& survey,
    const std::function<wire::Result<client::MovePlan>()>& plan_of_survey) {
  for (client::Wait wait(terminal_caller(), client.options().wait_ms);;) {
    auto surveyed = survey_everything(client);
    if (!surveyed.ok()) return surveyed.error();
    survey = *std::move(surveyed);
    auto plan = plan_of_survey();
    if (plan.ok() || plan.error().code != wire::ErrorCode::kReplicaNotAvailable) return plan;
    if (!wait.again(plan.error().detail)) return plan;
  }
}

// The first replicas are spread, so the leaders are to be there.
int elect_first_replicas(client::Client& client,
                         const std::set<client::TopicPartition>& partitions) {
  auto outcomes = client::elect_leaders(client, client::ElectionType::kPreferred, partitions);
  if (!outcomes.ok()) return fail(outcomes.error());
  // A first replica may be down, or its topic deleted.  The moves are done all the same.
  std::erase_if(*outcomes, [](const auto& entry) {
    return entry.second.code == wire::ErrorCode::kPreferredLeaderNotAvailable ||
           entry.second.code == wire::ErrorCode::kUnknownTopicOrPartition;
  });
  std::set<client::TopicPartition> elected;
  return all_ok(*outcomes, wire::ErrorCode::kElectionNotNeeded, elected) ? kDone : kFailed;
}

// Adds to `done` what has moved or, with --no-wait, has begun to.
int carry_out(client::Client& client, client::Moves moves, const ChangeOptions& options,
              std::set<client::TopicPartition>& done) {
  // A plan from stale metadata must not change the number of replicas by accident.
  const auto outcomes = client::move_replicas(
      client, moves,
      options.replicas > 0 ? client::FactorChange::kAllowed : client::FactorChange::kRefused);
  if (!outcomes.ok()) return fail(outcomes.error());
  std::set<client::TopicPartition> started;
  int exit_code = all_ok(*outcomes, wire::ErrorCode::kNone, started) ? kDone : kFailed;
  if (!options.no_wait && !started.empty()) {
    std::erase_if(moves, [&](const auto& entry) { return !started.contains(entry.first); });
    if (const auto moved = wait_for_moves(client, moves); !moved.ok()) return fail(moved.error());
    if (const int elected = elect_first_replicas(client, started); elected != kDone)
      exit_code = elected;
  }
  done.merge(started);
  return exit_code;
}

int print_moved(const ChangeOptions& options, const std::set<client::TopicPartition>& done,
                int exit_code) {
  if (!done.empty() || options.surface.json()) {
    print_changed(options, done, options.no_wait ? "moving" : "moved",
                  options.no_wait ? "move" : "have moved");
  } else if (exit_code == kDone) {
    std::printf("nothing has to move\n");
  }
  return exit_code;
}

int cancel(client::Client& client, const ChangeOptions& options) {
  const auto under_way = list_reassignments(client);
  if (!under_way.ok()) return fail(under_way.error());
  const std::set<std::string> topics(options.topics.begin(), options.topics.end());
  std::set<client::TopicPartition> partitions;
  for (const auto& [partition, reassignment] : *under_way) {
    if (topics.empty() || topics.contains(partition.topic)) partitions.insert(partition);
  }
  const auto outcomes = client::cancel_moves(client, partitions);
  if (!outcomes.ok()) return fail(outcomes.error());
  std::set<client::TopicPartition> cancelled;
  const bool ok = all_ok(*outcomes, wire::ErrorCode::kNoReassignmentInProgress, cancelled);
  print_changed(options, cancelled, "cancelled", "stay where they were");
  return ok ? kDone : kFailed;
}

int unthrottle(client::Client& client, const ChangeOptions& options) {
  if (const auto ready = prepare_change(client, options); !ready.ok()) return fail(ready.error());
  if (const auto removed = remove_all_throttles(client); !removed.ok())
    return fail(removed.error());
  if (options.surface.json()) {
    print_json({{"unthrottled", true}});
  } else {
    std::printf("the throttles are removed\n");
  }
  return kDone;
}

int finish_throttle(MoveThrottle& throttle, int exit_code) {
  const wire::Status finished = throttle.finish();
  return finished.ok() ? exit_code : fail(finished.error());
}

int move(client::Client& client, const ChangeOptions& options) {
  if (options.unthrottle) return unthrottle(client, options);
  if (!options.cancel && options.topics.empty()) return fail("name the topics that are to move");
  if (const auto topics = prepare_change(client, options); !topics.ok())
    return fail(topics.error());
  if (options.cancel) return cancel(client, options);
  client::Survey survey;
  const auto plan = make_plan(client, survey, [&] {
    return client::plan_spread(survey, {options.topics.begin(), options.topics.end()},
                               options.brokers, options.replicas);
  });
  if (!plan.ok()) return fail(plan.error());
  std::set<client::TopicPartition> done;
  MoveThrottle throttle(client, options.throttle);
  const wire::Status throttled = throttle.apply(survey, plan->moves);
  const int exit_code =
      throttled.ok() ? carry_out(client, plan->moves, options, done) : fail(throttled.error());
  return finish_throttle(throttle, print_moved(options, done, exit_code));
}

// Says which replicas ACLs keep out of a drain.  Returns kDone if there can be none.
int report_hidden_replicas(client::Client& client, const client::Survey& survey, NodeId broker) {
  constexpr std::string_view kWayOut =
      "Drain it as a user with the operation Describe on all topics";
  std::vector<std::string> names;
  for (const auto& [topic, count] : survey.hidden_replicas(broker)) names.push_back(topic);
  if (!names.empty()) {
    return fail(fmt::format("broker {} keeps replicas of topics that ACLs hide: {}. {}", broker,
                            wire::join(names, ", "), kWayOut));
  }
  if (survey.directories.contains(broker)) return kDone;
  const auto sees_all = may_describe_any_topic(client);
  if (!sees_all.ok()) return fail(sees_all.error());
  if (*sees_all && survey.hidden_topics.empty()) return kDone;
  return fail(fmt::format(
      "broker {} does not respond, and may keep replicas of topics that ACLs hide{}. {}", broker,
      survey.hidden_topics.empty() ? "" : ": " + hidden_names(survey), kWayOut));
}

int report_undrained(client::Client& client, const client::Survey& survey,
                     const client::MovePlan& plan, const std::vector<NodeId>& brokers) {
  int exit_code = kDone;
  if (const auto& stuck = plan.without_broker; !stuck.empty()) {
    exit_code = fail(fmt::format(
        "{} partitions stay on broker {}, {} for one: every other broker has a replica, or is "
        "fenced, cordoned or being drained. Add a broker, or take a replica away: odradek cluster "
        "move {} --replicas N",
        stuck.size(), wire::join(brokers), stuck.front().to_string(), stuck.front().topic));
  }
  if (const auto& stuck = plan.without_leader; !stuck.empty()) {
    exit_code = fail(fmt::format(
        "{0} partitions stay on broker {1}, {2} for one: there is no leader to copy from. Start a "
        "broker that has it, or accept the loss of records: `odradek cluster elect {3} --unclean`, "
        "after `odradek cluster move {3} --no-wait` if no replica is left",
        stuck.size(), wire::join(brokers), stuck.front().to_string(), stuck.front().topic));
  }
  for (const NodeId broker : brokers) {
    if (const int hidden = report_hidden_replicas(client, survey, broker); hidden != kDone)
      exit_code = hidden;
  }
  return exit_code;
}

int drain_in_rounds(client::Client& client, const ChangeOptions& options, MoveThrottle& throttle) {
  const std::set<NodeId> drained(options.brokers.begin(), options.brokers.end());
  std::set<client::TopicPartition> done;
  for (int round = 0; round < kDrainRoundsMax; ++round) {
    client::Survey survey;
    const auto plan = make_plan(client, survey, [&]() -> wire::Result<client::MovePlan> {
      // A broker that was unregistered before its drain is unknown once that is done.
      std::set<NodeId> left = drained;
      const auto held = client::replicas_by_broker(survey.topics);
      if (round > 0)
        std::erase_if(left, [&](NodeId id) { return !survey.broker(id) && !held.contains(id); });
      return client::plan_drain(survey, left);
    });
    if (!plan.ok()) return fail(plan.error());
    if (const auto set = throttle.apply(survey, plan->moves); !set.ok()) return fail(set.error());
    const int moved = carry_out(client, plan->moves, options, done);
    if (moved == kDone && !plan->moves.empty() && !options.no_wait) continue;
    const int left = report_undrained(client, survey, *plan, options.brokers);
    return print_moved(options, done, moved != kDone ? moved : left);
  }
  return print_moved(options, done,
                     fail("new replicas keep arriving: stop the broker, or set its "
                          "cordoned.log.dirs to *, and drain it again"));
}

int drain_brokers(client::Client& client, const ChangeOptions& options) {
  if (const auto ready = prepare_change(client, options); !ready.ok()) return fail(ready.error());
  MoveThrottle throttle(client, options.throttle);
  return finish_throttle(throttle, drain_in_rounds(client, options, throttle));
}

CLI::Option* add_throttle(CLI::App& verb, ChangeOptions& options) {
  return verb
      .add_option("--throttle", options.throttle,
                  "Bytes a second that each broker sends or receives for the moves")
      ->check(at_least(1));
}

}  // namespace

void add_cluster_changes(CLI::App& cluster, int& exit_code) {
  Verbs<ChangeOptions> verbs(cluster, exit_code);
  ChangeOptions& options = verbs.options();
  auto* elected = verbs.add("elect", "Let the first replica of each partition lead again",
                            "  odradek cluster elect\n"
                            "  odradek cluster elect tweets --unclean\n",
                            elect);
  elected->add_option("topic", options.topics, "Only these topics");
  elected->add_flag(
      "--unclean", options.unclean,
      "Where there is no leader, elect the running replica with the highest leader "
      "epoch and offset. Also end the wait of leaders after a crash. May lose records");

  auto* moved =
      verbs.add("move", "Spread topics over racks and brokers, or give them more or fewer replicas",
                "  odradek cluster move tweets --to 2,3,4\n"
                "  odradek cluster move tweets --replicas 3\n"
                "  odradek cluster move --cancel\n",
                move);
  auto* topics = moved->add_option("topic", options.topics, "Names");
  auto* to = moved->add_option("--to", options.brokers, "Ids of brokers (default: all that run)")
                 ->delimiter(',');
  auto* replicas = moved->add_option("--replicas", options.replicas, "How many each partition gets")
                       ->check(at_least(1));
  auto* throttle = add_throttle(*moved, options);
  auto* cancelled =
      moved->add_flag("--cancel", options.cancel, "Leave what is under way where it was")
          ->excludes(to, replicas, throttle);
  moved
      ->add_flag("--unthrottle", options.unthrottle,
                 "Remove the throttles of all brokers and topics")
      ->excludes(topics, to, replicas, throttle, cancelled);
  moved->add_flag("--no-wait", options.no_wait, "Return when the moves have begun");

  auto* drained = verbs.add(
      "drain", "Give all replicas of brokers to others, before they go or after they died",
      "  odradek cluster drain 2\n"
      "  odradek cluster drain 2 --throttle 50000000\n",
      drain_brokers);
  drained->add_option("broker", options.brokers, "Ids; name all that are to go")
      ->delimiter(',')
      ->required();
  add_throttle(*drained, options);
  drained->add_flag("--no-wait", options.no_wait, "Return when the moves have begun");
}

}  // namespace cli
