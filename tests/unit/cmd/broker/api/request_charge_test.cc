#include "cmd/broker/api/request_charge.h"

#include <gtest/gtest.h>

namespace api {
namespace {

using wire::ApiKey;

class ChargedRequests : public ::testing::Test {
 protected:
  void set(const std::string& key, double value) {
    cluster::metadata::set_quota(image_, {{"user", "anna"}}, key, value);
    quotas_.update(image_);
  }
  RequestCharge charge(ApiKey key, int16_t version = 0, size_t bytes = 0) {
    return {quotas_, clock_, {"anna", "loader"}, {key, version, bytes}};
  }

  wire::ManualClock clock_;
  cluster::metadata::ClientQuotasImage image_;
  cluster::quota::ClientQuotas quotas_{
      {.clients = {.count = 2, .length_ms = 1000}, .controller = {.count = 2, .length_ms = 1000}},
      clock_};
};

TEST_F(ChargedRequests, AProduceCostsItsBytes) {
  set("producer_byte_rate", 100);
  EXPECT_EQ(charge(ApiKey::kProduce, 9, 150).settle(false), 500);
  EXPECT_EQ(charge(ApiKey::kProduce, 9, 50).settle(true), 1000);
  EXPECT_EQ(charge(ApiKey::kMetadata, 9, 1000).settle(false), 0);
}

TEST_F(ChargedRequests, TimeIsChargedWhileItIsSpent) {
  set("request_percentage", 50);
  RequestCharge waiting = charge(ApiKey::kJoinGroup);
  clock_.advance(100);
  waiting.stop_clock();
  clock_.advance(60'000);  // for the others of the group
  EXPECT_EQ(waiting.settle(false), 0);

  clock_.advance(60'000);
  RequestCharge slow = charge(ApiKey::kMetadata);
  clock_.advance(750);
  EXPECT_EQ(slow.settle(false), 500);
  RequestCharge silent = charge(ApiKey::kProduce);
  clock_.advance(750);
  EXPECT_EQ(silent.settle(true), 0);
}

TEST_F(ChargedRequests, AFetchBeyondTheQuotaGetsNothingAndCostsNothing) {
  set("consumer_byte_rate", 100);
  EXPECT_EQ(charge(ApiKey::kFetch).fetch_bytes_max(), 100);
  RequestCharge first = charge(ApiKey::kFetch);
  EXPECT_TRUE(first.may_fetch(100));
  EXPECT_EQ(first.settle(false), 0);
  RequestCharge second = charge(ApiKey::kFetch);
  EXPECT_FALSE(second.may_fetch(50));
  EXPECT_EQ(second.settle(false), 500);
  RequestCharge empty = charge(ApiKey::kFetch);
  EXPECT_TRUE(empty.may_fetch(0));
}

TEST_F(ChargedRequests, WhoKnowsTheErrorIsRefusedChangesOfTopics) {
  set("controller_mutation_rate", 1);
  EXPECT_TRUE(charge(ApiKey::kCreateTopics, 6).may_change(4));
  RequestCharge refused = charge(ApiKey::kCreateTopics, 6);
  EXPECT_FALSE(refused.may_change(1));
  clock_.advance(500);  // until the change is committed
  EXPECT_EQ(refused.settle(false), 1500);
  RequestCharge old = charge(ApiKey::kCreateTopics, 5);
  EXPECT_TRUE(old.may_change(1));
  EXPECT_EQ(old.settle(false), 2500);
  RequestCharge question = charge(ApiKey::kMetadata, 1);
  EXPECT_FALSE(question.may_change(1));
  EXPECT_EQ(question.settle(false), 0);
}

}  // namespace
}  // namespace api
