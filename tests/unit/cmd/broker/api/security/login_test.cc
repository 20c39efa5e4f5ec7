// Clients that do not keep to the order of a login.
#include "cmd/broker/api/security/login.h"

#include <cstdio>
#include <fstream>
#include <memory>
#include <string>
#include <utility>

#include <gtest/gtest.h>
#include <unistd.h>

#include "cmd/platform/security/kerberos/gssapi_server.h"
#include "storage/disk_executor.h"
#include "tests/unit/cluster/manual_timers.h"
#include "wire/api/metadata.h"
#include "wire/api/sasl_authenticate.h"
#include "wire/api/sasl_handshake.h"
#include "wire/reader.h"

namespace api {
namespace {

using wire::ErrorCode;

class HeldSlot final : public ResponseSlot {
 public:
  void fill() override { is_filled = true; }
  void fail(std::string_view reason) override { failure = reason; }
  LoginStep step() const { return login_step_; }

  bool is_filled = false;
  std::string failure;
};

class LoginOrder : public ::testing::Test {
 protected:
  LoginOrder() {
    services_.clock = &clock_;
    services_.timers = &timers_;
    expect_login(0);
  }
  // At a listener with connections.max.reauth.ms.
  void expect_login(wire::DurationMs session_ms_max) {
    auto settings = std::make_shared<security::SaslSettings>();
    auto& mechanism = settings->mechanisms.emplace_back();
    mechanism.name = "PLAIN";
    mechanism.login.options = {{"user_anna", "secret"}};
    mechanism.session_ms_max = session_ms_max;
    settings->failure_delay_ms = 100;
    login_ = std::make_unique<Login>(std::move(settings));
  }

  template <typename Request>
  std::unique_ptr<HeldSlot> send(const Request& request, int16_t version) {
    auto slot = std::make_unique<HeldSlot>();
    RequestContext context{services_, connection_, *slot, Request::kApiKey, version, 7, "client"};
    wire::Writer body;
    request.encode(body, version);
    wire::Reader reader(body.take_contiguous());
    EXPECT_TRUE(login_->takes(Request::kApiKey));
    login_->take_request(context, reader);
    return slot;
  }
  // Behind a header of `header_bytes`.
  template <typename Response>
  static Response decode(HeldSlot& slot, int16_t version, int header_bytes = 4) {
    wire::Reader reader(slot.response().take_contiguous());
    int8_t skipped = 0;
    for (int i = 0; i < header_bytes; ++i) reader.read(skipped);
    Response response;
    response.decode(reader, version);
    EXPECT_TRUE(reader.ok());
    return response;
  }
  void begin() {
    wire::SaslHandshakeRequest request;
    request.mechanism = "PLAIN";
    EXPECT_TRUE(send(request, 1)->is_filled);
  }
  void log_in() {
    begin();
    wire::SaslAuthenticateRequest request;
    request.auth_bytes = wire::Bytes::adopt(std::string("\0anna\0secret", 12));
    EXPECT_EQ(send(request, 1)->step(), LoginStep::kLoggedIn);
  }

