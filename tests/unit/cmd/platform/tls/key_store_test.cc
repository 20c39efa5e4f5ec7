// Key stores as people have them (stores/make.sh).
#include "cmd/platform/tls/key_store.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cmd/platform/os/text_file.h"
#include "cmd/platform/tls/distinguished_name.h"
#include "tests/unit/cmd/platform/tls/test_certificates.h"
#include "tests/unit/source_folder.h"

namespace tls {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::UnorderedElementsAre;

constexpr const char* kAuthority = "CN=Test authority";
constexpr const char* kBroker = "CN=localhost,OU=ops,O=Example,C=DE";
constexpr const char* kAnna = "CN=anna,OU=ops,O=Example,C=DE";

std::string file(const std::string& name) {
  return *os::read_bytes(source_folder() + "/tests/unit/cmd/platform/tls/stores/" + name);
}

std::vector<std::string> names_of(const Certificates& certificates) {
  std::vector<std::string> names;
  for (const auto& each : certificates)
    names.push_back(distinguished_name(*X509_get_subject_name(each.get())));
  return names;
}

// These two give the error in the place of the names.
std::vector<std::string> chain_in(const std::string& bytes, const StorePasswords& passwords) {
  const auto store = read_key_store(bytes, passwords);
  return store.ok() ? names_of(store->keys.front().chain) : std::vector{store.error().detail};
}

std::vector<std::string> trusted_in(const std::string& bytes,
                                    const std::optional<std::string>& password) {
  const auto store = read_trust_store(bytes, password);
  return store.ok() ? names_of(store->trusted) : std::vector{store.error().detail};
}

TEST(KeyStores, OfEveryForm) {
  EXPECT_THAT(chain_in(file("broker.jks"), {"secret1", "secret2"}),
              ElementsAre(kBroker, kAuthority));
  EXPECT_THAT(chain_in(file("broker.p12"), {"secret3", {}}), ElementsAre(kBroker, kAuthority));
  EXPECT_THAT(chain_in(file("old.p12"), {"secret3", "secret3"}), ElementsAre(kBroker, kAuthority));
  EXPECT_THAT(chain_in(file("ca.pem") + file("client.pem"), {}), ElementsAre(kAnna, kAuthority));
  EXPECT_THAT(trusted_in(file("trust.jks"), "secret1"), ElementsAre(kAuthority));
}

TEST(KeyStores, AWrongPasswordIsSaidToBeOne) {
  const auto says_so = ElementsAre(AllOf(HasSubstr("password"), Not(HasSubstr("pssst"))));
  EXPECT_THAT(chain_in(file("broker.jks"), {"pssst", {}}), says_so);
  EXPECT_THAT(chain_in(file("broker.jks"), {"secret1", "pssst"}), says_so);
  EXPECT_THAT(chain_in(file("broker.p12"), {"pssst", {}}), says_so);
  EXPECT_THAT(chain_in(file("broker.p12"), {"secret3", "pssst"}), says_so);
  EXPECT_THAT(chain_in(file("broker.p12"), {}), says_so);
}

TEST(KeyStores, WeakEncryptionIsNotCalledAWrongPassword) {
  const auto says_so = ElementsAre(AllOf(HasSubstr("too weak"), Not(HasSubstr("password"))));
  EXPECT_THAT(chain_in(file("weak.p12"), {"secret3", {}}), says_so);
  EXPECT_THAT(chain_in(file("weak.pem"), {{}, "secret3"}), says_so);
}

TEST(KeyStores, CutShortTheyAreRefused) {
  for (const char* const name : {"broker.jks", "broker.p12", "client.pem"}) {
    const std::string bytes = file(name);
    for (size_t size = 0; size < bytes.size() / 2; size += 37)
      EXPECT_FALSE(read_key_store(bytes.substr(0, size), {"secret1", "secret2"}).ok()) << name;
  }
}

TEST(KeyStores, PasswordsMayHaveAnyLetters) {
  const std::string password = "geheim-\u00e4\u20ac";
  EXPECT_THAT(chain_in(file("umlauts.jks"), {password, "Schl\u00fcssel"}), Contains(kBroker));
  EXPECT_THAT(chain_in(file("umlauts.p12"), {password, {}}), ElementsAre(kAnna, kAuthority));
}

TEST(KeyStores, PemMayHaveAnyWhiteSpace) {
  const TestCertificate made = issue("anna", nullptr);
  const std::string password = "\u00fc-secret";
  const auto* const bytes = reinterpret_cast<const unsigned char*>(password.data());
  const auto size = static_cast<int>(password.size());
  const auto encrypted = [&](auto write) {
    return TestCertificate::written([&](BIO* into) {
      return write(into, made.key.get(), EVP_aes_128_cbc(), bytes, size, nullptr, nullptr);
    });
  };
  for (const std::string& key : {made.key_pem(), encrypted(PEM_write_bio_PrivateKey),
                                 encrypted(PEM_write_bio_PrivateKey_traditional)}) {
    for (const std::string line_end : {"\n", " ", "\r\n\t  "}) {
      std::string text;
      for (const char c : "0 is text\n" + key + made.pem())
        text += c == '\n' ? line_end : std::string(1, c);
      EXPECT_THAT(chain_in(text, {{}, password}), ElementsAre("CN=anna")) << text;
    }
  }
}

TEST(KeyStores, KeysAreTriedInJavasOrder) {
  const auto store = read_key_store(file("several.jks"), {"secret1", {}});
  ASSERT_TRUE(store.ok()) << store.error().detail;
  std::vector<std::string> aliases;
  for (const KeyEntry& entry : store->keys) aliases.push_back(entry.alias);
  EXPECT_THAT(aliases, ElementsAre("localhost", "kafka", "broker"));
}

TEST(TrustStores, OfAKeyOnlyItsOwnCertificateIsTrusted) {
  // Its key has a password of its own.
  EXPECT_THAT(trusted_in(file("umlauts.jks"), std::nullopt), ElementsAre(kBroker));
  EXPECT_THAT(trusted_in(file("broker.jks"), "secret1"), UnorderedElementsAre(kBroker, kAuthority));
  EXPECT_THAT(trusted_in(file("broker.p12"), "secret3"), ElementsAre(kBroker));
  const auto store = read_trust_store(file("combined.p12"), "secret3");
  ASSERT_TRUE(store.ok()) << store.error().detail;
  EXPECT_THAT(names_of(store->trusted), UnorderedElementsAre(kAnna, kBroker));
  EXPECT_THAT(names_of(store->left_out), ElementsAre(kAuthority));
}

TEST(TrustStores, Pkcs12NeedsNeitherMarksNorAlwaysAPassword) {
  EXPECT_THAT(trusted_in(file("unmarked.p12"), "secret3"), ElementsAre(kAuthority));
  EXPECT_THAT(trusted_in(file("unmarked.p12"), std::nullopt), ElementsAre(HasSubstr("not set")));
  EXPECT_THAT(trusted_in(file("open.p12"), std::nullopt), ElementsAre(kAuthority));
  EXPECT_THAT(trusted_in(file("open.p12"), "pssst"), ElementsAre(HasSubstr("password")));
}

TEST(TrustStores, PemHasAllItsCertificatesButThoseInComments) {
  EXPECT_THAT(trusted_in(file("weak.pem") + file("client.pem") + file("ca.pem"), std::nullopt),
              ElementsAre(kAnna, kAuthority));
  std::string comment = "#";
  for (const char c : file("ca.pem")) comment += c == '\n' ? "\n#" : std::string(1, c);
  EXPECT_THAT(trusted_in(comment + "\n" + file("client.pem"), std::nullopt), ElementsAre(kAnna));
  EXPECT_THAT(trusted_in(file("ca.pem").erase(100, 8), std::nullopt),
              ElementsAre(HasSubstr("damaged")));
}

}  // namespace
}  // namespace tls
