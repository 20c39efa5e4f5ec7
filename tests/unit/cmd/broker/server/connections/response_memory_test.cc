#include "cmd/broker/server/connections/response_memory.h"

#include <string>
#include <vector>

#include <gtest/gtest.h>

namespace server {
namespace {

TEST(ResponseMemory, CountsBytesOnceHoweverManyResponsesShareThem) {
  ResponseMemory memory;
  const wire::Bytes buffer = wire::Bytes::copy(std::string(100'000, 'x'));
  const std::vector<wire::Bytes> small = {buffer.slice(0, 10'000)};
  const std::vector<wire::Bytes> large = {buffer.slice(0, 50'000)};
  memory.hold(small);
  EXPECT_EQ(memory.bytes(), 10'000u);
  memory.hold(large);
  memory.hold(large);
  EXPECT_EQ(memory.bytes(), 50'000u);
  memory.release(large);
  memory.release(small);
  EXPECT_EQ(memory.bytes(), 50'000u);
  memory.release(large);
  EXPECT_EQ(memory.bytes(), 0u);
}

TEST(ResponseMemory, AddsWhatIsNotShared) {
  ResponseMemory memory;
  const std::vector<wire::Bytes> response = {wire::Bytes::copy(std::string(100, 'h')),
                                             wire::Bytes::copy(std::string(8'000, 'b')),
                                             wire::Bytes::copy(std::string(9'000, 'b'))};
  memory.hold(response);
  EXPECT_EQ(memory.bytes(), 17'100u);
  memory.release(response);
  EXPECT_EQ(memory.bytes(), 0u);
}

TEST(ResponseMemory, PartsOfFilesHoldNone) {
  const std::vector<wire::Bytes> chunks = {
      wire::Bytes::of_file(std::make_shared<int>(), 0, 0, 100'000)};
  ResponseMemory memory;
  memory.hold(chunks);
  EXPECT_EQ(memory.bytes(), 0U);
  memory.release(chunks);
  EXPECT_EQ(memory.bytes(), 0U);
}

}  // namespace
}  // namespace server
