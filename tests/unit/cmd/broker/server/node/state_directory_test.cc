#include "cmd/broker/server/node/state_directory.h"

#include <gtest/gtest.h>

#include "storage/fs/memory_file_system.h"
#include "wire/base/clock.h"

namespace server {
namespace {

class StateDirectory : public ::testing::Test {
 protected:
  std::string found(cluster::config::Properties more) {
    more.insert({{"process.roles", "broker,controller"},
                 {"node.id", "1"},
                 {"listeners", "PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:0"},
                 {"controller.listener.names", "CONTROLLER"},
                 {"controller.quorum.bootstrap.servers", "127.0.0.1:9093"}});
    std::vector<std::string> warnings;
    const auto config = cluster::config::BrokerConfig::load(std::move(more), warnings);
    return config.ok() ? state_directory(files_, *config) : config.error().detail;
  }
  void leave_database(const std::string& directory) {
    ASSERT_TRUE(storage::make_durable_directory(files_, directory).ok());
    ASSERT_TRUE(storage::replace_file(files_, directory + "/CURRENT", wire::Bytes()).ok());
  }

  wire::ManualClock clock_;
  storage::MemoryFileSystem files_{clock_};
};

TEST_F(StateDirectory, IsInTheMetadataLogsDirectory) {
  EXPECT_EQ(found({{"log.dirs", "/a/,/b"}}), "/a/__cluster_metadata-0/coordinators");
  EXPECT_EQ(found({{"log.dirs", "."}}), "./__cluster_metadata-0/coordinators");
  EXPECT_EQ(found({{"log.dirs", "/a"}, {"metadata.log.dir", "/m/"}}),
            "/m/__cluster_metadata-0/coordinators");
  EXPECT_EQ(found({{"log.dirs", "/a"}, {"odradek.state.dir", "/state"}}), "/state");
}

TEST_F(StateDirectory, StaysWhereVersion1HasPutIt) {
  leave_database("/a.odradek");
  EXPECT_EQ(found({{"log.dirs", "/a//,/b"}}), "/a.odradek");
  EXPECT_EQ(found({{"log.dirs", "/b,/a"}}), "/b/__cluster_metadata-0/coordinators");
  // That would be in the log directory itself.
  leave_database("..odradek");
  EXPECT_EQ(found({{"log.dirs", "."}}), "./__cluster_metadata-0/coordinators");
}

}  // namespace
}  // namespace server
