// CreateDelegationToken (key 38), v0-v3.  v2: flexible.  v3: for another owner (KIP-373).
#include "wire/api/create_delegation_token.h"

#include <algorithm>
#include <string>
#include <tuple>
#include <utility>

#include "cluster/controller/controller.h"
#include "cluster/security/delegation_tokens.h"
#include "cmd/broker/api/access/access.h"
#include "cmd/broker/api/controller_call.h"
#include "cmd/broker/api/security/delegation_tokens.h"
#include "cmd/broker/api/security/handlers.h"

namespace api {
namespace {

using cluster::security::kUserType;
using cluster::security::split_principal;
using wire::ErrorCode;

wire::CreateDelegationTokenResponse refuse_token(ErrorCode code, const std::string& owner,
                                                 const std::string& requester) {
  wire::CreateDelegationTokenResponse response;
  response.error_code = code;
  std::tie(response.principal_type, response.principal_name) = split_principal(owner);
  std::tie(response.token_requester_principal_type, response.token_requester_principal_name) =
      split_principal(requester);
  response.issue_timestamp_ms = wire::kNoTimestamp;
  response.expiry_timestamp_ms = wire::kNoTimestamp;
  response.max_timestamp_ms = wire::kNoTimestamp;
  return response;
}

}  // namespace

void handle_create_delegation_token(RequestContext& context,
                                    wire::CreateDelegationTokenRequest request,
                                    wire::Reply<wire::CreateDelegationTokenResponse> reply) {
  const std::string& requester = context.connection.principal;
  std::string owner = requester;
  if (!request.owner_principal_name.value_or("").empty()) {
    // Kafka builds the owner's principal first, and fails on a null type.
    if (!request.owner_principal_type) {
      return reply(
          refuse_token(ErrorCode::kUnknownServerError, "User:ANONYMOUS", "User:ANONYMOUS"));
    }
    owner = *request.owner_principal_type + ":" + *request.owner_principal_name;
  }
  if (!may_ask_for_tokens(context.connection))
    return reply(refuse_token(ErrorCode::kDelegationTokenRequestNotAllowed, owner, requester));
  if (owner != requester &&
      !Access(context).may(Operation::kCreateTokens, ResourceType::kUser, owner)) {
    return reply(refuse_token(ErrorCode::kDelegationTokenAuthorizationFailed, owner, requester));
  }
  const auto& renewers = request.renewers;
  if (std::any_of(renewers.begin(), renewers.end(),
                  [](const auto& renewer) { return renewer.principal_type != kUserType; })) {
    return reply(refuse_token(ErrorCode::kInvalidPrincipalType, owner, requester));
  }
  ask_active_controller(context, std::move(request), std::move(reply),
                        [&](auto& controller, auto&& asked, auto&& answer) {
                          controller.create_delegation_token(context.connection.principal,
                                                             std::move(asked), std::move(answer));
                        });
}

}  // namespace api
