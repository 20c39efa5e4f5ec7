#include "cmd/client/admin/damage.h"

#include <utility>

#include <fmt/core.h>

#include "cmd/client/admin/active_controller.h"
#include "cmd/client/advice.h"
#include "cmd/client/response_error.h"
#include "wire/api/alter_replica_log_dirs.h"
#include "wire/base/text.h"

namespace client {
namespace {

std::vector<std::string> notes_on_reports(const Survey& survey) {
  std::vector<std::string> notes;
  for (const BrokerNode& broker : survey.brokers) {
    if (survey.reporting.contains(broker.id)) continue;
    std::string why = broker.fenced ? "it is fenced" : "it is Apache Kafka, or an older Odradek";
    if (const auto error = survey.report_errors.find(broker.id);
        error != survey.report_errors.end())
      why = without_advice(error->second);
    notes.push_back(fmt::format("broker {} is not checked: {}", broker.id, why));
  }
  std::set<std::string> hidden;
  for (const auto& [name, reports] : survey.reports) hidden.insert(name.topic);
  for (const TopicDescription& topic : survey.topics) hidden.erase(topic.name);
  if (!hidden.empty()) {
    notes.push_back("ACLs hide these topics, which have damage: " +
                    wire::join(std::vector(hidden.begin(), hidden.end()), ", "));
  }
  return notes;
}

}  // namespace

void survey_reports(Client& probe, Survey& survey, const std::set<TopicPartition>& named) {
  wire::DescribeLogDirsRequest request;
  request.odradek_include_reports = true;
  auto& topics = request.topics.emplace();
  for (const TopicPartition& name : named) {
    if (topics.empty() || topics.back().topic != name.topic)
      topics.emplace_back().topic = name.topic;
    topics.back().partitions.push_back(name.partition);
  }
  survey.reports.clear();
  survey.reporting.clear();
  for (const BrokerNode& broker : survey.brokers) {
    if (broker.fenced || survey.directory_errors.contains(broker.id) ||
        survey.report_errors.contains(broker.id))
      continue;
    auto response = checked(probe.call_node<wire::DescribeLogDirsResponse>(broker.id, request));
    if (!response.ok()) {
      survey.report_errors.emplace(broker.id, response.error());
    } else if (response->odradek_reports) {
      survey.reporting.insert(broker.id);
      for (ReplicaReport& report : *response->odradek_reports) {
        const TopicPartition name{report.topic, report.partition_index};
        survey.reports[name][broker.id] = std::move(report);
      }
    }
  }
}

wire::Result<Damage> find_damage(Client& client, const std::optional<TopicPartition>& only) {
  auto survey = survey_cluster(client, MovesUnderWay::kLeftOut);
  if (!survey.ok()) return survey.error();
  const auto probe = connect_probe(client);
  if (!probe.ok()) return probe.error();
  if (!only) survey_reports(**probe, *survey);
  // A whole replica is reported only if it is named.
  const std::set<TopicPartition> names = only ? std::set{*only} : names_of_damaged(*survey);
  if (!names.empty()) survey_reports(**probe, *survey, names);
  for (const auto& [broker, error] : survey->report_errors) {
    if (error.code == wire::ErrorCode::kClusterAuthorizationFailed)
      return wire::Error{error.code, error.detail + " This needs Describe on the cluster."};
  }
  Damage damage{damaged_partitions(*survey, names), notes_on_reports(*survey)};
  if (!only) damage.unchecked = names_of_unchecked(*survey);
  for (const TopicPartition& name : names) damage.unchecked.erase(name);
  if (only && damage.partitions.empty()) {
    return wire::Error{wire::ErrorCode::kUnknownTopicOrPartition,
                       "there is no partition " + only->to_string()};
  }
  return damage;
}

wire::Status accept_damage(Client& client, const DamagedPartition& partition, wire::NodeId broker) {
  wire::AlterReplicaLogDirsRequest request;
  request.odradek_accept = {.topic_id = partition.topic_id,
                            .partition_index = partition.name.partition,
                            .leader_epoch = partition.state.leader_epoch};
  const auto response = client.call_node<wire::AlterReplicaLogDirsResponse>(broker, request);
  if (!response.ok()) return response.error();
  const auto& result = response->odradek_accept_result;
  const wire::ErrorCode code = result ? result->error_code : wire::ErrorCode::kUnsupportedVersion;
  if (code == wire::ErrorCode::kNone) return {};
  return wire::Error{code,
                     fmt::format("broker {} has not accepted the loss in {}: {}", broker,
                                 partition.name.to_string(),
                                 describe(code, result ? result->error_message : std::nullopt))};
}

}  // namespace client
