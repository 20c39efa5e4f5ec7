#include "cluster/security/authorizer.h"

#include <tuple>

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
  for (const auto& each : acls) image.put(wire::Uuid::random(random), each);
  authorizer.update(image);
  return authorizer;
}

bool may(const Authorizer& authorizer, Operation operation, std::string_view topic,
         const Subject& who = kAnna) {
  return authorizer.allows(who, operation, ResourceType::kTopic, topic);
}

TEST(Authorizer, FollowsEachChange) {
  const metadata::AclImage rule = acl(PatternType::kLiteral, "a", Operation::kRead);
  Authorizer authorizer({});
  metadata::AclsImage acls;
  acls.put({1, 1}, rule);
  acls.put({1, 2}, rule);
  authorizer.update(acls);
  acls.erase({1, 1});
  authorizer.update(acls);
  EXPECT_TRUE(acls.has_equal(rule));
  EXPECT_TRUE(may(authorizer, Operation::kRead, "a"));
  acls.put({1, 2}, acl(PatternType::kPrefixed, "b", Operation::kRead));
  authorizer.update(acls);
  EXPECT_FALSE(acls.has_equal(rule));
  EXPECT_FALSE(may(authorizer, Operation::kRead, "a"));
  EXPECT_TRUE(may(authorizer, Operation::kRead, "books"));
  authorizer.update({});
  EXPECT_FALSE(may(authorizer, Operation::kRead, "books"));
}

TEST(Authorizer, UnconfirmedAclsGrantOnlyClusterAction) {
  metadata::AclsImage acls;
  acls.put({1, 1}, acl(PatternType::kLiteral, "a", Operation::kAll));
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

TEST(Authorizer, ASubnetAllowsAndDeniesTheAddressesOfItsFamily) {
  const std::tuple<const char*, const char*, bool> cases[] = {
      {"10.0.0.0/8", "10.255.255.255", true},
      {"10.0.0.0/8", "11.0.0.0", false},
      {"10.1.2.3/15", "10.0.0.0", true},
      {"10.1.2.3/15", "10.2.0.0", false},
      {"010.0.0.1/32", "10.0.0.1", true},
      {"0.0.0.0/0", "11.0.0.1", true},
      {"0.0.0.0/0", "::1", false},
      {"::/0", "10.0.0.1", false},
      {"[::1]/128", "::1", true},
      {"::1/128", "::3", false},
      {"2001:DB8::/33", "2001:db8:7fff::5", true},
      {"2001:db8::/33", "2001:db8:8000::", false},
      {"fe80::1%1/64", "fe80::2", true},
      {"10.0.0.0/x", "10.0.0.0", false}};
  for (const auto& [subnet, peer, matches] : cases) {
    EXPECT_EQ(allows_host(subnet, peer), matches) << subnet << " " << peer;
    EXPECT_EQ(denies_host(subnet, peer), matches) << subnet << " " << peer;
  }
  const Authorizer writers = with({acl(PatternType::kLiteral, "t", Operation::kWrite,
                                       Permission::kAllow, "User:*", "10.0.0.0/31")});
  EXPECT_TRUE(writers.allows_some(kAnna, Operation::kWrite, ResourceType::kTopic));
  EXPECT_FALSE(writers.allows_some(kBen, Operation::kWrite, ResourceType::kTopic));
}

// The words are those of Apache Kafka 4.4.0.
TEST(Subnet, SaysWhyItDoesNotParse) {
  const auto why = [](std::string_view text) {
    const auto subnet = Subnet::parse(text);
    return subnet.ok() ? "" : subnet.error().detail;
  };
  for (const std::string text :
       {"/", "10.0.0/8", "10.0.0.0/", "10.0.0.0/100", "10.0.0.0/-1", "a/8"})
    EXPECT_EQ(why(text), "Could not parse [" + text + "]");
  EXPECT_EQ(why("10.0.0.0/33"), "Value [33] not in range [0,32]");
  EXPECT_EQ(why("256.0.0.0/8"), "Value [256] not in range [0,255]");
  EXPECT_EQ(why("::1/129"), "Could not parse [::1/129] - prefix length must be between 0 and 128");
  EXPECT_EQ(why("::1/1/2"), "Could not parse [::1/1/2] - invalid prefix length");
  EXPECT_EQ(why("g::1/64"), "Could not parse [g::1]");
  EXPECT_EQ(why("::ffff:10.0.0.0/104"), "Could not parse [::ffff:10.0.0.0] - not an IPv6 address");
}

}  // namespace
}  // namespace cluster::security
