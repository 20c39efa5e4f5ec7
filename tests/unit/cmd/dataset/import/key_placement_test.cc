#include "cmd/dataset/import/key_placement.h"

#include <string>

#include <gmock/gmock.h>

namespace dataset {
namespace {

constexpr int32_t kSourcePartitions = 6;

// Surveys keys that `hash` has placed, and reads the result back from its text.
KeyPlacement::Options placement_after_export(Partitioner hash, size_t keys) {
  PartitioningSurvey survey(kSourcePartitions);
  for (size_t number = 0; number < keys; ++number) {
    const std::string key = std::to_string(number);
    survey.add(key, partition_by(hash, key, kSourcePartitions));
  }
  return {.source = parse_partitioning(partitioning_text(survey.result().value())).value(),
          .stated_partitions = kSourcePartitions,
          .partitions = kSourcePartitions};
}

// Returns the partition, or the error.
std::string placed(const KeyPlacement::Options& options, const std::string& key,
                   wire::PartitionIndex partition) {
  FileRecord next;
  next.record.key = key;
  next.record.partition = partition;
  const auto is_moved = KeyPlacement(options).place(next);
  return is_moved ? std::to_string(next.record.partition) : is_moved.error().detail;
}

TEST(KeyPlacement, FollowsThePartitionerOfTheSource) {
  for (const Partitioner hash : {Partitioner::kMurmur2, Partitioner::kCrc32, Partitioner::kFnv1a}) {
    const std::string own = std::to_string(partition_by(hash, "new", kSourcePartitions));
    for (wire::PartitionIndex line = -1; line < kSourcePartitions; ++line)
      EXPECT_EQ(placed(placement_after_export(hash, 50), "new", line), own)
          << client::partitioner_name(hash);
  }
}

TEST(KeyPlacement, OffersToKeepOnlyPartitionsThatTheTopicHas) {
  KeyPlacement::Options options = placement_after_export(Partitioner::kCrc32, 50);
  options.partitions = kSourcePartitions + 1;
  EXPECT_THAT(placed(options, "a", 1), testing::HasSubstr("--keep-partitions"));
  options.partitions = kSourcePartitions - 1;
  EXPECT_THAT(placed(options, "a", 1), testing::EndsWith("anew, or give the topic 6 partitions"));
}

TEST(KeyPlacement, KeepsChosenPartitionsButRefusesAnEditAmongThem) {
  PartitioningSurvey survey(kSourcePartitions);
  survey.add("a", 1);
  survey.add("a", 2);
  KeyPlacement::Options options{.source = survey.result(), .partitions = kSourcePartitions};
  EXPECT_EQ(placed(options, "a", 1) + placed(options, "a", 2) + placed(options, "", 3), "123");
  EXPECT_THAT(placed(options, "b", 1), testing::HasSubstr("--keep-partitions"));
  options.misplaced = MisplacedKeys::kKeep;
  EXPECT_EQ(placed(options, "b", 1), "1");
}

TEST(KeyPlacement, KeepsThePartitionsOfAFileThatNoExportDescribes) {
  const KeyPlacement::Options options{.stated_partitions = 2, .partitions = 2};
  EXPECT_EQ(placed(options, "a", 0) + placed(options, "a", 1), "01");
}

TEST(KeyPlacement, NeedsConsentForAnotherNumberOfPartitions) {
  KeyPlacement::Options options = placement_after_export(Partitioner::kCrc32, 50);
  options.partitions = 11;
  EXPECT_THAT(placed(options, "7", 0), testing::HasSubstr("--repartition"));
  options.misplaced = MisplacedKeys::kRepartition;
  EXPECT_EQ(placed(options, "7", 0), std::to_string(partition_by(Partitioner::kCrc32, "7", 11)));
  options.has_groups = true;
  EXPECT_THAT(placed(options, "7", 0), testing::HasSubstr("--no-groups"));
}

TEST(KeyPlacement, KeepsAllLinesIfTheChosenKeysWereTooMany) {
  PartitioningSurvey survey(2);
  for (size_t number = 0; number <= PartitioningSurvey::kChecksumsMax; ++number)
    survey.add(std::to_string(number), 0);
  EXPECT_EQ(placed({.source = survey.result(), .partitions = 2}, "new", 1), "1");
}

TEST(KeyPlacement, PrefersThePartitionerOfTheTarget) {
  KeyPlacement::Options options = placement_after_export(Partitioner::kMurmur2, 50);
  options.partitioner = Partitioner::kCrc32;
  for (const char* key : {"a", "b", "c", "d"})
    EXPECT_EQ(placed(options, key, -1),
              std::to_string(partition_by(Partitioner::kCrc32, key, kSourcePartitions)));
}

}  // namespace
}  // namespace dataset
