#include "cmd/broker/server/node/state_directory.h"

#include <gtest/gtest.h>

#include "tests/unit/cluster/options/single_node_config.h"

namespace server {
namespace {

class StateDirectory : public ::testing::Test {
 protected:
  std::string found(cluster::config::Properties more) {
    return state_directory(cluster::options::single_node_config(std::move(more)));
  }
};

TEST_F(StateDirectory, IsInTheMetadataLogsDirectory) {
  EXPECT_EQ(found({{"log.dirs", "/a/,/b"}}), "/a/__cluster_metadata-0/coordinators");
  EXPECT_EQ(found({{"log.dirs", "."}}), "./__cluster_metadata-0/coordinators");
  EXPECT_EQ(found({{"log.dirs", "/a"}, {"metadata.log.dir", "/m/"}}),
            "/m/__cluster_metadata-0/coordinators");
  EXPECT_EQ(found({{"log.dirs", "/a"}, {"odradek.state.dir", "/state"}}), "/state");
}

}  // namespace
}  // namespace server
