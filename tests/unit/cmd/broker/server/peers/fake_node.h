// A node of which a test decides every response: a thread with one socket that listens on a free port of loopback.
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <thread>
#include <vector>

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include "tests/unit/cmd/platform/os/portable_calls.h"
#include "wire/api/api_versions.h"
#include "wire/base/big_endian.h"
#include "wire/frame.h"

namespace server {

class FakeNode {
 public:
  // What the node sends back, frame prefix and all; nothing: it closes the connection.
  using Respond = std::function<std::optional<std::vector<wire::Bytes>>(const wire::RequestHeader&,
                                                                        wire::Reader&)>;

  // `port`: that of a node that was there before; 0: any.
  explicit FakeNode(Respond respond, const char* host = "127.0.0.1", uint16_t port = 0)
      : respond_(std::move(respond)) {
    socket_ = ::socket(AF_INET, SOCK_STREAM, 0);
    const int on = 1;
    ::setsockopt(socket_, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    EXPECT_EQ(::inet_pton(AF_INET, host, &address.sin_addr), 1);
    EXPECT_EQ(::bind(socket_, reinterpret_cast<const sockaddr*>(&address), sizeof(address)), 0);
    EXPECT_EQ(::listen(socket_, 16), 0);
    socklen_t size = sizeof(address);
    EXPECT_EQ(::getsockname(socket_, reinterpret_cast<sockaddr*>(&address), &size), 0);
    port_ = ntohs(address.sin_port);
    thread_ = std::thread([this] { accept_all(); });
  }
  ~FakeNode() { stop(); }

  uint16_t port() const { return port_; }
  int connections() const { return connections_; }
  // The requests to which `respond` has returned no bytes.
  int ignored_requests() const { return ignored_requests_; }
  // As the end of its process: the port is refused from here on.
  void stop() {
    if (!thread_.joinable()) return;
    stopped_.set();
    thread_.join();
  }

  template <typename Response>
  static std::vector<wire::Bytes> frame(const wire::RequestHeader& to, const Response& response) {
    wire::Writer writer =
        wire::begin_response_frame(Response::kApiKey, to.request_api_version, to.correlation_id);
    response.encode(writer, to.request_api_version);
    return wire::finish_frame(writer);
  }
  // Serves these versions of one API, beside ApiVersions itself.
  static std::vector<wire::Bytes> versions(const wire::RequestHeader& to, wire::ApiKey key,
                                           int16_t min, int16_t max) {
    wire::ApiVersionsResponse response;
    response.api_keys = {
        {.api_key = static_cast<int16_t>(key), .min_version = min, .max_version = max},
        {.api_key = static_cast<int16_t>(wire::ApiKey::kApiVersions),
         .min_version = 0,
         .max_version = 4}};
    return frame(to, response);
  }

 private:
  void accept_all() {
    std::vector<std::thread> clients;
    std::vector<int> sockets;
    while (true) {
      const int client = os::accept_until(stopped_, socket_);
      if (client < 0) break;
      ++connections_;
      sockets.push_back(client);
      clients.emplace_back([this, client] { serve(client); });
    }
    ::close(socket_);
    for (const int client : sockets) ::shutdown(client, SHUT_RDWR);
    for (std::thread& client : clients) client.join();
    for (const int client : sockets) ::close(client);
  }

  void serve(int client) {
    while (true) {
      uint8_t prefix[4];
      if (!receive(client, prefix, sizeof(prefix))) break;
      std::string frame(wire::load_big_endian<uint32_t>(prefix), '\0');
      if (!receive(client, reinterpret_cast<uint8_t*>(frame.data()), frame.size())) break;
      wire::Reader reader(wire::Bytes::adopt(std::move(frame)));
      wire::RequestHeader header;
      EXPECT_TRUE(wire::read_request_header(reader, header));
      const auto response = respond_(header, reader);
      if (!response) break;
      if (response->empty()) ++ignored_requests_;
      for (const wire::Bytes& chunk : *response) {
        if (::send(client, chunk.data(), chunk.size(), MSG_NOSIGNAL) < 0) break;
      }
    }
    ::shutdown(client, SHUT_RDWR);
  }

  static bool receive(int client, uint8_t* into, size_t size) {
    return ::recv(client, into, size, MSG_WAITALL) == static_cast<ssize_t>(size);
  }

  const Respond respond_;
  int socket_ = -1;
  uint16_t port_ = 0;
  std::atomic<int> connections_ = 0;
  std::atomic<int> ignored_requests_ = 0;
  os::Event stopped_;
  std::thread thread_;
};

}  // namespace server
