#include "cmd/client/admin/topics.h"

#include <algorithm>
#include <set>

#include <fmt/core.h>

#include "cmd/client/missing_topic.h"
#include "cmd/client/response_error.h"
#include "cmd/client/wait.h"
#include "wire/api/create_partitions.h"
#include "wire/api/create_topics.h"
#include "wire/api/delete_topics.h"
#include "wire/api/describe_topic_partitions.h"
#include "wire/api/list_partition_reassignments.h"
#include "wire/api/metadata.h"

namespace client {
namespace {

constexpr int32_t kAlterTimeoutMs = 30'000;

void sort_partitions(TopicDescription& topic) {
  std::sort(topic.partitions.begin(), topic.partitions.end(),
            [](const auto& a, const auto& b) { return a.index < b.index; });
}

// What Metadata and DescribeTopicPartitions both say of a partition.
template <typename Partition>
PartitionState state_of(const Partition& partition) {
  PartitionState state;
  state.index = partition.partition_index;
  state.leader = partition.leader_id;
  state.leader_epoch = partition.leader_epoch;
  state.replicas = partition.replica_nodes;
  state.isr = partition.isr_nodes;
  state.offline = partition.offline_replicas;
  return state;
}

TopicDescription from_metadata(const wire::MetadataResponse::MetadataResponseTopic& topic) {
  TopicDescription description{.name = topic.name.value_or(""),
                               .error = topic.error_code,
                               .id = topic.topic_id,
                               .internal = topic.is_internal,
                               .partitions = {}};
  for (const auto& partition : topic.partitions) {
    description.partitions.push_back(state_of(partition));
  }
  sort_partitions(description);
  return description;
}

// The partitions of a large topic come in several answers.
using Described = std::map<std::string, TopicDescription>;
void add_answer(const wire::DescribeTopicPartitionsResponse& response, Described& described) {
  for (const auto& topic : response.topics) {
    TopicDescription& description = described[topic.name.value_or("")];
    description.name = topic.name.value_or("");
    description.error = topic.error_code;
    description.id = topic.topic_id;
    description.internal = topic.is_internal;
    for (const auto& partition : topic.partitions) {
      PartitionState state = state_of(partition);
      state.eligible_leaders = partition.eligible_leader_replicas;
      state.last_known_eligible_leaders = partition.last_known_elr;
      description.partitions.push_back(std::move(state));
    }
  }
}

wire::Result<Described> describe_in_parts(Client& client, const std::vector<std::string>& names,
                                          int32_t partitions_per_response) {
  Described described;
  wire::DescribeTopicPartitionsRequest request;
  request.response_partition_limit = partitions_per_response;
  for (const std::string& name : names) request.topics.emplace_back().name = name;
  for (;;) {
    auto response = client.call<wire::DescribeTopicPartitionsResponse>(request);
    if (!response.ok()) return response.error();
    add_answer(*response, described);
    if (!response->next_cursor) return described;
    request.cursor = {.topic_name = response->next_cursor->topic_name,
                      .partition_index = response->next_cursor->partition_index};
  }
}

using TopicNames = std::set<std::string>;

template <typename Request>
void remove_topics(Request& request, const TopicNames& names) {
  std::erase_if(request.topics, [&](const auto& topic) { return names.contains(topic.name); });
}

void remove_topics(wire::DeleteTopicsRequest& request, const TopicNames& names) {
  std::erase_if(request.topic_names, [&](const auto& name) { return names.contains(name); });
  std::erase_if(request.topics,
                [&](const auto& topic) { return topic.name && names.contains(*topic.name); });
}

// False if the wait would end before the throttle time does.
bool wait_for_quota(Client& client, const Wait& wait, wire::DurationMs throttle_ms) {
  constexpr wire::DurationMs kSilentPauseMsMax = 3'000;
  Caller& caller = client.caller();
  const wire::DurationMs pause_ms = std::max(throttle_ms, kWaitSliceMs);
  if (wait.waited_ms() + pause_ms > client.patience_ms()) return false;
  if (pause_ms > kSilentPauseMsMax) {
    caller.warn(fmt::format("the quota controller_mutation_rate is used up; trying again in {} s",
                            (pause_ms + 999) / 1000));
  }
  caller.sleep(pause_ms);
  return !caller.has_cancelled();
}

template <typename Request, typename Response, typename Results>
wire::Result<std::vector<Outcome>> change_topics(Client& client, Request request,
                                                 Results Response::*results,
                                                 OnQuotaViolation on_violation) {
  request.timeout_ms = kAlterTimeoutMs;
  std::vector<Outcome> outcomes;
  for (const Wait wait(client.caller(), client.patience_ms());;) {
    const auto response = client.call_controller<Response>(
        request, [results](const Response& each) { return first_error_code(each.*results); });
    if (!response.ok()) return response.error();
    std::erase_if(outcomes, [](const Outcome& outcome) {
      return outcome.code == wire::ErrorCode::kThrottlingQuotaExceeded;
    });
    TopicNames settled;
    bool is_throttled = false;
    for (const auto& result : (*response).*results) {
      const Outcome& outcome =
          outcomes.emplace_back(Outcome{std::optional<std::string>(result.name).value_or(""),
                                        result.error_code, result.error_message.value_or("")});
      if (outcome.code == wire::ErrorCode::kThrottlingQuotaExceeded) {
        is_throttled = true;
      } else {
        settled.insert(outcome.name);
      }
    }
    if (!is_throttled || on_violation == OnQuotaViolation::kFail ||
        !wait_for_quota(client, wait, response->throttle_time_ms))
      return outcomes;
    remove_topics(request, settled);
  }
}

}  // namespace

wire::Result<std::vector<TopicDescription>> list_topics(Client& client) {
  auto response = client.metadata(std::nullopt);
  if (!response.ok()) return response.error();
  std::vector<TopicDescription> topics;
  for (const auto& topic : response->topics) topics.push_back(from_metadata(topic));
  std::sort(topics.begin(), topics.end(),
            [](const auto& a, const auto& b) { return a.name < b.name; });
  return topics;
}

wire::Result<std::vector<TopicDescription>> describe_topics(Client& client,
                                                            const std::vector<std::string>& names,
                                                            int32_t partitions_per_response) {
  if (names.empty()) return std::vector<TopicDescription>();
  Described described;
  if (client.any().serves(wire::ApiKey::kDescribeTopicPartitions)) {
    auto answered = describe_in_parts(client, names, partitions_per_response);
    if (!answered.ok()) return answered.error();
    described = std::move(*answered);
  } else {
    auto response = client.metadata(names);
    if (!response.ok()) return response.error();
    for (const auto& topic : response->topics) {
      described[topic.name.value_or("")] = from_metadata(topic);
    }
  }
  std::vector<TopicDescription> topics;
  for (const std::string& name : names) {
    TopicDescription& topic = described[name];
    if (topic.name.empty()) {
      topic.name = name;
      topic.error = wire::ErrorCode::kUnknownTopicOrPartition;
    }
    sort_partitions(topic);
    topics.push_back(topic);
  }
  return topics;
}

wire::Result<std::vector<TopicDescription>> find_topics(Client& client,
                                                        const std::vector<std::string>& names) {
  for (Wait wait(client.caller(), client.options().wait_ms);;) {
    auto topics = describe_topics(client, names);
    if (!topics.ok()) return topics;
    const auto bad = std::find_if(topics->begin(), topics->end(), [](const auto& topic) {
      return topic.error != wire::ErrorCode::kNone;
    });
    if (bad == topics->end()) return topics;
    if (bad->error != wire::ErrorCode::kUnknownTopicOrPartition)
      return wire::Error{bad->error, bad->name + ": " + describe(bad->error)};
    if (!wait.again("there is no topic \"" + bad->name + "\""))
      return missing_topic(client, bad->name);
  }
}

wire::Result<std::vector<Outcome>> create_topics(Client& client,
                                                 const std::vector<NewTopic>& topics, Apply apply,
                                                 OnQuotaViolation on_violation) {
  wire::CreateTopicsRequest request;
  request.validate_only = apply == Apply::kNo;
  for (const NewTopic& topic : topics) {
    auto& created = request.topics.emplace_back();
    created.name = topic.name;
    created.num_partitions = topic.partitions;
    created.replication_factor = topic.replication_factor;
    for (const auto& [index, replicas] : topic.assignment) {
      auto& assignment = created.assignments.emplace_back();
      assignment.partition_index = index;
      assignment.broker_ids = replicas;
    }
    for (const auto& [name, value] : topic.configs) {
      auto& config = created.configs.emplace_back();
      config.name = name;
      config.value = value;
    }
  }
  return change_topics(client, std::move(request), &wire::CreateTopicsResponse::topics,
                       on_violation);
}

wire::Result<std::vector<Outcome>> delete_topics(Client& client,
                                                 const std::vector<std::string>& names,
                                                 OnQuotaViolation on_violation) {
  wire::DeleteTopicsRequest request;
  request.topic_names = names;
  for (const std::string& name : names) request.topics.emplace_back().name = name;
  return change_topics(client, std::move(request), &wire::DeleteTopicsResponse::responses,
                       on_violation);
}

wire::Result<std::vector<Outcome>> delete_topic_by_id(Client& client, wire::Uuid id) {
  wire::DeleteTopicsRequest request;
  request.topics.emplace_back().topic_id = id;
  return change_topics(client, std::move(request), &wire::DeleteTopicsResponse::responses,
                       OnQuotaViolation::kWait);
}

wire::Result<std::vector<Outcome>> add_partitions(Client& client,
                                                  const std::vector<PartitionIncrease>& topics,
                                                  OnQuotaViolation on_violation) {
  wire::CreatePartitionsRequest request;
  for (const PartitionIncrease& topic : topics) {
    auto& grown = request.topics.emplace_back();
    grown.name = topic.topic;
    grown.count = topic.count;
    grown.assignments = std::nullopt;
    if (topic.assignment.empty()) continue;
    grown.assignments.emplace();
    for (const auto& replicas : topic.assignment) {
      grown.assignments->emplace_back().broker_ids = replicas;
    }
  }
  return change_topics(client, std::move(request), &wire::CreatePartitionsResponse::results,
                       on_violation);
}

std::vector<wire::NodeId> Reassignment::target() const {
  std::vector<wire::NodeId> staying = replicas;
  for (const wire::NodeId replica : removing) std::erase(staying, replica);
  return staying;
}

bool is_under_replicated(const std::string& topic, const PartitionState& partition,
                         const Reassignments& under_way) {
  if (partition.isr.size() >= partition.replicas.size()) return false;
  const auto move = under_way.find({topic, partition.index});
  if (move == under_way.end()) return true;
  return partition.isr.size() + move->second.adding.size() < move->second.replicas.size();
}

wire::Result<std::map<TopicPartition, Reassignment>> list_reassignments(Client& client) {
  wire::ListPartitionReassignmentsRequest request;
  request.topics = std::nullopt;
  auto response = checked(client.call_controller<wire::ListPartitionReassignmentsResponse>(
      request, [](const auto& each) { return each.error_code; }));
  if (!response.ok()) return response.error();
  std::map<TopicPartition, Reassignment> reassignments;
  for (const auto& topic : response->topics) {
    for (const auto& partition : topic.partitions) {
      reassignments[{topic.name, partition.partition_index}] = {
          partition.replicas, partition.adding_replicas, partition.removing_replicas};
    }
  }
  return reassignments;
}

}  // namespace client
