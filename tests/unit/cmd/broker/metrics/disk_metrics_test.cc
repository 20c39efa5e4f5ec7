#include "cmd/broker/metrics/disk_metrics.h"

#include <array>

#include <gmock/gmock.h>

#include "storage/directory/log_directory.h"
#include "tests/unit/storage/faulty/faulty_file_system.h"
#include "wire/base/text.h"

namespace metrics {
namespace {

using testing::HasSubstr;
using testing::Not;

class DiskMetricsTest : public testing::Test {
 protected:
  using Job = storage::LogDirectory::Job;

  std::string page() const {
    std::vector<std::string> pieces;
    write_disks(std::array{&first_, &second_, &metadata_}, pieces);
    return wire::join(pieces, "");
  }

  wire::ManualClock clock_;
  wire::SeededRandom random_{1};
  storage::ManualDiskExecutor disk_;
  storage::FaultyFileSystem files_{clock_};
  storage::StorageServices services_{files_, clock_, random_, disk_};
  storage::LogDirectory first_{services_, "/a"};
  storage::LogDirectory second_{services_, "/b"};
  storage::LogDirectory metadata_{services_, "/a"};
};

TEST_F(DiskMetricsTest, ShowsWhichDiskHangsAndForHowLong) {
  for (const Job job : {Job::kRead, Job::kAwaited, Job::kAwaited}) {
    second_.jobs(job).run([] {}, [] {});
    clock_.advance(1'500);
  }
  EXPECT_THAT(page(), HasSubstr(R"({logdirectory="/a",state="working"} 1)"));
  EXPECT_THAT(page(), HasSubstr(R"({logdirectory="/b",state="hanging"} 1)"));
  EXPECT_THAT(page(), HasSubstr(R"({logdirectory="/b",operation="read"} 4.5)"));
  EXPECT_THAT(page(), HasSubstr(R"({logdirectory="/b",operation="write"} 3)"));
  disk_.run_all();
  EXPECT_THAT(page(), HasSubstr(R"({logdirectory="/b",state="slow"} 1)"));
  clock_.advance(10'000);
  EXPECT_THAT(page(), HasSubstr(R"({logdirectory="/b",state="working"} 1)"));
}

TEST_F(DiskMetricsTest, AnOfflineDirectoryReportsNoSpace) {
  files_.set_space({.total_bytes = 1000, .free_bytes = 99});
  second_.fail({wire::ErrorCode::kKafkaStorageError, "unplugged"});
  EXPECT_THAT(page(), HasSubstr(R"(logdirectoryoffline{logdirectory="/b"} 1)"));
  EXPECT_THAT(page(), HasSubstr(R"(size_bytes{logdirectory="/a"} 1000)"));
  EXPECT_THAT(page(), HasSubstr(R"(free_bytes{logdirectory="/a"} 99)"));
  EXPECT_THAT(page(), Not(HasSubstr(R"(free_bytes{logdirectory="/b"})")));
}

TEST_F(DiskMetricsTest, TheMetadataLogCountsForItsLogDirectory) {
  first_.sync_times().add(500);
  metadata_.sync_times().add(7'000);
  EXPECT_THAT(page(), HasSubstr(R"(timems_bucket{logdirectory="/a",le="5"} 1)"));
  EXPECT_THAT(page(), HasSubstr(R"(timems_count{logdirectory="/a"} 2)"));
  EXPECT_THAT(page(), HasSubstr(R"(timems_sum{logdirectory="/a"} 7.5)"));
}

}  // namespace
}  // namespace metrics
