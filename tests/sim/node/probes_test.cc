// The probes of a whole node.  Their rules are tested in tests/unit/cmd/broker/server/node/readiness_test.cc.
#include <gtest/gtest.h>

#include "storage/fs/memory_file_system.h"
#include "tests/sim/node/single_node.h"
#include "wire/base/log.h"

namespace server {
namespace {

class NodeProbes : public ::testing::Test {
 protected:
  NodeProbes() { wire::log::set_level(wire::log::Level::kOff); }
  ~NodeProbes() override { wire::log::set_level(wire::log::Level::kInfo); }

  static void expect_status(SingleNode& node, int expected) {
    for (const char* path : {"/readyz", "/readyz/in-sync"}) {
      int status = 0;
      node.network().get(path, [&status](int got) { status = got; });
      EXPECT_EQ(status, expected) << path;
    }
  }

  wire::ManualClock clock_;
  storage::MemoryFileSystem files_{clock_};
};

TEST_F(NodeProbes, PassFromTheEndOfTheStartToTheBeginningOfTheStop) {
  SingleNode node(files_, clock_, 1);
  node.begin_start();
  expect_status(node, 503);
  node.settle();
  node.create("tweets", 3);
  for (int second = 0; second < 30; ++second) {
    expect_status(node, 200);
    node.advance(1'000);
  }
  node.begin_stop();
  expect_status(node, 503);
}

TEST_F(NodeProbes, FailWhenTheSessionIsOverThoughTheMetadataDoesNotSaySo) {
  SingleNode node(files_, clock_, 1);
  node.start();
  clock_.advance(9'001);  // no timer runs, so no heartbeat is sent
  ASSERT_FALSE(node.image().broker(SingleNode::kId)->fenced);
  expect_status(node, 503);
  node.advance(2'000);
  expect_status(node, 200);
}

TEST_F(NodeProbes, PassOnVolumesWithLostAndFound) {
  for (const char* volume : {"/a/lost+found", "/b/lost+found", "/metadata/lost+found"})
    ASSERT_TRUE(storage::make_durable_directory(files_, volume).ok());
  for (const uint64_t incarnation : {1u, 2u}) {
    SingleNode node(files_, clock_, incarnation,
                    {.properties = {{"log.dirs", "/a,/b"}, {"metadata.log.dir", "/metadata"}}});
    node.start();
    ASSERT_EQ(node.failure(), "");
    node.create("tweets", 2);
    expect_status(node, 200);
    node.shut_down();
  }
  EXPECT_TRUE(files_.exists("/a/lost+found"));
}

}  // namespace
}  // namespace server
