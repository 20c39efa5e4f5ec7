// Who asks the controller for which kind of topic, with which defaults, and what is tried again.
#include "cmd/broker/api/topics/topic_creator.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster/config/broker_config.h"
#include "cmd/broker/api/cluster/handlers.h"
#include "cmd/broker/api/controller_call.h"
#include "cmd/broker/api/topics/image_watch.h"
#include "cmd/broker/api/topics/startup_topics.h"
#include "tests/unit/cluster/controller/harness.h"
#include "tests/unit/cluster/options/single_node_config.h"
#include "tests/unit/cmd/broker/api/unused_slot.h"

namespace api {
namespace {

using cluster::config::Properties;
using cluster::controller::Controller;
using testing::ElementsAre;
using wire::ErrorCode;

cluster::config::BrokerConfig config_of(const std::string& role, Properties properties) {
  properties.insert(
      {{"process.roles", role},
       {"listeners", role == "broker" ? "PLAINTEXT://localhost:9092" : "CONTROLLER://:9093"}});
  return cluster::options::single_node_config(std::move(properties));
}

// A mere broker and a mere controller.  The fixture is the connection between them.
class TopicCreation : public testing::Test,
                      public cluster::Transport,
                      public cluster::metadata::ImageListener {
 protected:
  static cluster::controller::ControllerOptions controller_options() {
    auto options = cluster::controller::Cluster::default_options();
    options.default_partitions = 4;
    options.broker_session_timeout_ms = 3'600'000;
    return options;
  }

  void start(int brokers, Properties properties = {}) {
    config_.emplace(config_of("broker", std::move(properties)));
    for (Services* services : {&broker_, &controller_}) {
      services->node_id = 1;
      services->clock = &cluster_.clock;
      services->timers = &cluster_.timers;
      services->image_watch = &watch_;
      services->clients.quotas = &quotas_;
    }
    broker_.config = &*config_;
    broker_.topic_creator = &creator_;
    broker_.quorum.forwarding = &forwarding_;
    controller_.config = &controller_config_;
    controller_.topic_creator = &controller_creator_;
    controller_.quorum.controller = &cluster_.controller;
    cluster_.loader.add_listener(*this);
    cluster_.loader.add_listener(startup_);
    cluster_.loader.add_listener(watch_);
    cluster_.start(brokers);
    connection_.principal = "User:anna";
    connection_.client_host = "10.0.0.7";
  }

  void on_image(const cluster::metadata::ImageChanges&, const cluster::metadata::ImagePtr&,
                const cluster::metadata::ImagePtr& image) override {
    broker_.image = controller_.image = image;
  }

  template <typename Response>
  static wire::Reply<Response> reply_to(
      wire::Callback<void(wire::Result<cluster::PeerResponse>)> done) {
    return wire::Reply<Response>([done = std::move(done)](std::optional<Response> given) mutable {
      if (given) done(cluster::PeerResponse(*std::move(given)));
    });
  }

  void send(cluster::Peer, cluster::PeerRequest request,
            wire::Callback<void(wire::Result<cluster::PeerResponse>)> done) override {
    cluster_.timers.schedule(1, [this, request, done = std::move(done)]() mutable {
      if (const auto* own = std::get_if<wire::CreateTopicsRequest>(&request)) {
        principals_.emplace_back("the broker's");
        if (loses_responses_) {
          cluster_.call(&Controller::create_topics, *own);
          return done(wire::Error{ErrorCode::kNetworkException, "lost"});
        }
        return cluster_.controller.create_topics(
            {}, *own, reply_to<wire::CreateTopicsResponse>(std::move(done)));
      }
      const auto& envelope = std::get<wire::EnvelopeRequest>(request);
      principals_.push_back(principal_of_envelope(*envelope.request_principal) + " at " +
                            address_of_envelope(envelope.client_host_address));
      ConnectionInfo connection;
      RequestContext context{controller_, connection, slot_, wire::ApiKey::kEnvelope, 0, 1, "node"};
      handle_envelope(context, envelope, reply_to<wire::EnvelopeResponse>(std::move(done)));
    });
  }

  RequestContext context(wire::ApiKey key, int16_t version) {
    return {broker_, connection_, slot_, key, version, 1, "producer"};
  }
  TopicCreator::Done keep_result() {
    return [this](const TopicCreator::Failures& failures) {
      results_.push_back(failures.empty() ? ErrorCode::kNone : failures.begin()->second.code);
    };
  }
  void ask_for(const std::string& name) {
    RequestContext metadata = context(wire::ApiKey::kMetadata, 1);
    creator_.create_automatic(metadata, {name}, keep_result());
  }
  wire::CreateTopicsResponse create(const std::string& name, int32_t partitions) {
    wire::CreateTopicsRequest request;
    auto& topic = request.topics.emplace_back();
    topic.name = name;
    topic.num_partitions = partitions;
    topic.replication_factor = -1;
    RequestContext creation = context(wire::ApiKey::kCreateTopics, 7);
    std::optional<wire::CreateTopicsResponse> response;
    creator_.create_topics(creation, request,
                           wire::Reply<wire::CreateTopicsResponse>(
                               [&response](auto given) { response = std::move(given); }));
    settle();
    return response.value();
  }
  void settle() { cluster_.timers.advance(10); }
  void start_first_topics() {
    bool tried = false;
    startup_.start([&tried] { tried = true; });
    settle();
    EXPECT_TRUE(tried);
  }
  void add_broker(wire::NodeId id) {
    cluster_.register_broker(id);
    cluster_.heartbeat(id);
    settle();
  }
  // "partitions x replicas"
  std::string shape_of(const std::string& name) const {
    const auto topic = cluster_.image().topic(name);
    if (topic == nullptr) return "none";
    return std::to_string(topic->partitions.size()) + "x" +
           std::to_string(topic->partitions[0]->replicas.size());
  }

  cluster::controller::Cluster cluster_{controller_options()};
  std::optional<cluster::config::BrokerConfig> config_;
  const cluster::config::BrokerConfig controller_config_ = config_of("controller", {});
  cluster::quota::ClientQuotas quotas_{
      {.clients = {.count = 2, .length_ms = 1000}, .controller = {.count = 2, .length_ms = 1000}},
      cluster_.clock};
  std::vector<std::string> principals_;
  std::vector<ErrorCode> results_;
  wire::NodeId active_ = 9;
  bool loses_responses_ = false;
  Services broker_;
  Services controller_;
  ConnectionInfo connection_;
  UnusedSlot slot_;
  TopicCreator creator_{broker_};
  TopicCreator controller_creator_{controller_};
  StartupTopics startup_{broker_};
  ImageWatch watch_{cluster_.timers, cluster_.clock, 9'000};
  Forwarding forwarding_{{.clock = cluster_.clock,
                          .timers = cluster_.timers,
                          .transport = *this,
                          .controller = [this] { return active_; },
                          .is_alone = [] { return false; },
                          .timeout_ms = 6'000}};
};

TEST_F(TopicCreation, TheShareStateTopicHasItsOwnSegmentSize) {
  start(1, {{"share.coordinator.state.topic.segment.bytes", "2000000"}});
  std::string size;
  for (const auto& config : creator_.configured_topic("__share_group_state").configs) {
    if (config.name == "segment.bytes") size = *config.value;
  }
  EXPECT_EQ(size, "2000000");
}

TEST_F(TopicCreation, TopicsOfAStreamsGroupAreForwardedOnceAsTheClient) {
  start(1);
  TopicCreator::Topic store = creator_.configured_topic("store");
  store.replication_factor = 2;
  const auto ask = [&] {
    RequestContext creation = context(wire::ApiKey::kCreateTopics, 7);
    creator_.create_for_streams(creation, {store}, 1'000);
  };
  ask();
  ask();
  settle();
  ask();
  settle();
  EXPECT_THAT(principals_, ElementsAre("User:anna at 10.0.0.7"));
  EXPECT_NE(creator_.streams_failure("store"), "");

  add_broker(2);
  cluster_.timers.advance(1'000);
  ask();
  settle();
  EXPECT_EQ(shape_of("store"), "4x2");
  EXPECT_EQ(creator_.streams_failure("store"), "");
}

TEST_F(TopicCreation, AutomaticTopicsAreTheClientsAndInternalOnesTheBrokers) {
  start(3, {{"offsets.topic.num.partitions", "5"}});
  ask_for("orders");
  creator_.create_internal("__consumer_offsets", keep_result());
  settle();
  EXPECT_THAT(principals_, ElementsAre("User:anna at 10.0.0.7", "the broker's"));
  EXPECT_THAT(results_, ElementsAre(ErrorCode::kNone, ErrorCode::kNone));
  EXPECT_EQ(shape_of("orders"), "4x1");
  EXPECT_EQ(shape_of("__consumer_offsets"), "5x3");
}

TEST_F(TopicCreation, TheBrokersDefaultsCountForAllButExplicitTopics) {
  start(2, {{"num.partitions", "6"},
            {"default.replication.factor", "2"},
            {"odradek.create.topics", "first,half:3"}});
  start_first_topics();
  ask_for("automatic");
  create("explicit", -1);
  EXPECT_EQ(shape_of("first"), "6x2");
  EXPECT_EQ(shape_of("half"), "3x2");
  EXPECT_EQ(shape_of("automatic"), "6x2");
  EXPECT_EQ(shape_of("explicit"), "4x1");
}

TEST_F(TopicCreation, TheControllerChargesTheClientsQuota) {
  start(1);
  cluster::metadata::ClientQuotasImage image;
  cluster::metadata::set_quota(image, {{"user", "anna"}}, "controller_mutation_rate", 1);
  quotas_.update(image);
  ask_for("within");
  ask_for("beyond");
  settle();
  EXPECT_THAT(results_, ElementsAre(ErrorCode::kNone, ErrorCode::kLeaderNotAvailable));
  const auto charge = std::make_shared<RequestCharge>(
      quotas_, cluster_.clock, cluster::quota::QuotaClient{"anna", "producer"},
      RequestCharge::Request{wire::ApiKey::kCreateTopics, 7, 0});
  slot_.set_charge(charge);
  EXPECT_EQ(create("explicit", 1).topics.at(0).error_code, ErrorCode::kThrottlingQuotaExceeded);
  EXPECT_GT(charge->settle(false), 1'000);
}

TEST_F(TopicCreation, AClientDoesNotWaitLongForAMissingController) {
  start(1);
  active_ = wire::kNoNode;
  ask_for("orders");
  cluster_.timers.advance(TopicCreator::kWaitMs);
  EXPECT_THAT(results_, ElementsAre(ErrorCode::kLeaderNotAvailable));
  cluster_.timers.advance(10'000);
  EXPECT_EQ(results_.size(), 1U);
}

TEST_F(TopicCreation, FirstTopicsWaitForBrokersInTheBackground) {
  start(2, {{"odradek.create.topics", "orders:6:3,small:1:1,no such name"}});
  start_first_topics();
  EXPECT_EQ(shape_of("small"), "1x1");
  cluster_.timers.advance(600'000);
  EXPECT_EQ(shape_of("orders"), "none");
  add_broker(3);
  EXPECT_EQ(shape_of("orders"), "6x3");
  principals_.clear();
  cluster_.timers.advance(600'000);
  EXPECT_THAT(principals_, ElementsAre());
}

TEST_F(TopicCreation, AFirstTopicBeginsWithAllReplicasInSync) {
  start(1, {{"odradek.create.topics", "orders:1:3"}});
  cluster_.register_broker(2);
  cluster_.register_broker(3);
  start_first_topics();
  EXPECT_EQ(shape_of("orders"), "none");
  cluster_.heartbeat(2);
  cluster_.heartbeat(3);
  settle();
  ASSERT_EQ(shape_of("orders"), "1x3");
  EXPECT_EQ(cluster_.image().topic("orders")->partitions[0]->isr.size(), 3U);
}

TEST_F(TopicCreation, AFirstTopicWithTheControllersDefaultWaitsForEveryFencedBroker) {
  start(1, {{"odradek.create.topics", "orders"}});
  cluster_.register_broker(2);
  start_first_topics();
  EXPECT_EQ(shape_of("orders"), "none");
  cluster_.heartbeat(2);
  settle();
  EXPECT_EQ(shape_of("orders"), "4x1");
}

TEST_F(TopicCreation, AFirstTopicDoesNotWaitLongForAFencedBroker) {
  start(1, {{"odradek.create.topics", "orders:1:2"}});
  start_first_topics();
  cluster_.timers.advance(600'000);
  cluster_.register_broker(2);
  settle();
  EXPECT_EQ(shape_of("orders"), "none");
  cluster_.timers.advance(StartupTopics::kFencedWaitMs);
  EXPECT_EQ(shape_of("orders"), "1x2");
}

TEST_F(TopicCreation, OnlyBrokersThatStayAwayCauseAWarning) {
  start(1, {{"odradek.create.topics", "orders:1:2,refunds:1:3"}});
  testing::internal::CaptureStderr();
  start_first_topics();
  cluster_.timers.advance(StartupTopics::kQuietWaitMs / 2);
  add_broker(2);
  cluster_.timers.advance(StartupTopics::kQuietWaitMs);
  const std::string log = testing::internal::GetCapturedStderr();
  EXPECT_EQ(shape_of("orders"), "1x2");
  EXPECT_THAT(log, testing::Not(testing::HasSubstr("warning topic orders")));
  EXPECT_THAT(log, testing::HasSubstr("warning topic refunds"));
}

TEST_F(TopicCreation, AFirstTopicWaitsForTheBrokersThatAreAnnounced) {
  start(1, {{"odradek.create.topics", "orders:3:1"}, {"odradek.create.topics.min.brokers", "3"}});
  start_first_topics();
  add_broker(2);
  EXPECT_EQ(shape_of("orders"), "none");
  add_broker(3);
  settle();
  EXPECT_EQ(shape_of("orders"), "3x1");
}

TEST_F(TopicCreation, ARetryDoesNotReviveADeletedTopic) {
  start(1, {{"odradek.create.topics", "orders:1:1,waiting:1:2"}});
  loses_responses_ = true;
  start_first_topics();
  cluster_.create("waiting");
  wire::DeleteTopicsRequest deletion;
  deletion.timeout_ms = 1'000;
  deletion.topic_names = {"orders", "waiting"};
  for (const auto& result : cluster_.call(&Controller::delete_topics, deletion).responses)
    EXPECT_EQ(result.error_code, ErrorCode::kNone);
  add_broker(2);
  cluster_.timers.advance(600'000);
  EXPECT_EQ(shape_of("orders"), "none");
  EXPECT_EQ(shape_of("waiting"), "none");
}

TEST_F(TopicCreation, AClientGetsAWaitingFirstTopicWithItsPartitions) {
  start(1, {{"odradek.create.topics", "orders:6:3"}});
  start_first_topics();
  ask_for("orders");
  settle();
  EXPECT_EQ(shape_of("orders"), "6x1");
}

TEST_F(TopicCreation, GrowingInternalTopicsBeginWithTheBrokersThatThereAre) {
  start(2,
        {{"offsets.topic.num.partitions", "2"}, {"transaction.state.log.replication.factor", "3"}});
  ask_for("__consumer_offsets");
  ask_for("__transaction_state");
  settle();
  EXPECT_EQ(shape_of("__consumer_offsets"), "2x2");
  EXPECT_EQ(shape_of("__transaction_state"), shape_of("missing"));
}

TEST_F(TopicCreation, InternalTopicsOnFewerBrokersWaitForAController) {
  start(1, {{"odradek.internal.topics.wait.ms", "0"},
            {"offsets.topic.replication.factor", "3"},
            {"offsets.topic.num.partitions", "2"}});
  active_ = wire::kNoNode;
  start_first_topics();
  active_ = 9;
  cluster_.timers.advance(1'000);
  EXPECT_EQ(shape_of("__consumer_offsets"), "2x1");
}

}  // namespace
}  // namespace api
