// ExpireDelegationToken (key 40), v0-v2.  v2: flexible.
#include "wire/api/expire_delegation_token.h"

#include <utility>

#include "cluster/controller/controller.h"
#include "cmd/broker/api/controller_call.h"
#include "cmd/broker/api/security/delegation_tokens.h"
#include "cmd/broker/api/security/handlers.h"

namespace api {

void handle_expire_delegation_token(RequestContext& context,
                                    wire::ExpireDelegationTokenRequest request,
                                    wire::Reply<wire::ExpireDelegationTokenResponse> reply) {
  if (!may_ask_for_tokens(context.connection)) {
    wire::ExpireDelegationTokenResponse response;
    response.error_code = wire::ErrorCode::kDelegationTokenRequestNotAllowed;
    response.expiry_timestamp_ms = wire::kNoTimestamp;
    return reply(std::move(response));
  }
  ask_active_controller(context, std::move(request), std::move(reply),
                        [&](auto& controller, auto&& asked, auto&& answer) {
                          controller.expire_delegation_token(context.connection.principal,
                                                             std::move(asked), std::move(answer));
                        });
}

}  // namespace api
