#include "cluster/controller/delegation_tokens.h"

#include <algorithm>
#include <limits>
#include <string>
#include <utility>

#include "cluster/metadata/entry_records.h"
#include "cluster/security/delegation_tokens.h"
#include "wire/base/log.h"

namespace cluster::controller {

using metadata::DelegationTokenImage;
using metadata::MetadataRecord;
using metadata::token_record;
using wire::ErrorCode;

namespace {

constexpr int16_t kMetadataVersionMin = 14;  // 3.6-IV2, the first with tokens in its records

using Token = metadata::DelegationTokensImage::value_type;  // its id, and what is known of it

wire::TimestampMs after(wire::TimestampMs now_ms, wire::DurationMs duration_ms) {
  constexpr wire::TimestampMs kEnd = std::numeric_limits<wire::TimestampMs>::max();
  return now_ms > kEnd - duration_ms ? kEnd : now_ms + duration_ms;
}

// What the client asks for, if it asks and the broker's own limit allows it.
wire::DurationMs limited(wire::DurationMs asked_ms, wire::DurationMs limit_ms) {
  return asked_ms > 0 ? std::min(asked_ms, limit_ms) : limit_ms;
}

ErrorCode check_support(const TokenState& state) {
  if (!state.options.enabled()) return ErrorCode::kDelegationTokenAuthDisabled;
  return state.image.features().metadata_version().level >= kMetadataVersionMin
             ? ErrorCode::kNone
             : ErrorCode::kUnsupportedVersion;
}

// Clients name a token by its HMAC, which is not kept: each takes about a microsecond.
const Token* find_token(const TokenState& state, std::string_view hmac) {
  const auto& tokens = state.image.delegation_tokens();
  const std::string& secret = state.options.secret_key;
  const auto found = std::find_if(tokens.begin(), tokens.end(), [&](const Token& token) {
    return security::delegation_token_hmac(secret, token.first) == hmac;
  });
  return found == tokens.end() ? nullptr : &*found;
}

bool has_expired(const DelegationTokenImage& token, wire::TimestampMs now_ms) {
  return token.max_timestamp < now_ms || token.expiration_timestamp < now_ms;
}

bool may_renew(const DelegationTokenImage& token, const std::string& principal) {
  return token.owner == principal ||
         std::find(token.renewers.begin(), token.renewers.end(), principal) != token.renewers.end();
}

MetadataRecord removal(const std::string& token_id) {
  wire::RemoveDelegationTokenRecord record;
  record.token_id = token_id;
  return {std::move(record), 0};
}

}  // namespace

Decision<wire::CreateDelegationTokenResponse> create_delegation_token(
    const TokenState& state, const std::string& principal,
    const wire::CreateDelegationTokenRequest& request, wire::Random& random) {
  Decision<wire::CreateDelegationTokenResponse> decision;
  auto& response = decision.response;
  const auto [type, name] = security::split_principal(principal);
  const bool for_another = !request.owner_principal_name.value_or("").empty();
  response.token_requester_principal_type = type;
  response.token_requester_principal_name = name;
  response.principal_type = for_another ? request.owner_principal_type.value_or("") : type;
  response.principal_name = for_another ? *request.owner_principal_name : name;
  response.error_code = check_support(state);
  if (response.error_code != ErrorCode::kNone) return decision;

  wire::DelegationTokenRecord record;
  for (const auto& renewer : request.renewers) {
    if (renewer.principal_type != security::kUserType) {
      response.error_code = ErrorCode::kInvalidPrincipalType;
      return decision;
    }
    record.renewers.push_back(renewer.principal_type + ":" + renewer.principal_name);
  }
  const DelegationTokenOptions& options = state.options;
  record.owner = response.principal_type + ":" + response.principal_name;
  record.requester = principal;
  record.issue_timestamp = state.now_ms;
  record.max_timestamp =
      after(state.now_ms, limited(request.max_lifetime_ms, options.max_lifetime_ms));
  record.expiration_timestamp =
      std::min(record.max_timestamp, after(state.now_ms, options.expiry_time_ms));
  record.token_id = wire::Uuid::random(random).to_string();

  response.issue_timestamp_ms = record.issue_timestamp;
  response.expiry_timestamp_ms = record.expiration_timestamp;
  response.max_timestamp_ms = record.max_timestamp;
  response.token_id = record.token_id;
  response.hmac =
      wire::Bytes::adopt(security::delegation_token_hmac(options.secret_key, record.token_id));
  decision.records.push_back({std::move(record), 0});
  return decision;
}

Decision<wire::RenewDelegationTokenResponse> renew_delegation_token(
    const TokenState& state, const std::string& principal,
    const wire::RenewDelegationTokenRequest& request) {
  Decision<wire::RenewDelegationTokenResponse> decision;
  auto& response = decision.response;
  response.error_code = check_support(state);
  if (response.error_code != ErrorCode::kNone) return decision;
  const Token* const token = find_token(state, request.hmac.view());
  if (token == nullptr) {
    response.error_code = ErrorCode::kDelegationTokenNotFound;
  } else if (has_expired(token->second, state.now_ms)) {
    response.error_code = ErrorCode::kDelegationTokenExpired;
  } else if (!may_renew(token->second, principal)) {
    response.error_code = ErrorCode::kDelegationTokenOwnerMismatch;
  } else {
    const wire::DurationMs period_ms =
        limited(request.renew_period_ms, state.options.expiry_time_ms);
    response.expiry_timestamp_ms =
        std::min(token->second.max_timestamp, after(state.now_ms, period_ms));
    decision.records.push_back(token_record(*token, response.expiry_timestamp_ms));
  }
  return decision;
}

Decision<wire::ExpireDelegationTokenResponse> expire_delegation_token(
    const TokenState& state, const std::string& principal,
    const wire::ExpireDelegationTokenRequest& request) {
  Decision<wire::ExpireDelegationTokenResponse> decision;
  auto& response = decision.response;
  response.error_code = check_support(state);
  if (response.error_code != ErrorCode::kNone) return decision;
  const Token* const token = find_token(state, request.hmac.view());
  if (token == nullptr) {
    response.error_code = ErrorCode::kDelegationTokenNotFound;
  } else if (!may_renew(token->second, principal)) {
    response.error_code = ErrorCode::kDelegationTokenOwnerMismatch;
  } else if (request.expiry_time_period_ms < 0) {
    response.expiry_timestamp_ms = state.now_ms;
    decision.records.push_back(removal(token->first));
  } else if (has_expired(token->second, state.now_ms)) {
    response.error_code = ErrorCode::kDelegationTokenExpired;
  } else {
    response.expiry_timestamp_ms =
        std::min(token->second.max_timestamp, after(state.now_ms, request.expiry_time_period_ms));
    decision.records.push_back(token_record(*token, response.expiry_timestamp_ms));
  }
  return decision;
}

std::vector<MetadataRecord> remove_expired_tokens(const TokenState& state) {
  std::vector<MetadataRecord> records;
  for (const auto& [id, token] : state.image.delegation_tokens()) {
    if (!has_expired(token, state.now_ms)) continue;
    wire::log::info("delegation token {} of {} has expired", id, wire::log::printable(token.owner));
    records.push_back(removal(id));
  }
  return records;
}

wire::CreateDelegationTokenResponse refused(const wire::CreateDelegationTokenRequest&,
                                            ErrorCode code) {
  wire::CreateDelegationTokenResponse response;
  response.error_code = code;
  return response;
}

wire::RenewDelegationTokenResponse refused(const wire::RenewDelegationTokenRequest&,
                                           ErrorCode code) {
  wire::RenewDelegationTokenResponse response;
  response.error_code = code;
  return response;
}

wire::ExpireDelegationTokenResponse refused(const wire::ExpireDelegationTokenRequest&,
                                            ErrorCode code) {
  wire::ExpireDelegationTokenResponse response;
  response.error_code = code;
  return response;
}

}  // namespace cluster::controller
