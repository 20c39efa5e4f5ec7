// A client on a loopback socket that turns the broker's loop while it waits for bytes.
#pragma once

#include <cerrno>
#include <optional>
#include <string>
#include <string_view>

#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cmd/broker/server/runtime/shard.h"
#include "tests/unit/cmd/broker/server/runtime/run_until.h"
#include "tests/unit/cmd/platform/os/loopback.h"
#include "tests/unit/cmd/platform/os/portable_calls.h"
#include "wire/base/bytes.h"
#include "wire/reader.h"

namespace server {

class SocketClient {
 public:
  SocketClient(Shard& shard, uint16_t port)
      : shard_(shard), socket_(::socket(AF_INET, SOCK_STREAM, 0)) {
    const int window = 4096;  // little is under way when a test does not read
    setsockopt(socket_, SOL_SOCKET, SO_RCVBUF, &window, sizeof(window));
    EXPECT_TRUE(os::connect_to_loopback(socket_, port));
  }
  ~SocketClient() { ::close(socket_); }

  void send(std::string_view bytes) {
    EXPECT_EQ(::send(socket_, bytes.data(), bytes.size(), MSG_NOSIGNAL),
              static_cast<ssize_t>(bytes.size()));
  }
  // Returns how much of it the socket took.
  size_t try_to_send(std::string_view bytes) {
    const ssize_t sent = os::send_without_waiting(socket_, bytes);
    return sent < 0 ? 0 : static_cast<size_t>(sent);
  }
  // The next answer without its size; nothing if the broker closed the connection or says nothing
  // for a while.
  std::optional<wire::Bytes> receive() {
    const auto prefix = read(4);
    if (!prefix) return std::nullopt;
    wire::Reader reader(wire::Bytes::copy(*prefix));
    int32_t size = 0;
    reader.read(size);
    const auto body = read(static_cast<size_t>(size));
    if (!body) return std::nullopt;
    return wire::Bytes::copy(*body);
  }
  // Whether bytes or the end of the connection have arrived at the socket.
  bool is_readable() const {
    pollfd wanted{socket_, POLLIN, 0};
    return ::poll(&wanted, 1, 0) > 0;
  }
  // Sends no more, and still reads.
  void shut_down() { ::shutdown(socket_, SHUT_WR); }
  // The connection will end with a reset, as after a crash.
  void reset_at_end() {
    const linger reset{.l_onoff = 1, .l_linger = 0};
    setsockopt(socket_, SOL_SOCKET, SO_LINGER, &reset, sizeof(reset));
  }
  bool closed_by_broker() { return !read(1).has_value() && end_seen_; }
  // All that comes until the broker closes the connection.
  std::string rejection_bytes() {
    std::string words;
    while (const auto next = read(1)) words += *next;
    EXPECT_TRUE(end_seen_);
    return words;
  }
  int32_t receive_correlation_id() {
    const auto answer = receive();
    if (!answer) return -1;
    wire::Reader reader(*answer);
    int32_t id = 0;
    reader.read(id);
    return id;
  }

 private:
  std::optional<std::string> read(size_t size) {
    while (buffer_.size() < size) {
      if (!run_until(shard_, [this] { return is_readable(); })) return std::nullopt;
      char piece[65536];
      const ssize_t got = ::recv(socket_, piece, sizeof(piece), MSG_DONTWAIT);
      if (got == 0 || (got < 0 && errno == ECONNRESET)) end_seen_ = true;
      if (got <= 0) return std::nullopt;
      buffer_.append(piece, static_cast<size_t>(got));
    }
    std::string result = buffer_.substr(0, size);
    buffer_.erase(0, size);
    return result;
  }

  Shard& shard_;
  const int socket_;
  std::string buffer_;
  bool end_seen_ = false;
};

}  // namespace server
