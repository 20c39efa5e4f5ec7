// ShareAcknowledge (key 79), v1-v2.  v2: renewal (KIP-1222).
#include "wire/api/share_acknowledge.h"

#include <utility>

#include "cmd/broker/api/share/record_handlers.h"
#include "cmd/broker/api/share/session_requests.h"

namespace api {

void handle_share_acknowledge(RequestContext& context, wire::ShareAcknowledgeRequest request,
                              wire::Reply<wire::ShareAcknowledgeResponse> reply) {
  using Response = wire::ShareAcknowledgeResponse;
  using share_session::Acknowledgements;
  const Access access(context);
  const auto error = share_session::check_member(access, request.group_id, request.member_id);
  if (error != wire::ErrorCode::kNone) return reply(share_session::refusal<Response>(error));
  const auto session = context.services.records.share_sessions->resume(
      *request.group_id, *request.member_id, request.share_session_epoch);
  if (!session) return reply(share_session::refusal<Response>(session.error().code));

  Acknowledgements acknowledgements;
  for (auto& topic : request.topics) {
    for (auto& partition : topic.partitions) {
      auto& batches = acknowledgements[{topic.topic_id, partition.partition_index}].batches;
      for (auto& batch : partition.acknowledgement_batches)
        batches.push_back(
            {batch.first_offset, batch.last_offset, std::move(batch.acknowledge_types)});
    }
  }
  auto respond = [&services = context.services, view = context.connection.view,
                  lock_ms = (*session)->group->config.share_record_lock_duration_ms,
                  reply = std::move(reply)](Acknowledgements results) mutable {
    Response response;
    response.acquisition_lock_timeout_ms = lock_ms;
    for (auto& [id, result] : results) {
      auto& data = share_session::add_partition(response, id);
      data.error_code = result.error;
      data.error_message = std::move(result.message);
    }
    share_session::add_leaders(response, *services.image, *view);
    reply(std::move(response));
  };
  share_session::acknowledge(
      access, **session, std::move(acknowledgements),
      {.may_have_renewals = request.is_renew_ack,
       .closes_session = request.share_session_epoch == cluster::share::kFinalEpoch},
      std::move(respond));
}

}  // namespace api
