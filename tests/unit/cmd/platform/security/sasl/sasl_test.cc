// Both sides of each SASL exchange against each other.
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cmd/platform/security/client_login.h"
#include "cmd/platform/security/credential_cache.h"
#include "cmd/platform/security/sasl/sasl_server.h"

namespace security {
namespace {

using cluster::security::ScramMechanism;
using State = SaslServer::Answer::State;

wire::Result<std::unique_ptr<SaslClient>> client_of(const std::string& mechanism,
                                                    const LoginModule& module) {
  const auto login = ClientLogin::make(
      mechanism, module, [](const std::string&) { return std::nullopt; }, nullptr);
  return login.ok() ? (*login)->begin("broker") : login.error();
}

class SaslTest : public testing::Test {
 protected:
  SaslTest() {
    for (const ScramMechanism mechanism : {ScramMechanism::kSha256, ScramMechanism::kSha512}) {
      credentials_[mechanism] = cluster::security::scram_credential(
          mechanism, "salt",
          cluster::security::scram_salted_password(mechanism, "secret", "salt", 4096), 4096);
    }
  }

  std::unique_ptr<SaslServer> server(const std::string& mechanism) {
    mechanism_.name = mechanism;
    mechanism_.login.options = {{"user_anna", "secret"}};
    return SaslServer::make(
        mechanism_,
        {.clock = clock_,
         .find_credential =
             [this](ScramMechanism which, const std::string& user) {
               return user == "an,na=" || user == "anna" ? &credentials_.at(which) : nullptr;
             },
         .find_token = [](const std::string& id) -> std::optional<SaslServer::Token> {
           if (id != "token-1") return std::nullopt;
           return SaslServer::Token{.owner = "anna", .password = "hmac", .expires_ms = 5'000};
         }});
  }

  // The server's last answer.
  SaslServer::Answer exchange(SaslServer& server, const std::string& mechanism,
                              const std::string& user, const std::string& password,
                              const std::string& by_token = "false") {
    LoginModule login;
    login.options = {{"username", user},
                     {"password", password},
                     {"unsecuredLoginStringClaim_sub", user},
                     {"tokenauth", by_token}};
    auto client = client_of(mechanism, login);
    EXPECT_TRUE(client.ok());
    SaslServer::Answer answer;
    std::string message = (*client)->first_message();
    while (true) {
      answer = server.respond(message);
      if (answer.state == State::kFailed) return answer;
      auto next = (*client)->respond(answer.message);
      EXPECT_TRUE(next.ok()) << next.error().detail;
      if (!next.ok() || next->empty()) return answer;
      message = *next;
    }
  }

  wire::ManualClock clock_{system_wall_ms() + 600'000};  // while unsigned tokens are valid
  SaslMechanism mechanism_;
  std::map<ScramMechanism, cluster::metadata::ScramCredentialImage> credentials_;
};

TEST_F(SaslTest, WhoKnowsThePasswordComesIn) {
  for (const char* const mechanism : {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"}) {
    const auto server = this->server(mechanism);
    EXPECT_EQ(exchange(*server, mechanism, "anna", "secret").state, State::kDone) << mechanism;
    EXPECT_EQ(server->user(), "anna");
  }
}

TEST_F(SaslTest, NobodyElseDoes) {
  for (const char* const mechanism : {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"}) {
    for (const auto& [user, password] :
         {std::pair("anna", "Secret"), std::pair("ben", "secret"), std::pair("anna", "")}) {
      const auto server = this->server(mechanism);
      const auto answer = exchange(*server, mechanism, user, password);
      EXPECT_EQ(answer.state, State::kFailed) << mechanism << " " << user;
      EXPECT_THAT(answer.reason, testing::Not(testing::HasSubstr("ecret")));
    }
  }
}

TEST_F(SaslTest, NamesOfScramMayHaveItsSeparators) {
  const auto server = this->server("SCRAM-SHA-256");
  EXPECT_EQ(exchange(*server, "SCRAM-SHA-256", "an,na=", "secret").state, State::kDone);
  EXPECT_EQ(server->user(), "an,na=");
}

TEST_F(SaslTest, WhoHasATokenIsItsOwnerUntilItExpires) {
  for (const char* const mechanism : {"SCRAM-SHA-256", "SCRAM-SHA-512"}) {
    const auto server = this->server(mechanism);
    EXPECT_EQ(exchange(*server, mechanism, "token-1", "hmac", "true").state, State::kDone);
    EXPECT_EQ(server->user(), "anna");
    EXPECT_EQ(server->expires_ms(), 5'000);
    EXPECT_TRUE(server->is_by_token());
  }
}

TEST_F(SaslTest, TokensAndUsersAreNotTheSame) {
  for (const auto& [user, password, by_token] :
       {std::tuple("token-1", "secret", "true"), std::tuple("token-2", "hmac", "true"),
        std::tuple("anna", "secret", "true"), std::tuple("token-1", "hmac", "false")}) {
    const auto server = this->server("SCRAM-SHA-256");
    EXPECT_EQ(exchange(*server, "SCRAM-SHA-256", user, password, by_token).state, State::kFailed)
        << user << " " << password << " " << by_token;
  }
}

TEST_F(SaslTest, AScramServerMustKnowThePasswordToo) {
  LoginModule login;
  login.options = {{"username", "anna"}, {"password", "secret"}};
  auto client = client_of("SCRAM-SHA-256", login);
  ASSERT_TRUE(client.ok());
  const auto server = this->server("SCRAM-SHA-256");
  const auto first = server->respond((*client)->first_message());
  ASSERT_TRUE((*client)->respond(first.message).ok());
  EXPECT_FALSE((*client)->respond("v=AAAA").ok());
}

// As Apache Kafka says it, word for word: clients show it.
TEST_F(SaslTest, ATokenThatLacksAScopeIsToldWhich) {
  mechanism_.tokens.scopes = {"records"};
  const auto server = this->server("OAUTHBEARER");
  const auto answer = exchange(*server, "OAUTHBEARER", "anna", "");
  EXPECT_EQ(answer.state, State::kFailed);
  EXPECT_EQ(answer.message, R"({"status":"insufficient_scope", "scope":"[records]"})");
}

TEST_F(SaslTest, BadMessagesFailTheExchange) {
  for (const char* const mechanism : {"PLAIN", "SCRAM-SHA-256", "OAUTHBEARER"}) {
    for (const std::string_view message :
         {std::string_view(""), std::string_view("\0\0\0\0\0", 5), std::string_view("n,,n=anna"),
          std::string_view("p=tls,,n=anna,r=x"),
          std::string_view("n,,\x01"
                           "auth=Bearer \x01\x01"),
          std::string_view("n,,\x01"
                           "auth=Basic x\x01\x01")}) {
      auto answer = server(mechanism)->respond(message);
      EXPECT_EQ(answer.state, State::kFailed) << mechanism << " " << message;
    }
  }
}

}  // namespace
}  // namespace security
