#include "cmd/cli/records/segment_dump.h"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>
#include <unistd.h>

#include "wire/records/control_record.h"
#include "wire/records/record_batch_builder.h"

namespace cli {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

struct SegmentDump {
  std::string text;
  std::vector<std::string> problems;
  int corrupt_batches = 0;
  size_t longest_print = 0;
};

class SegmentDumpTest : public testing::Test {
 protected:
  SegmentDumpTest() { EXPECT_NE(::mkdtemp(folder_), nullptr); }
  ~SegmentDumpTest() override {
    for (const std::string& path : written_) ::unlink(path.c_str());
    ::rmdir(folder_);
  }

  SegmentDump dump(const std::string& name, const std::string& bytes,
                   const SegmentDumpOptions& options = {}) {
    const std::string path = std::string(folder_) + "/" + name;
    std::ofstream(path) << bytes;
    // Nobody waits for a broker that has not written for long.
    std::filesystem::last_write_time(
        path, std::filesystem::last_write_time(path) - std::chrono::hours(1));
    written_.push_back(path);
    SegmentDump dumped;
    const auto print = [&](const std::string& lines) {
      dumped.text += lines;
      dumped.longest_print = std::max(dumped.longest_print, lines.size());
    };
    const auto report = [&](const std::string& problem) { dumped.problems.push_back(problem); };
    dumped.corrupt_batches =
        dump_segment_file(path, options, {print, report}).value().corrupt_batches;
    return dumped;
  }

  // The form that mkdtemp fills in.
  char folder_[32] = "/tmp/segment-dump-XXXXXX";
  std::vector<std::string> written_;
};

std::string batch(wire::Offset offset, const std::string& value) {
  wire::BatchOptions options;
  options.base_offset = offset;
  wire::RecordBatchBuilder builder(options);
  builder.append(1234, "k", value);
  return std::string(builder.build().view());
}

TEST_F(SegmentDumpTest, PrintsBatchesAndRecordsAsKafkaDoes) {
  const auto dumped =
      dump("00000000000000000005.log", batch(5, "hello"), {.records = true, .payloads = true});
  EXPECT_THAT(dumped.text,
              HasSubstr("Log starting offset: 5\nbaseOffset: 5 lastOffset: 5 count: 1"));
  EXPECT_THAT(dumped.text, HasSubstr("isvalid: true\n| offset: 5 CreateTime: 1234 keySize: 1 "
                                     "valueSize: 5 sequence: -1 headerKeys: [] key: k payload: "
                                     "hello\n"));
  EXPECT_THAT(dumped.problems, IsEmpty());
}

TEST_F(SegmentDumpTest, CountsTheBatchesWithAWrongChecksum) {
  std::string changed = batch(1, "hello");
  changed[changed.find("hello")] = 'j';
  EXPECT_EQ(dump("00000000000000000000.log", batch(0, "hello") + changed).corrupt_batches, 1);
}

TEST_F(SegmentDumpTest, SaysWhatATransactionsMarkerIs) {
  const wire::EndTransactionMarker marker{
      .producer_id = 7, .producer_epoch = 1, .committed = true, .coordinator_epoch = 3};
  const auto dumped =
      dump("00000000000000000000.log",
           std::string(wire::build_end_transaction_batch(marker, 1234).view()), {.records = true});
  EXPECT_THAT(dumped.text, HasSubstr("isControl: true"));
  EXPECT_THAT(dumped.text, HasSubstr(" endTxnMarker: COMMIT coordinatorEpoch: 3\n"));
}

TEST_F(SegmentDumpTest, SaysNothingOfTheZerosThatFillUpTheLastPage) {
  std::string segment = batch(0, "a");
  const auto plain = dump("00000000000000000000.log", segment);
  segment.resize(4'096);
  const auto padded = dump("00000000000000000000.log", segment);
  EXPECT_EQ(padded.text, plain.text);
  EXPECT_TRUE(padded.problems.empty());
}

TEST_F(SegmentDumpTest, ReportsZerosBeforeALaterBatch) {
  std::string segment = batch(0, "a");
  segment.resize(4'096);
  EXPECT_THAT(dump("00000000000000000000.log", segment + batch(1, "b")).problems,
              ElementsAre(HasSubstr("Record size 0")));
}

TEST_F(SegmentDumpTest, ReportsGapsAndWhatIsLeftAtTheEnd) {
  const std::string two = batch(0, "a") + batch(3, "b");
  const auto gap = dump("00000000000000000000.log", two, {.records = true});
  EXPECT_THAT(gap.problems, ElementsAre(HasSubstr("0 is followed by 3")));
  const auto torn = dump("00000000000000000000.log", batch(0, "a") + std::string("\0\0\0", 3));
  EXPECT_THAT(torn.text, HasSubstr("Found 3 invalid bytes at the end of 00000000000000000000.log"));
}

TEST_F(SegmentDumpTest, StopsAtTheZerosOfAPreallocatedIndex) {
  const std::string entry("\0\0\0\2\0\0\0\x50", 8);
  const auto dumped = dump("00000000000000000010.index", entry + std::string(16, '\0'));
  EXPECT_THAT(dumped.text, HasSubstr("offset: 12 position: 80\n"));
  EXPECT_EQ(std::count(dumped.text.begin(), dumped.text.end(), '\n'), 2);
}

TEST_F(SegmentDumpTest, RefusesFilesThatAreNone) {
  EXPECT_FALSE(dump_segment_file(std::string(folder_) + "/none.log", {}, {}).ok());
  EXPECT_THAT(dump("notes.txt", "x").problems, ElementsAre(HasSubstr("unknown file")));
}

TEST_F(SegmentDumpTest, PrintsALargeSegmentBatchByBatch) {
  std::string segment;
  for (int offset = 0; offset < 9; ++offset)
    segment += batch(offset, std::string(offset == 4 ? 3'000'000 : 400'000, 'v'));
  const size_t last_position = segment.size();
  segment += batch(9, "last");
  const auto dumped = dump("00000000000000000000.log", segment, {.records = true});
  EXPECT_THAT(dumped.text, HasSubstr("position: " + std::to_string(last_position) + " "));
  EXPECT_EQ(std::ranges::count(dumped.text, '|'), 10);
  EXPECT_LT(dumped.longest_print, 500U);
  EXPECT_THAT(dumped.problems, IsEmpty());

  const auto torn = dump("00000000000000000000.log", segment.substr(0, 4'000'000));
  EXPECT_THAT(torn.text, HasSubstr("baseOffset: 3 "));
  EXPECT_THAT(torn.text, HasSubstr(" invalid bytes at the end of "));
}

TEST_F(SegmentDumpTest, ComparesATimeIndexWithItsLog) {
  dump("00000000000000000000.log", batch(0, "a") + batch(1, "b") + batch(2, "c"));
  const auto entry = [](char timestamp, char offset) {
    return std::string("\0\0\0\0\0\0\x04", 7) + timestamp + std::string(3, '\0') + offset;
  };
  const std::string index = entry('\xD2', 1) + entry('\xD3', 2) + entry('\xD2', 3);
  EXPECT_THAT(dump("00000000000000000000.timeindex", index).problems,
              ElementsAre(HasSubstr("timestamp mismatch"), HasSubstr("1235, log timestamp: 1234"),
                          HasSubstr("1234, log timestamp: -1")));
}

}  // namespace
}  // namespace cli