  wire::ManualClock clock_;
  cluster::ManualTimers timers_{clock_};
  Services services_;
  ConnectionInfo connection_;
  std::unique_ptr<Login> login_;
};

TEST_F(LoginOrder, ASecondHandshakeIsToldSoAndEndsTheConnection) {
  begin();
  wire::SaslHandshakeRequest request;
  request.mechanism = "PLAIN";
  const auto slot = send(request, 1);
  EXPECT_FALSE(slot->is_filled);
  timers_.advance(100);
  ASSERT_TRUE(slot->is_filled);
  EXPECT_EQ(slot->step(), LoginStep::kFailed);
  const auto response = decode<wire::SaslHandshakeResponse>(*slot, 1);
  EXPECT_EQ(response.error_code, ErrorCode::kIllegalSaslState);
  EXPECT_TRUE(response.mechanisms.empty());
}

TEST_F(LoginOrder, MetadataInTheMiddleIsRefusedTopicByTopic) {
  begin();
  wire::MetadataRequest request;
  request.topics.emplace().emplace_back().name = "tweets";
  const auto slot = send(request, 9);
  timers_.advance(100);
  ASSERT_TRUE(slot->is_filled);
  EXPECT_EQ(slot->step(), LoginStep::kFailed);
  const auto response = decode<wire::MetadataResponse>(*slot, 9, 5);
  ASSERT_EQ(response.topics.size(), 1U);
  EXPECT_EQ(response.topics[0].name, "tweets");
  EXPECT_EQ(response.topics[0].error_code, ErrorCode::kIllegalSaslState);
  EXPECT_TRUE(response.brokers.empty());
}

TEST_F(LoginOrder, BeforeTheHandshakeThereIsNoResponse) {
  const auto slot = send(wire::MetadataRequest(), 9);
  timers_.advance(100);
  EXPECT_FALSE(slot->is_filled);
  EXPECT_NE(slot->failure, "");
}

TEST_F(LoginOrder, ReauthenticationRefusesAUserThatWasRemoved) {
  expect_login(60'000);
  log_in();
  auto without_anna = std::make_shared<security::SaslSettings>();
  without_anna->mechanisms.emplace_back().name = "PLAIN";
  services_.clients.logins_of = [&](const std::string&) { return without_anna; };
  begin();
  wire::SaslAuthenticateRequest request;
  request.auth_bytes = wire::Bytes::adopt(std::string("\0anna\0secret", 12));
  const auto slot = send(request, 1);
  timers_.advance(100);
  EXPECT_EQ(slot->step(), LoginStep::kFailed);
}

TEST_F(LoginOrder, OnlyASessionThatEndsIsRenewedAndOnceASecond) {
  log_in();
  EXPECT_FALSE(login_->takes(wire::ApiKey::kSaslHandshake));

  expect_login(60'000);
  log_in();
  log_in();
  wire::SaslHandshakeRequest request;
  request.mechanism = "PLAIN";
  const auto slot = send(request, 1);
  ASSERT_TRUE(slot->is_filled);
  EXPECT_EQ(slot->step(), LoginStep::kNone);
  EXPECT_EQ(decode<wire::SaslHandshakeResponse>(*slot, 1).error_code, ErrorCode::kIllegalSaslState);
  timers_.advance(1'000);
  log_in();
}

// A keytab with one key for k@R.
std::string write_keytab() {
  using namespace std::string_literals;
  const std::string entry = "\0\1\0\1R\0\1k\0\0\0\1\0\0\0\0\1\0\x11\0\x10"s + std::string(16, 'k');
  std::string path = testing::TempDir() + "login_keytab_" + std::to_string(::getpid());
  std::ofstream(path) << "\5\2\0\0\0"s << static_cast<char>(entry.size()) << entry;
  return path;
}

TEST_F(LoginOrder, KerberosRunsOffTheShardAndOutlivesItsConnection) {
  auto settings = std::make_shared<security::SaslSettings>();
  auto& mechanism = settings->mechanisms.emplace_back();
  mechanism.name = "GSSAPI";
  const std::string keytab = write_keytab();
  mechanism.login.options = {{"principal", "k@R"}, {"keyTab", keytab}};
  const auto prepared = security::GssapiServer::prepare(mechanism.login);
  std::remove(keytab.c_str());
  ASSERT_TRUE(prepared.ok()) << prepared.error().detail;
  storage::ManualDiskExecutor threads;
  services_.logins = &threads;
  auto connection = std::make_shared<ConnectionInfo>();
  connection->login = std::make_shared<Login>(settings, connection);

  HeldSlot slot;
  connection->login->take_token(services_, *connection,
                                wire::Bytes::copy(std::string_view("\x60 no ticket")), slot);
  const std::weak_ptr<ConnectionInfo> closed = std::exchange(connection, nullptr);
  timers_.advance(100);
  EXPECT_EQ(slot.failure, "");
  EXPECT_FALSE(closed.expired());
  threads.run_all();
  timers_.advance(100);
  EXPECT_TRUE(slot.failure.starts_with("its login by GSSAPI failed")) << slot.failure;
  EXPECT_TRUE(closed.expired());
}

}  // namespace
}  // namespace api
