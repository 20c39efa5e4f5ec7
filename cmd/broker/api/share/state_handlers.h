// The handlers of the share coordinator's APIs, and their guard.
#pragma once

#include <string>
#include <utility>

#include "cmd/broker/api/access/guard.h"
#include "cmd/broker/api/request_context.h"
#include "wire/base/reply.h"

namespace wire {
struct InitializeShareGroupStateRequest;
struct InitializeShareGroupStateResponse;
struct ReadShareGroupStateRequest;
struct ReadShareGroupStateResponse;
struct WriteShareGroupStateRequest;
struct WriteShareGroupStateResponse;
struct DeleteShareGroupStateRequest;
struct DeleteShareGroupStateResponse;
struct ReadShareGroupStateSummaryRequest;
struct ReadShareGroupStateSummaryResponse;
}  // namespace wire

namespace api {

void handle_initialize_share_group_state(
    RequestContext& context, wire::InitializeShareGroupStateRequest request,
    wire::Reply<wire::InitializeShareGroupStateResponse> reply);
void handle_read_share_group_state(RequestContext& context,
                                   wire::ReadShareGroupStateRequest request,
                                   wire::Reply<wire::ReadShareGroupStateResponse> reply);
void handle_write_share_group_state(RequestContext& context,
                                    wire::WriteShareGroupStateRequest request,
                                    wire::Reply<wire::WriteShareGroupStateResponse> reply);
void handle_delete_share_group_state(RequestContext& context,
                                     wire::DeleteShareGroupStateRequest request,
                                     wire::Reply<wire::DeleteShareGroupStateResponse> reply);
void handle_read_share_group_state_summary(
    RequestContext& context, wire::ReadShareGroupStateSummaryRequest request,
    wire::Reply<wire::ReadShareGroupStateSummaryResponse> reply);

// CLUSTER_ACTION on the cluster.  The refusal is in each partition.
struct OnShareState {
  template <typename Request, typename Response>
  static Ruling<Response> rule(const Access& access, Request& request) {
    if (access.may(Operation::kClusterAction)) return {};
    Response response;
    for (const auto& topic : request.topics) {
      response.results.emplace_back().topic_id = topic.topic_id;
      for (const auto& partition : topic.partitions) {
        auto& refused = response.results.back().partitions.emplace_back();
        refused.partition = partition.partition;
        refused.error_code = wire::ErrorCode::kClusterAuthorizationFailed;
        refused.error_message = std::string(wire::error_message(refused.error_code));
      }
    }
    return refuse(std::move(response));
  }
};

}  // namespace api
