// Logins of nodes and tools, with a fake token endpoint.  tests/system/security/check_own_logins.py has a KDC.
#include "cmd/platform/security/client_login.h"

#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <map>
#include <mutex>
#include <thread>

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>
#include <openssl/pem.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cmd/platform/os/sockets.h"
#include "cmd/platform/security/oauth/token_endpoint.h"
#include "cmd/platform/security/oauth/token_keys.h"
#include "cmd/platform/tls/openssl_pointers.h"
#include "tests/unit/cmd/platform/os/loopback.h"
#include "tests/unit/cmd/platform/os/portable_calls.h"
#include "wire/base/base64.h"

namespace security {
namespace {

using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;
using wire::Base64;
using wire::decode_base64;
using wire::encode_base64;

const std::string kOauth = "org.apache.kafka.common.security.oauthbearer.";
const std::string kUrl = "sasl.oauthbearer.token.endpoint.url";
const std::string kAssertion = "sasl.oauthbearer.assertion.";

std::string jwt(const std::string& payload = R"({"sub":"node","exp":99999999999})") {
  return "e30." + encode_base64(payload, Base64::kUrl) + ".c2ln";
}

// Responds with the given statuses in turn, and then with tokens.
class FakeProvider {
 public:
  explicit FakeProvider(std::vector<int> statuses = {}) : statuses_(std::move(statuses)) {
    const uint16_t port = os::bind_to_loopback(socket_);
    EXPECT_EQ(::listen(socket_, 4), 0);
    url_ = fmt::format("http://127.0.0.1:{}/token", port);
    thread_ = std::thread([this] {
      for (int client = 0; (client = os::accept_until(stopped_, socket_)) >= 0; ::close(client))
        serve(client);
    });
  }
  ~FakeProvider() {
    stopped_.set();
    thread_.join();
    ::close(socket_);
  }

  const std::string& url() const { return url_; }
  std::vector<std::string> requests() {
    const std::lock_guard lock(mutex_);
    return requests_;
  }

 private:
  void serve(int client) {
    std::string request;
    char byte = 0;
    while (!request.ends_with("\r\n\r\n") && ::recv(client, &byte, 1, 0) == 1) request += byte;
    const size_t length = request.find("Content-Length: ");
    for (size_t left = std::stoul(request.substr(length + 16)); left > 0; --left) {
      if (::recv(client, &byte, 1, 0) == 1) request += byte;
    }
    const std::lock_guard lock(mutex_);
    const int status = requests_.size() < statuses_.size() ? statuses_[requests_.size()] : 200;
    requests_.push_back(request);
    const std::string body = status == 200 ? R"({"access_token":")" + jwt() + "\"}"
                                           : R"({"error":"invalid_client","echo":"se cret"})";
    const std::string response =
        fmt::format("HTTP/1.1 {} X\r\nContent-Length: {}\r\n\r\n{}", status, body.size(), body);
    ::send(client, response.data(), response.size(), MSG_NOSIGNAL);
  }

  const std::vector<int> statuses_;
  const int socket_ = os::open_socket(AF_INET, SOCK_STREAM, os::Blocking::kYes);
  std::string url_;
  std::mutex mutex_;
  std::vector<std::string> requests_;
  os::Event stopped_;
  std::thread thread_;
};

class ClientLoginTest : public testing::Test {
 protected:
  ~ClientLoginTest() override {
    for (const std::string& path : files_) std::remove(path.c_str());
  }

  wire::Result<ClientLoginPtr> make(const std::string& mechanism = "OAUTHBEARER") const {
    return ClientLogin::make(
        mechanism, module_,
        [this](const std::string& name) {
          const auto found = properties_.find(name);
          return found == properties_.end() ? std::nullopt : std::optional(found->second);
        },
        [](const std::string& path) -> wire::Result<std::string> {
          return wire::Error{wire::ErrorCode::kInvalidConfig, path + " is missing"};
        });
  }
  std::string refusal(const std::string& mechanism = "OAUTHBEARER") const {
    const auto login = make(mechanism);
    if (login.ok()) return "accepted";
    EXPECT_EQ(login.error().code, wire::ErrorCode::kInvalidConfig);
    return login.error().detail;
  }
  // Or why there is none.
  static std::string first_message(const wire::Result<ClientLoginPtr>& login) {
    if (!login.ok()) return login.error().detail;
    const auto client = (*login)->begin("broker");
    return client.ok() ? (*client)->first_message() : client.error().detail;
  }
  void use(const FakeProvider& provider) {
    properties_[kUrl] = provider.url();
    module_.options = {{"clientId", "node"}, {"clientSecret", "se cret"}};
  }
  std::string file(const std::string& text) {
    files_.push_back(
        fmt::format("{}client_login_{}_{}", testing::TempDir(), ::getpid(), files_.size()));
    std::ofstream(files_.back()) << text;
    return files_.back();
  }
  std::string key_file(EVP_PKEY* key, const char* passphrase = nullptr) {
    const tls::Openssl<BIO> pem(BIO_new(BIO_s_mem()));
    PEM_write_bio_PKCS8PrivateKey(pem.get(), key, passphrase ? EVP_aes_128_cbc() : nullptr, nullptr,
                                  0, nullptr, const_cast<char*>(passphrase));
    char* text = nullptr;
    const auto size = static_cast<size_t>(BIO_get_mem_data(pem.get(), &text));
    return file(std::string(text, size));
  }

