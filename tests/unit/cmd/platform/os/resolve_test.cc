#include "cmd/platform/os/resolve.h"

#include <gtest/gtest.h>
#include <netdb.h>

namespace os {
namespace {

TEST(Resolve, GivesOneEndpointForANumericHost) {
  const Resolution found = resolve("127.0.0.1", "9092");
  EXPECT_EQ(found.error, 0);
  ASSERT_EQ(found.endpoints.size(), 1U);
  EXPECT_EQ(found.endpoints[0].host(), "127.0.0.1");
  EXPECT_EQ(found.endpoints[0].port(), 9092);
  EXPECT_TRUE(found.endpoints[0].ip().is_loopback());
}

TEST(Resolve, NeedsNoPortAndKeepsTheScope) {
  const Resolution found = resolve("fe80::1%lo");
  ASSERT_EQ(found.endpoints.size(), 1U);
  EXPECT_EQ(found.endpoints[0].port(), 0);
  const Endpoint moved = found.endpoints[0].with_port(9093);
  EXPECT_EQ(moved.host(), "fe80::1%lo");
  EXPECT_EQ(moved.port(), 9093);
}

TEST(Resolve, FailsInTheWordsOfTheCLibrary) {
  // A bad port fails without a question to a name server.
  const Resolution found = resolve("127.0.0.1", "no such port");
  EXPECT_TRUE(found.endpoints.empty());
  ASSERT_NE(found.error, 0);
  EXPECT_EQ(resolve_error_text(found.error), ::gai_strerror(found.error));
  EXPECT_FALSE(is_temporary_resolve_error(found.error));
  EXPECT_TRUE(is_temporary_resolve_error(EAI_AGAIN));
}

TEST(Endpoint, HasTheFamilyOfItsAddress) {
  const Endpoint v4 = Endpoint::of({.ip = *IpAddress::parse("127.0.0.2"), .port = 1});
  EXPECT_EQ(v4.family(), AF_INET);
  EXPECT_EQ(v4.host(), "127.0.0.2");
  EXPECT_EQ(v4.with_port(65535).port(), 65535);
  const Endpoint v6 = Endpoint::of({.ip = *IpAddress::parse("::1"), .port = 2});
  EXPECT_EQ(v6.family(), AF_INET6);
  EXPECT_EQ(v6.host(), "::1");
  EXPECT_EQ(v6.port(), 2);
}

}  // namespace
}  // namespace os
