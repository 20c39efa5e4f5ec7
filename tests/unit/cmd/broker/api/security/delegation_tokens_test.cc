// Whom the broker answers about delegation tokens, and a client that logs in with one.
#include "cluster/security/delegation_tokens.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster/config/broker_config.h"
#include "cluster/metadata/delta.h"
#include "cmd/broker/api/access/access_control.h"
#include "cmd/broker/api/security/handlers.h"
#include "cmd/broker/api/security/login.h"
#include "cmd/platform/security/sasl/sasl_client.h"
#include "tests/unit/cluster/fake_timers.h"
#include "tests/unit/cluster/options/single_node_config.h"
#include "tests/unit/cmd/broker/api/handler_calls.h"
#include "wire/api/create_delegation_token.h"
#include "wire/api/describe_delegation_token.h"
#include "wire/api/renew_delegation_token.h"
#include "wire/api/sasl_authenticate.h"
#include "wire/api/sasl_handshake.h"
#include "wire/base/base64.h"
#include "wire/control/response_header.h"
#include "wire/reader.h"
#include "wire/writer.h"

namespace api {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using wire::ErrorCode;

constexpr const char* kSecret = "secret";
constexpr wire::DurationMs kLifetimeMs = 60'000;

cluster::config::BrokerConfig config_with(const std::string& secret) {
  return cluster::options::single_node_config({{"delegation.token.secret.key", secret}});
}

// Keeps the response.
class FilledSlot final : public ResponseSlot {
 public:
  void fill() override {}
  void fail(std::string_view why) override { FAIL() << why; }
};

// Anna has one token, which bert may renew, and carl another.
class DelegationTokenRequests : public ::testing::Test, protected HandlerCalls {
 protected:
  DelegationTokenRequests() {
    cluster::metadata::MetadataDelta delta(
        std::make_shared<const cluster::metadata::MetadataImage>());
    for (const auto& [id, owner] : {std::pair("a", "User:anna"), std::pair("c", "User:carl")}) {
      wire::DelegationTokenRecord token;
      token.token_id = id;
      token.owner = token.requester = owner;
      if (token.token_id == "a") token.renewers = {"User:bert"};
      token.max_timestamp = token.expiration_timestamp = clock_.wall_ms() + kLifetimeMs;
      EXPECT_TRUE(delta.replay({token, 0}, 0).ok());
    }
    services_.image = std::move(delta).build({});
    services_.config = &config_;
    services_.clock = &clock_;
    services_.timers = &timers_;
    connection_.principal = "User:anna";
  }

  // The ids that the client sees.
  std::vector<std::string> described(const std::vector<std::string>& owners) {
    wire::DescribeDelegationTokenRequest request;
    if (owners.empty()) request.owners.reset();
    for (const std::string& owner : owners) request.owners->push_back({"User", owner});
    std::vector<std::string> ids;
    for (const auto& token : call(handle_describe_delegation_token, request).tokens)
      ids.push_back(token.token_id);
    return ids;
  }
  ErrorCode create_for(const std::string& owner) {
    wire::CreateDelegationTokenRequest request;
    request.owner_principal_type = "User";
    request.owner_principal_name = owner;
    return call(handle_create_delegation_token, request).error_code;
  }

  template <typename Response, typename Request>
  Response log_in(Login& login, const Request& request) {
    FilledSlot slot;
    constexpr int16_t kVersion = Request::kMaxVersion;
    RequestContext context{services_, connection_, slot, Request::kApiKey, kVersion, 1, "client"};
    wire::Writer writer;
    request.encode(writer, kVersion);
    wire::Reader body(writer.take_contiguous());
    login.take_request(context, body);
    wire::Reader reader(slot.response().take_contiguous());
    wire::ResponseHeader header;
    header.decode(reader, wire::response_header_version(Request::kApiKey, kVersion));
    Response response;
    response.decode(reader, kVersion);
    EXPECT_TRUE(reader.ok());
    return response;
  }

