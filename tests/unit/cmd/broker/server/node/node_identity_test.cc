// What a starting node takes for its directories and its quorum.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster/membership/formatter.h"
#include "cluster/membership/known_directories.h"
#include "cluster/metadata/record.h"
#include "cluster/raft/snapshot_store.h"
#include "cmd/broker/server/node/format.h"
#include "cmd/broker/server/node/initial_voters.h"
#include "storage/fs/memory_file_system.h"
#include "wire/base/clock.h"

namespace server {
namespace {

using cluster::config::BrokerConfig;
using cluster::config::Properties;
using testing::HasSubstr;

class NodeIdentity : public testing::Test {
 protected:
  BrokerConfig config() const {
    std::vector<std::string> warnings;
    auto loaded = BrokerConfig::load(properties_, warnings);
    EXPECT_TRUE(loaded.ok()) << loaded.error().detail;
    return *std::move(loaded);
  }
  // Why it does not start; empty if it does.
  std::string start() {
    const auto identity = read_or_format(files_, config(), random_);
    return identity.ok() ? "" : identity.error().detail;
  }
  // As `storage format --ignore-formatted --no-initial-controllers`.
  void format() {
    cluster::FormatOptions options;
    options.node_id = 1;
    options.cluster_id = properties_.at("odradek.cluster.id");
    options.directories = config().log_dirs();
    options.metadata_directory = config().metadata_log_dir();
    options.directories.push_back(options.metadata_directory);
    options.ignore_formatted = true;
    options.dynamic_quorum = true;
    ASSERT_TRUE(cluster::format_directories(files_, options, random_, 0).ok());
  }
  void unmount(const std::string& directory) {
    ASSERT_TRUE(files_.rename(directory, directory + ".disk").ok());
    ASSERT_TRUE(files_.make_directory(directory).ok());
  }
  void write(const std::string& path, const wire::Bytes& content) {
    ASSERT_TRUE(storage::make_durable_directory(files_, path.substr(0, path.rfind('/'))).ok());
    ASSERT_TRUE(storage::replace_file(files_, path, content).ok());
  }
  // The directories as Apache Kafka leaves them.
  void register_without_list(const std::vector<std::string>& directories) {
    ASSERT_TRUE(files_.remove("/a/directory-ids").ok());
    wire::RegisterBrokerRecord broker;
    broker.broker_id = 1;
    broker.broker_epoch = 5;
    for (const std::string& directory : directories)
      broker.log_dirs.push_back(*(*storage::read_meta_properties(files_, directory))->directory_id);
    const std::vector records = {cluster::metadata::encode_record({broker, 3})};
    write("/a/__cluster_metadata-0/" + cluster::raft::snapshot_file_name({9, 1}),
          cluster::raft::build_snapshot({9, 1}, {}, records, 0));
  }

