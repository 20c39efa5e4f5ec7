// Other people's tools, by their names: what scripts, health checks and init containers call.
//
// The program is one of them when it is called by its name (with or without .sh, by a link that `odradek
// shims` makes) or when the name is its first word.  A tool has a file of its own; what Kafka's tools
// print, these print.
#pragma once

#include <string>
#include <vector>

#include "cmd/cli/tools.h"

namespace cli::shims {

using Words = std::vector<std::string>;

// By name.
Tools tools();

int kafka_topics(const Words& words);
int kafka_broker_api_versions(const Words& words);
int kafka_console_producer(const Words& words);
int kafka_console_consumer(const Words& words);
int kafka_consumer_groups(const Words& words);
int kafka_configs(const Words& words);
int kafka_storage(const Words& words);
int kafka_streams_application_reset(const Words& words);
int kafka_get_offsets(const Words& words);
int kafka_delete_records(const Words& words);
int cub(const Words& words);
int kcat(const Words& words);
int rpk(const Words& words);
int kafka_log_dirs(const Words& words);
int kafka_transactions(const Words& words);
int kafka_metadata_quorum(const Words& words);
int kafka_features(const Words& words);
int kafka_cluster(const Words& words);
int kafka_dump_log(const Words& words);
int kafka_server_start(const Words& words);
int kafka_server_stop(const Words& words);
int kafka_leader_election(const Words& words);
int kafka_reassign_partitions(const Words& words);
int kafka_acls(const Words& words);
int kafka_delegation_tokens(const Words& words);
int kafka_producer_perf_test(const Words& words);
int kafka_consumer_perf_test(const Words& words);
int kafka_run_class(const Words& words);
int zookeeper_server_start(const Words& words);
int zookeeper_server_stop(const Words& words);
int zookeeper_shell(const Words& words);

}  // namespace cli::shims
