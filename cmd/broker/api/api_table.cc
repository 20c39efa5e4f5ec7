#include "cmd/broker/api/api_table.h"

#include <algorithm>
#include <array>

#include "cmd/broker/api/access/config_guards.h"
#include "cmd/broker/api/access/group_guards.h"
#include "cmd/broker/api/access/streams_guards.h"
#include "cmd/broker/api/access/topic_guards.h"
#include "cmd/broker/api/access/transaction_guards.h"
#include "cmd/broker/api/api_dispatch.h"
#include "cmd/broker/api/cluster/handlers.h"
#include "cmd/broker/api/configs/handlers.h"
#include "cmd/broker/api/discovery/api_versions.h"
#include "cmd/broker/api/discovery/handlers.h"
#include "cmd/broker/api/groups/handlers.h"
#include "cmd/broker/api/quorum/handlers.h"
#include "cmd/broker/api/records/handlers.h"
#include "cmd/broker/api/records/produce.h"
#include "cmd/broker/api/security/handlers.h"
#include "cmd/broker/api/share/group_handlers.h"
#include "cmd/broker/api/share/record_handlers.h"
#include "cmd/broker/api/share/state_handlers.h"
#include "cmd/broker/api/streams/streams_handlers.h"
#include "cmd/broker/api/telemetry/telemetry_handlers.h"
#include "cmd/broker/api/topics/handlers.h"
#include "cmd/broker/api/transactions/handlers.h"
#include "wire/api/add_offsets_to_txn.h"
#include "wire/api/add_partitions_to_txn.h"
#include "wire/api/add_raft_voter.h"
#include "wire/api/allocate_producer_ids.h"
#include "wire/api/alter_client_quotas.h"
#include "wire/api/alter_configs.h"
#include "wire/api/alter_partition.h"
#include "wire/api/alter_partition_reassignments.h"
#include "wire/api/alter_replica_log_dirs.h"
#include "wire/api/alter_user_scram_credentials.h"
#include "wire/api/api_versions.h"
#include "wire/api/assign_replicas_to_dirs.h"
#include "wire/api/begin_quorum_epoch.h"
#include "wire/api/broker_heartbeat.h"
#include "wire/api/broker_registration.h"
#include "wire/api/consumer_group_describe.h"
#include "wire/api/consumer_group_heartbeat.h"
#include "wire/api/controller_registration.h"
#include "wire/api/create_acls.h"
#include "wire/api/create_delegation_token.h"
#include "wire/api/create_partitions.h"
#include "wire/api/create_topics.h"
#include "wire/api/delete_acls.h"
#include "wire/api/delete_groups.h"
#include "wire/api/delete_records.h"
#include "wire/api/delete_share_group_state.h"
#include "wire/api/delete_topics.h"
#include "wire/api/describe_acls.h"
#include "wire/api/describe_client_quotas.h"
#include "wire/api/describe_cluster.h"
#include "wire/api/describe_configs.h"
#include "wire/api/describe_delegation_token.h"
#include "wire/api/describe_groups.h"
#include "wire/api/describe_log_dirs.h"
#include "wire/api/describe_producers.h"
#include "wire/api/describe_quorum.h"
#include "wire/api/describe_topic_partitions.h"
#include "wire/api/describe_transactions.h"
#include "wire/api/describe_user_scram_credentials.h"
#include "wire/api/elect_leaders.h"
#include "wire/api/end_quorum_epoch.h"
#include "wire/api/end_txn.h"
#include "wire/api/envelope.h"
#include "wire/api/expire_delegation_token.h"
#include "wire/api/fetch.h"
#include "wire/api/fetch_snapshot.h"
#include "wire/api/find_coordinator.h"
#include "wire/api/heartbeat.h"
#include "wire/api/incremental_alter_configs.h"
#include "wire/api/init_producer_id.h"
#include "wire/api/initialize_share_group_state.h"
#include "wire/api/join_group.h"
#include "wire/api/leave_group.h"
#include "wire/api/list_config_resources.h"
#include "wire/api/list_groups.h"
#include "wire/api/list_offsets.h"
#include "wire/api/list_partition_reassignments.h"
#include "wire/api/list_transactions.h"
#include "wire/api/metadata.h"
#include "wire/api/offset_commit.h"
#include "wire/api/offset_delete.h"
#include "wire/api/offset_fetch.h"
#include "wire/api/offset_for_leader_epoch.h"
#include "wire/api/produce.h"
#include "wire/api/read_share_group_state.h"
#include "wire/api/read_share_group_state_summary.h"
#include "wire/api/remove_raft_voter.h"
#include "wire/api/renew_delegation_token.h"
#include "wire/api/sasl_authenticate.h"
#include "wire/api/sasl_handshake.h"
#include "wire/api/share_acknowledge.h"
#include "wire/api/share_fetch.h"
#include "wire/api/sync_group.h"
#include "wire/api/txn_offset_commit.h"
#include "wire/api/unregister_broker.h"
#include "wire/api/unregister_controller.h"
#include "wire/api/update_features.h"
#include "wire/api/update_raft_voter.h"
#include "wire/api/vote.h"
#include "wire/api/write_share_group_state.h"
#include "wire/api/write_txn_markers.h"

