// Nodes of one role each, which find each other over sockets.
#include <filesystem>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster/membership/formatter.h"
#include "cmd/client/client.h"
#include "cmd/platform/os/system_random.h"
#include "storage/fs/posix_file_system.h"
#include "tests/unit/cmd/broker/server/node/broker_thread.h"
#include "tests/unit/cmd/client/test_caller.h"
#include "tests/unit/cmd/temporary_folder.h"

namespace server {
namespace {

class NodeRoles : public testing::Test {
 protected:
  // The properties of a node whose directory is formatted.
  cluster::config::Properties formatted(wire::NodeId id, const std::string& role) {
    const std::string directory = folder_.path + "/" + std::to_string(id);
    cluster::FormatOptions options;
    options.node_id = id;
    options.cluster_id = "MkU3OEVBNTcwNTJENDM2Qg";
    options.directories = {directory};
    options.metadata_directory = directory;
    options.dynamic_quorum = true;
    if (role == "controller") {
      options.initial_controllers = cluster::raft::VoterSet(
          {{.key = {id, {}}, .endpoints = {{"CONTROLLER", "127.0.0.1", 1}}}});
    }
    storage::PosixFileSystem files;
    os::SystemRandom random;
    const auto lines = cluster::format_directories(files, options, random, 0);
    EXPECT_TRUE(lines.ok()) << lines.error().detail;
    const std::string listener = role == "controller" ? "CONTROLLER" : "PLAINTEXT";
    return {{"process.roles", role},
            {"node.id", std::to_string(id)},
            {"listeners", listener + "://127.0.0.1:0"},
            {"advertised.listeners", role == "broker" ? "PLAINTEXT://127.0.0.1:0" : ""},
            {"log.dirs", directory},
            {"odradek.state.dir", directory + "-state"},
            {"odradek.durability", "relaxed"}};
  }

  const TemporaryFolder folder_;
};

TEST_F(NodeRoles, BrokersRegisterWithAControllerOfAnotherProcess) {
  BrokerThread controller(formatted(1, "controller"));
  ASSERT_EQ(controller.failure(), "");
  EXPECT_EQ(controller.port(), 0);
  const std::string server = "127.0.0.1:" + std::to_string(controller.controller_port());

  auto properties = formatted(2, "broker");
  properties["controller.quorum.bootstrap.servers"] = server;
  BrokerThread first(properties);
  ASSERT_EQ(first.failure(), "");
  properties = formatted(3, "broker");
  properties["controller.quorum.bootstrap.servers"] = server;
  BrokerThread second(properties);
  ASSERT_EQ(second.failure(), "");

  // Who is unfenced has read the metadata up to its own registration, and the first came before.
  auto client = client::connect_for_test(second.bootstrap());
  ASSERT_TRUE(client.ok()) << client.error().detail;
  const auto metadata = (*client)->metadata(std::vector<std::string>());
  ASSERT_TRUE(metadata.ok()) << metadata.error().detail;
  ASSERT_EQ(metadata->brokers.size(), 2u);
  EXPECT_EQ(metadata->brokers[0].port, first.port());
  EXPECT_EQ(metadata->brokers[1].port, second.port());
}

}  // namespace
}  // namespace server
