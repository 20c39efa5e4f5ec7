// Which peers are admitted.  The verdicts are those of Java 17, but for the tests that say otherwise.
#include "cmd/platform/tls/tls_trust.h"

#include <memory>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <openssl/err.h>
#include <openssl/ssl.h>

#include "cmd/platform/tls/distinguished_name.h"
#include "cmd/platform/tls/tls_checks.h"
#include "tests/unit/cmd/platform/tls/test_certificates.h"

namespace tls {
namespace {

using ::testing::HasSubstr;
using List = std::vector<const TestCertificate*>;
using Context = std::shared_ptr<const TlsContext>;

constexpr const char* kAdmitted = "";

std::string pem_of(const List& certificates) {
  std::string pem;
  for (const TestCertificate* each : certificates) pem += each->pem();
  return pem;
}

// `chain` begins with the key's own certificate.
TlsSettings settings_of(const List& chain, const List& trusted) {
  TlsSettings settings;
  if (!chain.empty()) settings.key_store.pem = chain.front()->key_pem() + pem_of(chain);
  settings.trust_store.pem = pem_of(trusted);
  return settings;
}

wire::Result<std::string> no_file(const std::string& path) {
  return wire::Error{wire::ErrorCode::kInvalidConfig, "cannot read " + path};
}

std::string refusal(const TlsSettings& client, const TlsSettings& server) {
  const auto of_client = TlsContext::for_client(client, no_file);
  if (!of_client.ok()) return of_client.error().detail;
  const auto of_server = TlsContext::for_server(server, no_file);
  if (!of_server.ok()) return of_server.error().detail;
  const auto shaken = try_handshake(*of_client, *of_server);
  return shaken.ok() ? kAdmitted : shaken.error().detail;
}

std::string verdict(const List& chain, const List& trusted, PeerRole role = PeerRole::kClient) {
  Certificates anchors;
  for (const TestCertificate* each : trusted) anchors.push_back(share(each->certificate.get()));
  std::vector<X509*> sent;
  for (const TestCertificate* each : chain) sent.push_back(each->certificate.get());
  const int error = verify_peer(sent.front(), sent, anchors, role);
  return error == X509_V_OK ? kAdmitted : describe_refusal(error);
}

class TlsTrust : public testing::Test {
 protected:
  TlsSettings server_for(const List& trusted, ClientAuth auth = ClientAuth::kRequired) const {
    TlsSettings settings = settings_of({&node_}, trusted);
    settings.client_auth = auth;
    return settings;
  }
  std::string verdict_with(const std::string& extension, const std::string& value,
                           PeerRole role = PeerRole::kClient) const {
    const auto peer = issue("peer", &root_, {.extensions = {{extension, value}}});
    return verdict({&peer}, {&root_}, role);
  }

