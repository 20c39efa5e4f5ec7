// What needs no KDC; tests/system/security has one.
#include "cmd/platform/security/kerberos/gssapi_server.h"

#include <cstdio>
#include <cstdlib>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "cmd/platform/security/kerberos/kerberos_process.h"

namespace security {
namespace {

TEST(GssapiServer, SaysWhichKeytabItCannotOpen) {
  LoginModule login;
  login.options = {{"principal", "kafka/broker@HOME.ORG"}, {"keyTab", "/there/is/none"}};
  const auto prepared = GssapiServer::prepare(login);
  ASSERT_FALSE(prepared.ok());
  EXPECT_THAT(prepared.error().detail, testing::HasSubstr("'/there/is/none' not found"));
}

// A keytab with a key of carl@HOME.TEST, and two krb5.conf without a KDC.
class KerberosFiles : public testing::Test {
 protected:
  KerberosFiles() {
    using std::string_literals::operator""s;
    const std::string entry =
        "\0\1\0\11HOME.TEST\0\4carl\0\0\0\1\0\0\0\0\1\0\21\0\20"s + std::string(16, 'k');
    std::ofstream(keytab_) << "\5\2\0\0\0"s << static_cast<char>(entry.size()) << entry;
    const std::string defaults = "[libdefaults]\ndns_lookup_kdc = false\ndefault_realm = ";
    std::ofstream(home_) << defaults << "HOME.TEST\n";
    std::ofstream(shop_) << defaults << "SHOP.TEST\n";
    ::setenv("KRB5_CONFIG", home_.c_str(), 1);
  }
  ~KerberosFiles() override {
    ::unsetenv("KRB5_CONFIG");
    ::unsetenv("KAFKA_OPTS");
    for (const std::string& path : {keytab_, home_, shop_}) std::remove(path.c_str());
  }

  // The default realm, or why there is no credential.
  static std::string open(std::vector<std::string> arguments) {
    const auto process = KerberosProcess::start(std::move(arguments), 20'000);
    return process.ok() ? (*process)->default_realm() : process.error().detail;
  }

  const std::string keytab_ = testing::TempDir() + "keytab_" + std::to_string(::getpid());
  const std::string home_ = keytab_ + ".home";
  const std::string shop_ = keytab_ + ".shop";
};

TEST_F(KerberosFiles, AKeytabMayBeAFileUrl) {
  for (const char* const prefix : {"", "file:", "file://", "FILE:"})
    EXPECT_EQ(open({"accept", "carl@HOME.TEST", prefix + keytab_}), "HOME.TEST") << prefix;
}

TEST_F(KerberosFiles, AFailureNamesTheKeytabAndThePrincipal) {
  const std::string lacks = keytab_ + " has no key of anna@HOME.TEST, only of carl@HOME.TEST";
  EXPECT_THAT(open({"accept", "anna", keytab_}), testing::HasSubstr(lacks));
  EXPECT_THAT(open({"initiate", "kafka@localhost", "anna", "file:" + keytab_, ""}),
              testing::HasSubstr(lacks));
  for (const std::string& wrong : {keytab_ + ".none", home_}) {
    EXPECT_THAT(open({"initiate", "kafka@localhost", "anna", wrong, ""}),
                testing::HasSubstr("cannot read the keytab " + wrong));
  }
}

TEST_F(KerberosFiles, TheOptionOfJavaWinsOverKrb5Config) {
  ::setenv("KAFKA_OPTS", ("-Djava.security.krb5.conf=" + shop_).c_str(), 1);
  EXPECT_EQ(open({"accept", "carl@HOME.TEST", keytab_}), "SHOP.TEST");
}

}  // namespace
}  // namespace security
