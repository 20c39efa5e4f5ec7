#include "cmd/client/admin/health.h"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "cmd/client/admin/active_controller.h"
#include "cmd/client/admin/damage.h"
#include "cmd/client/advice.h"
#include "cmd/client/wait.h"
#include "cmd/platform/os/ip_address.h"
#include "wire/base/text.h"

namespace client {
namespace {

// A voter fetches twice a second.
constexpr wire::DurationMs kVoterPatienceMs = 3'000;

bool is_silent_broker(const Survey& survey, const BrokerNode& broker) {
  const auto error = survey.directory_errors.find(broker.id);
  return error != survey.directory_errors.end() &&
         error->second.code != wire::ErrorCode::kClusterAuthorizationFailed;
}

void check_brokers(const Survey& survey, Viewpoint viewpoint, Health& health) {
  // One of them has responded to the survey, so it is the addresses that are out of reach.
  const bool are_all_silent = std::all_of(
      survey.brokers.begin(), survey.brokers.end(),
      [&](const BrokerNode& broker) { return broker.fenced || is_silent_broker(survey, broker); });
  for (const BrokerNode& broker : survey.brokers) {
    health.brokers.push_back(broker.id);
    if (broker.fenced) {
      health.down.push_back(broker.id);
      health.problems.push_back(
          fmt::format("broker {0} is fenced: start it or, if it is gone for good, drain it and run "
                      "`odradek kafka-cluster unregister --id {0}`",
                      broker.id));
    } else if (is_silent_broker(survey, broker)) {
      const bool is_out_of_reach =
          (viewpoint != Viewpoint::kClient && are_all_silent) ||
          (viewpoint == Viewpoint::kContainer && os::may_be_loopback_host(broker.host));
      if (!is_out_of_reach) health.down.push_back(broker.id);
      (is_out_of_reach ? health.notes : health.problems)
          .push_back(fmt::format("broker {} does not answer at {}: {}", broker.id, broker.address(),
                                 without_advice(survey.directory_errors.at(broker.id))));
    }
  }
  for (const auto& [broker, response] : survey.directories) {
    for (const auto& directory : response.results) {
      if (directory.error_code == wire::ErrorCode::kNone) continue;
      health.problems.push_back(
          fmt::format("log directory {} of broker {} is offline", directory.log_dir, broker));
    }
  }
}

// Returns the topics of users before the internal ones, which have many partitions that nobody knows by name.
std::vector<const TopicDescription*> topics_by_interest(const Survey& survey) {
  std::vector<const TopicDescription*> topics;
  for (const bool is_internal : {false, true}) {
    for (const TopicDescription& topic : survey.topics) {
      if (topic.internal == is_internal) topics.push_back(&topic);
    }
  }
  return topics;
}

// The metadata does not tell of a broker that has just died, or of any while there is no quorum.
// REQUIRES: check_brokers() has listed those that are down.
void check_partitions(const Survey& survey, Health& health) {
  const auto is_down = [&](wire::NodeId id) { return std::ranges::count(health.down, id) > 0; };
  std::vector<std::string> lesser_problems;
  for (const TopicDescription* topic : topics_by_interest(survey)) {
    for (const PartitionState& partition : topic->partitions) {
      const TopicPartition name{topic->name, partition.index};
      if (partition.leader == wire::kNoNode) {
        health.leaderless.push_back(name);
        health.problems.push_back(fmt::format("{} has no leader", name.to_string()));
      } else if (is_down(partition.leader)) {
        health.leaderless.push_back(name);
        health.problems.push_back(fmt::format("{} may be stopped: its leader, broker {}, is down",
                                              name.to_string(), partition.leader));
      } else if (const auto down = std::ranges::find_if(partition.isr, is_down);
                 down != partition.isr.end()) {
        health.under_replicated.push_back(name);
        lesser_problems.push_back(
            fmt::format("{} is under-replicated: its in-sync replica on broker {} is down",
                        name.to_string(), *down));
      } else if (is_under_replicated(topic->name, partition, survey.moves)) {
        health.under_replicated.push_back(name);
        lesser_problems.push_back(fmt::format("{} is under-replicated: {} of {} replicas in sync",
                                              name.to_string(), partition.isr.size(),
                                              partition.replicas.size()));
      }
    }
  }
  for (std::string& problem : lesser_problems) health.problems.push_back(std::move(problem));
}

// The problems of partitions are the last ones, and may be thousands.
void add_problem_of_node(std::string problem, Health& health) {
  const auto of_partitions = std::ssize(health.leaderless) + std::ssize(health.under_replicated);
  health.problems.insert(health.problems.end() - of_partitions, std::move(problem));
}

// The voters that have not fetched since `first`, or lack what was committed then.
std::vector<wire::NodeId> voters_behind(const Quorum& first, const Quorum& now) {
  wire::TimestampMs since = wire::kNoTimestamp;  // stays so with version 0, which has no times
  for (const auto& voter : first.state.current_voters) {
    if (voter.replica_id == first.state.leader_id) since = voter.last_fetch_timestamp;
  }
  std::vector<wire::NodeId> behind;
  for (const auto& voter : now.state.current_voters) {
    if (voter.replica_id == now.state.leader_id) continue;
    if (voter.last_fetch_timestamp < since || voter.log_end_offset < first.state.high_watermark)
      behind.push_back(voter.replica_id);
  }
  return behind;
}

// One look cannot tell a voter that has just died from one between two fetches, so this waits for the
// next fetch of each.
void check_voters(Client& probe, const Quorum& first, Health& health) {
  std::vector<wire::NodeId> behind = voters_behind(first, first);
  for (const Wait wait(probe.caller(), kVoterPatienceMs); !behind.empty() && !wait.is_over();) {
    probe.caller().sleep();
    const auto now = find_active_controller(probe);
    if (!now.ok()) {
      health.controller = wire::kNoNode;
      health.quorum.reset();
      health.problems.insert(health.problems.begin(), now.error().detail);
      return;
    }
    health.controller = now->id;
    health.quorum = now->quorum;
    if (now->quorum) behind = voters_behind(first, *now->quorum);
  }
  for (const wire::NodeId voter : behind) {
    add_problem_of_node(
        fmt::format("controller {} does not keep up with the metadata quorum", voter), health);
    if (std::find(health.down.begin(), health.down.end(), voter) == health.down.end())
      health.down.push_back(voter);
  }
  std::sort(health.down.begin(), health.down.end());
}

}  // namespace

std::string Health::summary() const {
  if (problems.size() == 1) return problems.front();
  return fmt::format("{}; and {} more", problems.front(), problems.size() - 1);
}

Health health_of(const Survey& survey, Viewpoint viewpoint) {
  Health health;
  check_brokers(survey, viewpoint, health);
  for (std::string& problem : damage_problems(survey))
    health.problems.push_back(std::move(problem));
  check_partitions(survey, health);
  if (!survey.moves.empty())
    health.notes.push_back(fmt::format("{} partitions are moving", survey.moves.size()));
  if (!survey.hidden_topics.empty()) {
    health.notes.push_back(
        "ACLs hide these topics, so they are not checked: " +
        wire::join(std::vector(survey.hidden_topics.begin(), survey.hidden_topics.end()), ", "));
  }
  return health;
}

wire::Result<Health> check_health(Client& probe, Viewpoint viewpoint) {
  // Also teaches the probe the other brokers, in case this one is lost.
  if (const auto brokers = probe.brokers(); !brokers.ok()) return brokers.error();
  auto controller = find_active_controller(probe);
  if (!controller.ok() && !is_outage(controller.error())) return controller.error();
  const bool has_quorum = controller.ok() && controller->quorum;
  auto survey =
      survey_cluster(probe, has_quorum ? MovesUnderWay::kListed : MovesUnderWay::kLeftOut);
  // A controller that has just lost its majority still calls itself active.
  if (has_quorum && !survey.ok() && is_outage(survey.error())) {
    controller = wire::Error{
        survey.error().code,
        fmt::format(
            "controller {} does not respond, and may have lost the majority of the controllers: {}",
            controller->id, survey.error().detail)};
    survey = survey_cluster(probe, MovesUnderWay::kLeftOut);
  }
  if (!survey.ok()) return survey.error();
  if (const auto listed = survey_log_dirs(probe, *survey); !listed.ok()) return listed.error();
  survey_reports(probe, *survey);
  Health health = health_of(*survey, viewpoint);
  health.survey = *std::move(survey);
  for (const auto& [broker, error] : health.survey.report_errors) {
    add_problem_of_node(
        fmt::format("broker {} does not report on damage: {}", broker, error.detail), health);
  }
  const auto is_denied = [](const auto& each) {
    return each.second.code == wire::ErrorCode::kClusterAuthorizationFailed;
  };
  if (std::ranges::any_of(health.survey.directory_errors, is_denied)) {
    health.notes.emplace_back(
        "ACLs hide the log directories: replicas are not checked for damage without the operation "
        "Describe on the cluster");
  }
  if (!controller.ok()) {
    health.problems.insert(health.problems.begin(), controller.error().detail);
    return health;
  }
  health.controller = controller->id;
  health.quorum = controller->quorum;
  if (has_quorum) check_voters(probe, *controller->quorum, health);
  if (controller->id != wire::kNoNode) return health;
  health.notes.emplace_back(kQuorumIsHidden);
  const auto sees_all = may_describe_any_topic(probe);
  if (!sees_all.ok()) return sees_all.error();
  if (!*sees_all) health.notes.emplace_back(kTopicsMayBeHidden);
  return health;
}

}  // namespace client
