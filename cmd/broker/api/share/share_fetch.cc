// ShareFetch (key 78), v1-v2.  v2: acquire modes (KIP-1206), renewal (KIP-1222).
#include "wire/api/share_fetch.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "cmd/broker/api/share/pending_share_fetch.h"
#include "cmd/broker/api/share/record_handlers.h"
#include "cmd/broker/api/share/session_requests.h"

namespace api {
namespace share_session {
namespace {

using wire::ErrorCode;

bool has_acknowledgements(const wire::ShareFetchRequest& request) {
  for (const auto& topic : request.topics) {
    for (const auto& partition : topic.partitions) {
      if (!partition.acknowledgement_batches.empty()) return true;
    }
  }
  return false;
}

ErrorCode check_request(const Access& access, const wire::ShareFetchRequest& request) {
  const ErrorCode error = check_member(access, request.group_id, request.member_id);
  if (error != ErrorCode::kNone) return error;
  // A renewed lock could expire again while the fetch waits.
  const bool fetches = request.max_bytes != 0 || request.min_bytes != 0 ||
                       request.max_records != 0 || request.max_wait_ms != 0;
  if (request.is_renew_ack && fetches) return ErrorCode::kInvalidRequest;
  if (request.share_session_epoch == cluster::share::kInitialEpoch && has_acknowledgements(request))
    return ErrorCode::kInvalidRequest;
  return ErrorCode::kNone;
}

void update_partitions(cluster::share::ShareSession& session,
                       const wire::ShareFetchRequest& request) {
  for (const auto& topic : request.topics) {
    for (const auto& partition : topic.partitions) {
      const auto& state = session.partitions[{topic.topic_id, partition.partition_index}].state;
      // The member adds it again.  librdkafka does so, without forgetting it first, when it returns
      // to its group.  The group's offsets may have been reset while it was away.
      if (state != nullptr && partition.acknowledgement_batches.empty())
        state->check_stored_state();
    }
  }
  if (request.share_session_epoch == cluster::share::kInitialEpoch) return;
  for (const auto& topic : request.forgotten_topics_data) {
    for (const int32_t partition : topic.partitions)
      session.partitions.erase({topic.topic_id, partition});
  }
}

Acknowledgements take_acknowledgements(wire::ShareFetchRequest& request) {
  Acknowledgements acknowledgements;
  if (!has_acknowledgements(request)) return acknowledgements;
  for (auto& topic : request.topics) {
    for (auto& partition : topic.partitions) {
      auto& batches = acknowledgements[{topic.topic_id, partition.partition_index}].batches;
      for (auto& batch : partition.acknowledgement_batches) batches.push_back(std::move(batch));
    }
  }
  return acknowledgements;
}

}  // namespace
}  // namespace share_session

void handle_share_fetch(RequestContext& context, wire::ShareFetchRequest request,
                        wire::Reply<wire::ShareFetchResponse> reply) {
  using wire::ErrorCode;
  const auto refusal = share_session::refusal<wire::ShareFetchResponse>;
  const Access access(context);
  if (const auto error = share_session::check_request(access, request); error != ErrorCode::kNone)
    return reply(refusal(error));
  // Nothing would end its session.
  if (context.connection.is_closed && request.share_session_epoch == cluster::share::kInitialEpoch)
    return reply(refusal(ErrorCode::kShareSessionNotFound));

  cluster::share::ShareSessions& sessions = *context.services.records.share_sessions;
  const int32_t epoch = request.share_session_epoch;
  const auto session =
      epoch == cluster::share::kInitialEpoch
          ? sessions.open(*request.group_id, *request.member_id, context.connection.id)
          : sessions.resume(*request.group_id, *request.member_id, epoch);
  if (!session && session.error().code == ErrorCode::kShareSessionLimitReached) {
    // The client would ask again at once.
    context.services.timers->schedule(std::max(request.max_wait_ms, 0),
                                      [refusal, reply = std::move(reply)]() mutable {
                                        reply(refusal(ErrorCode::kShareSessionLimitReached));
                                      });
    return;
  }
  if (!session) return reply(refusal(session.error().code));

  const bool is_final = epoch == cluster::share::kFinalEpoch;
  if (!is_final) share_session::update_partitions(**session, request);
  const auto fetch = std::make_shared<share_session::PendingShareFetch>(context, request, *session,
                                                                        std::move(reply));
  if (auto acknowledgements = share_session::take_acknowledgements(request);
      is_final || !acknowledgements.empty()) {
    share_session::acknowledge(
        access, **session, std::move(acknowledgements),
        {.may_have_renewals = request.is_renew_ack, .closes_session = is_final},
        fetch->await_acknowledgements());
  }
  fetch->start(access, request);
}

}  // namespace api