  const TestCertificate root_ = issue_authority("root", nullptr);
  const TestCertificate issuer_ = issue_authority("issuer", &root_);
  const TestCertificate node_ = issue("node", &root_);
  const TestCertificate anna_ = issue("anna", &issuer_);
};

TEST_F(TlsTrust, AnIntermediateAuthorityIsEnough) {
  EXPECT_EQ(verdict({&anna_}, {&issuer_}), kAdmitted);
  EXPECT_EQ(verdict({&anna_, &issuer_, &root_}, {&issuer_}), kAdmitted);
  EXPECT_THAT(verdict({&node_, &root_}, {&issuer_}), HasSubstr("unknown authority"));
}

TEST_F(TlsTrust, ThePeerSendsWhatIsMissingInAnyOrder) {
  EXPECT_EQ(verdict({&anna_, &node_, &root_, &issuer_}, {&root_}), kAdmitted);
  EXPECT_THAT(verdict({&anna_}, {&root_}), HasSubstr("unknown authority"));
}

TEST_F(TlsTrust, ANameWithoutTheSignatureCountsForNothing) {
  const auto other_root = issue_authority("root", nullptr);
  const auto other_issuer = issue_authority("issuer", &other_root);
  const auto other_anna = issue("anna", &other_issuer);
  EXPECT_NE(verdict({&other_anna, &other_issuer, &other_root}, {&root_, &issuer_}), kAdmitted);
  EXPECT_NE(verdict({&other_anna, &issuer_}, {&root_, &anna_}), kAdmitted);
  EXPECT_NE(verdict({&other_root}, {&root_}), kAdmitted);
  EXPECT_EQ(verdict({&node_}, {&other_root, &root_}), kAdmitted);
}

TEST_F(TlsTrust, ACertificateMayHaveTheNameOfItsIssuer) {
  const auto twin = issue("root", &root_);
  EXPECT_EQ(verdict({&twin}, {&root_}), kAdmitted);
  EXPECT_EQ(refusal(settings_of({&twin, &root_}, {&root_}), server_for({&root_})), kAdmitted);
  EXPECT_EQ(refusal(settings_of({}, {&root_}), settings_of({&twin}, {})), kAdmitted);
}

TEST_F(TlsTrust, APinnedCertificateIsTrustedAsItIsAndIssuesNothing) {
  const auto pinned =
      issue("pinned", &root_,
            {.extensions = {{"extendedKeyUsage", "codeSigning"}}, .first_day = -3, .last_day = -2});
  EXPECT_EQ(verdict({&pinned}, {&pinned}), kAdmitted);
  EXPECT_NE(verdict({&node_, &root_}, {&pinned}), kAdmitted);
  const auto child = issue("admin", &pinned);
  EXPECT_THAT(verdict({&child, &pinned}, {&pinned}), HasSubstr("no authority"));
}

TEST_F(TlsTrust, DatesCountBelowTheTrustStoreOnly) {
  const auto old = issue_authority("issuer", &root_,
                                   {.first_day = -3, .last_day = -2, .key = issuer_.key.get()});
  EXPECT_EQ(verdict({&anna_}, {&old}), kAdmitted);
  EXPECT_THAT(verdict({&anna_, &old}, {&root_}), HasSubstr("expired"));
  const auto expired = issue("ben", &root_, {.first_day = -3, .last_day = -2});
  EXPECT_THAT(verdict({&expired}, {&root_}), HasSubstr("expired"));
  const auto early = issue("ben", &root_, {.first_day = 2, .last_day = 3});
  EXPECT_THAT(verdict({&early}, {&root_}), HasSubstr("not valid yet"));
}

TEST_F(TlsTrust, OnlyAuthoritiesIssue) {
  for (const CertificateOptions& options : std::vector<CertificateOptions>{
           {},
           {.version = X509_VERSION_1},
           {.extensions = {{"basicConstraints", "CA:FALSE"}}},
           {.extensions = {{"keyUsage", "digitalSignature,keyCertSign"}}},
           {.extensions = {{"nsCertType", "sslCA"}}},
           {.extensions = {{"basicConstraints", "CA:TRUE"}, {"keyUsage", "digitalSignature"}}}}) {
    const auto middle = issue("middle", &root_, options);
    const auto child = issue("admin", &middle);
    EXPECT_THAT(verdict({&child, &middle}, {&root_}), HasSubstr("no authority"));
    EXPECT_EQ(verdict({&child}, {&middle}).empty(), options.version == X509_VERSION_1);
  }
}

TEST_F(TlsTrust, ConstraintsOfAuthoritiesHold) {
  const auto last =
      issue("last", &root_, {.extensions = {{"basicConstraints", "CA:TRUE,pathlen:0"}}});
  const auto below = issue_authority("below", &last);
  const auto near = issue("ben", &last);
  const auto far = issue("ben", &below);
  EXPECT_EQ(verdict({&near, &last}, {&root_}), kAdmitted);
  EXPECT_THAT(verdict({&far, &below, &last}, {&root_}), HasSubstr("path length"));
  const auto limited = issue_authority(
      "limited", &root_, {.extensions = {{"nameConstraints", "critical,permitted;DNS:a.test"}}});
  const auto inside = issue("ben", &limited, {.extensions = {{"subjectAltName", "DNS:x.a.test"}}});
  const auto outside = issue("ben", &limited, {.extensions = {{"subjectAltName", "DNS:x.b.test"}}});
  EXPECT_EQ(verdict({&inside, &limited}, {&root_}), kAdmitted);
  EXPECT_THAT(verdict({&outside, &limited}, {&root_}), HasSubstr("subtree"));
  // Java admits this one.
  EXPECT_THAT(verdict({&outside}, {&limited}), HasSubstr("subtree"));
}

TEST_F(TlsTrust, NameConstraintsHoldForTheCommonName) {
  const auto admits = [&](const std::string& constraints, const std::string& name,
                          const CertificateOptions& options = {}) {
    const auto limited =
        issue_authority("limited", &root_, {.extensions = {{"nameConstraints", constraints}}});
    const auto peer = issue(name, &limited, options);
    return verdict({&peer, &limited}, {&root_}).empty();
  };
  const std::string domain = "permitted;DNS:good.test";
  EXPECT_TRUE(admits(domain, "Anna.Good.Test"));
  EXPECT_TRUE(admits(domain, "Anna Smith"));
  EXPECT_TRUE(admits(domain, "admin", {.extensions = {{"subjectAltName", "DNS:good.test"}}}));
  EXPECT_FALSE(admits(domain, "admin"));
  EXPECT_FALSE(admits(domain, "nogood.test"));
  EXPECT_FALSE(admits("excluded;DNS:admin", "Admin"));
  EXPECT_TRUE(admits("excluded;DNS:admin", "anna"));
  const std::string network = "permitted;IP:10.0.0.0/255.0.0.0";
  EXPECT_TRUE(admits(network + "," + domain, "10.1.2.3"));
  EXPECT_TRUE(admits(network, "anna"));
  EXPECT_FALSE(admits(network, "192.168.1.1"));
  EXPECT_FALSE(admits(network, "fd00::1"));
  EXPECT_FALSE(admits(network, "192.168.1.1", {.extensions = {{"subjectAltName", "DNS:a"}}}));
  const auto anchor =
      issue_authority("anchor", nullptr, {.extensions = {{"nameConstraints", domain}}});
  const auto user = issue("anna", &anchor);
  EXPECT_EQ(verdict({&user}, {&anchor}), kAdmitted);
}

TEST_F(TlsTrust, RsaNeeds1024BitsAnywhereOnThePath) {
  const Openssl<EVP_PKEY> key(EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", size_t{1016}));
  const auto weak = issue_authority("weak", &root_, {.key = key.get()});
  const auto ben = issue("ben", &weak);
  EXPECT_THAT(verdict({&weak}, {&root_}), HasSubstr("1024"));
  EXPECT_THAT(verdict({&ben, &weak}, {&root_}), HasSubstr("1024"));
  EXPECT_THAT(verdict({&ben}, {&weak}), HasSubstr("1024"));
}

TEST_F(TlsTrust, AnAuthorityMayDemandAPolicy) {
  const std::pair<std::string, std::string> policy = {"2.5.29.32", "DER:3006300406022a03"};
  const auto strict = issue_authority(
      "strict", &root_, {.extensions = {policy, {"policyConstraints", "requireExplicitPolicy:0"}}});
  const auto with = issue("ben", &strict, {.extensions = {policy}});
  const auto without = issue("ben", &strict);
  EXPECT_EQ(verdict({&with, &strict}, {&root_}), kAdmitted);
  EXPECT_THAT(verdict({&without, &strict}, {&root_}), HasSubstr("policy"));
}

TEST_F(TlsTrust, PurposesCountForThePeersOwnCertificate) {
  EXPECT_EQ(verdict_with("extendedKeyUsage", "clientAuth"), kAdmitted);
  EXPECT_EQ(verdict_with("extendedKeyUsage", "anyExtendedKeyUsage"), kAdmitted);
  EXPECT_EQ(verdict_with("extendedKeyUsage", "serverAuth", PeerRole::kServer), kAdmitted);
  EXPECT_THAT(verdict_with("extendedKeyUsage", "serverAuth"), HasSubstr("purpose"));
  EXPECT_THAT(verdict_with("extendedKeyUsage", "clientAuth", PeerRole::kServer),
              HasSubstr("purpose"));
  EXPECT_THAT(verdict_with("keyUsage", "keyAgreement"), HasSubstr("purpose"));
  EXPECT_THAT(verdict_with("nsCertType", "server"), HasSubstr("purpose"));
  EXPECT_THAT(verdict_with("1.2.3.4", "critical,DER:0500"), HasSubstr("critical"));
  const auto of_servers =
      issue_authority("servers", &root_, {.extensions = {{"extendedKeyUsage", "serverAuth"}}});
  const auto ben = issue("ben", &of_servers);
  EXPECT_EQ(verdict({&ben, &of_servers}, {&root_}), kAdmitted);
}

// Java admits SHA-1.
TEST_F(TlsTrust, WeakSignaturesAreSaidToBeWeak) {
  const auto weak = issue("weak", &root_, {.digest = EVP_sha1()});
  EXPECT_THAT(verdict({&weak}, {&root_}), HasSubstr("too weak"));
  // OpenSSL 3.0 refuses to load such a certificate.  3.5 loads it, and the client refuses it.
  EXPECT_THAT(refusal(settings_of({}, {&root_}), settings_of({&weak}, {})), HasSubstr("too weak"));
  const auto old_root = issue_authority("old", nullptr, {.digest = EVP_sha1()});
  const auto ben = issue("ben", &old_root);
  EXPECT_EQ(verdict({&ben, &old_root}, {&old_root}), kAdmitted);
}

TEST_F(TlsTrust, TheSearchAmongManyCertificatesOfOneNameEnds) {
  std::vector<TestCertificate> twins;
  for (int i = 0; i < 40; ++i) twins.push_back(issue_authority("root", nullptr));
  List chain;
  for (const TestCertificate& each : twins) chain.push_back(&each);
  EXPECT_THAT(verdict(chain, {&root_}), HasSubstr("unknown authority"));
}

TEST_F(TlsTrust, HostNamesMatchAsInJava) {
  const auto is_for = [&](const std::string& host, const std::string& names) {
    const auto server = issue("cn.test", &root_, {.extensions = {{"subjectAltName", names}}});
    return is_for_host_name(server.certificate.get(), host);
  };
  EXPECT_TRUE(is_for("Kafka.Test", "DNS:other,DNS:kafka.test"));
  EXPECT_TRUE(is_for("kafka.local", "DNS:*.local"));
  EXPECT_TRUE(is_for("kafka-0.brokers.shop.svc", "DNS:kafka-*.*.shop.svc"));
  EXPECT_TRUE(is_for("cn.test", "IP:10.0.0.1"));
  EXPECT_FALSE(is_for("cn.test", "DNS:other"));
  EXPECT_FALSE(is_for("a.b.local", "DNS:*.local"));
  EXPECT_FALSE(is_for("local", "DNS:*.local"));
  EXPECT_FALSE(is_for("my-kafka-0.test", "DNS:kafka-*.test"));
  EXPECT_FALSE(is_for("kafka", "DNS:*"));
  EXPECT_FALSE(is_for("kafka.test", "DNS:kafka.*"));
}

TEST_F(TlsTrust, AClientShowsTheKeyWhoseIssuerTheServerAccepts) {
  const auto other_root = issue_authority("other", nullptr);
  const auto other = issue("ben", &other_root);
  TlsSettings client = settings_of({&anna_, &issuer_}, {&root_});
  client.key_store.pem += other.key_pem() + other.pem();
  for (const char* const version : {"TLSv1.2", "TLSv1.3"}) {
    client.protocols = {version};
    EXPECT_EQ(refusal(client, server_for({&root_})), kAdmitted);
    EXPECT_EQ(refusal(client, server_for({&other_root})), kAdmitted);
    EXPECT_NE(refusal(client, server_for({&node_})), kAdmitted);
    EXPECT_EQ(refusal(client, server_for({&node_}, ClientAuth::kRequested)), kAdmitted);
  }
}

TEST_F(TlsTrust, AServerHasAKeyOfEachType) {
  const Openssl<EVP_PKEY> key(EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", size_t{1024}));
  const auto rsa = issue("node", &issuer_, {.key = key.get()});
  TlsSettings server = settings_of({&rsa, &issuer_}, {});
  server.key_store.pem += node_.key_pem() + node_.pem();
  TlsSettings client = settings_of({}, {&root_});
  for (const char* const suite :
       {"TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
        "TLS_RSA_WITH_AES_128_GCM_SHA256", "TLS_AES_128_GCM_SHA256"}) {
    client.cipher_suites = server.cipher_suites = {suite};
    EXPECT_EQ(refusal(client, server), kAdmitted) << suite;
  }
}

TEST_F(TlsTrust, DheSuitesWorkWhereTheyAreNamed) {
  const std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> context(SSL_CTX_new(TLS_method()),
                                                                  SSL_CTX_free);
  if (SSL_CTX_set_cipher_list(context.get(), "kDHE") != 1) {
    ERR_clear_error();
    GTEST_SKIP() << "the system's OpenSSL has no DHE suites";
  }
  const Openssl<EVP_PKEY> key(EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", size_t{1024}));
  const auto rsa = issue("node", &issuer_, {.key = key.get()});
  TlsSettings server = settings_of({&rsa, &issuer_}, {});
  TlsSettings client = settings_of({}, {&root_});
  client.cipher_suites = server.cipher_suites = {"TLS_DHE_RSA_WITH_AES_128_GCM_SHA256"};
  EXPECT_EQ(refusal(client, server), kAdmitted);
}

TEST_F(TlsTrust, NoVersionIsOfferedWithoutACipherSuite) {
  TlsSettings client = settings_of({}, {&root_});
  TlsSettings server = settings_of({&node_}, {});
  client.cipher_suites = {"TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"};
  EXPECT_EQ(refusal(client, server), kAdmitted);
  server.cipher_suites = {"TLS_AES_128_GCM_SHA256"};
  EXPECT_NE(refusal(client, server), kAdmitted);
  server.protocols = {"TLSv1.2"};
  EXPECT_THAT(refusal(client, server), HasSubstr("ssl.cipher.suites"));
  server.cipher_suites = {};
  server.protocols = {"TLSv1.1", "TLSv1.3"};
  EXPECT_THAT(refusal(client, server), HasSubstr("handshake"));
  server.protocols = {"TLSv1.1"};
  EXPECT_THAT(refusal(client, server), HasSubstr("too weak"));
}

TEST_F(TlsTrust, AMisspeltClientAuthDoesNotMeanNone) {
  const auto auth_of = [](const std::string& value) {
    return read_tls_settings([&](const std::string& name) {
             return name == "ssl.client.auth" ? std::optional(value) : std::nullopt;
           })
        .client_auth;
  };
  EXPECT_EQ(auth_of("Required "), ClientAuth::kRequired);
  EXPECT_THAT(refusal({}, server_for({&root_}, auth_of("true"))), HasSubstr("ssl.client.auth"));
}

TEST_F(TlsTrust, SystemPropertiesOfJavaCount) {
  ::setenv("_JAVA_OPTIONS",
           "-Djavax.net.ssl.trustStore=/a.jks -Dcom.sun.net.ssl.checkRevocation=true", 1);
  TlsSettings settings = read_tls_settings([](const std::string&) { return std::nullopt; });
  ::unsetenv("_JAVA_OPTIONS");
  EXPECT_EQ(settings.trust_store.location, "/a.jks");
  settings.key_store = server_for({}).key_store;
  settings.client_auth = ClientAuth::kRequired;
  EXPECT_THAT(refusal({}, settings), HasSubstr("checkRevocation"));
}

// Whether `session` is resumed; it becomes the connection's own.
bool resumes(const Context& client, const Context& server, SSL_SESSION*& session) {
  SSL* const of_client = SSL_new(client->get());
  SSL* const of_server = SSL_new(server->get());
  BIO* ends[2] = {};
  BIO_new_bio_pair(&ends[0], 0, &ends[1], 0);
  SSL_set_bio(of_client, ends[0], ends[0]);
  SSL_set_bio(of_server, ends[1], ends[1]);
  SSL_set_session(of_client, session);
  for (int round = 0; round < 4; ++round) {
    SSL_connect(of_client);
    SSL_accept(of_server);
  }
  const bool is_resumed = SSL_session_reused(of_server) == 1;
  SSL_SESSION_free(session);
  session = SSL_get1_session(of_client);
  for (SSL* const ssl : {of_client, of_server}) {
    SSL_set_shutdown(ssl, SSL_SENT_SHUTDOWN);
    SSL_free(ssl);
  }
  return is_resumed;
}

TEST_F(TlsTrust, NoSessionOutlivesItsTrustStore) {
  TlsSettings settings = settings_of({&anna_}, {&root_});
  settings.protocols = {"TLSv1.2"};
  const Context client = *TlsContext::for_client(settings, no_file);
  const Context before = *TlsContext::for_server(server_for({&issuer_}), no_file);
  const Context after = *TlsContext::for_server(server_for({&node_}), no_file);
  SSL_SESSION* session = nullptr;
  EXPECT_FALSE(resumes(client, before, session));
  EXPECT_TRUE(resumes(client, before, session));
  EXPECT_FALSE(resumes(client, after, session));
  SSL_SESSION_free(session);
}

TEST_F(TlsTrust, ANewKeyStoreKeepsItsNames) {
  const auto context_of = [&](const std::string& name, const std::string& names) {
    const auto node = issue(name, &root_, {.extensions = {{"subjectAltName", names}}});
    return *TlsContext::for_server(settings_of({&node}, {}), no_file);
  };
  const Context before = context_of("node", "DNS:a");
  const auto change = [&](const Context& after, AllowedChanges allowed) {
    const auto checked = check_same_identity(*before, *after, allowed);
    return checked.ok() ? kAdmitted : checked.error().detail;
  };
  EXPECT_EQ(change(context_of("NODE", "DNS:b,DNS:a"), {}), kAdmitted);
  EXPECT_THAT(change(context_of("other", "DNS:a"), {}), HasSubstr("ssl.allow.dn.changes"));
  EXPECT_EQ(change(context_of("other", "DNS:a"), {.distinguished_name = true}), kAdmitted);
  EXPECT_THAT(change(context_of("node", "DNS:b"), {}), HasSubstr("lack DNS:a"));
  EXPECT_EQ(change(context_of("node", "DNS:b"), {.alternative_names = true}), kAdmitted);
}

TEST(DistinguishedName, IsWrittenAsByJava) {
  const TestCertificate made = issue("  a=b#c, \u00e4\t ", nullptr);
  X509_NAME* const name = X509_get_subject_name(made.certificate.get());
  const auto add = [&](const char* attribute, const char* value, int part) {
    X509_NAME_add_entry_by_txt(name, attribute, MBSTRING_UTF8,
                               reinterpret_cast<const unsigned char*>(value), -1, -1, part);
  };
  add("OU", "x", 0);
  add("UID", "y", -1);
  add("emailAddress", "a@b", 0);
  EXPECT_EQ(distinguished_name(*name),
            "1.2.840.113549.1.9.1=#1603614062,OU=x+UID=y,CN=\\ \\ a\\=b\\#c\\, \u00e4\t\\ ");
}

}  // namespace
}  // namespace tls
