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
#include "cmd/broker/api/passed_on.h"
#include "cmd/broker/api/quorum/handlers.h"
#include "cmd/broker/api/records/handlers.h"
#include "cmd/broker/api/records/produce.h"
#include "cmd/broker/api/security/handlers.h"
#include "cmd/broker/api/share/group_handlers.h"
#include "cmd/broker/api/share/record_handlers.h"
#include "cmd/broker/api/share/state_requests.h"
#include "cmd/broker/api/streams/streams_handlers.h"
#include "cmd/broker/api/telemetry/telemetry_handlers.h"
#include "cmd/broker/api/topics/handlers.h"
#include "cmd/broker/api/transactions/handlers.h"
#include "wire/api_messages.h"

namespace api {
namespace {

using enum Listeners;
using enum cluster::security::Operation;
using cluster::controller::Controller;
using cluster::groups::GroupCoordinator;
using ShareOperation = cluster::share_state::Operation;
using wire::ApiKey;

constexpr bool kPipelined = true;

// Versions are the floors of Apache Kafka 3.9, which still serves clients of 0.8, and the ceilings of
// 4.4.  One row a line, ordered by key; a row exists only when its handler does, and says what the client needs
// where the cluster has ACLs (access/guard.h).  handle_x is in a file x.cc; to_x passes the request on as it is (passed_on.h).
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
    {ApiKey::kLeaveGroup, 0, 5, kBroker,
     serve<to_groups<&GroupCoordinator::leave_group>, OnOwnGroup>},
    {ApiKey::kSyncGroup, 0, 5, kBroker, serve<to_groups<&GroupCoordinator::sync_group>, Guarded>},
    {ApiKey::kDescribeGroups, 0, 6, kBroker, serve<handle_describe_groups, Guarded>},
    {ApiKey::kListGroups, 0, 5, kBroker, serve<to_groups<&GroupCoordinator::list_groups>, Guarded>},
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
    // Apache Kafka sets the error message of v3 only when its plugin for topology descriptions fails.
    {ApiKey::kDeleteGroups, 0, 3, kBroker,
     serve<to_groups<&GroupCoordinator::delete_groups>, Guarded>},
    {ApiKey::kElectLeaders, 0, 2, kBoth,
     serve<to_active_controller<&Controller::elect_leaders>, OnCluster<kAlter>>},
    {ApiKey::kIncrementalAlterConfigs, 0, 1, kBoth,
     serve<handle_incremental_alter_configs, Guarded>},
    {ApiKey::kAlterPartitionReassignments, 0, 1, kBoth,
     serve<to_active_controller<&Controller::alter_partition_reassignments>, OnCluster<kAlter>>},
    {ApiKey::kListPartitionReassignments, 0, 0, kBoth,
     serve<to_active_controller<&Controller::list_partition_reassignments>, OnCluster<kDescribe>>},
    {ApiKey::kOffsetDelete, 0, 0, kBroker, serve<handle_offset_delete, Guarded>},
    {ApiKey::kDescribeClientQuotas, 0, 1, kBroker, serve<handle_describe_client_quotas, Guarded>},
    {ApiKey::kAlterClientQuotas, 0, 1, kBoth,
     serve<to_active_controller<&Controller::alter_client_quotas>, OnCluster<kAlterConfigs>>},
    {ApiKey::kDescribeUserScramCredentials, 0, 0, kBoth,
     serve<handle_describe_user_scram_credentials, Guarded>},
    {ApiKey::kAlterUserScramCredentials, 0, 0, kBoth,
     serve<to_active_controller<&Controller::alter_user_scram_credentials>, OnCluster<kAlter>>},
    {ApiKey::kVote, 0, 2, kController,
     serve<to_own_quorum<wire::VoteRequest, wire::VoteResponse>, OnCluster<kClusterAction>>},
    {ApiKey::kBeginQuorumEpoch, 0, 1, kController,
     serve<to_own_quorum<wire::BeginQuorumEpochRequest, wire::BeginQuorumEpochResponse>,
           OnCluster<kClusterAction>>},
    {ApiKey::kEndQuorumEpoch, 0, 1, kController,
     serve<to_own_quorum<wire::EndQuorumEpochRequest, wire::EndQuorumEpochResponse>,
           OnCluster<kClusterAction>>},
    {ApiKey::kDescribeQuorum, 0, 2, kBoth, serve<handle_describe_quorum, OnCluster<kDescribe>>},
    {ApiKey::kAlterPartition, 2, 3, kController,
     serve<to_own_controller<&Controller::alter_partition>, OnCluster<kClusterAction>>},
    {ApiKey::kUpdateFeatures, 0, 2, kBoth,
     serve<to_active_controller<&Controller::update_features>, OnCluster<kAlter>>},
    {ApiKey::kEnvelope, 0, 0, kController, serve<handle_envelope, OnCluster<kClusterAction>>},
    {ApiKey::kFetchSnapshot, 0, 1, kController,
     serve<to_own_quorum<wire::FetchSnapshotRequest, wire::FetchSnapshotResponse>,
           OnCluster<kClusterAction>>},
    {ApiKey::kDescribeCluster, 0, 2, kBoth, serve<handle_describe_cluster, Guarded>},
    {ApiKey::kDescribeProducers, 0, 0, kBroker, serve<handle_describe_producers, Guarded>},
    {ApiKey::kBrokerRegistration, 0, 4, kController,
     serve<to_own_controller<&Controller::register_broker>, OnCluster<kClusterAction>>},
    {ApiKey::kBrokerHeartbeat, 0, 2, kController,
     serve<handle_broker_heartbeat, OnCluster<kClusterAction>>},
    {ApiKey::kUnregisterBroker, 0, 0, kBoth,
     serve<to_active_controller<&Controller::unregister_broker>, OnCluster<kAlter>>},
    {ApiKey::kDescribeTransactions, 0, 0, kBroker, serve<handle_describe_transactions, Guarded>},
    {ApiKey::kListTransactions, 0, 2, kBroker, serve<handle_list_transactions, Guarded>},
    {ApiKey::kAllocateProducerIds, 0, 0, kController,
     serve<to_own_controller<&Controller::allocate_producer_ids>, OnCluster<kClusterAction>>},
    {ApiKey::kConsumerGroupHeartbeat, 0, 1, kBroker,
     serve<handle_consumer_group_heartbeat, Guarded>},
    {ApiKey::kConsumerGroupDescribe, 0, 1, kBroker, serve<handle_consumer_group_describe, Guarded>},
    {ApiKey::kControllerRegistration, 0, 0, kController,
     serve<to_own_controller<&Controller::register_controller>, OnCluster<kClusterAction>>},
    {ApiKey::kGetTelemetrySubscriptions, 0, 0, kBroker,
     serve<handle_get_telemetry_subscriptions, Nothing>},
    {ApiKey::kPushTelemetry, 0, 0, kBroker, serve<handle_push_telemetry, Nothing>},
    {ApiKey::kAssignReplicasToDirs, 0, 0, kController,
     serve<to_own_controller<&Controller::assign_replicas_to_dirs>, OnCluster<kClusterAction>>},
    {ApiKey::kListConfigResources, 0, 1, kBroker,
     serve<handle_list_config_resources, OnCluster<kDescribeConfigs>>},
    {ApiKey::kDescribeTopicPartitions, 0, 0, kBroker,
     serve<handle_describe_topic_partitions, Guarded>},
    {ApiKey::kShareGroupHeartbeat, 1, 1, kBroker, serve<handle_share_group_heartbeat, Guarded>},
    {ApiKey::kShareGroupDescribe, 1, 1, kBroker, serve<handle_share_group_describe, Guarded>},
    {ApiKey::kShareFetch, 1, 2, kBroker, serve<handle_share_fetch, Nothing>},
    {ApiKey::kShareAcknowledge, 1, 2, kBroker, serve<handle_share_acknowledge, Nothing>},
    {ApiKey::kAddRaftVoter, 0, 1, kBoth,
     serve<to_quorum_leader<wire::AddRaftVoterRequest, wire::AddRaftVoterResponse>,
           OnCluster<kAlter>>},
    {ApiKey::kRemoveRaftVoter, 0, 0, kBoth,
     serve<to_quorum_leader<wire::RemoveRaftVoterRequest, wire::RemoveRaftVoterResponse>,
           OnCluster<kAlter>>},
    {ApiKey::kUpdateRaftVoter, 0, 0, kController,
     serve<to_own_quorum<wire::UpdateRaftVoterRequest, wire::UpdateRaftVoterResponse>,
           OnCluster<kClusterAction>>},
    {ApiKey::kInitializeShareGroupState, 0, 0, kBroker,
     serve<to_share_state<ShareOperation::kInitialize, wire::InitializeShareGroupStateRequest,
                          wire::InitializeShareGroupStateResponse>, OnShareState>},
    {ApiKey::kReadShareGroupState, 0, 0, kBroker,
     serve<to_share_state<ShareOperation::kRead, wire::ReadShareGroupStateRequest,
                          wire::ReadShareGroupStateResponse>, OnShareState>},
    {ApiKey::kWriteShareGroupState, 0, 1, kBroker,
     serve<to_share_state<ShareOperation::kWrite, wire::WriteShareGroupStateRequest,
                          wire::WriteShareGroupStateResponse>, OnShareState>},
    {ApiKey::kDeleteShareGroupState, 0, 0, kBroker,
     serve<to_share_state<ShareOperation::kDelete, wire::DeleteShareGroupStateRequest,
                          wire::DeleteShareGroupStateResponse>, OnShareState>},
    {ApiKey::kReadShareGroupStateSummary, 0, 1, kBroker,
     serve<to_share_state<ShareOperation::kSummarize, wire::ReadShareGroupStateSummaryRequest,
                          wire::ReadShareGroupStateSummaryResponse>, OnShareState>},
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
     serve<to_active_controller<&Controller::unregister_controller>, OnCluster<kAlter>>},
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
