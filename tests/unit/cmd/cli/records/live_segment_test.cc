#include "cmd/cli/records/live_segment.h"

#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "storage/fs/memory_file_system.h"
#include "wire/base/clock.h"
#include "wire/records/record_batch_builder.h"

namespace cli {
namespace {

class LiveSegmentTest : public testing::Test {
 protected:
  LiveSegmentTest() { EXPECT_TRUE(files_.make_directory("/data").ok()); }

  static std::string batch_of_size(wire::Offset offset, size_t value_size) {
    wire::BatchOptions options;
    options.base_offset = offset;
    wire::RecordBatchBuilder builder(options);
    builder.append(1234, "k", std::string(value_size, 'v'));
    return std::string(builder.build().view());
  }
  static std::string padded(std::string bytes) {
    bytes.resize((bytes.size() + 4'095) / 4'096 * 4'096);
    return bytes;
  }
  // The file has the first content, and the next one after each wait.
  std::string read(const std::vector<std::string>& contents) {
    const auto file = *storage::create_empty_file(files_, "/data/0.log");
    size_t written = 0;
    const auto write_next = [&] {
      return written < contents.size() &&
             file->write(0, wire::Bytes::copy(contents[written++])).ok();
    };
    EXPECT_TRUE(write_next());
    const auto size = static_cast<size_t>(find_live_end(*file, write_next).value());
    return std::string(storage::read_part(*file, 0, size).value().view());
  }

  wire::ManualClock clock_;
  storage::MemoryFileSystem files_{clock_};
  const std::string first_ = batch_of_size(0, 5'000);
  const std::string small_ = batch_of_size(1, 100);
  const std::string large_ = batch_of_size(1, 60'000);
};

TEST_F(LiveSegmentTest, EndsBeforeThePaddingWithoutAWait) {
  EXPECT_EQ(read({padded(first_), padded(first_ + large_)}), first_);
  EXPECT_EQ(read({""}), "");
}

TEST_F(LiveSegmentTest, WaitsForABatchThatHasOverwrittenAPartOfThePadding) {
  const std::string whole = padded(first_ + small_);
  for (const size_t cut : {size_t{8}, size_t{17}, size_t{61}, small_.size() - 20}) {
    const std::string only_head = padded(first_ + small_.substr(0, cut));
    EXPECT_EQ(read({only_head, only_head, whole}), first_ + small_) << cut;
  }
  const std::string only_rest = std::string(whole).replace(first_.size(), 61, 61, '\0');
  EXPECT_EQ(read({only_rest, whole}), first_ + small_);
}

TEST_F(LiveSegmentTest, WaitsForTheRestOfTheLastBatchButForNoLaterOne) {
  const std::string all = first_ + large_ + batch_of_size(2, 60'000);
  EXPECT_EQ(read({all.substr(0, 8'192), all.substr(0, 16'384), all.substr(0, 81'920)}),
            first_ + large_);
}

TEST_F(LiveSegmentTest, ReturnsDamageAlthoughTheFileGrows) {
  const std::string later = batch_of_size(2, 9'000);
  const std::string zeros = std::string(large_).replace(0, 3'000, 3'000, '\0');
  const std::string too_long = std::string(large_).replace(8, 1, "\x7F");
  for (const std::string& damaged : {zeros, too_long}) {
    const std::string grown = padded(first_ + damaged + later);
    EXPECT_EQ(read({padded(first_ + damaged), grown}), grown);
  }
  const std::string wrong_crc = first_ + std::string(small_).replace(100, 1, "?");
  EXPECT_EQ(read({padded(wrong_crc), padded(wrong_crc + later)}), wrong_crc + later);
}

}  // namespace
}  // namespace cli
