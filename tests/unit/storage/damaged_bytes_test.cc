// What a start keeps of a damaged segment.
#include <memory>
#include <string>

#include <gtest/gtest.h>

#include "storage/segment/damage.h"
#include "tests/unit/storage/faulty/faulty_file_system.h"

namespace storage {
namespace {

class DamagedBytesTest : public ::testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(replace_file(files_, "/0.log", wire::Bytes::adopt(std::string(1'000, 'x'))).ok());
  }
  void keep() {
    keep_damaged_bytes(files_, **files_.open("/0.log", OpenMode::kRead), 400, "/0.damaged");
  }

  wire::ManualClock clock_;
  FaultyFileSystem files_{clock_};
};

TEST_F(DamagedBytesTest, TakeAtMostHalfOfTheFreeSpace) {
  files_.set_space({.total_bytes = 9'000, .free_bytes = 1'199});
  keep();
  EXPECT_FALSE(files_.exists("/0.damaged"));
  files_.set_space({.total_bytes = 9'000, .free_bytes = 1'200});
  keep();
  EXPECT_EQ(files_.info("/0.damaged").value().size, 600);
}

TEST_F(DamagedBytesTest, AnEarlierCopyStays) {
  ASSERT_TRUE(replace_file(files_, "/0.damaged", wire::Bytes::copy("earlier")).ok());
  keep();
  keep();
  EXPECT_EQ(read_file(files_, "/0.damaged")->view(), "earlier");
  EXPECT_TRUE(files_.exists("/0.1.damaged"));
  EXPECT_TRUE(files_.exists("/0.2.damaged"));
}

TEST_F(DamagedBytesTest, AFailedCopyIsRemoved) {
  files_.intercept([](std::string_view operation, const std::string& /*path*/) {
    return operation == "write" ? wire::Error{wire::ErrorCode::kKafkaStorageError, "full"}
                                : wire::Status();
  });
  keep();
  EXPECT_FALSE(files_.exists("/0.damaged"));
}

}  // namespace
}  // namespace storage