  LoginModule module_;
  std::map<std::string, std::string> properties_;
  std::vector<std::string> files_;
};

std::string bearer(const std::string& extensions = "") {
  return "n,,\1auth=Bearer " + jwt() + "\1" + extensions + "\1";
}

// A part of the JWT that ends `text`, behind the last "=".
std::string part_of(const std::string& text, int index) {
  std::string rest = text.substr(text.rfind('=') + 1);
  for (; index > 0; --index) rest.erase(0, rest.find('.') + 1);
  return decode_base64(rest.substr(0, rest.find('.')), Base64::kUrl).value_or("");
}

TEST_F(ClientLoginTest, RefusesWhatCanNeverWork) {
  EXPECT_THAT(refusal("PLAIN"), HasSubstr("username="));
  EXPECT_THAT(refusal("SCRAM-SHA-512"), HasSubstr("username="));
  EXPECT_THAT(refusal("CRAM-MD5"), HasSubstr("CRAM-MD5 is not supported"));
  EXPECT_THAT(refusal("GSSAPI"), HasSubstr("sasl.kerberos.service.name"));
  EXPECT_THAT(refusal(), HasSubstr(kUrl));
  properties_[kUrl] = "https://anna:hunter2@login.example/token";
  EXPECT_THAT(refusal(), testing::AllOf(HasSubstr("user name"), Not(HasSubstr("hunter2"))));
  properties_[kUrl] = "https://login.example/token";
  EXPECT_THAT(refusal(), HasSubstr("client.credentials.client.id"));
  module_.options = {{"clientId", "a"}, {"clientSecret", "b"}, {"ssl.truststore.location", "/ca"}};
  EXPECT_THAT(refusal(), HasSubstr("/ca is missing"));
  module_.options.erase("ssl.truststore.location");
  EXPECT_EQ(refusal(), "accepted");
  properties_["sasl.login.refresh.window.factor"] = "2";
  EXPECT_THAT(refusal(), HasSubstr("sasl.login.refresh.window.factor=2"));
}

TEST_F(ClientLoginTest, RefusesJavaClassesThatAreNotKafkas) {
  module_.options = {{"clientId", "a"}, {"clientSecret", "b"}};
  for (const char* const name :
       {"sasl.login.class", "sasl.login.callback.handler.class",
        "sasl.client.callback.handler.class", "sasl.oauthbearer.jwt.retriever.class"}) {
    properties_ = {{kUrl, "http://login.example/"}, {name, "my.OAuthBearerLoginCallbackHandler"}};
    EXPECT_THAT(refusal(), HasSubstr(std::string(name) + "=my."));
  }
}

TEST_F(ClientLoginTest, FetchesOneTokenForAllConnectionsAndReloads) {
  FakeProvider provider;
  use(provider);
  module_.options.insert({{"scope", "read"}, {"extension_cluster", "lkc-1"}});
  properties_["sasl.login.callback.handler.class"] =
      kOauth + "secured.OAuthBearerLoginCallbackHandler";
  const auto login = make();
  EXPECT_THAT(provider.requests(), testing::IsEmpty());
  EXPECT_EQ(first_message(login), bearer("cluster=lkc-1\1"));
  EXPECT_EQ(first_message(make()), bearer("cluster=lkc-1\1"));
  ASSERT_EQ(provider.requests().size(), 1U);
  EXPECT_THAT(provider.requests()[0], HasSubstr("Basic " + encode_base64("node:se cret")));
  EXPECT_THAT(provider.requests()[0], EndsWith("\r\ngrant_type=client_credentials&scope=read"));

  properties_["sasl.oauthbearer.client.credentials.client.id"] = "a:b";
  properties_["sasl.oauthbearer.scope"] = "read write";
  properties_["sasl.oauthbearer.header.urlencode"] = "true";
  EXPECT_EQ(first_message(make()), bearer("cluster=lkc-1\1"));
  ASSERT_EQ(provider.requests().size(), 2U);
  EXPECT_THAT(provider.requests()[1], HasSubstr("Basic " + encode_base64("a%3Ab:se+cret")));
  EXPECT_THAT(provider.requests()[1], EndsWith("&scope=read+write"));
}

TEST_F(ClientLoginTest, RetriesOnlyWhatMayMend) {
  FakeProvider provider({503, 429, 401});
  use(provider);
  properties_["sasl.login.retry.backoff.ms"] = "1";
  const std::string failure = first_message(make());
  EXPECT_THAT(failure, HasSubstr("HTTP status 401, invalid_client"));
  EXPECT_THAT(failure, Not(HasSubstr("se cret")));
  EXPECT_EQ(provider.requests().size(), 3U);
}

TEST_F(ClientLoginTest, MakesUnsignedTokensOnlyWithKafkasDefaultHandler) {
  module_.options = {{"unsecuredLoginStringClaim_sub", "anna"}, {"unsecuredLoginExtension_a", "b"}};
  EXPECT_THAT(first_message(make()), EndsWith(".\1a=b\1\1"));
  module_.options["unsecuredLoginExtension_auth"] = "b";
  EXPECT_THAT(refusal(), HasSubstr("unsecuredLoginExtension_auth"));
  properties_["sasl.login.callback.handler.class"] = kOauth + "OAuthBearerLoginCallbackHandler";
  EXPECT_THAT(refusal(), HasSubstr("needs " + kUrl));
}

TEST_F(ClientLoginTest, ReadsATokenFromAFile) {
  for (const char* const scheme : {"file:", "file://"}) {
    properties_[kUrl] = scheme + file(jwt() + "\n");
    EXPECT_EQ(first_message(make()), bearer());
  }
  properties_[kUrl] = "file:///there/is/none";
  EXPECT_THAT(refusal(), HasSubstr("/there/is/none cannot be read"));
}

TEST_F(ClientLoginTest, PrefersAnAssertionToTheSecretAndReadsItAnew) {
  FakeProvider provider;
  use(provider);
  const std::string path = properties_[kAssertion + "file"] = file("a.b.c\n");
  const auto login = make();
  std::ofstream(path) << "d.e.f";
  EXPECT_EQ(first_message(login), bearer());
  EXPECT_THAT(provider.requests().at(0), Not(HasSubstr("Authorization")));
  EXPECT_THAT(
      provider.requests().at(0),
      EndsWith("grant_type=client_credentials&client_id=node&client_assertion_type=urn%3Aietf"
               "%3Aparams%3Aoauth%3Aclient-assertion-type%3Ajwt-bearer&client_assertion=d.e.f"));
}

TEST_F(ClientLoginTest, SignsTheAssertionOfAJwtBearerGrant) {
  FakeProvider provider;
  const tls::Openssl<EVP_PKEY> key(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"));
  properties_ = {
      {kUrl, provider.url()},
      {"sasl.oauthbearer.jwt.retriever.class", kOauth + "JwtBearerJwtRetriever"},
      {kAssertion + "private.key.file", key_file(key.get(), "open")},
      {kAssertion + "claim.iss", "me"},
      {kAssertion + "claim.sub", "overridden"},
      {kAssertion + "claim.jti.include", "true"},
      {kAssertion + "template.file", file(R"({"header":{"kid":"k"},"payload":{"sub":"node"}})")}};
  EXPECT_THAT(refusal(), HasSubstr("passphrase is wrong"));
  properties_[kAssertion + "private.key.passphrase"] = "open";
  EXPECT_THAT(refusal(), HasSubstr("RS256 needs an RSA key"));
  properties_[kAssertion + "algorithm"] = "ES256";
  EXPECT_EQ(first_message(make()), bearer());

  const std::string request = provider.requests().at(0);
  EXPECT_THAT(request, HasSubstr("grant-type%3Ajwt-bearer&assertion="));
  EXPECT_EQ(part_of(request, 0), R"({"alg":"ES256","kid":"k","typ":"JWT"})");
  const auto claims = nlohmann::json::parse(part_of(request, 1));
  EXPECT_EQ(claims["iss"], "me");
  EXPECT_EQ(claims["sub"], "node");
  EXPECT_TRUE(claims.contains("jti"));
  EXPECT_EQ(claims["exp"].get<int64_t>() - claims["nbf"].get<int64_t>(), 360);

  unsigned char point[65];
  size_t size = 0;
  ASSERT_EQ(EVP_PKEY_get_octet_string_param(key.get(), "pub", point, sizeof(point), &size), 1);
  const auto coordinate = [&](size_t at) {
    return encode_base64({reinterpret_cast<const char*>(point) + at, 32}, Base64::kUrl);
  };
  const auto keys = TokenKeys::parse(R"({"keys":[{"kty":"EC","crv":"P-256","kid":"k","x":")" +
                                     coordinate(1) + R"(","y":")" + coordinate(33) + "\"}]}");
  const size_t begin = request.rfind('=') + 1;
  EXPECT_TRUE(keys->verify("ES256", "k", request.substr(begin, request.rfind('.') - begin),
                           part_of(request, 2)));
}

TEST(TokenResponse, NeedsAJwtThatExpires) {
  const auto token =
      parse_token_response(R"({"id_token":")" + jwt(R"({"iat":1,"exp":2.5})") + "\"}");
  ASSERT_TRUE(token.ok()) << token.error().detail;
  EXPECT_EQ(token->issued_ms, 1'000);
  EXPECT_EQ(token->expires_ms, 2'500);
  for (const char* const body : {"", "[]", R"({"access_token":7})", R"({"access_token":"opaque"})"})
    EXPECT_FALSE(parse_token_response(body).ok()) << body;
  for (const std::string& text : {jwt("{}"), jwt("[]"), jwt(R"({"exp":"1"})"), jwt() + "\1a=b"})
    EXPECT_FALSE(parse_access_token(text).ok()) << text;
}

}  // namespace
}  // namespace security