  const cluster::config::BrokerConfig config_ = config_with(kSecret);
  wire::ManualClock clock_;
  cluster::FakeTimers timers_{clock_};
};

TEST_F(DelegationTokenRequests, WithoutAclsEverybodySeesAllTokens) {
  EXPECT_THAT(described({}), ElementsAre("a", "c"));
  EXPECT_THAT(described({"bert"}), ElementsAre("a"));
  EXPECT_THAT(described({"dora"}), IsEmpty());
  wire::DescribeDelegationTokenRequest nobody;
  nobody.owners.emplace();
  EXPECT_THAT(call(handle_describe_delegation_token, nobody).tokens, IsEmpty());
}

TEST_F(DelegationTokenRequests, AclsShowTheTokensOfOthersAndAllowToMakeThem) {
  AccessControl access({}, clock_);
  services_.clients.access_control = &access;
  EXPECT_THAT(described({}), ElementsAre("a"));
  EXPECT_EQ(create_for("carl"), ErrorCode::kDelegationTokenAuthorizationFailed);

  using enum cluster::security::Operation;
  using cluster::security::ResourceType;
  const auto may = [](ResourceType type, const std::string& name, auto operation) {
    return cluster::metadata::AclImage{.resource_type = static_cast<int8_t>(type),
                                       .resource_name = name,
                                       .pattern_type = 3,
                                       .principal = "User:anna",
                                       .host = "*",
                                       .operation = static_cast<int8_t>(operation),
                                       .permission_type = 3};
  };
  const auto allow_only = [&access](cluster::metadata::AclImage acl) {
    cluster::metadata::AclsImage acls;
    acls.put({0, 1}, std::move(acl));
    access.update(acls);
  };
  allow_only(may(ResourceType::kDelegationToken, "c", kDescribe));
  EXPECT_THAT(described({}), ElementsAre("a", "c"));
  allow_only(may(ResourceType::kUser, "User:carl", kDescribeTokens));
  EXPECT_THAT(described({}), ElementsAre("a", "c"));
  allow_only(may(ResourceType::kUser, "User:carl", kCreateTokens));
  EXPECT_EQ(create_for("carl"), ErrorCode::kNotController);  // there is none in this test
}

TEST_F(DelegationTokenRequests, OnlyUsersMayRenew) {
  wire::CreateDelegationTokenRequest request;
  request.renewers.push_back({"Group", "x"});
  const auto refused = call(handle_create_delegation_token, request);
  EXPECT_EQ(refused.error_code, ErrorCode::kInvalidPrincipalType);
  EXPECT_EQ(refused.expiry_timestamp_ms, wire::kNoTimestamp);
}

TEST_F(DelegationTokenRequests, WithoutAKeyThereAreNone) {
  const cluster::config::BrokerConfig without = config_with("");
  services_.config = &without;
  EXPECT_EQ(call(handle_describe_delegation_token, {}).error_code,
            ErrorCode::kDelegationTokenAuthDisabled);
}

TEST_F(DelegationTokenRequests, WhoLogsInWithATokenGetsNoOther) {
  const auto settings = std::make_shared<security::SaslSettings>();
  settings->mechanisms.resize(1);
  settings->mechanisms[0].name = "SCRAM-SHA-512";
  connection_.login = std::make_shared<Login>(settings);
  wire::SaslHandshakeRequest handshake;
  handshake.mechanism = "SCRAM-SHA-512";
  ASSERT_EQ(log_in<wire::SaslHandshakeResponse>(*connection_.login, handshake).error_code,
            ErrorCode::kNone);

  const auto client = security::make_scram_client(
      cluster::security::ScramMechanism::kSha512, "a",
      wire::encode_base64(cluster::security::delegation_token_hmac(kSecret, "a")), true);
  wire::SaslAuthenticateRequest request;
  request.auth_bytes = wire::Bytes::copy(client->first_message());
  auto response = log_in<wire::SaslAuthenticateResponse>(*connection_.login, request);
  request.auth_bytes = wire::Bytes::copy(client->respond(response.auth_bytes.view()).value());
  response = log_in<wire::SaslAuthenticateResponse>(*connection_.login, request);
  ASSERT_EQ(response.error_code, ErrorCode::kNone);
  EXPECT_EQ(response.session_lifetime_ms, kLifetimeMs);
  EXPECT_EQ(connection_.principal, "User:anna");

  for (const ErrorCode refused :
       {create_for("anna"), call(handle_describe_delegation_token, {}).error_code,
        call(handle_renew_delegation_token, {}).error_code}) {
    EXPECT_EQ(refused, ErrorCode::kDelegationTokenRequestNotAllowed);
  }
  EXPECT_FALSE(connection_.login->has_expired(clock_));
  clock_.advance(kLifetimeMs);
  EXPECT_TRUE(connection_.login->has_expired(clock_));
}

}  // namespace
}  // namespace api
