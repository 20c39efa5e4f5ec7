// A stop at any moment, with requests and scrapes under way.  AddressSanitizer sees most of what can go
// wrong here.
#include <gtest/gtest.h>

#include "storage/fs/memory_file_system.h"
#include "storage/manager/log_directories.h"
#include "tests/sim/node/single_node.h"
#include "wire/api/find_coordinator.h"
#include "wire/api/init_producer_id.h"
#include "wire/base/log.h"

namespace server {
namespace {

class NodeStop : public ::testing::Test {
 protected:
  NodeStop() {
    wire::log::set_level(wire::log::Level::kOff);
    SingleNode first(files_, clock_, ++incarnation_);
    first.start();
    first.create("tweets", 300);  // a scrape of them takes several turns
    first.shut_down();
    EXPECT_EQ(first.failure(), "");
  }
  ~NodeStop() override { wire::log::set_level(wire::log::Level::kInfo); }

  wire::ManualClock clock_;
  storage::MemoryFileSystem files_{clock_};
  uint64_t incarnation_ = 0;
};

TEST_F(NodeStop, EndsInOrderAtEveryStepOfTheStart) {
  bool was_running = false;
  for (int steps = 0; !was_running; ++steps) {
    SCOPED_TRACE(steps);
    SingleNode node(files_, clock_, ++incarnation_);
    node.begin_start();
    for (int step = 0; step < steps && !node.running(); ++step) ASSERT_TRUE(node.step());
    was_running = node.running();
    node.shut_down();
    ASSERT_EQ(node.failure(), "");
    EXPECT_EQ(node.node().state(), Node::State::kClosed);
    EXPECT_EQ(node.running(), was_running) << "a stopping node has begun to serve";
    if (was_running) {
      EXPECT_NE(node.image().topic("tweets"), nullptr);
    }
  }
}

TEST_F(NodeStop, AnswersItsProbesWhileTheLogsLoad) {
  SingleNode node(files_, clock_, ++incarnation_);
  node.begin_start();
  while (node.node().state() != Node::State::kLoadingLogs) ASSERT_TRUE(node.step());
  std::vector<int> statuses;
  for (const char* path : {"/healthz", "/readyz"})
    node.network().get(path, [&](int status) { statuses.push_back(status); });
  EXPECT_EQ(statuses, (std::vector{200, 503}));
  node.shut_down();
  EXPECT_EQ(node.failure(), "");
}

TEST_F(NodeStop, KeepsItsLogsOpenWhileTheLoopRuns) {
  int asked = 0;
  int ended = 0;
  SingleNode node(files_, clock_, ++incarnation_);
  node.start();
  const storage::LogDirectories& directories = *node.services().records.log_directories;
  node.begin_stop();
  do {
    ASSERT_EQ(directories.log_count(), 300u);
    ++asked;
    node.network().get("/metrics", [&ended](int) { ++ended; });
  } while (node.step());
  ASSERT_TRUE(node.stopped());
  EXPECT_EQ(ended, asked);
  node.node().close();
  EXPECT_EQ(directories.log_count(), 0u);
}

TEST_F(NodeStop, IsNotReadyFromItsFirstMoment) {
  SingleNode node(files_, clock_, ++incarnation_);
  node.start();
  int status = 0;
  node.network().get("/readyz", [&status](int got) { status = got; });
  EXPECT_EQ(status, 200);
  node.begin_stop();
  node.network().get("/readyz", [&status](int got) { status = got; });
  EXPECT_EQ(status, 503);
}

// Destroys a node at each step of a request, until one gets its response before.
template <typename Response, typename Request>
void end_at_every_step_of(const Request& request) {
  bool was_answered = false;
  for (int steps = 0; !was_answered; ++steps) {
    SCOPED_TRACE(steps);
    wire::ManualClock clock;
    storage::MemoryFileSystem files(clock);
    int endings = 0;
    {
      SingleNode node(files, clock, 1);
      node.start();
      node.network().request<Response>({}, request, Request::kMaxVersion,
                                       [&endings](const auto&) { ++endings; });
      for (int step = 0; step < steps && endings == 0; ++step) ASSERT_TRUE(node.step());
      was_answered = endings > 0;
    }
    EXPECT_EQ(endings, 1);
  }
}

// The request waits in the controller or in the image watch, which both outlive the coordinators.
TEST_F(NodeStop, EndsWhileARequestWaitsForAnInternalTopic) {
  wire::FindCoordinatorRequest request;
  request.coordinator_keys = {"readers"};
  end_at_every_step_of<wire::FindCoordinatorResponse>(request);
}

// The broker waits for its own controller, which responds when it is destroyed.
TEST_F(NodeStop, EndsWhileARequestWaitsForProducerIds) {
  wire::InitProducerIdRequest request;
  request.transactional_id = std::nullopt;
  end_at_every_step_of<wire::InitProducerIdResponse>(request);
}

}  // namespace
}  // namespace server
