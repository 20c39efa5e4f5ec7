// RenewDelegationToken (key 39), v0-v2.  v2: flexible.
#include "wire/api/renew_delegation_token.h"

#include <utility>

#include "cluster/controller/controller.h"
#include "cmd/broker/api/controller_call.h"
#include "cmd/broker/api/security/delegation_tokens.h"
#include "cmd/broker/api/security/handlers.h"

namespace api {

void handle_renew_delegation_token(RequestContext& context,
                                   wire::RenewDelegationTokenRequest request,
                                   wire::Reply<wire::RenewDelegationTokenResponse> reply) {
  if (!may_ask_for_tokens(context.connection)) {
    wire::RenewDelegationTokenResponse response;
    response.error_code = wire::ErrorCode::kDelegationTokenRequestNotAllowed;
    response.expiry_timestamp_ms = wire::kNoTimestamp;
    return reply(std::move(response));
  }
  ask_active_controller(context, std::move(request), std::move(reply),
                        [&](auto& controller, auto&& asked, auto&& answer) {
                          controller.renew_delegation_token(context.connection.principal,
                                                            std::move(asked), std::move(answer));
                        });
}

}  // namespace api
