// How tools find their login, choose a mechanism and log in again.
#include "cmd/client/session.h"

#include <cstdio>
#include <fstream>
#include <thread>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/socket.h>

#include "cmd/client/errors.h"
#include "cmd/client/security.h"
#include "cmd/platform/tls/tls_stream.h"
#include "cmd/shims/tool.h"
#include "tests/unit/cmd/broker/server/peers/fake_sasl_node.h"
#include "tests/unit/cmd/client/test_caller.h"
#include "tests/unit/cmd/platform/os/loopback.h"
#include "tests/unit/cmd/platform/tls/test_certificates.h"

namespace client {
namespace {

using cluster::config::Properties;
using server::FakeSaslNode;
using testing::ElementsAre;
using testing::HasSubstr;

const std::vector<std::string> kAll = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"};

ClientSecurityPtr anna() {
  return *read_client_security({{"sasl.username", "anna"}, {"sasl.password", "secret"}}, {});
}

ClientSecurityPtr anna_by_plain() {
  return *read_client_security(
      {{"sasl.username", "anna"}, {"sasl.password", "secret"}, {"sasl.mechanism", "PLAIN"}}, {});
}

wire::Result<std::unique_ptr<BrokerConnection>> open(const FakeSaslNode& node,
                                                     ClientSecurityPtr security) {
  return BrokerConnection::open({"127.0.0.1", node.port()}, {.security = std::move(security)},
                                test_caller());
}

TEST(ClientSession, LogsInAgainOnItsConnectionAfterARequestThatOutlastsTheSession) {
  Caller caller(test_hooks(), manual_time());
  FakeSaslNode node({.session_ms = 5, .take_time = caller.time().sleep});
  const auto connection =
      BrokerConnection::open({"127.0.0.1", node.port()}, {.security = anna_by_plain()}, caller);
  ASSERT_TRUE(connection.ok()) << connection.error().detail;
  for (int i = 0; i < 3; ++i)
    EXPECT_TRUE((*connection)->call<wire::MetadataResponse>(wire::MetadataRequest()).ok());
  EXPECT_EQ(node.attempts().size(), 3U);
  EXPECT_GT(caller.time().monotonic_ms(), 1'000) << "a broker takes one re-authentication a second";
  EXPECT_EQ(node.connections(), 1);
}

TEST(ClientSession, FindsTheMechanismOfAUserAndKeepsIt) {
  FakeSaslNode node({.offered = kAll, .mechanism_of_anna = "SCRAM-SHA-512"});
  const auto security = anna();
  EXPECT_TRUE(open(node, security).ok());
  EXPECT_TRUE(open(node, security).ok());
  EXPECT_THAT(node.attempts(), ElementsAre("SCRAM-SHA-256", "SCRAM-SHA-512", "SCRAM-SHA-512"));
}

TEST(ClientSession, DoesNotFallBackToPlainWithoutTls) {
  FakeSaslNode all({.offered = kAll});
  EXPECT_THAT(open(all, anna()).error().detail,
              testing::AllOf(HasSubstr("(tried SCRAM-SHA-256, SCRAM-SHA-512)"),
                             HasSubstr("set sasl.mechanism=PLAIN")));
  EXPECT_THAT(all.attempts(), ElementsAre("SCRAM-SHA-256", "SCRAM-SHA-512"));
  FakeSaslNode plain({.offered = {"PLAIN"}});
  EXPECT_THAT(open(plain, anna()).error().detail, HasSubstr("set sasl.mechanism=PLAIN"));
  EXPECT_THAT(plain.attempts(), testing::IsEmpty());
}

TEST(ClientSession, UsesPlainIfItIsNamed) {
  FakeSaslNode node({.offered = kAll});
  EXPECT_TRUE(open(node, anna_by_plain()).ok());
  EXPECT_THAT(node.attempts(), ElementsAre("PLAIN"));
}

TEST(ClientSession, HasPlainAsItsLastCandidateWithTls) {
  const auto security = read_client_security(
      {{"sasl.username", "anna"}, {"sasl.password", "secret"}, {"security.protocol", "SASL_SSL"}},
      {});
  EXPECT_EQ((*security)->candidates->logins.back()->mechanism(), "PLAIN");
}

TEST(ClientSession, SendsNoPasswordByAMechanismThatIsNotOffered) {
  FakeSaslNode scram({.offered = {"SCRAM-SHA-256"}});
  EXPECT_EQ(open(scram, anna()).error().code, wire::ErrorCode::kSaslAuthenticationFailed);
  EXPECT_THAT(scram.attempts(), ElementsAre("SCRAM-SHA-256"));
  FakeSaslNode kerberos({.offered = {"GSSAPI"}});
  EXPECT_THAT(open(kerberos, anna()).error().detail, HasSubstr("it takes GSSAPI"));
  EXPECT_THAT(kerberos.attempts(), testing::IsEmpty());
}

class ClientTls : public testing::Test {
 protected:
  ClientTls() {
    server_.key_store.pem = node_.key_pem() + node_.pem();
    server_.trust_store.pem = client_.trust_store.pem = root_.pem();
  }

  // The error of one connection to a server that does `serve` with its socket.
  wire::Error error_of(const std::function<void(int)>& serve) const {
    const int listener = ::socket(AF_INET, SOCK_STREAM, 0);
    const uint16_t port = os::bind_to_loopback(listener);
    CHECK(::listen(listener, 1) == 0);
    std::thread server([&] {
      const int socket = ::accept(listener, nullptr, nullptr);
      serve(socket);
      // A close with unread bytes would reset the connection.
      ::shutdown(socket, SHUT_WR);
      for (char byte = 0; ::recv(socket, &byte, 1, 0) > 0;) {
      }
      ::close(socket);
    });
    auto tls = std::make_shared<security::ClientSecurity>();
    tls->tls = *tls::TlsContext::for_client(client_, no_file);
    wire::Error error =
        BrokerConnection::open({"127.0.0.1", port}, {.security = tls}, test_caller()).error();
    server.join();
    ::close(listener);
    return error;
  }
  // The server ends the connection after its handshake.
  wire::Error error_of_handshake() const {
    return error_of([&](int socket) {
      tls::TlsStream(*tls::TlsContext::for_server(server_, no_file), socket,
                     tls::TlsStream::Side::kServer)
          .shake_hands();
    });
  }
  static wire::Result<std::string> no_file(const std::string& path) {
    return wire::Error{wire::ErrorCode::kInvalidConfig, "cannot read " + path};
  }

  const tls::TestCertificate root_ = tls::issue_authority("root", nullptr);
  const tls::TestCertificate node_ =
      tls::issue("node", &root_, {.extensions = {{"subjectAltName", "IP:127.0.0.1"}}});
  tls::TlsSettings client_;
  tls::TlsSettings server_;
};

TEST_F(ClientTls, ARefusedHandshakeIsFinal) {
  server_.client_auth = tls::ClientAuth::kRequired;
  for (const char* const version : {"TLSv1.2", "TLSv1.3"}) {
    client_.protocols = {version};
    EXPECT_EQ(error_of_handshake().code, kSslAuthenticationFailed) << version;
  }
  client_.trust_store.pem = tls::issue_authority("other", nullptr).pem();
  const wire::Error error = error_of_handshake();
  EXPECT_THAT(error.detail, HasSubstr("unknown authority"));
  EXPECT_THAT(cli::shims::java_class(error.code), HasSubstr("SslAuthenticationException"));
  EXPECT_FALSE(wire::is_retriable(error.code));
}

TEST_F(ClientTls, AConnectionThatIsCutMayBeTriedAgain) {
  const auto in_a_record = [](int socket) { ::send(socket, "\x16\x03\x03\x01\x01\x02", 6, 0); };
  EXPECT_EQ(error_of([](int) {}).code, wire::ErrorCode::kNetworkException);
  EXPECT_EQ(error_of(in_a_record).code, wire::ErrorCode::kNetworkException);
  EXPECT_EQ(error_of_handshake().code, wire::ErrorCode::kNetworkException);
}

TEST(ClientSecurity, TakesKafkaClientOfTheJaasFileUnlessTheConfigsHaveALogin) {
  const std::string path = testing::TempDir() + "client_jaas_" + std::to_string(::getpid());
  std::ofstream(path) << "KafkaClient { org.apache.kafka.common.security.plain.PlainLoginModule "
                         "required username=\"anna\" password=\"${word}\"; };";
  const cluster::config::Environment environment = {
      {"KAFKA_OPTS", "-Dword=secret -Djava.security.auth.login.config=" + path}};
  FakeSaslNode node({});
  Properties configs = {{"security.protocol", "SASL_PLAINTEXT"}};
  EXPECT_TRUE(open(node, *read_client_security(configs, environment)).ok());
  EXPECT_EQ(*read_client_security({}, environment), nullptr);
  std::remove(path.c_str());
  EXPECT_THAT(read_client_security(configs, environment).error().detail, HasSubstr(path));
  configs.insert({{"sasl.username", "anna"}, {"sasl.password", "secret"}});
  EXPECT_TRUE(read_client_security(configs, environment).ok());
}

TEST(ClientSecurity, TakesTheOauthNamesOfLibrdkafka) {
  Properties configs = {{"sasl.mechanisms", "OAUTHBEARER"}, {"sasl.oauthbearer.method", "oidc"}};
  EXPECT_THAT(read_client_security(configs, {}).error().detail, HasSubstr("token.endpoint.url"));
  configs.insert({{"sasl.oauthbearer.token.endpoint.url", "http://login.example/token"},
                  {"sasl.oauthbearer.client.id", "anna"},
                  {"sasl.oauthbearer.client.secret", "secret"}});
  EXPECT_EQ((*read_client_security(configs, {}))->login->mechanism(), "OAUTHBEARER");

  const auto unsigned_token = read_client_security(
      {{"sasl.mechanisms", "OAUTHBEARER"},
       {"sasl.oauthbearer.config", "principal=anna scope=a,b extension_trace=7"}},
      {});
  EXPECT_THAT((*(*unsigned_token)->login->begin("broker"))->first_message(),
              testing::EndsWith(".\1trace=7\1\1"));
}

}  // namespace
}  // namespace client
