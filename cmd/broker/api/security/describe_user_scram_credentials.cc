// DescribeUserScramCredentials (key 50), v0.  KIP-554.  Those that the metadata log has.
#include "wire/api/describe_user_scram_credentials.h"

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "cluster/metadata/image.h"
#include "cluster/security/scram.h"
#include "cmd/broker/api/security/handlers.h"

namespace api {
namespace {

using wire::ErrorCode;

}  // namespace

void handle_describe_user_scram_credentials(
    RequestContext& context, wire::DescribeUserScramCredentialsRequest request,
    wire::Reply<wire::DescribeUserScramCredentialsResponse> reply) {
  using cluster::security::ScramMechanism;
  using Result = wire::DescribeUserScramCredentialsResponse::DescribeUserScramCredentialsResult;
  const cluster::metadata::ScramImage& scram = context.services.image->scram();
  std::map<std::string, int> asked;
  if (request.users) {
    for (const auto& user : *request.users) ++asked[user.name];
  }
  if (asked.empty()) {
    for (const auto& [key, credential] : scram) asked[key.second] = 1;
  }
  wire::DescribeUserScramCredentialsResponse response;
  for (const auto& [user, times] : asked) {
    Result& result = response.results.emplace_back();
    result.user = user;
    if (times > 1) {
      result.error_code = ErrorCode::kDuplicateResource;
      result.error_message =
          "Cannot describe SCRAM credentials for the same user twice in a single request: " + user;
      continue;
    }
    for (const ScramMechanism each : {ScramMechanism::kSha256, ScramMechanism::kSha512}) {
      const auto mechanism = static_cast<int8_t>(each);
      const auto* const found = scram.find(cluster::metadata::ScramKey{mechanism, user});
      if (found == nullptr) continue;
      auto& credential = result.credential_infos.emplace_back();
      credential.mechanism = mechanism;
      credential.iterations = found->iterations;
    }
    if (result.credential_infos.empty()) {
      result.error_code = ErrorCode::kResourceNotFound;
      result.error_message = "Attempt to describe a user credential that does not exist: " + user;
    }
  }
  reply(std::move(response));
}

}  // namespace api
