#include "cmd/broker/server/node/format.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "storage/fs/memory_file_system.h"
#include "tests/unit/cluster/options/single_node_config.h"
#include "wire/base/clock.h"
#include "wire/base/random.h"

namespace server {
namespace {

using cluster::config::BrokerConfig;
using cluster::config::Properties;
using testing::HasSubstr;

BrokerConfig config_of(Properties more = {}) {
  more.insert({{"listeners", "PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:0"},
               {"controller.quorum.bootstrap.servers", "127.0.0.1:9093"},
               {"log.dirs", "/a,/b"}});
  return cluster::options::single_node_config(std::move(more));
}

class Format : public ::testing::Test {
 protected:
  wire::Result<Identity> read(const Properties& more = {}) {
    return read_or_format(files_, config_of(more), random_);
  }

  // An empty file.
  void touch(const std::string& path) {
    ASSERT_TRUE(storage::replace_file(files_, path, wire::Bytes()).ok());
  }

  wire::ManualClock clock_;
  storage::MemoryFileSystem files_{clock_};
  wire::SeededRandom random_{1};
};

TEST_F(Format, ANodeAloneFoundsItsCluster) {
  const auto identity = read();
  ASSERT_TRUE(identity.ok()) << identity.error().detail;
  EXPECT_EQ(identity->cluster_id.size(), 22u);
  EXPECT_EQ(read()->cluster_id, identity->cluster_id);
}

TEST_F(Format, UnderTheIdThatItIsGiven) {
  EXPECT_EQ(read({{"odradek.cluster.id", "4L6g3nShT-eMCtK--X86sw"}})->cluster_id,
            "4L6g3nShT-eMCtK--X86sw");
  // What is founded keeps its id.
  EXPECT_EQ(read({{"odradek.cluster.id", "another"}})->cluster_id, "4L6g3nShT-eMCtK--X86sw");
}

TEST_F(Format, OneOfSeveralIsNotFormattedByItself) {
  const auto identity = read({{"controller.quorum.bootstrap.servers", "a:9093,b:9093"},
                              {"odradek.cluster.id", "4L6g3nShT-eMCtK--X86sw"}});
  EXPECT_FALSE(identity.ok());
}

TEST_F(Format, OneOfSeveralInMemoryIsIfItKnowsTheCluster) {
  Properties properties{{"controller.quorum.bootstrap.servers", "a:9093,b:9093"},
                        {"odradek.durability", "memory"}};
  EXPECT_FALSE(read(properties).ok());
  properties["odradek.cluster.id"] = "4L6g3nShT-eMCtK--X86sw";
  EXPECT_EQ(read(properties)->cluster_id, "4L6g3nShT-eMCtK--X86sw");
}

TEST_F(Format, LogsThatNobodyNamesAreRefusedAndLeftAlone) {
  ASSERT_TRUE(storage::make_durable_directory(files_, "/b/letters-0").ok());
  const auto identity = read();
  ASSERT_FALSE(identity.ok());
  EXPECT_THAT(identity.error().detail, HasSubstr("/b has no meta.properties"));
  EXPECT_FALSE(files_.exists("/a"));
  EXPECT_EQ(files_.list("/b")->size(), 1u);
}

TEST_F(Format, LogsWithoutTheMetadataLogAreRefused) {
  ASSERT_TRUE(read().ok());
  ASSERT_TRUE(files_.make_directory("/b/letters-0").ok());
  EXPECT_THAT(read().error().detail, HasSubstr("Restore /a/__cluster_metadata-0"));
  // What `storage format` leaves there says nothing of topics.
  ASSERT_TRUE(files_.make_directory("/a/__cluster_metadata-0").ok());
  touch("/a/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint");
  EXPECT_FALSE(read().ok());
  touch("/a/__cluster_metadata-0/00000000000000000000.log");
  EXPECT_TRUE(read().ok());
  EXPECT_THAT(read({{"log.dirs", "/b,/a"}}).error().detail, HasSubstr("metadata.log.dir is /b"));
}

TEST_F(Format, WhatIsNoLogIsRefusedAndLeftAlone) {
  ASSERT_TRUE(storage::make_durable_directory(files_, "/a/letters").ok());
  EXPECT_THAT(read().error().detail, HasSubstr("/a/letters"));
  EXPECT_EQ(files_.list("/a")->size(), 1u);
}

TEST_F(Format, ANewVolumeWithLostAndFoundIsEmpty) {
  ASSERT_TRUE(storage::make_durable_directory(files_, "/a/lost+found/tweets-0").ok());
  const auto founded = read();
  ASSERT_TRUE(founded.ok()) << founded.error().detail;
  EXPECT_EQ(read()->cluster_id, founded->cluster_id);
}

// A volume of its own, or the folder above log.dirs.
TEST_F(Format, BesideTheMetadataLogAloneThereMayBeAnything) {
  const Properties own = {{"metadata.log.dir", "/m"}, {"log.dirs", "/m/logs"}};
  ASSERT_TRUE(storage::make_durable_directory(files_, "/m/lost+found").ok());
  ASSERT_TRUE(storage::make_durable_directory(files_, "/m/letters-0").ok());
  const auto founded = read(own);
  ASSERT_TRUE(founded.ok()) << founded.error().detail;
  EXPECT_EQ(read(own)->cluster_id, founded->cluster_id);
}

TEST_F(Format, OneOfSeveralMayBeBrokenButNotTheOneWithTheMetadata) {
  ASSERT_TRUE(read().ok());
  touch("/b/meta.properties");
  EXPECT_TRUE(read().ok());
  touch("/a/meta.properties");
  EXPECT_THAT(read().error().detail, HasSubstr("/a/meta.properties"));
}

TEST_F(Format, DirectoriesOfAnotherNodeAreRefused) {
  ASSERT_TRUE(read().ok());
  EXPECT_FALSE(read({{"node.id", "2"}}).ok());
}

}  // namespace
}  // namespace server
