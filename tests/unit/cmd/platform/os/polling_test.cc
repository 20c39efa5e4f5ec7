#include "cmd/platform/os/polling.h"

#include <string>

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cmd/platform/os/descriptor.h"

namespace os {
namespace {

TEST(PollStream, TellsADeviceFromAClosedDescriptor) {
  Descriptor device(::open("/dev/null", O_WRONLY | O_CLOEXEC));
  pollfd stream{.fd = device.get(), .events = POLLOUT, .revents = 0};
  EXPECT_EQ(poll_stream(stream, 0), 1);
  EXPECT_EQ(stream.revents, POLLOUT);
  device.close();
  EXPECT_EQ(poll_stream(stream, 0), 1);
  EXPECT_EQ(stream.revents, POLLNVAL);
}

TEST(PollStream, ReportsTheBytesAndTheEndOfANamedPipe) {
  const std::string path = testing::TempDir() + "poll_stream_" + std::to_string(::getpid());
  ASSERT_EQ(::mkfifo(path.c_str(), S_IRUSR | S_IWUSR), 0);
  const Descriptor reader(::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  Descriptor writer(::open(path.c_str(), O_WRONLY | O_NONBLOCK | O_CLOEXEC));
  ::unlink(path.c_str());
  pollfd stream{.fd = reader.get(), .events = POLLIN, .revents = 0};
  char byte = 0;
  ASSERT_EQ(::write(writer.get(), &byte, 1), 1);
  EXPECT_EQ(poll_stream(stream, 10'000), 1);
  EXPECT_EQ(::read(reader.get(), &byte, 1), 1);
  EXPECT_EQ(poll_stream(stream, 1), 0);
  writer.close();
  EXPECT_EQ(poll_stream(stream, 10'000), 1);
  EXPECT_EQ(::read(reader.get(), &byte, 1), 0);
}

}  // namespace
}  // namespace os
