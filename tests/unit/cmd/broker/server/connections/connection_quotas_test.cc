#include "cmd/broker/server/connections/connection_quotas.h"

#include <gtest/gtest.h>

#include "cmd/broker/server/connections/connection_limits.h"

namespace server {
namespace {

TEST(ConnectionQuotas, CountThoseOfAnAddressOverAllListeners) {
  ConnectionQuotas quotas;
  ConnectionLimits limits;
  limits.connections_per_address_max = 1;
  limits.connections_max_of_address = {{"10.0.0.2", 2}};
  EXPECT_TRUE(quotas.admit("10.0.0.1", "ONE", limits));
  EXPECT_FALSE(quotas.admit("10.0.0.1", "TWO", limits));
  EXPECT_TRUE(quotas.admit("10.0.0.2", "ONE", limits));
  EXPECT_TRUE(quotas.admit("10.0.0.2", "TWO", limits));
  EXPECT_EQ(quotas.count(), 4U);
  EXPECT_EQ(quotas.count_by_listener().at("TWO"), 2U);
  quotas.closed("10.0.0.1", "TWO");
  quotas.closed("10.0.0.1", "ONE");
  EXPECT_TRUE(quotas.admit("10.0.0.1", "TWO", limits));
  EXPECT_EQ(quotas.count_by_listener().at("ONE"), 1U);
}

TEST(ConnectionQuotas, AListenerHasALimitOfItsOwn) {
  ConnectionQuotas quotas;
  ConnectionLimits limits{.connections_max = 3, .of_listener = {{"ONE", {.connections_max = 1}}}};
  quotas.admit("10.0.0.1", "ONE", limits);
  EXPECT_FALSE(quotas.has_room("ONE", limits));
  EXPECT_TRUE(quotas.has_room("TWO", limits));
  quotas.admit("10.0.0.1", "TWO", limits);
  quotas.admit("10.0.0.1", "TWO", limits);
  EXPECT_FALSE(quotas.has_room("TWO", limits));
  quotas.closed("10.0.0.1", "ONE");
  EXPECT_TRUE(quotas.has_room("ONE", limits));
}

TEST(ConnectionQuotas, BrokersDoNotWaitForClientsToLeave) {
  ConnectionQuotas quotas;
  const ConnectionLimits limits{.connections_max = 2, .protected_listener = "BROKERS"};
  quotas.admit("10.0.0.1", "CLIENTS", limits);
  quotas.admit("10.0.0.1", "CLIENTS", limits);
  EXPECT_FALSE(quotas.has_room("CLIENTS", limits));
  EXPECT_TRUE(quotas.has_room("BROKERS", limits));
  EXPECT_EQ(quotas.surplus(limits), 0U);
  for (int i = 0; i < 4; ++i) quotas.admit("10.0.0.2", "BROKERS", limits);
  EXPECT_EQ(quotas.surplus(limits), 2U);  // no more than there are clients
}

TEST(ConnectionQuotas, ClientsThatComeTooFastWait) {
  ConnectionQuotas quotas;
  const ConnectionLimits limits{.creation_rate_max = 2,
                                .of_listener = {{"SLOW", {.creation_rate_max = 1}}},
                                .protected_listener = "BROKERS"};
  for (int i = 0; i < 10; ++i) EXPECT_EQ(quotas.arrive("SLOW", limits, 0), 0);
  EXPECT_GT(quotas.arrive("SLOW", limits, 0), 0);
  for (int i = 0; i < 9; ++i) EXPECT_EQ(quotas.arrive("OTHER", limits, 0), 0);
  EXPECT_GT(quotas.arrive("OTHER", limits, 0), 0);
  EXPECT_EQ(quotas.arrive("BROKERS", limits, 0), 0);
}

}  // namespace
}  // namespace server
