// Requests about security on a broker without any: SCRAM credentials that the metadata log has, and
// refusals.
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "cluster/metadata/delta.h"
#include "cmd/broker/api/security/handlers.h"
#include "tests/unit/cmd/broker/api/handler_calls.h"
#include "wire/api/create_acls.h"
#include "wire/api/create_delegation_token.h"
#include "wire/api/describe_acls.h"
#include "wire/api/describe_user_scram_credentials.h"

namespace api {
namespace {

using wire::ErrorCode;

// SCRAM credentials of one user.
class SecurityHandlers : public ::testing::Test, protected HandlerCalls {
 protected:
  SecurityHandlers() {
    cluster::metadata::MetadataDelta delta(
        std::make_shared<const cluster::metadata::MetadataImage>());
    wire::UserScramCredentialRecord credential;
    credential.name = "alice";
    credential.mechanism = 1;
    credential.iterations = 4096;
    EXPECT_TRUE(delta.replay({credential, 0}, 0).ok());
    services_.image = std::move(delta).build({});
  }
};

TEST_F(SecurityHandlers, ScramCredentialsAreToldWithoutTheirSecrets) {
  wire::DescribeUserScramCredentialsRequest request;
  request.users.reset();
  auto response = call(handle_describe_user_scram_credentials, request);
  ASSERT_EQ(response.results.size(), 1U);
  EXPECT_EQ(response.results[0].user, "alice");
  EXPECT_EQ(response.results[0].credential_infos.at(0).iterations, 4096);

  request.users.emplace();
  for (const char* name : {"alice", "bob", "eve", "eve"}) {
    request.users->emplace_back().name = name;
  }
  response = call(handle_describe_user_scram_credentials, request);
  ASSERT_EQ(response.results.size(), 3U);
  EXPECT_EQ(response.results[0].error_code, ErrorCode::kNone);
  EXPECT_EQ(response.results[1].error_code, ErrorCode::kResourceNotFound);
  EXPECT_EQ(response.results[2].error_code, ErrorCode::kDuplicateResource);
}

TEST_F(SecurityHandlers, WithoutSecurityItsRequestsAreRefused) {
  EXPECT_EQ(call(handle_describe_acls, wire::DescribeAclsRequest()).error_code,
            ErrorCode::kSecurityDisabled);
  wire::CreateAclsRequest acls;
  acls.creations.resize(2);
  const auto created = call(handle_create_acls, acls);
  ASSERT_EQ(created.results.size(), 2U);
  EXPECT_EQ(created.results[1].error_message, "No Authorizer is configured.");

  wire::CreateDelegationTokenRequest token;
  token.owner_principal_type = "User";
  token.owner_principal_name = "bob";
  const auto refused = call(handle_create_delegation_token, token);
  EXPECT_EQ(refused.error_code, ErrorCode::kDelegationTokenRequestNotAllowed);
  EXPECT_EQ(refused.principal_name, "bob");
  EXPECT_EQ(refused.token_requester_principal_name, "ANONYMOUS");
}

}  // namespace
}  // namespace api