namespace api {
namespace {

using enum Listeners;
using enum cluster::security::Operation;
using wire::ApiKey;

constexpr bool kPipelined = true;

// Versions are the floors of Apache Kafka 3.9, which still serves clients of 0.8, and the ceilings of
// 4.4.  One row a line, ordered by key; a row exists only when its handler does, and says what the client needs
// where the cluster has ACLs (access/guard.h).
// clang-format off
constexpr ApiRow kTable[] = {
    {ApiKey::kProduce, 0, 13, kBroker, serve_produce, kPipelined},
    {ApiKey::kFetch, 0, 18, kBoth, serve<handle_fetch, Nothing>},
    {ApiKey::kListOffsets, 0, 11, kBroker, serve<handle_list_offsets, Guarded>},
    {ApiKey::kMetadata, 0, 13, kBroker, serve<handle_metadata, Guarded>},
    {ApiKey::kOffsetCommit, 0, 10, kBroker, serve<handle_offset_commit, Guarded>, kPipelined},
    {ApiKey::kOffsetFetch, 0, 10, kBroker, serve<handle_offset_fetch, Guarded>},
    {ApiKey::kFindCoordinator, 0, 6, kBroker, serve<handle_find_coordinator, Guarded>},
    {ApiKey::kJoinGroup, 0, 9, kBroker, serve<handle_join_group, OnOwnGroup>},
    {ApiKey::kHeartbeat, 0, 4, kBroker, serve<handle_heartbeat, OnOwnGroup>},
    {ApiKey::kLeaveGroup, 0, 5, kBroker, serve<handle_leave_group, OnOwnGroup>},
    {ApiKey::kSyncGroup, 0, 5, kBroker, serve<handle_sync_group, Guarded>},
    {ApiKey::kDescribeGroups, 0, 6, kBroker, serve<handle_describe_groups, Guarded>},
    {ApiKey::kListGroups, 0, 5, kBroker, serve<handle_list_groups, Guarded>},
    {ApiKey::kSaslHandshake, 0, 1, kBoth, serve<handle_sasl_handshake, Nothing>},
    {ApiKey::kApiVersions, 0, 5, kBoth, serve_api_versions, kPipelined},
    {ApiKey::kCreateTopics, 0, 7, kBoth, serve<handle_create_topics, Guarded>},
    {ApiKey::kDeleteTopics, 0, 6, kBoth, serve<handle_delete_topics, Guarded>},
    {ApiKey::kDeleteRecords, 0, 2, kBroker, serve<handle_delete_records, Guarded>},
    {ApiKey::kInitProducerId, 0, 5, kBroker, serve<handle_init_producer_id, Guarded>},
    {ApiKey::kOffsetForLeaderEpoch, 0, 4, kBroker, serve<handle_offset_for_leader_epoch, Guarded>},
    {ApiKey::kAddPartitionsToTxn, 0, 5, kBroker, serve<handle_add_partitions_to_txn, Guarded>},
    {ApiKey::kAddOffsetsToTxn, 0, 4, kBroker, serve<handle_add_offsets_to_txn, Guarded>},
    {ApiKey::kEndTxn, 0, 5, kBroker, serve<handle_end_txn, Guarded>},
    {ApiKey::kWriteTxnMarkers, 0, 2, kBroker, serve<handle_write_txn_markers, Guarded>},
    {ApiKey::kTxnOffsetCommit, 0, 6, kBroker, serve<handle_txn_offset_commit, Guarded>},
    {ApiKey::kDescribeAcls, 0, 3, kBoth, serve<handle_describe_acls, OnCluster<kDescribe>>},
    {ApiKey::kCreateAcls, 0, 3, kBoth, serve<handle_create_acls, OnCluster<kAlter>>},
    {ApiKey::kDeleteAcls, 0, 3, kBoth, serve<handle_delete_acls, OnCluster<kAlter>>},
    {ApiKey::kDescribeConfigs, 0, 4, kBoth, serve<handle_describe_configs, Guarded>},
    {ApiKey::kAlterConfigs, 0, 2, kBoth, serve<handle_alter_configs, Guarded>},
    {ApiKey::kAlterReplicaLogDirs, 0, 2, kBroker, serve<handle_alter_replica_log_dirs, Guarded>},
    {ApiKey::kDescribeLogDirs, 0, 5, kBroker,
     serve<handle_describe_log_dirs, OnCluster<kDescribe>>},
    {ApiKey::kSaslAuthenticate, 0, 2, kBoth, serve<handle_sasl_authenticate, Nothing>},
    {ApiKey::kCreatePartitions, 0, 3, kBoth, serve<handle_create_partitions, Guarded>},
    {ApiKey::kCreateDelegationToken, 0, 3, kBoth, serve<handle_create_delegation_token, Nothing>},
    {ApiKey::kRenewDelegationToken, 0, 2, kBoth, serve<handle_renew_delegation_token, Nothing>},
    {ApiKey::kExpireDelegationToken, 0, 2, kBoth, serve<handle_expire_delegation_token, Nothing>},
    {ApiKey::kDescribeDelegationToken, 0, 3, kBoth,
     serve<handle_describe_delegation_token, Nothing>},
    {ApiKey::kDeleteGroups, 0, 3, kBroker, serve<handle_delete_groups, Guarded>},
    {ApiKey::kElectLeaders, 0, 2, kBoth, serve<handle_elect_leaders, OnCluster<kAlter>>},
    {ApiKey::kIncrementalAlterConfigs, 0, 1, kBoth,
     serve<handle_incremental_alter_configs, Guarded>},
    {ApiKey::kAlterPartitionReassignments, 0, 1, kBoth,
     serve<handle_alter_partition_reassignments, OnCluster<kAlter>>},
    {ApiKey::kListPartitionReassignments, 0, 0, kBoth,
     serve<handle_list_partition_reassignments, OnCluster<kDescribe>>},
    {ApiKey::kOffsetDelete, 0, 0, kBroker, serve<handle_offset_delete, Guarded>},
    {ApiKey::kDescribeClientQuotas, 0, 1, kBroker, serve<handle_describe_client_quotas, Guarded>},
    {ApiKey::kAlterClientQuotas, 0, 1, kBoth,
     serve<handle_alter_client_quotas, OnCluster<kAlterConfigs>>},
    {ApiKey::kDescribeUserScramCredentials, 0, 0, kBoth,
     serve<handle_describe_user_scram_credentials, Guarded>},
    {ApiKey::kAlterUserScramCredentials, 0, 0, kBoth,
     serve<handle_alter_user_scram_credentials, OnCluster<kAlter>>},
    {ApiKey::kVote, 0, 2, kController, serve<handle_vote, OnCluster<kClusterAction>>},
    {ApiKey::kBeginQuorumEpoch, 0, 1, kController,
     serve<handle_begin_quorum_epoch, OnCluster<kClusterAction>>},
    {ApiKey::kEndQuorumEpoch, 0, 1, kController,
     serve<handle_end_quorum_epoch, OnCluster<kClusterAction>>},
    {ApiKey::kDescribeQuorum, 0, 2, kBoth, serve<handle_describe_quorum, OnCluster<kDescribe>>},
    {ApiKey::kAlterPartition, 2, 3, kController,
     serve<handle_alter_partition, OnCluster<kClusterAction>>},
    {ApiKey::kUpdateFeatures, 0, 2, kBoth, serve<handle_update_features, OnCluster<kAlter>>},
    {ApiKey::kEnvelope, 0, 0, kController, serve<handle_envelope, OnCluster<kClusterAction>>},
    {ApiKey::kFetchSnapshot, 0, 1, kController,
     serve<handle_fetch_snapshot, OnCluster<kClusterAction>>},
    {ApiKey::kDescribeCluster, 0, 2, kBoth, serve<handle_describe_cluster, Guarded>},
    {ApiKey::kDescribeProducers, 0, 0, kBroker, serve<handle_describe_producers, Guarded>},
    {ApiKey::kBrokerRegistration, 0, 4, kController,
     serve<handle_broker_registration, OnCluster<kClusterAction>>},
    {ApiKey::kBrokerHeartbeat, 0, 2, kController,
     serve<handle_broker_heartbeat, OnCluster<kClusterAction>>},
    {ApiKey::kUnregisterBroker, 0, 0, kBoth, serve<handle_unregister_broker, OnCluster<kAlter>>},
    {ApiKey::kDescribeTransactions, 0, 0, kBroker, serve<handle_describe_transactions, Guarded>},
    {ApiKey::kListTransactions, 0, 2, kBroker, serve<handle_list_transactions, Guarded>},
    {ApiKey::kAllocateProducerIds, 0, 0, kController,
     serve<handle_allocate_producer_ids, OnCluster<kClusterAction>>},
    {ApiKey::kConsumerGroupHeartbeat, 0, 1, kBroker,
     serve<handle_consumer_group_heartbeat, Guarded>},
    {ApiKey::kConsumerGroupDescribe, 0, 1, kBroker, serve<handle_consumer_group_describe, Guarded>},
    {ApiKey::kControllerRegistration, 0, 0, kController,
     serve<handle_controller_registration, OnCluster<kClusterAction>>},
    {ApiKey::kGetTelemetrySubscriptions, 0, 0, kBroker,
     serve<handle_get_telemetry_subscriptions, Nothing>},
    {ApiKey::kPushTelemetry, 0, 0, kBroker, serve<handle_push_telemetry, Nothing>},
    {ApiKey::kAssignReplicasToDirs, 0, 0, kController,
     serve<handle_assign_replicas_to_dirs, OnCluster<kClusterAction>>},
    {ApiKey::kListConfigResources, 0, 1, kBroker,
     serve<handle_list_config_resources, OnCluster<kDescribeConfigs>>},
    {ApiKey::kDescribeTopicPartitions, 0, 0, kBroker,
     serve<handle_describe_topic_partitions, Guarded>},
    {ApiKey::kShareGroupHeartbeat, 1, 1, kBroker, serve<handle_share_group_heartbeat, Guarded>},
    {ApiKey::kShareGroupDescribe, 1, 1, kBroker, serve<handle_share_group_describe, Guarded>},
    {ApiKey::kShareFetch, 1, 2, kBroker, serve<handle_share_fetch, Nothing>},
    {ApiKey::kShareAcknowledge, 1, 2, kBroker, serve<handle_share_acknowledge, Nothing>},
    {ApiKey::kAddRaftVoter, 0, 1, kBoth, serve<handle_add_raft_voter, OnCluster<kAlter>>},
    {ApiKey::kRemoveRaftVoter, 0, 0, kBoth, serve<handle_remove_raft_voter, OnCluster<kAlter>>},
    {ApiKey::kUpdateRaftVoter, 0, 0, kController,
     serve<handle_update_raft_voter, OnCluster<kClusterAction>>},
    {ApiKey::kInitializeShareGroupState, 0, 0, kBroker,
     serve<handle_initialize_share_group_state, OnShareState>},
    {ApiKey::kReadShareGroupState, 0, 0, kBroker,
     serve<handle_read_share_group_state, OnShareState>},
    {ApiKey::kWriteShareGroupState, 0, 1, kBroker,
     serve<handle_write_share_group_state, OnShareState>},
    {ApiKey::kDeleteShareGroupState, 0, 0, kBroker,
     serve<handle_delete_share_group_state, OnShareState>},
    {ApiKey::kReadShareGroupStateSummary, 0, 1, kBroker,
     serve<handle_read_share_group_state_summary, OnShareState>},
    {ApiKey::kStreamsGroupHeartbeat, 0, 1, kBroker, serve<handle_streams_group_heartbeat, Guarded>},
    {ApiKey::kStreamsGroupDescribe, 0, 1, kBroker, serve<handle_streams_group_describe, Guarded>},
    {ApiKey::kDescribeShareGroupOffsets, 0, 1, kBroker,
     serve<handle_describe_share_group_offsets, Guarded>},
    {ApiKey::kAlterShareGroupOffsets, 0, 0, kBroker,
     serve<handle_alter_share_group_offsets, Guarded>},
    {ApiKey::kDeleteShareGroupOffsets, 0, 0, kBroker,
     serve<handle_delete_share_group_offsets, Guarded>},
    {ApiKey::kStreamsGroupTopologyDescriptionUpdate, 0, 0, kBroker,
     serve<handle_streams_group_topology_description_update, Guarded>},
    {ApiKey::kUnregisterController, 0, 0, kBoth,
     serve<handle_unregister_controller, OnCluster<kAlter>>},
};
// clang-format on

constexpr size_t kKeysMax = 128;

// Position of each key's row in kTable, or -1.
constexpr std::array<int8_t, kKeysMax> kRowOfKey = [] {
  std::array<int8_t, kKeysMax> rows{};
  rows.fill(-1);
  for (size_t row = 0; row < std::size(kTable); ++row) {
    rows[static_cast<size_t>(kTable[row].key)] = static_cast<int8_t>(row);
  }
  return rows;
}();
static_assert(std::is_sorted(std::begin(kTable), std::end(kTable),
                             [](const ApiRow& a, const ApiRow& b) { return a.key < b.key; }));

}  // namespace

std::span<const ApiRow> api_table() {
  return kTable;
}

const ApiRow* find_api(int16_t key, ListenerKind kind) {
  if (key < 0 || static_cast<size_t>(key) >= kKeysMax) return nullptr;
  const int8_t row = kRowOfKey[static_cast<size_t>(key)];
  if (row < 0 || !contains(kTable[row].listeners, kind)) return nullptr;
  return &kTable[row];
}

}  // namespace api
