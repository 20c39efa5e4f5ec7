#include "cluster/security/first_users.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster/config/sources/first_users.h"
#include "cluster/security/scram.h"

namespace cluster::security {
namespace {

using ::testing::HasSubstr;

wire::Result<metadata::MetadataRecord> parsed(std::string_view text) {
  wire::SeededRandom random(1);
  return parse_first_user(text, random);
}

TEST(FirstUsers, APasswordIsSalted) {
  const auto record = parsed("SCRAM-SHA-256=[name=anna,iterations=8192,password=\"secret\"]");
  ASSERT_TRUE(record.ok()) << record.error().detail;
  const auto& user = std::get<wire::UserScramCredentialRecord>(record->message);
  EXPECT_EQ(user.name, "anna");
  EXPECT_EQ(user.iterations, 8192);
  const auto expected = scram_credential(
      ScramMechanism::kSha256, user.salt.view(),
      scram_salted_password(ScramMechanism::kSha256, "secret", user.salt.view(), 8192), 8192);
  EXPECT_EQ(user.stored_key, expected.stored_key);
  EXPECT_EQ(user.server_key, expected.server_key);
}

TEST(FirstUsers, WhatIsSaltedAlreadyIsTakenAsItIs) {
  const auto record = parsed("SCRAM-SHA-512=[name=anna,salt=\"N3E=\",saltedpassword=\"YCE=\"]");
  ASSERT_TRUE(record.ok()) << record.error().detail;
  const auto& user = std::get<wire::UserScramCredentialRecord>(record->message);
  EXPECT_EQ(user.salt.view(), "7q");
  EXPECT_EQ(user.server_key,
            scram_credential(ScramMechanism::kSha512, "7q", "`!", 4096).server_key);
}

TEST(FirstUsers, RefusesInKafkasWordsAndKeepsThePasswordToItself) {
  const std::pair<const char*, const char*> refused[] = {
      {"PLAIN=[name=a,password=pssst]", "SCRAM-SHA-256="},
      {"SCRAM-SHA-256=name=a,password=pssst", "start with ["},
      {"SCRAM-SHA-256=[password=pssst]", "You must supply 'name' to add-scram"},
      {"SCRAM-SHA-256=[name=a]", "one of 'password' or 'saltedpassword'"},
      {"SCRAM-SHA-256=[name=a,saltedpassword=YCE=]", "'salt' with 'saltedpassword'"},
      {"SCRAM-SHA-256=[name=a,iterations=100,password=pssst]", "must be >= 4096"},
      {"SCRAM-SHA-256=[name=a,password=pssst,colour=red]", "Unknown SCRAM configurations: colour"},
  };
  for (const auto& [text, reason] : refused) {
    const auto record = parsed(text);
    ASSERT_FALSE(record.ok()) << text;
    EXPECT_THAT(record.error().detail, HasSubstr(reason));
    EXPECT_THAT(record.error().detail, testing::Not(HasSubstr("pssst")));
  }
}

TEST(FirstUsers, ALineHoldsWhateverThePasswordHasInIt) {
  for (const std::string password : {"secret", "a,b=c", "\"quoted\"", "with ] and [", "=", ""}) {
    const auto record = parsed(config::format_first_user("SCRAM-SHA-256", "anna", password));
    ASSERT_TRUE(record.ok()) << password << ": " << record.error().detail;
    const auto& user = std::get<wire::UserScramCredentialRecord>(record->message);
    EXPECT_EQ(user.name, "anna");
    const auto expected = scram_credential(
        ScramMechanism::kSha256, user.salt.view(),
        scram_salted_password(ScramMechanism::kSha256, password, user.salt.view(), 4096), 4096);
    EXPECT_EQ(user.stored_key, expected.stored_key) << password;
  }
}

TEST(FirstUsers, OneALine) {
  wire::SeededRandom random(1);
  const auto users = parse_first_users(
      "SCRAM-SHA-256=[name=a,password=x]\r\n\n  SCRAM-SHA-512=[name=b,password=y]\n", random);
  ASSERT_TRUE(users.ok());
  EXPECT_EQ(users->size(), 2U);
}

}  // namespace
}  // namespace cluster::security
