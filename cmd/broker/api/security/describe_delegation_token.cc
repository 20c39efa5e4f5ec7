// DescribeDelegationToken (key 41), v0-v3.  v2: flexible.  v3: the requester (KIP-373).
#include "wire/api/describe_delegation_token.h"

#include <algorithm>
#include <string>
#include <tuple>
#include <utility>

#include "cluster/metadata/image.h"
#include "cluster/security/delegation_tokens.h"
#include "cmd/broker/api/access/access.h"
#include "cmd/broker/api/security/delegation_tokens.h"
#include "cmd/broker/api/security/handlers.h"

namespace api {
namespace {

using cluster::metadata::DelegationTokenImage;
using cluster::security::split_principal;
using wire::ErrorCode;
using Described = wire::DescribeDelegationTokenResponse::DescribedDelegationToken;
using Owners = decltype(wire::DescribeDelegationTokenRequest::owners);

bool concerns(const DelegationTokenImage& token, const std::string& principal) {
  return token.owner == principal || token.requester == principal ||
         std::find(token.renewers.begin(), token.renewers.end(), principal) != token.renewers.end();
}

// Null: everybody's.
bool is_asked_for(const DelegationTokenImage& token, const Owners& owners) {
  return !owners || std::any_of(owners->begin(), owners->end(), [&](const auto& owner) {
    return concerns(token, owner.principal_type + ":" + owner.principal_name);
  });
}

Described described(const std::string& id, const DelegationTokenImage& token,
                    const std::string& secret) {
  Described result;
  std::tie(result.principal_type, result.principal_name) = split_principal(token.owner);
  std::tie(result.token_requester_principal_type, result.token_requester_principal_name) =
      split_principal(token.requester);
  result.issue_timestamp = token.issue_timestamp;
  result.expiry_timestamp = token.expiration_timestamp;
  result.max_timestamp = token.max_timestamp;
  result.token_id = id;
  result.hmac = wire::Bytes::adopt(cluster::security::delegation_token_hmac(secret, id));
  for (const std::string& principal : token.renewers) {
    auto& renewer = result.renewers.emplace_back();
    std::tie(renewer.principal_type, renewer.principal_name) = split_principal(principal);
  }
  return result;
}

}  // namespace

void handle_describe_delegation_token(RequestContext& context,
                                      wire::DescribeDelegationTokenRequest request,
                                      wire::Reply<wire::DescribeDelegationTokenResponse> reply) {
  wire::DescribeDelegationTokenResponse response;
  const std::string secret = delegation_token_secret(context.services);
  if (!may_ask_for_tokens(context.connection)) {
    response.error_code = ErrorCode::kDelegationTokenRequestNotAllowed;
    return reply(std::move(response));
  }
  if (secret.empty()) {
    response.error_code = ErrorCode::kDelegationTokenAuthDisabled;
    return reply(std::move(response));
  }
  const Access access(context);
  const auto may_see = [&](const std::string& id, const DelegationTokenImage& token) {
    return concerns(token, context.connection.principal) ||
           access.may(Operation::kDescribe, ResourceType::kDelegationToken, id, Audit::kSilent) ||
           access.may(Operation::kDescribeTokens, ResourceType::kUser, token.owner, Audit::kSilent);
  };
  for (const auto& [id, token] : context.services.image->delegation_tokens()) {
    if (is_asked_for(token, request.owners) && may_see(id, token))
      response.tokens.push_back(described(id, token, secret));
  }
  reply(std::move(response));
}

}  // namespace api
