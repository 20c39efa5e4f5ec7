// Handlers of the requests of the metadata quorum (KRaft).
//
// Each is in the file that is named as its API.  A header a family, so that a change of one does
// not compile all handlers again.
#pragma once

#include "cmd/broker/api/request_context.h"
#include "wire/base/reply.h"

namespace wire {
struct AddRaftVoterRequest;
struct AddRaftVoterResponse;
struct BeginQuorumEpochRequest;
struct BeginQuorumEpochResponse;
struct DescribeQuorumRequest;
struct DescribeQuorumResponse;
struct EndQuorumEpochRequest;
struct EndQuorumEpochResponse;
struct FetchSnapshotRequest;
struct FetchSnapshotResponse;
struct RemoveRaftVoterRequest;
struct RemoveRaftVoterResponse;
struct UpdateRaftVoterRequest;
struct UpdateRaftVoterResponse;
struct VoteRequest;
struct VoteResponse;
}  // namespace wire

namespace api {

void handle_vote(RequestContext& context, wire::VoteRequest request,
                 wire::Reply<wire::VoteResponse> reply);
void handle_begin_quorum_epoch(RequestContext& context, wire::BeginQuorumEpochRequest request,
                               wire::Reply<wire::BeginQuorumEpochResponse> reply);
void handle_end_quorum_epoch(RequestContext& context, wire::EndQuorumEpochRequest request,
                             wire::Reply<wire::EndQuorumEpochResponse> reply);
void handle_describe_quorum(RequestContext& context, wire::DescribeQuorumRequest request,
                            wire::Reply<wire::DescribeQuorumResponse> reply);
void handle_fetch_snapshot(RequestContext& context, wire::FetchSnapshotRequest request,
                           wire::Reply<wire::FetchSnapshotResponse> reply);
void handle_add_raft_voter(RequestContext& context, wire::AddRaftVoterRequest request,
                           wire::Reply<wire::AddRaftVoterResponse> reply);
void handle_remove_raft_voter(RequestContext& context, wire::RemoveRaftVoterRequest request,
                              wire::Reply<wire::RemoveRaftVoterResponse> reply);
void handle_update_raft_voter(RequestContext& context, wire::UpdateRaftVoterRequest request,
                              wire::Reply<wire::UpdateRaftVoterResponse> reply);

}  // namespace api
