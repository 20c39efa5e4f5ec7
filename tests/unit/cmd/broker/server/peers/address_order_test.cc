#include "cmd/broker/server/peers/address_order.h"

#include <gtest/gtest.h>

namespace server {
namespace {

os::SocketAddress numbered_address(uint32_t number) {
  return {os::IpAddress::of_v4(number), 9093};
}

class AddressOrderTest : public testing::Test {
 protected:
  const os::SocketAddress a_ = numbered_address(1);
  const os::SocketAddress b_ = numbered_address(2);
  const os::SocketAddress c_ = numbered_address(3);
  AddressOrder order_;
};

TEST_F(AddressOrderTest, EachAddressGetsItsTurnHoweverTheResolverShufflesThem) {
  EXPECT_EQ(order_.sorted({a_, b_, c_}), (std::vector{a_, b_, c_}));
  order_.note_failure(a_);
  EXPECT_EQ(order_.sorted({a_, c_, b_}), (std::vector{c_, b_, a_}));
  order_.note_failure(c_);
  EXPECT_EQ(order_.sorted({c_, a_, b_}), (std::vector{b_, a_, c_}));
  order_.note_failure(b_);
  order_.note_failure(a_);
  EXPECT_EQ(order_.sorted({a_, b_, c_}), (std::vector{c_, b_, a_}));
}

TEST_F(AddressOrderTest, AnAddressThatWorksIsFirstUntilItFails) {
  order_.note_success(b_);
  EXPECT_EQ(order_.sorted({a_, b_}), (std::vector{b_, a_}));
  EXPECT_EQ(order_.sorted({a_}), std::vector{a_});
  order_.note_failure(b_);
  EXPECT_EQ(order_.sorted({b_, a_}), (std::vector{a_, b_}));
}

TEST_F(AddressOrderTest, OldFailuresAreForgotten) {
  for (uint32_t number = 1; number < 1'000; ++number) order_.note_failure(numbered_address(number));
  EXPECT_EQ(order_.sorted({b_, a_}), (std::vector{b_, a_}));
}

}  // namespace
}  // namespace server
