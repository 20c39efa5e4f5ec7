#include "cluster/security/authorizer.h"

#include <gtest/gtest.h>

#include "cluster/security/host_address.h"

namespace cluster::security {
namespace {

constexpr Subject kAnna = {"User:anna", "10.0.0.1"};
constexpr Subject kBen = {"User:ben", "10.0.0.2"};

metadata::AclImage acl(PatternType pattern, const std::string& name, Operation operation,
                       Permission permission = Permission::kAllow,
                       const std::string& principal = "User:anna", const std::string& host = "*") {
  return {.resource_type = static_cast<int8_t>(ResourceType::kTopic),
          .resource_name = name,
          .pattern_type = static_cast<int8_t>(pattern),
          .principal = principal,
          .host = host,
          .operation = static_cast<int8_t>(operation),
          .permission_type = static_cast<int8_t>(permission)};
}

Authorizer with(const std::vector<metadata::AclImage>& acls, Authorizer::Options options = {}) {
  Authorizer authorizer(std::move(options));
  metadata::AclsImage image;
  wire::SeededRandom random(1);
  for (const auto& each : acls) image.emplace(wire::Uuid::random(random), each);
  authorizer.update(image);
  return authorizer;
}

bool may(const Authorizer& authorizer, Operation operation, std::string_view topic,
         const Subject& who = kAnna) {
  return authorizer.allows(who, operation, ResourceType::kTopic, topic);
}

TEST(Authorizer, UnconfirmedAclsGrantOnlyClusterAction) {
  const metadata::AclsImage acls = {{{1, 1}, acl(PatternType::kLiteral, "a", Operation::kAll)}};
  Authorizer authorizer({.super_users = {"User:ben"}, .allows_without_acl = true});
  authorizer.update(acls, Authorizer::Freshness::kUnconfirmed);
  EXPECT_FALSE(may(authorizer, Operation::kRead, "a"));
  EXPECT_FALSE(may(authorizer, Operation::kRead, "without-acl"));
  EXPECT_FALSE(authorizer.allows_some(kAnna, Operation::kWrite, ResourceType::kTopic));
  EXPECT_TRUE(
      authorizer.allows(kAnna, Operation::kClusterAction, ResourceType::kCluster, kClusterName));
  EXPECT_TRUE(may(authorizer, Operation::kRead, "a", kBen));
  authorizer.update(acls);
  EXPECT_TRUE(may(authorizer, Operation::kRead, "a"));
}

TEST(Authorizer, WhatNobodyMentionsIsDeniedUnlessToldOtherwise) {
  EXPECT_FALSE(may(with({}), Operation::kRead, "tweets"));
  const Authorizer open = with({acl(PatternType::kLiteral, "tweets", Operation::kRead)},
                               {.super_users = {}, .allows_without_acl = true});
  EXPECT_TRUE(may(open, Operation::kWrite, "other", kBen));
  EXPECT_FALSE(may(open, Operation::kRead, "tweets", kBen));
}

bool allows_host(const std::string& host, std::string_view peer) {
  return may(
      with({acl(PatternType::kLiteral, "t", Operation::kRead, Permission::kAllow, "User:*", host)}),
      Operation::kRead, "t", {"User:anna", peer});
}

bool denies_host(const std::string& host, std::string_view peer) {
  return !may(
      with({acl(PatternType::kLiteral, "t", Operation::kRead),
            acl(PatternType::kLiteral, "t", Operation::kRead, Permission::kDeny, "User:*", host)}),
      Operation::kRead, "t", {"User:anna", peer});
}

TEST(Authorizer, Ipv6HostsAreInJavasFormOrTheSystems) {
  EXPECT_EQ(java_host_address("2001:db8::a"), "2001:db8:0:0:0:0:0:a");
  EXPECT_EQ(java_host_address("10.0.0.1"), "10.0.0.1");
  for (const auto matches : {allows_host, denies_host}) {
    EXPECT_TRUE(matches("0:0:0:0:0:0:0:1", "::1"));
    EXPECT_TRUE(matches("::1", "::1"));
    EXPECT_TRUE(matches("fe80:0:0:0:0:0:0:1%2", "fe80::1"));
    EXPECT_FALSE(matches("0:0:0:0:0:0:0:2", "::1"));
    EXPECT_FALSE(matches("localhost", "127.0.0.1"));
  }
}

TEST(Authorizer, OtherSpellingsOfAHostOnlyDeny) {
  for (const auto& [host, peer] :
       {std::pair("2001:0DB8::1", "2001:db8::1"), std::pair("[::1]", "::1"),
        std::pair("::ffff:10.0.0.1", "10.0.0.1")}) {
    EXPECT_TRUE(denies_host(host, peer)) << host;
    EXPECT_FALSE(allows_host(host, peer)) << host;
  }
}

TEST(Authorizer, SuperUsersMayDoEverything) {
  const Authorizer authorizer =
      with({acl(PatternType::kLiteral, "*", Operation::kAll, Permission::kDeny)},
           {.super_users = {"User:anna"}, .allows_without_acl = false});
  EXPECT_TRUE(may(authorizer, Operation::kDelete, "tweets"));
}

TEST(Authorizer, ADenialCountsMoreThanAPermission) {
  const Authorizer authorizer =
      with({acl(PatternType::kPrefixed, "tw", Operation::kAll),
            acl(PatternType::kLiteral, "tweets", Operation::kWrite, Permission::kDeny)});
  EXPECT_TRUE(may(authorizer, Operation::kWrite, "twain"));
  EXPECT_TRUE(may(authorizer, Operation::kRead, "tweets"));
  EXPECT_FALSE(may(authorizer, Operation::kWrite, "tweets"));
  EXPECT_FALSE(may(authorizer, Operation::kRead, "t"));
}

TEST(Authorizer, HostsAndWildcards) {
  const Authorizer authorizer = with({acl(PatternType::kLiteral, "*", Operation::kRead,
                                          Permission::kAllow, "User:*", "10.0.0.1")});
  EXPECT_TRUE(may(authorizer, Operation::kRead, "anything"));
  EXPECT_FALSE(may(authorizer, Operation::kRead, "anything", kBen));
}

// As in Apache Kafka: READ, WRITE, DELETE and ALTER bring DESCRIBE, ALTER_CONFIGS brings DESCRIBE_CONFIGS.
TEST(Authorizer, SomeOperationsBringOthers) {
  const Authorizer authorizer = with({acl(PatternType::kLiteral, "a", Operation::kWrite),
                                      acl(PatternType::kLiteral, "b", Operation::kAlterConfigs),
                                      acl(PatternType::kLiteral, "c", Operation::kCreate)});
  EXPECT_TRUE(may(authorizer, Operation::kDescribe, "a"));
  EXPECT_TRUE(may(authorizer, Operation::kDescribeConfigs, "b"));
  EXPECT_FALSE(may(authorizer, Operation::kDescribe, "b"));
  EXPECT_FALSE(may(authorizer, Operation::kDescribe, "c"));
}

TEST(Authorizer, KnowsWhetherThereMayBeSomeResource) {
  const Authorizer authorizer = with({acl(PatternType::kPrefixed, "tw", Operation::kWrite)});
  EXPECT_TRUE(authorizer.allows_some(kAnna, Operation::kWrite, ResourceType::kTopic));
  EXPECT_FALSE(authorizer.allows_some(kBen, Operation::kWrite, ResourceType::kTopic));
  const Authorizer denied =
      with({acl(PatternType::kPrefixed, "tw", Operation::kWrite),
            acl(PatternType::kPrefixed, "t", Operation::kWrite, Permission::kDeny)});
  EXPECT_FALSE(denied.allows_some(kAnna, Operation::kWrite, ResourceType::kTopic));
}

}  // namespace
}  // namespace cluster::security
