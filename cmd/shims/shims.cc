#include "cmd/shims/shims.h"

namespace cli::shims {
namespace {

constexpr Tool kTools[] = {
    {"cub", "Confluent's checks: kafka-ready, sr-ready, ...", cub},
    {"kafka-acls", "Add, list and remove ACLs", kafka_acls},
    {"kafka-broker-api-versions", "What each broker serves", kafka_broker_api_versions},
    {"kafka-cluster", "The cluster's id and endpoints", kafka_cluster},
    {"kafka-configs", "Configs, quotas and SCRAM credentials", kafka_configs},
    {"kafka-console-consumer", "Prints records", kafka_console_consumer},
    {"kafka-console-producer", "Writes lines as records", kafka_console_producer},
    {"kafka-consumer-groups", "Groups, their lag and their offsets", kafka_consumer_groups},
    {"kafka-consumer-perf-test", "How fast records are read", kafka_consumer_perf_test},
    {"kafka-delegation-tokens", "Tokens that log in for their owner", kafka_delegation_tokens},
    {"kafka-delete-records", "Deletes records before offsets", kafka_delete_records},
    {"kafka-dump-log", "What is in segments and indexes", kafka_dump_log},
    {"kafka-features", "Feature levels", kafka_features},
    {"kafka-get-offsets", "Where partitions begin and end", kafka_get_offsets},
    {"kafka-leader-election", "Elects the preferred leaders", kafka_leader_election},
    {"kafka-log-dirs", "What lies in which log directory", kafka_log_dirs},
    {"kafka-metadata-quorum", "The controllers' quorum", kafka_metadata_quorum},
    {"kafka-producer-perf-test", "How fast records are written, a request at a time",
     kafka_producer_perf_test},
    {"kafka-reassign-partitions", "Moves partitions to other brokers", kafka_reassign_partitions},
    {"kafka-run-class", "A tool or the broker by its Java class", kafka_run_class},
    {"kafka-server-start", "`serve` with a properties file", kafka_server_start},
    {"kafka-server-stop", "Ends the brokers that run from this program", kafka_server_stop},
    {"kafka-storage", "Formats log directories", kafka_storage},
    {"kafka-streams-application-reset", "Lets a Streams application begin anew",
     kafka_streams_application_reset},
    {"kafka-topics", "Topics", kafka_topics},
    {"kafka-transactions", "Transactions", kafka_transactions},
    {"kafkacat", "kcat by its old name", kcat},
    {"kcat", "Produces, consumes, lists; kcat's formats", kcat},
    {"rpk", "Redpanda's topic, group, cluster and security verbs", rpk},
    {"ub", "The same by its new name", cub},
    {"zookeeper-server-start", "Runs controllers in ZooKeeper's place", zookeeper_server_start},
    {"zookeeper-server-stop", "Ends what zookeeper-server-start has started",
     zookeeper_server_stop},
    {"zookeeper-shell", "Makes chroots; lists brokers and topics", zookeeper_shell},
};

}  // namespace

Tools tools() {
  return kTools;
}

}  // namespace cli::shims
