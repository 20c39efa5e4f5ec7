#include "cmd/broker/server/peers/peer_watch.h"

#include <deque>
#include <utility>
#include <vector>

#include <gmock/gmock.h>

#include "cluster/metadata/delta.h"
#include "tests/unit/cluster/fake_timers.h"

namespace server {
namespace {

using cluster::metadata::ImagePtr;
using cluster::metadata::MetadataDelta;
using testing::ElementsAre;
using testing::IsEmpty;

// Keeps what is sent until the test answers it.
class HeldTransport final : public cluster::Transport {
 public:
  void send(cluster::Peer peer, cluster::PeerRequest,
            wire::Callback<void(wire::Result<cluster::PeerResponse>)> done) override {
    asked.push_back(peer);
    waiting_.push_back(std::move(done));
  }
  void answer(bool was_reached) {
    auto done = std::move(waiting_.front());
    waiting_.pop_front();
    if (was_reached) return done(cluster::PeerResponse(wire::ApiVersionsResponse()));
    done(wire::Error{wire::ErrorCode::kNetworkException, "no connection"});
  }

  std::vector<cluster::Peer> asked;

 private:
  std::deque<wire::Callback<void(wire::Result<cluster::PeerResponse>)>> waiting_;
};

class PeerWatchTest : public testing::Test {
 protected:
  // Publishes an image with this registration.
  void register_broker(wire::NodeId id, int64_t epoch, bool fenced = false) {
    MetadataDelta delta(image_);
    wire::RegisterBrokerRecord broker;
    broker.broker_id = id;
    broker.broker_epoch = epoch;
    broker.fenced = fenced;
    ASSERT_TRUE(delta.replay({broker, 0}, epoch).ok());
    const auto changes = delta.changes();
    const ImagePtr previous = std::exchange(image_, std::move(delta).build({}));
    watch_.on_image(changes, previous, image_);
    timers_.run_due();
  }
  // Another broker than this node, with a connection to it.
  void reach_broker(wire::NodeId id = 2) {
    register_broker(1, 9);
    register_broker(id, 10);
    transport_.answer(true);
    transport_.asked.clear();
  }