  Properties properties_ = {
      {"process.roles", "broker,controller"},
      {"node.id", "1"},
      {"listeners", "PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093"},
      {"controller.listener.names", "CONTROLLER"},
      {"controller.quorum.bootstrap.servers", "127.0.0.1:9093"},
      {"log.dirs", "/a,/b"},
      {"odradek.cluster.id", "4L6g3nShT-eMCtK--X86sw"},
  };
  wire::ManualClock clock_;
  storage::MemoryFileSystem files_{clock_};
  wire::SeededRandom random_{1};
};

TEST_F(NodeIdentity, AnUnmountedDiskIsRefusedUntilItIsFormattedOnPurpose) {
  ASSERT_EQ(start(), "");
  unmount("/b");
  EXPECT_THAT(start(), HasSubstr("/b has no meta.properties"));
  EXPECT_THAT(start(), HasSubstr("storage format --ignore-formatted -t 4L6g3nShT-eMCtK--X86sw"));
  EXPECT_THAT(*files_.list("/b"), testing::IsEmpty());
  format();
  EXPECT_EQ(start(), "");
}

TEST_F(NodeIdentity, AnUnmountedDiskIsRefusedUnderAnotherSpelling) {
  ASSERT_EQ(start(), "");
  unmount("/b");
  properties_["log.dirs"] = "/a,/./b";
  EXPECT_THAT(start(), HasSubstr("this node has used it as a log directory"));
}

TEST_F(NodeIdentity, AControllerWithOthersIsToldToFormatANewDiskToJoinThem) {
  ASSERT_EQ(start(), "");
  unmount("/b");
  EXPECT_THAT(start(), HasSubstr("-c FILE`"));
  properties_["controller.quorum.bootstrap.servers"] = "one:9093,two:9093";
  EXPECT_THAT(start(), HasSubstr("-c FILE --no-initial-controllers`"));
}

TEST_F(NodeIdentity, AnUnmountedMetadataDiskIsRefused) {
  properties_["metadata.log.dir"] = "/m";
  ASSERT_EQ(start(), "");
  unmount("/m");
  EXPECT_THAT(start(), HasSubstr("/m has no meta.properties"));
}

TEST_F(NodeIdentity, ADiskThatHasFailedIsStillKnown) {
  ASSERT_EQ(start(), "");
  write("/b/meta.properties", wire::Bytes());
  ASSERT_EQ(start(), "");
  unmount("/b");
  EXPECT_THAT(start(), HasSubstr("/b has no meta.properties"));
}

TEST_F(NodeIdentity, DisksCanBeAddedRemovedAndMoved) {
  for (const char* directories : {"/a", "/a,/b", "/a,/c", "/a,/c,/b"}) {
    properties_["log.dirs"] = directories;
    EXPECT_EQ(start(), "") << directories;
  }
  unmount("/b");
  properties_["log.dirs"] = "/a,/c,/b,/b.disk";
  EXPECT_EQ(start(), "");
}

TEST_F(NodeIdentity, WithoutTheListTheRegistrationShowsAMissingDisk) {
  ASSERT_EQ(start(), "");
  register_without_list({"/a", "/b"});
  unmount("/b");
  EXPECT_THAT(start(), HasSubstr("registered a log directory that is missing"));
}

TEST_F(NodeIdentity, WithoutTheListADiskCanBeAdded) {
  ASSERT_EQ(start(), "");
  register_without_list({"/a", "/b"});
  properties_["log.dirs"] = "/a,/b,/c";
  EXPECT_EQ(start(), "");
}

TEST_F(NodeIdentity, ADamagedListIsWrittenAnew) {
  ASSERT_EQ(start(), "");
  write("/a/directory-ids", wire::Bytes::copy(std::string_view("0\n1\nnonsense\n")));
  ASSERT_EQ(start(), "");
  unmount("/b");
  EXPECT_NE(start(), "");
}

TEST_F(NodeIdentity, AControllerNeedsNoLogDirectory) {
  properties_["process.roles"] = "controller";
  properties_["listeners"] = "CONTROLLER://127.0.0.1:9093";
  properties_["metadata.log.dir"] = "/m";
  ASSERT_EQ(start(), "");
  unmount("/a");
  EXPECT_EQ(start(), "");
}

TEST_F(NodeIdentity, AFirstStartWithoutFormatFoundsAQuorum) {
  ASSERT_EQ(start(), "");
  EXPECT_TRUE(votes_alone(files_, config()));
}

TEST_F(NodeIdentity, AControllerThatIsFormattedToJoinFoundsNone) {
  format();
  // Its other disk has survived.
  ASSERT_TRUE(files_.make_directory("/b/orders-0").ok());
  ASSERT_EQ(start(), "");
  EXPECT_FALSE(votes_alone(files_, config()));
}

// Apache Kafka 4.4 writes a snapshot without voters, and no bootstrap.checkpoint.
TEST_F(NodeIdentity, AControllerThatApacheHasFormattedToJoinFoundsNone) {
  format();
  ASSERT_TRUE(files_.remove("/a/bootstrap.checkpoint").ok());
  cluster::raft::SnapshotControl control;
  control.kraft_version = 1;
  write(bootstrap_snapshot_path(config()),
        cluster::raft::build_snapshot(cluster::raft::kBootstrapSnapshot, control, {}, 0));
  ASSERT_EQ(start(), "");
  EXPECT_FALSE(votes_alone(files_, config()));
}

TEST_F(NodeIdentity, AFormattedNodeThatHasLostOnlyItsMetadataLogIsRefused) {
  format();
  ASSERT_TRUE(files_.make_directory("/a/orders-0").ok());
  ASSERT_TRUE(files_.make_directory("/b/orders-1").ok());
  EXPECT_THAT(start(), HasSubstr("Restore /a/__cluster_metadata-0"));
  properties_["controller.quorum.bootstrap.servers"] = "127.0.0.1:9093,127.0.0.1:9193";
  EXPECT_EQ(start(), "");
}

TEST_F(NodeIdentity, ABootstrapServerIsDoubtfulUnlessItIsLoopbackOrTheOwnHost) {
  const auto doubtful = [&](const std::string& listener, const std::string& server) {
    properties_["listeners"] = "PLAINTEXT://127.0.0.1:9092,CONTROLLER://" + listener;
    properties_["controller.quorum.bootstrap.servers"] = server;
    return doubtful_bootstrap_server(config()).value_or("");
  };
  EXPECT_EQ(doubtful(":9093", "seed:9093"), "seed:9093");
  EXPECT_EQ(doubtful("kafka.b:9093", "kafka.a:9093"), "kafka.a:9093");
  EXPECT_EQ(doubtful(":9093", "localhost:9093"), "");
  EXPECT_EQ(doubtful("kafka:9093", "kafka:9093"), "");
}

TEST_F(NodeIdentity, AControllerWhoseBootstrapServerIsAnotherFoundsNone) {
  properties_["controller.quorum.bootstrap.servers"] = "127.0.0.1:9193";
  EXPECT_THAT(start(), HasSubstr("one of several"));
  properties_["odradek.durability"] = "memory";
  ASSERT_EQ(start(), "");
  EXPECT_FALSE(votes_alone(files_, config()));
}

TEST_F(NodeIdentity, AControllerThatHasVotedAloneGoesOn) {
  format();
  write("/a/__cluster_metadata-0/quorum-state",
        wire::Bytes::copy(std::string_view(R"({"currentVoters":[{"voterId":1}]})")));
  properties_["controller.quorum.bootstrap.servers"] = "one:9093,two:9093";
  EXPECT_TRUE(votes_alone(files_, config()));
}

TEST_F(NodeIdentity, TheOnlyBootstrapServerIsAnotherNodeIfItsAddressSaysSo) {
  const auto is_other = [&](const std::string& listener, const std::string& server) {
    properties_["listeners"] = "PLAINTEXT://127.0.0.1:9092,CONTROLLER://" + listener;
    properties_["controller.quorum.bootstrap.servers"] = server;
    return names_other_controllers(config());
  };
  EXPECT_FALSE(is_other(":9093", "kafka:9093"));
  EXPECT_FALSE(is_other("0.0.0.0:9093", "localhost:9093"));
  EXPECT_FALSE(is_other("kafka-0:9093", "kafka-0.kafka.svc:9093"));
  EXPECT_FALSE(is_other("127.0.0.1:0", "127.0.0.1:9093"));
  EXPECT_FALSE(is_other("127.0.0.1:9094", "127.0.0.1:0"));
  EXPECT_TRUE(is_other(":9094", "localhost:9093"));
  EXPECT_TRUE(is_other("kafka-1:9093", "kafka-0:9093"));
  EXPECT_TRUE(is_other("10.0.0.2:9093", "10.0.0.1:9093"));
  EXPECT_TRUE(is_other("127.0.0.2:9093", "127.0.0.1:9093"));
  properties_["advertised.listeners"] = "PLAINTEXT://kafka-1:9092,CONTROLLER://kafka-1:9093";
  EXPECT_TRUE(is_other(":9093", "kafka-0:9093"));
}

}  // namespace
}  // namespace server
