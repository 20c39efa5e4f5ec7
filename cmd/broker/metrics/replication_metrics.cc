#include "cmd/broker/metrics/replication_metrics.h"

#include "cmd/broker/metrics/exposition.h"
#include "cmd/broker/metrics/repair_metrics.h"

namespace metrics {

void write_replication(const ReplicationFacts& facts, std::vector<std::string>& page) {
  // Kafka has the time of elections with it, which is not measured here.
  Family elections(
      "kafka_controller_controllerstats_leaderelectionrateandtimems", MetricType::kSummary,
      "Leader elections that this node has seen since its start. Only the count is reported.");
  elections.part("_count", {}, facts.elections);
  page.push_back(elections.take());
  write_metric("kafka_controller_controllerstats_uncleanleaderelections_total",
               MetricType::kCounter,
               "Elections of a replica that was not in sync: records may be lost.",
               facts.unclean_elections, page);
  if (!facts.replicas) return;
  const ReplicationFacts::Replicas& replicas = *facts.replicas;
  write_metric("kafka_server_replicamanager_isrshrinks_total", MetricType::kCounter,
               "Times that this broker, as leader, has removed replicas from the in-sync replicas.",
               replicas.in_sync_shrinks, page);
  write_metric("kafka_server_replicamanager_isrexpands_total", MetricType::kCounter,
               "Times that this broker, as leader, has added a replica to the in-sync replicas.",
               replicas.in_sync_expands, page);
  write_metric("kafka_server_replicamanager_failedisrupdates_total", MetricType::kCounter,
               "Changes of the in-sync replicas that the controller has refused.",
               replicas.in_sync_failures, page);
  Family lag(
      "kafka_server_replicafetchermanager_maxlag", MetricType::kGauge,
      "The lag in records of the follower on this broker that is furthest behind its leader.");
  lag.sample({{"clientid", "Replica"}}, replicas.lag_max);
  page.push_back(lag.take());
  write_scrubs(facts.scrubs, page);
}

void write_controller_events(const cluster::controller::ControllerCounts& counts,
                             std::vector<std::string>& page) {
  write_metric("kafka_controller_kafkacontroller_eventqueueoperationsstartedcount",
               MetricType::kGauge, "Operations that this controller has begun.",
               counts.operations_started, page);
  write_metric("kafka_controller_kafkacontroller_eventqueueoperationstimedoutcount",
               MetricType::kGauge,
               "Operations of this controller that have timed out before they could begin.",
               counts.operations_timed_out, page);
  write_metric("kafka_controller_kafkacontroller_newactivecontrollerscount", MetricType::kGauge,
               "Controllers that this node has seen become the active one.",
               counts.new_active_controllers, page);
}

}  // namespace metrics
