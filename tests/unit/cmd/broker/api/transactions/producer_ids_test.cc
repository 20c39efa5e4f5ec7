#include "cmd/broker/api/transactions/producer_ids.h"

#include <deque>
#include <optional>
#include <utility>

#include "gtest/gtest.h"

namespace api {
namespace {

using wire::ErrorCode;

class ProducerIdsTest : public ::testing::Test, private cluster::Transport {
 protected:
  // What one who asks is told; nothing yet if that waits for the controller.
  std::shared_ptr<std::optional<wire::Result<wire::ProducerId>>> ask() {
    auto told = std::make_shared<std::optional<wire::Result<wire::ProducerId>>>();
    ids_.next([told](wire::Result<wire::ProducerId> id) { told->emplace(std::move(id)); });
    return told;
  }
  void answer(ErrorCode error, wire::ProducerId start = 0, int32_t length = 0) {
    ASSERT_FALSE(waiting_.empty());
    auto done = std::move(waiting_.front());
    waiting_.pop_front();
    wire::AllocateProducerIdsResponse block;
    block.error_code = error;
    block.producer_id_start = start;
    block.producer_id_len = length;
    done(cluster::PeerResponse(std::move(block)));
  }

  std::deque<wire::Callback<void(wire::Result<cluster::PeerResponse>)>> waiting_;
  wire::ProducerId next_block_ = 0;
  ProducerIds ids_{*this, 1, [] { return wire::NodeId{2}; }, [] { return int64_t{3}; },
                   [this] { return next_block_; }};

 private:
  void send(cluster::Peer, cluster::PeerRequest,
            wire::Callback<void(wire::Result<cluster::PeerResponse>)> done) override {
    waiting_.push_back(std::move(done));
  }
};

TEST_F(ProducerIdsTest, MoreThanABlockHasWaitForTheNext) {
  const auto first = ask();
  const auto second = ask();
  answer(ErrorCode::kNone, 100, 1);
  EXPECT_EQ(***first, 100);
  EXPECT_FALSE(second->has_value());
  answer(ErrorCode::kNone, 200, 1);
  EXPECT_EQ(***second, 200);
}

TEST_F(ProducerIdsTest, ARefusalIsToldAlsoAfterABlock) {
  const auto first = ask();
  answer(ErrorCode::kNone, 100, 1);
  const auto second = ask();
  answer(ErrorCode::kNotController);
  ASSERT_TRUE(second->has_value());
  EXPECT_EQ((**second).error().code, ErrorCode::kCoordinatorLoadInProgress);
  EXPECT_TRUE(waiting_.empty()) << "it must not ask again and again";
}

TEST_F(ProducerIdsTest, LeavesABlockThatOtherBrokersHavePassedByFar) {
  ask();
  answer(ErrorCode::kNone, 0, 1'000);
  next_block_ = 100'000;
  EXPECT_EQ(***ask(), 1);
  next_block_ = 200'000;
  const auto late = ask();
  answer(ErrorCode::kNone, next_block_, 1'000);
  EXPECT_EQ(***late, 200'000);
}

TEST_F(ProducerIdsTest, KeepsSuchABlockWhileNoControllerResponds) {
  ask();
  answer(ErrorCode::kNone, 0, 1'000);
  next_block_ = 200'000;
  const auto late = ask();
  answer(ErrorCode::kNotController);
  EXPECT_EQ(***late, 1);
}

}  // namespace
}  // namespace api
