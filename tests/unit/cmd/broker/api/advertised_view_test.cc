// Every answer that holds an address has the one that is right for the client's connection, and
// those of other nodes as they are registered.
#include "cmd/broker/api/advertised_view.h"

#include <map>
#include <utility>

#include <gmock/gmock.h>

#include "cluster/metadata/delta.h"
#include "cmd/broker/api/cluster/handlers.h"
#include "cmd/broker/api/discovery/handlers.h"
#include "cmd/broker/api/leader_hint.h"
#include "cmd/broker/api/topics/handlers.h"
#include "cmd/broker/api/topics/image_watch.h"
#include "tests/unit/cluster/fake_timers.h"
#include "tests/unit/cmd/broker/api/handler_calls.h"
#include "wire/api/describe_cluster.h"
#include "wire/api/fetch.h"
#include "wire/api/metadata.h"
#include "wire/api/produce.h"

namespace api {
namespace {

using testing::ElementsAre;
using testing::Pair;

using Addresses = std::map<wire::NodeId, std::string>;

template <typename Node>
std::string text_of(const Node& node) {
  return node.host + ":" + std::to_string(node.port);
}

// This node is 1; 2 is another one, 3 is fenced.
class AdvertisedViewTest : public testing::Test, protected HandlerCalls {
 protected:
  AdvertisedViewTest() {
    cluster::metadata::MetadataDelta delta(
        std::make_shared<const cluster::metadata::MetadataImage>());
    for (const wire::NodeId id : {1, 2, 3}) {
      wire::RegisterBrokerRecord broker;
      broker.broker_id = id;
      broker.fenced = id == 3;
      broker.end_points.push_back({"PLAINTEXT", "node-" + std::to_string(id), 9092, 0});
      EXPECT_TRUE(delta.replay({broker, 0}, 0).ok());
    }
    services_.image = std::move(delta).build({});
    services_.node_id = 1;
    connection_.view = std::make_shared<AdvertisedView>(AdvertisedView{
        .listener = "PLAINTEXT",
        .own = AdvertisedView::OwnAddress{.node_id = 1, .host = "172.18.0.2", .port = 19092}});
  }
};

TEST_F(AdvertisedViewTest, ControllersAreDescribedOnTheListenerOfTheRequest) {
  cluster::metadata::MetadataDelta delta(services_.image);
  for (const wire::NodeId id : {7, 8}) {
    wire::RegisterControllerRecord controller;
    controller.controller_id = id;
    controller.end_points.push_back({"CONTROLLER", "controller", 9093, 0});
    if (id == 8) controller.end_points.push_back({"SECURE", "controller", 9094, 1});
    ASSERT_TRUE(delta.replay({controller, 0}, 1).ok());
  }
  services_.image = std::move(delta).build({});
  connection_.kind = ListenerKind::kController;
  connection_.view =
      std::make_shared<AdvertisedView>(AdvertisedView{.listener = "SECURE", .own = std::nullopt});
  wire::DescribeClusterRequest request;
  request.endpoint_type = 2;
  Addresses told;
  for (const auto& node : call(handle_describe_cluster, request).brokers)
    told[node.broker_id] = text_of(node);
  EXPECT_THAT(told, ElementsAre(Pair(8, "controller:9094")));
}

TEST_F(AdvertisedViewTest, IsInMetadata) {
  Addresses told;
  for (const auto& broker : call(handle_metadata, wire::MetadataRequest()).brokers)
    told[broker.node_id] = text_of(broker);
  EXPECT_THAT(told, ElementsAre(Pair(1, "172.18.0.2:19092"), Pair(2, "node-2:9092")));
}

TEST(AdvertisedView, SpellsEveryLocalhostAsItsOwn) {
  cluster::metadata::BrokerImage other;
  other.id = 2;
  other.endpoints = {{.name = "HOST", .host = "localhost", .port = 9093}};
  AdvertisedView view = {.listener = "HOST", .own = std::nullopt};
  EXPECT_EQ(address_of(other, view)->host, "localhost");
  view.own = {1, "127.0.0.1", 9092};
  EXPECT_EQ(address_of(other, view)->host, "127.0.0.1");
  EXPECT_EQ(address_of(other, view)->port, 9093);
}

// Told of no broker, librdkafka forgets those it knows and never connects again.
TEST_F(AdvertisedViewTest, IsToldByABrokerThatIsFencedLikeAllOthers) {
  cluster::metadata::MetadataDelta delta(services_.image);
  for (const wire::NodeId id : {1, 2}) {
    wire::FenceBrokerRecord fence;
    fence.id = id;
    EXPECT_TRUE(delta.replay({fence, 0}, 1).ok());
  }
  services_.image = std::move(delta).build({});
  const auto answer = call(handle_metadata, wire::MetadataRequest());
  ASSERT_EQ(answer.brokers.size(), 1U);
  EXPECT_EQ(answer.brokers[0].node_id, 1);
  EXPECT_EQ(text_of(answer.brokers[0]), "172.18.0.2:19092");
  EXPECT_EQ(answer.controller_id, wire::kNoNode);
}

// Most are back before their session is over.  librdkafka gives up who is not told, and does not connect again when it is.
TEST_F(AdvertisedViewTest, IsToldOfABrokerThatWasKilledAMomentAgo) {
  wire::ManualClock clock;
  cluster::FakeTimers timers(clock);
  ImageWatch watch(timers, clock, /*session_timeout_ms=*/9'000);
  services_.image_watch = &watch;
  const auto publish_fenced = [&](wire::NodeId id) {
    cluster::metadata::MetadataDelta delta(services_.image);
    wire::FenceBrokerRecord fence;
    fence.id = id;
    EXPECT_TRUE(delta.replay({fence, 0}, 1).ok());
    const auto previous = std::exchange(services_.image, std::move(delta).build({}));
    watch.on_image({}, previous, services_.image);
  };
  publish_fenced(2);
  clock.advance(8'999);
  publish_fenced(3);  // which has never been up
  EXPECT_EQ(call(handle_metadata, wire::MetadataRequest()).brokers.size(), 2U);
  clock.advance(1);
  EXPECT_EQ(call(handle_metadata, wire::MetadataRequest()).brokers.size(), 1U);
}

TEST_F(AdvertisedViewTest, IsInDescribeCluster) {
  wire::DescribeClusterRequest request;
  request.include_fenced_brokers = true;
  Addresses told;
  for (const auto& broker : call(handle_describe_cluster, request).brokers)
    told[broker.broker_id] = text_of(broker);
  EXPECT_THAT(told, ElementsAre(Pair(1, "172.18.0.2:19092"), Pair(2, "node-2:9092"),
                                Pair(3, "node-3:9092")));
}

TEST_F(AdvertisedViewTest, IsInTheNodeEndpointsOfProduceAndFetch) {
  wire::ProduceResponse produced;
  wire::FetchResponse fetched;
  for (const wire::NodeId id : {1, 2, 1, 3}) {
    add_endpoint(produced.node_endpoints, *services_.image, id, *connection_.view);
    add_endpoint(fetched.node_endpoints, *services_.image, id, *connection_.view);
  }
  ASSERT_EQ(produced.node_endpoints.size(), 2U);
  EXPECT_EQ(text_of(produced.node_endpoints[0]), "172.18.0.2:19092");
  EXPECT_EQ(text_of(produced.node_endpoints[1]), "node-2:9092");
  ASSERT_EQ(fetched.node_endpoints.size(), 2U);
  EXPECT_EQ(text_of(fetched.node_endpoints[0]), "172.18.0.2:19092");
}

TEST_F(AdvertisedViewTest, OfAnotherListenerThanTheRegisteredOnesSeesNobody) {
  connection_.view = std::make_shared<AdvertisedView>(AdvertisedView{
      .listener = "OTHER",
      .own = AdvertisedView::OwnAddress{.node_id = 1, .host = "172.18.0.2", .port = 19092}});
  EXPECT_TRUE(call(handle_metadata, wire::MetadataRequest()).brokers.empty());
}

}  // namespace
}  // namespace api
