#include "cluster/membership/formatter.h"

#include <gtest/gtest.h>

#include "cluster/membership/initial_controllers.h"
#include "cluster/metadata/bootstrap_checkpoint.h"
#include "cluster/metadata/features.h"
#include "cluster/raft/snapshot_store.h"
#include "storage/fs/memory_file_system.h"
#include "tests/unit/storage/faulty/faulty_file_system.h"
#include "wire/base/clock.h"

namespace cluster {
namespace {

class FormatterTest : public testing::Test {
 protected:
  FormatterTest() {
    options_.node_id = 3;
    options_.cluster_id = "MkU3OEVBNTcwNTJENDM2Qg";
    options_.directories = {"/data/a", "/data/b"};
    options_.metadata_directory = "/data/a";
  }
  wire::Result<std::vector<std::string>> format() {
    return format_directories(files_, options_, random_, clock_.wall_ms());
  }
  std::vector<metadata::MetadataRecord> bootstrap(const std::string& directory) {
    return metadata::decode_bootstrap_checkpoint(
               storage::read_file(files_, directory + "/bootstrap.checkpoint").value())
        .value();
  }

  wire::ManualClock clock_;
  wire::SeededRandom random_{1};
  storage::MemoryFileSystem files_{clock_};
  FormatOptions options_;
};

TEST_F(FormatterTest, MakesDirectoriesThatSurviveAPowerCut) {
  storage::FaultyFileSystem disk(clock_);
  ASSERT_TRUE(format_directories(disk, options_, random_, clock_.wall_ms()).ok());
  disk.lose_unsynced();
  EXPECT_TRUE(storage::read_meta_properties(disk, "/data/a").value().has_value());
  EXPECT_TRUE(disk.exists("/data/a/bootstrap.checkpoint"));
}

TEST_F(FormatterTest, GivesEachDirectoryAnIdentityAndTheFirstRecords) {
  const auto lines = format();
  ASSERT_TRUE(lines.ok()) << lines.error().detail;
  EXPECT_EQ(lines->front(), "Formatting metadata directory /data/a with metadata.version 4.4-IV2.");
  const auto a = storage::read_meta_properties(files_, "/data/a").value();
  const auto b = storage::read_meta_properties(files_, "/data/b").value();
  ASSERT_TRUE(a.has_value() && b.has_value());
  EXPECT_EQ(a->cluster_id, options_.cluster_id);
  EXPECT_EQ(a->node_id, 3);
  EXPECT_NE(a->directory_id, b->directory_id);
  const auto records = bootstrap("/data/a");
  ASSERT_EQ(records.size(), 6u);
  EXPECT_EQ(std::get<wire::FeatureLevelRecord>(records[0].message).name, "metadata.version");
  EXPECT_EQ(std::get<wire::FeatureLevelRecord>(records[0].message).feature_level, 33);
}

TEST_F(FormatterTest, RefusesWhatIsFormattedUnlessToldToPassOverIt) {
  ASSERT_TRUE(format().ok());
  const auto again = format();
  ASSERT_FALSE(again.ok());
  EXPECT_EQ(again.error().detail,
            "Log directory /data/a is already formatted. Use --ignore-formatted to ignore this "
            "directory and format the others.");
  const auto before = storage::read_meta_properties(files_, "/data/a").value();
  options_.ignore_formatted = true;
  options_.directories.push_back("/data/c");
  ASSERT_TRUE(format().ok());
  EXPECT_EQ(storage::read_meta_properties(files_, "/data/a").value(), before);
  EXPECT_TRUE(storage::read_meta_properties(files_, "/data/c").value().has_value());
  options_.cluster_id = "other";
  EXPECT_FALSE(format().ok());
}

TEST_F(FormatterTest, AReleaseBringsItsOwnLevels) {
  options_.metadata_version = metadata::metadata_version_level("4.0");
  ASSERT_TRUE(format().ok());
  const auto records = bootstrap("/data/b");
  ASSERT_EQ(records.size(), 3u);
  EXPECT_EQ(std::get<wire::FeatureLevelRecord>(records[0].message).feature_level, 25);
  EXPECT_EQ(std::get<wire::FeatureLevelRecord>(records[1].message).name, "group.version");
  EXPECT_EQ(std::get<wire::FeatureLevelRecord>(records[2].message).name, "transaction.version");
  EXPECT_EQ(std::get<wire::FeatureLevelRecord>(records[2].message).feature_level, 2);
}

TEST_F(FormatterTest, RefusesFeaturesThatAreNotServed) {
  options_.features["other.version"] = 1;
  const auto refused = format();
  ASSERT_FALSE(refused.ok());
  EXPECT_EQ(refused.error().detail,
            "Unsupported feature: other.version. Supported features are: "
            "eligible.leader.replicas.version, group.version, kraft.version, share.version, "
            "streams.version, transaction.version");
  EXPECT_FALSE(files_.exists("/data/a/meta.properties"));
}

TEST_F(FormatterTest, AStandaloneNodeIsTheOnlyVoterOfItsFirstSnapshot) {
  options_.dynamic_quorum = true;
  options_.initial_controllers =
      raft::VoterSet({{.key = {3, {}}, .endpoints = {{"CONTROLLER", "localhost", 9093}}}});
  ASSERT_TRUE(format().ok());
  const auto file = storage::read_file(
      files_, "/data/a/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint");
  ASSERT_TRUE(file.ok());
  const auto content = raft::parse_snapshot(*file);
  ASSERT_TRUE(content.ok());
  EXPECT_EQ(content->control.kraft_version, 1);
  const auto id = storage::read_meta_properties(files_, "/data/a").value()->directory_id;
  EXPECT_TRUE(content->control.voters->is_only_voter({3, *id}));
}

TEST_F(FormatterTest, EachInitialControllerGetsTheDirectoryIdThatTheOthersKnow) {
  options_.dynamic_quorum = true;
  const auto voters = parse_initial_controllers(
      "3@c3:9093:JEXY6aqzQY-32P5TStzaFg,4@[::1]:9094:MvDxzVmcRsaTz33bUuRU6A", "CONTROLLER");
  ASSERT_TRUE(voters.ok()) << voters.error().detail;
  options_.initial_controllers = *voters;
  const auto lines = format();
  ASSERT_TRUE(lines.ok()) << lines.error().detail;
  EXPECT_EQ(lines->front(),
            "Formatting dynamic metadata voter directory /data/a with metadata.version 4.4-IV2.");
  const auto id = storage::read_meta_properties(files_, "/data/a").value()->directory_id;
  EXPECT_EQ(id->to_string(), "JEXY6aqzQY-32P5TStzaFg");
  const auto file = storage::read_file(
      files_, "/data/a/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint");
  const auto content = raft::parse_snapshot(*file);
  ASSERT_TRUE(content.ok());
  EXPECT_EQ(content->control.voters, *voters);
  EXPECT_EQ(content->control.voters->find(4)->endpoints.front().host, "::1");
}

TEST_F(FormatterTest, WhoIsNoInitialControllerKnowsThemAllTheSame) {
  options_.dynamic_quorum = true;
  options_.initial_controllers =
      *parse_initial_controllers("4@c4:9093:MvDxzVmcRsaTz33bUuRU6A", "CONTROLLER");
  EXPECT_EQ(format()->front(),
            "Formatting dynamic metadata directory /data/a with metadata.version 4.4-IV2.");
  EXPECT_TRUE(
      files_.exists("/data/a/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint"));
}

TEST(InitialControllers, WhatIsNoneIsRefusedByName) {
  for (const char* const text :
       {"", "3@c3:9093", "3:c3:9093:JEXY6aqzQY-32P5TStzaFg", "-3@c3:9093:JEXY6aqzQY-32P5TStzaFg",
        "3@c3:99999:JEXY6aqzQY-32P5TStzaFg", "3@:9093:JEXY6aqzQY-32P5TStzaFg", "3@c3:9093:short",
        "3@a:1:JEXY6aqzQY-32P5TStzaFg,3@b:1:MvDxzVmcRsaTz33bUuRU6A"}) {
    EXPECT_FALSE(parse_initial_controllers(text, "CONTROLLER").ok()) << text;
  }
}

TEST_F(FormatterTest, DeadLetterQueuesComeWithRelease44) {
  const auto share_version = [&](const char* release) {
    options_.metadata_version = metadata::metadata_version_level(release);
    return effective_feature_levels(options_).value()["share.version"];
  };
  EXPECT_EQ(share_version("4.1"), 0);
  EXPECT_EQ(share_version("4.3"), 1);
  EXPECT_EQ(share_version("4.4-IV0"), 2);
}

}  // namespace
}  // namespace cluster
