#include "cmd/broker/server/net/canonical_name.h"

#include <future>
#include <map>

#include <gtest/gtest.h>

namespace server {
namespace {

using NameRecords = std::multimap<std::string, std::string>;

Resolver resolver_of(const NameRecords& addresses, const NameRecords& names) {
  return {.addresses_of =
              [addresses](const std::string& name) -> wire::Result<std::vector<os::IpAddress>> {
            std::vector<os::IpAddress> found;
            for (const auto& [key, address] : addresses) {
              if (key == name) found.push_back(*os::IpAddress::parse(address));
            }
            if (found.empty()) return wire::Error{wire::ErrorCode::kNetworkException, "unknown"};
            return found;
          },
          .name_of = [names](const os::IpAddress& address) -> std::optional<std::string> {
            const auto found = names.find(address.text());
            return found == names.end() ? std::nullopt : std::optional(found->second);
          }};
}

std::string name_of_kafka(const NameRecords& addresses, const NameRecords& names) {
  return canonical_name("kafka", resolver_of(addresses, names));
}

TEST(CanonicalName, IsTheNameOfTheHostsAddress) {
  EXPECT_EQ(name_of_kafka({{"kafka", "10.0.0.7"}, {"kafka.shop.svc", "10.0.0.7"}},
                          {{"10.0.0.7", "kafka.shop.svc"}}),
            "kafka.shop.svc");
  // Debian's hosts file.
  EXPECT_EQ(name_of_kafka({{"kafka", "127.0.1.1"}, {"kafka.lan", "127.0.1.1"}},
                          {{"127.0.1.1", "kafka.lan"}}),
            "kafka.lan");
}

TEST(CanonicalName, PrefersIpv4) {
  EXPECT_EQ(name_of_kafka({{"kafka", "fd00::7"}, {"kafka", "10.0.0.7"}}, {}), "10.0.0.7");
  EXPECT_EQ(name_of_kafka({{"kafka", "fd00::7"}, {"six", "fd00::7"}}, {{"fd00::7", "six"}}), "six");
}

TEST(CanonicalName, IsTheAddressIfNoNameLeadsBackToIt) {
  EXPECT_EQ(name_of_kafka({{"kafka", "10.0.0.7"}}, {}), "10.0.0.7");
  EXPECT_EQ(name_of_kafka({{"kafka", "10.0.0.7"}}, {{"10.0.0.7", "gone"}}), "10.0.0.7");
  EXPECT_EQ(name_of_kafka({{"kafka", "10.0.0.7"}, {"other", "10.0.0.8"}}, {{"10.0.0.7", "other"}}),
            "10.0.0.7");
}

TEST(CanonicalName, NeverSendsOtherNodesToThemselves) {
  for (const char* name : {"localhost", "localhost.localdomain"}) {
    EXPECT_EQ(name_of_kafka({{"kafka", "127.0.0.1"}, {name, "127.0.0.1"}}, {{"127.0.0.1", name}}),
              "kafka");
  }
  EXPECT_EQ(name_of_kafka({{"kafka", "127.0.0.2"}}, {}), "kafka");
  EXPECT_EQ(name_of_kafka({{"kafka", "fe80::7"}}, {}), "kafka");
}

TEST(CanonicalName, IsTheHostNameIfThatDoesNotResolve) {
  EXPECT_FALSE(find_canonical_name("kafka", resolver_of({}, {})).ok());
  EXPECT_EQ(name_of_kafka({}, {}), "kafka");
}

TEST(CanonicalName, IsTheHostNameIfTheResolverHangs) {
  std::promise<void> release;
  Resolver resolver = resolver_of({{"kafka", "10.0.0.7"}}, {});
  resolver.name_of = [released = release.get_future().share()](const os::IpAddress&) {
    released.wait();
    return std::optional<std::string>();
  };
  EXPECT_EQ(canonical_name("kafka", resolver, {.quiet_ms = 0, .timeout_ms = 1}), "kafka");
  release.set_value();
}

TEST(CanonicalName, TheSystemsResolverKnowsLoopback) {
  const Resolver resolver = system_resolver();
  EXPECT_TRUE(resolver.addresses_of("localhost").ok());
  EXPECT_TRUE(resolver.name_of(*os::IpAddress::parse("127.0.0.1")).has_value());
}

}  // namespace
}  // namespace server