  wire::ManualClock clock_;
  cluster::FakeTimers timers_{clock_};
  HeldTransport transport_;
  ImagePtr image_ = std::make_shared<cluster::metadata::MetadataImage>();
  std::vector<wire::NodeId> ended_;
  std::vector<wire::NodeId> refused_;
  std::vector<wire::NodeId> lost_;
  PeerWatch watch_{{.self = 1},
                   transport_,
                   timers_,
                   {.ended = [this](wire::NodeId broker) { ended_.push_back(broker); },
                    .refused = [this](wire::NodeId broker) { refused_.push_back(broker); },
                    .lost = [this](wire::NodeId broker) { lost_.push_back(broker); }}};
};

TEST_F(PeerWatchTest, TellsOfALostConnectionThoughTheNextOneSucceeds) {
  register_broker(2, 11);
  transport_.answer(true);
  watch_.on_lost(2, PeerLoss::kClosed);
  EXPECT_THAT(lost_, ElementsAre(2));
  timers_.advance(0);
  transport_.answer(true);
  EXPECT_TRUE(ended_.empty());
}

TEST_F(PeerWatchTest, KeepsAConnectionToEachOtherUnfencedBroker) {
  register_broker(1, 10);
  register_broker(2, 11);
  register_broker(3, 12, /*fenced=*/true);
  EXPECT_THAT(transport_.asked, ElementsAre(cluster::broker_peer(2)));
  transport_.answer(true);
  timers_.advance(60'000);
  EXPECT_EQ(transport_.asked.size(), 2U) << "or the connection would be idle, and closed";
}

TEST_F(PeerWatchTest, ABrokerThatHasClosedAConnectionAndRefusesTheNextHasEnded) {
  reach_broker();
  watch_.on_lost(2, PeerLoss::kClosed);
  timers_.run_due();
  EXPECT_THAT(transport_.asked, ElementsAre(cluster::broker_peer(2)));
  EXPECT_THAT(ended_, IsEmpty());
  watch_.on_lost(2, PeerLoss::kRefused);
  EXPECT_THAT(ended_, ElementsAre(2));
}

TEST_F(PeerWatchTest, TellsUntilAControllerHasFencedTheBroker) {
  reach_broker();
  watch_.on_lost(2, PeerLoss::kClosed);
  timers_.run_due();
  watch_.on_lost(2, PeerLoss::kRefused);
  transport_.answer(false);
  timers_.advance(100);
  watch_.on_lost(2, PeerLoss::kRefused);
  EXPECT_THAT(ended_, ElementsAre(2, 2));
  register_broker(2, 10, /*fenced=*/true);
  watch_.on_lost(2, PeerLoss::kRefused);
  EXPECT_EQ(ended_.size(), 2U);
  EXPECT_EQ(timers_.pending(), 0U);
}

// Else the next controller would fence it before its first heartbeat.
TEST_F(PeerWatchTest, ABrokerThatStaysUnfencedBehindAClosedPortHasNotEnded) {
  reach_broker();
  watch_.on_lost(2, PeerLoss::kClosed);
  timers_.run_due();
  for (int i = 0; i < 70; ++i) {
    watch_.on_lost(2, PeerLoss::kRefused);
    transport_.answer(false);
    timers_.advance(500);
  }
  EXPECT_EQ(ended_.size(), 60U);
  EXPECT_EQ(refused_.size(), 10U);
}

TEST_F(PeerWatchTest, ABrokerHasEndedAsSoonAsAnotherResponds) {
  reach_broker(2);
  reach_broker(3);
  watch_.on_lost(2, PeerLoss::kClosed);
  watch_.on_lost(2, PeerLoss::kRefused);
  EXPECT_THAT(transport_.asked, ElementsAre(cluster::broker_peer(3)));
  EXPECT_THAT(ended_, IsEmpty());
  transport_.answer(true);
  EXPECT_THAT(ended_, ElementsAre(2));
  watch_.on_lost(2, PeerLoss::kRefused);
  EXPECT_THAT(ended_, ElementsAre(2, 2));
}

TEST_F(PeerWatchTest, NoBrokerHasEndedWhenAProxyClosesAllConnections) {
  reach_broker(2);
  reach_broker(3);
  for (const wire::NodeId id : {2, 3}) {
    watch_.on_lost(id, PeerLoss::kClosed);
    watch_.on_lost(id, PeerLoss::kRefused);
  }
  transport_.answer(false);  // 3 as a witness
  timers_.run_due();
  // The proxy is back, and opens the port of broker 3 first.
  transport_.answer(false);
  transport_.answer(true);
  watch_.on_lost(2, PeerLoss::kRefused);
  EXPECT_THAT(ended_, IsEmpty());
}

TEST_F(PeerWatchTest, TheOnlyBrokerKeepsItsSession) {
  register_broker(2, 10);
  transport_.answer(true);
  watch_.on_lost(2, PeerLoss::kClosed);
  watch_.on_lost(2, PeerLoss::kRefused);
  EXPECT_THAT(ended_, IsEmpty());
}

TEST_F(PeerWatchTest, ConnectsAgainWhenATimeoutHasClosedItsConnection) {
  reach_broker();
  watch_.on_lost(2, PeerLoss::kTimedOut);
  timers_.run_due();
  EXPECT_THAT(transport_.asked, ElementsAre(cluster::broker_peer(2)));
  EXPECT_THAT(lost_, IsEmpty());
}

TEST_F(PeerWatchTest, ABrokerThatClosesWhatIsIdleLives) {
  reach_broker();
  watch_.on_lost(2, PeerLoss::kClosed);
  timers_.run_due();
  transport_.answer(true);
  // It has closed its listener to stop, and still answers on its connections.
  watch_.on_lost(2, PeerLoss::kRefused);
  EXPECT_THAT(ended_, IsEmpty());
}

TEST_F(PeerWatchTest, AnAddressThatNeverWorkedIsNoProof) {
  register_broker(2, 10);
  watch_.on_lost(2, PeerLoss::kRefused);
  transport_.answer(false);
  timers_.advance(5'000);
  watch_.on_lost(2, PeerLoss::kRefused);
  EXPECT_THAT(ended_, IsEmpty());
  EXPECT_THAT(refused_, ElementsAre(2, 2));
}

TEST_F(PeerWatchTest, ASilentBrokerKeepsItsSession) {
  reach_broker();
  watch_.on_lost(2, PeerLoss::kUnreachable);
  watch_.on_lost(2, PeerLoss::kUnreachable);
  EXPECT_THAT(ended_, IsEmpty());
}

TEST_F(PeerWatchTest, TheNextProcessOfABrokerBeginsAnew) {
  reach_broker();
  watch_.on_lost(2, PeerLoss::kClosed);
  register_broker(2, 20);
  watch_.on_lost(2, PeerLoss::kRefused);  // it does not listen yet
  EXPECT_THAT(ended_, IsEmpty());
}

}  // namespace
}  // namespace server
