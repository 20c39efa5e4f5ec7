// What tests/system/quotas compares with Apache Kafka over sockets, by a clock that the test turns.
#include "cluster/quota/client_quotas.h"

#include <gtest/gtest.h>

namespace cluster::quota {
namespace {

using Beyond = ClientQuotas::Beyond;
using Rate = ClientQuotas::Rate;

const std::optional<std::string> kDefault;

class QuotasOfClients : public ::testing::Test {
 protected:
  void set(const metadata::QuotaEntity& entity, const std::string& key, double value) {
    metadata::set_quota(image_, entity, key, value);
    quotas_.update(image_);
  }
  void unset(const metadata::QuotaEntity& entity) {
    image_.erase(entity);
    quotas_.update(image_);
  }
  wire::DurationMs produce(const QuotaClient& client, double bytes) {
    return quotas_.count(Rate::kProducedBytes, client, bytes);
  }

  const QuotaClient anna_{"anna", "loader"};
  wire::ManualClock clock_;
  metadata::ClientQuotasImage image_;
  // With two windows of a second, what is allowed a second may be had at once.
  ClientQuotas quotas_{{.clients = {.count = 2, .length_ms = 1000},
                        .controller = {.count = 2, .length_ms = 1000},
                        .remembered_max = 3},
                       clock_};
};

TEST_F(QuotasOfClients, TheMostSpecificOneCounts) {
  const std::vector<metadata::QuotaEntity> by_precedence = {
      {{"client-id", "loader"}, {"user", "anna"}},
      {{"client-id", kDefault}, {"user", "anna"}},
      {{"user", "anna"}},
      {{"client-id", "loader"}, {"user", kDefault}},
      {{"client-id", kDefault}, {"user", kDefault}},
      {{"user", kDefault}},
      {{"client-id", "loader"}},
      {{"client-id", kDefault}},
  };
  for (size_t i = 0; i < by_precedence.size(); ++i) {
    set(by_precedence[i], "producer_byte_rate", static_cast<double>(10 * (i + 1)));
  }
  for (size_t i = 0; i < by_precedence.size(); ++i) {
    EXPECT_EQ(quotas_.most_at_once(Rate::kProducedBytes, anna_), 10.0 * static_cast<double>(i + 1));
    unset(by_precedence[i]);
  }
  EXPECT_FALSE(quotas_.any());
  EXPECT_EQ(produce(anna_, 1e9), 0);
}

TEST_F(QuotasOfClients, AreSharedByThoseWhomTheyName) {
  set({{"user", "anna"}}, "producer_byte_rate", 100);
  EXPECT_EQ(produce(anna_, 100), 0);
  EXPECT_EQ(produce({"anna", "another"}, 100), 1000);
  EXPECT_EQ(produce({"bert", "loader"}, 1e9), 0);

  // A default is of each by itself.
  set({{"client-id", kDefault}}, "producer_byte_rate", 100);
  EXPECT_EQ(produce({"bert", "one"}, 100), 0);
  EXPECT_EQ(produce({"bert", "two"}, 100), 0);
  EXPECT_EQ(produce({"carl", "one"}, 50), 500);
}

TEST_F(QuotasOfClients, EachKindIsCountedByItself) {
  set({{"user", "anna"}}, "producer_byte_rate", 100);
  set({{"user", "anna"}}, "consumer_byte_rate", 10);
  EXPECT_EQ(produce(anna_, 100), 0);
  EXPECT_EQ(quotas_.count(Rate::kFetchedBytes, anna_, 20), 1000);
  quotas_.take_back(Rate::kFetchedBytes, anna_, 20);
  EXPECT_EQ(quotas_.count(Rate::kFetchedBytes, anna_, 10), 0);
}

TEST_F(QuotasOfClients, TimeCostsAWindowAtMost) {
  set({{"user", "anna"}}, "request_percentage", 1);
  EXPECT_EQ(quotas_.count(Rate::kRequestTime, anna_, 500), 1000);
}

TEST_F(QuotasOfClients, ChangesAreRefusedOrPaidOffLater) {
  set({{"user", "anna"}}, "controller_mutation_rate", 5);
  EXPECT_EQ(quotas_.change_partitions(anna_, 15, Beyond::kRefused), 0);  // a burst begins within it
  EXPECT_EQ(quotas_.change_partitions(anna_, 1, Beyond::kRefused), 1000);
  EXPECT_EQ(quotas_.change_partitions(anna_, 5, Beyond::kAllowed), 2000);
  clock_.advance(2000);
  EXPECT_EQ(quotas_.change_partitions(anna_, 1, Beyond::kRefused), 0);
}

TEST_F(QuotasOfClients, RememberSoManyClientsAndForgetWhoWasNotHeardOfForLongest) {
  set({{"client-id", kDefault}}, "producer_byte_rate", 100);
  for (const char* id : {"1", "2", "3"}) EXPECT_EQ(produce({"anna", id}, 100), 0);
  EXPECT_EQ(produce({"anna", "1"}, 100), 1000);
  EXPECT_EQ(produce({"anna", "4"}, 100), 0);     // in the place of 2
  EXPECT_EQ(produce({"anna", "1"}, 100), 2000);  // still known
  EXPECT_EQ(produce({"anna", "2"}, 100), 0);
}

TEST_F(QuotasOfClients, AnAddressIsTheSameHoweverItIsWritten) {
  for (const char* written : {"10.0.0.1", "010.0.0.1", "10.1", "167772161", "::ffff:10.0.0.1"}) {
    set({{"ip", written}}, "connection_creation_rate", 1);
    EXPECT_EQ(quotas_.connect("10.0.0.1"), 0) << written;
    EXPECT_EQ(quotas_.connect("10.0.0.1"), 1000) << written;
    unset({{"ip", written}});
    clock_.advance(10'000);
  }
  set({{"ip", "[fe80:0::1%eth0]"}}, "connection_creation_rate", 1);
  EXPECT_EQ(quotas_.connect("fe80::1"), 0);
  EXPECT_EQ(quotas_.connect("fe80::1"), 1000);
}

TEST_F(QuotasOfClients, AddressesConnectAsFastAsTheyMay) {
  EXPECT_EQ(quotas_.connect("10.0.0.1"), 0);
  set({{"ip", "localhost"}}, "connection_creation_rate", 2);
  set({{"ip", kDefault}}, "connection_creation_rate", 1);
  EXPECT_FALSE(quotas_.any());  // requests cost nothing yet
  EXPECT_EQ(quotas_.connect("127.0.0.1"), 0);
  EXPECT_EQ(quotas_.connect("127.0.0.1"), 0);
  EXPECT_EQ(quotas_.connect("127.0.0.1"), 500);
  EXPECT_EQ(quotas_.connect("127.0.0.1"), 500);  // the refused one did not count
  EXPECT_EQ(quotas_.connect("10.0.0.1"), 0);
  EXPECT_EQ(quotas_.connect("10.0.0.1"), 1000);
  EXPECT_EQ(quotas_.connect("10.0.0.2"), 0);
}

}  // namespace
}  // namespace cluster::quota
