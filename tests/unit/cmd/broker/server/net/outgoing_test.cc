#include "cmd/broker/server/net/outgoing.h"

#include <cerrno>
#include <memory>
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include "tests/unit/cmd/platform/os/portable_calls.h"

namespace server {
namespace {

// Answers that are sent by one end of a pair of sockets, and read at the other.
class OutgoingTest : public testing::Test {
 protected:
  OutgoingTest() {
    EXPECT_TRUE(os::open_nonblocking_pair(ends_));
    file_ = os::open_nameless_file();
    EXPECT_GE(file_, 0);
    EXPECT_EQ(::write(file_, "0123456789", 10), 10);
  }
  ~OutgoingTest() override {
    for (const int fd : {ends_[0], ends_[1], file_}) ::close(fd);
  }

  wire::Bytes of_file(int64_t position, size_t size) const {
    return wire::Bytes::of_file(std::make_shared<int>(), file_, position, size);
  }
  static wire::Bytes text(std::string_view text) { return wire::Bytes::copy(text); }

  // Sends all of `chunks` but the first `sent` bytes; returns how many calls that took.
  int send_all(const std::vector<wire::Bytes>& chunks, size_t sent) {
    size_t total = 0;
    for (const auto& chunk : chunks) total += chunk.size();
    int calls = 0;
    while (sent < total) {
      Outgoing outgoing(sent);
      for (const auto& chunk : chunks) {
        if (!outgoing.add(chunk)) break;
      }
      const ssize_t written = outgoing.send(ends_[0]);
      EXPECT_EQ(written, static_cast<ssize_t>(outgoing.size()));
      if (written <= 0) break;
      sent += static_cast<size_t>(written);
      ++calls;
    }
    return calls;
  }
  std::string received() const {
    std::string text(1000, '\0');
    const ssize_t size = ::recv(ends_[1], text.data(), text.size(), 0);
    text.resize(size < 0 ? 0 : static_cast<size_t>(size));
    return text;
  }

  int ends_[2] = {-1, -1};
  int file_ = -1;
};

TEST_F(OutgoingTest, SendsPiecesOfMemoryInOneCall) {
  EXPECT_EQ(send_all({text("ab"), text(""), text("cd")}, 0), 1);
  EXPECT_EQ(received(), "abcd");
}

TEST_F(OutgoingTest, SendsPartsOfFilesBetweenThem) {
  EXPECT_EQ(send_all({text("head"), of_file(2, 3), of_file(7, 2), text("tail")}, 0), 4);
  EXPECT_EQ(received(), "head23478tail");
}

TEST_F(OutgoingTest, GoesOnWhereverItStopped) {
  const std::vector<wire::Bytes> chunks = {text("ab"), of_file(0, 3), text("cd")};
  const std::string whole = "ab012cd";
  for (size_t sent = 0; sent < whole.size(); ++sent) {
    send_all(chunks, sent);
    EXPECT_EQ(received(), whole.substr(sent)) << sent;
  }
}

TEST_F(OutgoingTest, FailsWhereTheFileIsShorterThanTheAnswer) {
  const wire::Bytes chunk = of_file(10, 5);
  Outgoing outgoing(0);
  EXPECT_TRUE(outgoing.add(chunk));
  EXPECT_TRUE(outgoing.is_file());
  EXPECT_EQ(outgoing.send(ends_[0]), -1);
  EXPECT_EQ(errno, ENODATA);
}

TEST_F(OutgoingTest, TakesNoMoreThanOneCallCanSend) {
  const wire::Bytes chunk = text("x");
  Outgoing outgoing(0);
  size_t taken = 0;
  while (outgoing.add(chunk)) ++taken;
  EXPECT_GT(taken, 100U);
  EXPECT_EQ(outgoing.send(ends_[0]), static_cast<ssize_t>(taken));
}

}  // namespace
}  // namespace server
