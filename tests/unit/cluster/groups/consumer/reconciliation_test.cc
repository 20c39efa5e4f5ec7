// Random lives of a consumer group: no partition has two owners, and in the end each has one.

#include <cstdint>
#include <string>
#include <vector>

#include "tests/unit/cluster/groups/consumer/consumer_fixture.h"

namespace cluster::groups::consumer {
namespace {

class ConsumerReconciliation : public ConsumerFixture,
                               public ::testing::WithParamInterface<uint64_t> {
 protected:
  struct Client {
    Consumer consumer;
    PartitionSet revoking = {};  // it still reads these
    uint64_t subscription = 0;
  };

  // Always a full request, as after a lost response.
  void step(Client& client, bool is_lost = false) {
    Consumer reported = client.consumer;
    reported.owned = reported.owned | client.revoking;
    Request request = request_of(reported);
    request.rebalance_timeout_ms = 1'000'000;
    request.subscribed_topic_names.emplace();
    if (client.subscription % 2 == 0) request.subscribed_topic_names->push_back("topic");
    request.subscribed_topic_regex = client.subscription < 2 ? "oth.*" : "";
    Consumer next = client.consumer;
    const ErrorCode error = beat(next, request).error_code;
    if (is_lost || error == ErrorCode::kCoordinatorNotAvailable) return;
    if (error != ErrorCode::kNone) return forget_partitions(client);
    client.revoking = reported.owned - next.owned;
    client.consumer = next;
  }
  static void forget_partitions(Client& client) {
    client.consumer.epoch = kJoinEpoch;
    client.consumer.owned = client.revoking = {};
  }
  void act(Client& client) {
    const uint64_t action = dice_.below(40);
    if (action < 8) {
      client.revoking = {};
    } else if (action < 10) {
      forget_partitions(client);
      error_at(client.consumer, client.consumer.instance_id ? kStaticLeaveEpoch : kLeaveEpoch);
      client.consumer.id += "+";
    } else if (action < 12) {
      client.subscription = dice_.below(4);
    } else if (action == 12) {
      restart(++leader_epoch_);
    } else if (action == 13) {
      set_topic("other", {9, 9}, ++other_partitions_);
    } else if (action == 14) {
      partitions_.refuse_appends = wire::Error{ErrorCode::kNotEnoughReplicas, ""};
      step(client);
      partitions_.refuse_appends.reset();
    } else {
      step(client, action < 18);
    }
  }
  PartitionSet all_read() const {
    PartitionSet all;
    for (const Client& client : clients_) {
      const PartitionSet own = client.consumer.owned | client.revoking;
      EXPECT_FALSE(all.intersects(own)) << client.consumer.id;
      all = all | own;
    }
    return all;
  }

  wire::SeededRandom dice_{GetParam()};
  std::vector<Client> clients_ = {{{"a"}}, {{"b"}}, {{"c", "c"}}, {{"d", "d"}}};
  wire::Epoch leader_epoch_ = 1;
  int32_t other_partitions_ = 1;
};

TEST_P(ConsumerReconciliation, EachPartitionHasOneOwner) {
  set_topic("other", {9, 9}, other_partitions_);
  set_group_config("group", "consumer.assignment.interval.ms", GetParam() % 2 == 0 ? "0" : "500");
  // All of it fits into one session: a client does not notice when it expires.
  for (int i = 0; i < 300 && !HasFailure(); ++i) {
    act(clients_[dice_.below(clients_.size())]);
    timers_.advance(100);
    all_read();
  }
  // A static member whose join response was lost can return only after its session.
  clients_.front().subscription = 0;
  for (int round = 0; round < 16; ++round) {
    for (Client& client : clients_) {
      client.revoking = {};
      step(client);
    }
    timers_.advance(5'000);
  }
  EXPECT_EQ(all_read().size(), static_cast<size_t>(4 + other_partitions_));
  EXPECT_EQ(described().group_state, "Stable");
}

INSTANTIATE_TEST_SUITE_P(Seeds, ConsumerReconciliation, ::testing::Range<uint64_t>(0, 10));

}  // namespace
}  // namespace cluster::groups::consumer
