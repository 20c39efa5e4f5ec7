// The brokers, the partitions that lack replicas, and the metadata quorum.
#include <algorithm>
#include <string>
#include <vector>

#include "cmd/broker/http/console/api/handlers.h"
#include "cmd/client/admin/active_controller.h"
#include "cmd/client/admin/damage.h"
#include "cmd/client/admin/health.h"

namespace console {
namespace {

constexpr size_t kUnhealthyShownMax = 200;
constexpr size_t kProblemsShownMax = 200;

void write_brokers(const client::Survey& survey, JsonWriter& json) {
  json.array("brokers");
  for (const client::BrokerNode& broker : survey.brokers) {
    int64_t leaders = 0;
    int64_t replicas = 0;
    for (const client::TopicDescription& topic : survey.topics) {
      for (const client::PartitionState& partition : topic.partitions) {
        if (partition.leader == broker.id) ++leaders;
        replicas += std::count(partition.replicas.begin(), partition.replicas.end(), broker.id);
      }
    }
    json.object().field("id", broker.id).field("address", broker.address());
    json.known("rack", broker.rack).field("fenced", broker.fenced);
    json.field("leaders", leaders).field("replicas", replicas).end();
  }
  json.end();
}

// Those without a leader come first.
void write_unhealthy(const client::Health& health, JsonWriter& json) {
  const client::Survey& survey = health.survey;
  size_t shown = 0;
  json.array("unhealthy");
  for (const auto* names : {&health.leaderless, &health.under_replicated}) {
    for (const client::TopicPartition& name : *names) {
      if (++shown > kUnhealthyShownMax) continue;
      const auto topic =
          std::ranges::lower_bound(survey.topics, name.topic, {}, &client::TopicDescription::name);
      const auto& partition = topic->partitions.at(static_cast<size_t>(name.partition));
      json.object().field("topic", name.topic).field("partition", name.partition);
      json.known("leader", partition.leader).field("replicas", partition.replicas);
      json.field("suspect", client::suspect_brokers(survey, name));
      json.field("isr", partition.isr).end();
    }
  }
  size_t partitions = 0;
  for (const client::TopicDescription& topic : survey.topics) partitions += topic.partitions.size();
  json.end().field("unhealthy_count", shown).field("partitions", partitions);
}

void write_quorum(const wire::DescribeQuorumResponse::PartitionData& quorum, JsonWriter& json) {
  json.object().known("leader", quorum.leader_id).field("epoch", quorum.leader_epoch);
  json.known("high_watermark", quorum.high_watermark).array("nodes");
  for (const auto* nodes : {&quorum.current_voters, &quorum.observers}) {
    for (const auto& node : *nodes) {
      const int64_t end = node.log_end_offset;
      json.object().field("id", node.replica_id);
      json.field("role", nodes == &quorum.observers            ? "observer"
                         : node.replica_id == quorum.leader_id ? "leader"
                                                               : "follower");
      json.known("end", end);
      json.known("lag", end < 0 ? -1 : std::max<int64_t>(quorum.high_watermark - end, 0)).end();
    }
  }
  json.end().end();
}

}  // namespace

http::ServerResponse get_cluster(Call& call, History&) {
  const auto probe = client::connect_probe(call.client);
  if (!probe.ok()) return error_response(probe.error());
  auto health = client::check_health(**probe);
  if (!health.ok()) return error_response(health.error());
  JsonWriter json;
  json.object().field("cluster_id", health->survey.cluster_id);
  write_brokers(health->survey, json.field("node_id", call.client.options().own_node));
  write_unhealthy(*health, json.field("down", health->down));
  json.key("quorum");
  if (const auto& quorum = health->quorum) {
    write_quorum(quorum->state, json);
  } else {
    json.null();
  }
  json.field("notes", health->notes).field("problem_count", health->problems.size());
  health->problems.resize(std::min(health->problems.size(), kProblemsShownMax));
  return json_response(json.field("problems", health->problems).take());
}

}  // namespace console
