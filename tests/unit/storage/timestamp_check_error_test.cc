// A check of timestamps that the disk has failed.
#include <memory>
#include <string>

#include "tests/unit/storage/faulty/faulty_file_system.h"
#include "tests/unit/storage/log_fixture.h"

namespace storage::testing {
namespace {

using TimestampCheckErrorTest = LogFixture;

TEST_F(TimestampCheckErrorTest, IsMadeAgain) {
  FaultyFileSystem files(clock_);
  StorageServices services{files, clock_, random_, disk_};
  ASSERT_TRUE(files.make_directory("/data").ok());
  LogDirectory directory(services, "/data", wire::Uuid{1, 1});
  const auto log = *Log::open(directory, {.name = {"tweets", 0},
                                          .path = "/data/tweets-0",
                                          .options = std::make_shared<LogOptions>(),
                                          .topic_id = {1, 1}});
  append(*log, {.timestamp = clock_.wall_ms()});
  Segment& segment = log->segments()[0];
  segment.doubt_timestamps(clock_.wall_ms());
  files.intercept([](std::string_view operation, const std::string&) -> wire::Status {
    if (operation != "read") return {};
    return wire::Error{wire::ErrorCode::kKafkaStorageError, "Input/output error"};
  });
  EXPECT_FALSE(segment.check_timestamps().ok());
  files.intercept(nullptr);
  EXPECT_TRUE(segment.check_timestamps().ok());
}

}  // namespace
}  // namespace storage::testing
