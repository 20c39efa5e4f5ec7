// Parts of files over TLS, to a client that reads slowly.
#include "cmd/broker/server/net/stream.h"

#include <array>
#include <cerrno>
#include <string>

#include <gtest/gtest.h>
#include <unistd.h>

#include "cmd/platform/os/text_file.h"
#include "tests/unit/cmd/platform/os/portable_calls.h"
#include "tests/unit/source_folder.h"

namespace server {
namespace {

class EncryptedFileTest : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(os::open_nonblocking_pair(ends_));
    for (int i = 0; content_.size() < 1'000'000; ++i) content_ += std::to_string(i);
    ASSERT_EQ(::write(file_, content_.data(), content_.size()), std::ssize(content_));

    const std::string stores = source_folder() + "/tests/unit/cmd/platform/tls/stores/";
    tls::TlsSettings settings;
    settings.trust_store = {.location = stores + "ca.pem", .type = {}, .password = {}, .pem = {}};
    client_ =
        std::make_unique<tls::TlsStream>(*tls::TlsContext::for_client(settings, os::read_bytes),
                                         ends_[1], tls::TlsStream::Side::kClient, "localhost");
    settings.key_store = {
        .location = stores + "broker.jks", .type = "JKS", .password = "secret1", .pem = {}};
    settings.key_password = "secret2";
    server_ = std::make_unique<Stream>(
        ends_[0],
        std::make_unique<tls::TlsStream>(*tls::TlsContext::for_server(settings, os::read_bytes),
                                         ends_[0], tls::TlsStream::Side::kServer));
    for (int step = 0; step < 4; ++step) {
      client_->shake_hands();
      server_->tls()->shake_hands();
    }
    ASSERT_TRUE(server_->tls()->is_established());
  }
  void TearDown() override {
    for (const int descriptor : {ends_[0], ends_[1], file_}) ::close(descriptor);
  }

  ssize_t send(int64_t position, size_t size, size_t sent) {
    const wire::Bytes part = wire::Bytes::of_file(std::make_shared<int>(), file_, position, size);
    Outgoing outgoing(sent);
    outgoing.add(part);
    return server_->send(outgoing);
  }

  std::array<int, 2> ends_ = {-1, -1};
  const int file_ = os::open_nameless_file();
  std::string content_;
  std::unique_ptr<tls::TlsStream> client_;
  std::unique_ptr<Stream> server_;
};

TEST_F(EncryptedFileTest, ArrivesWholeThroughAFullSocket) {
  constexpr size_t kSize = 900'001;
  std::string received;
  size_t sent = 0;
  for (int step = 0; step < 1'000 && received.size() < kSize; ++step) {
    const ssize_t taken = sent < kSize ? send(7, kSize, sent) : 0;
    ASSERT_TRUE(taken >= 0 || errno == EAGAIN);
    if (taken > 0) sent += static_cast<size_t>(taken);
    std::array<char, 10'000> buffer;
    const iovec piece{buffer.data(), buffer.size()};
    const ssize_t size = client_->receive({&piece, 1});
    if (size > 0) received.append(buffer.data(), static_cast<size_t>(size));
  }
  EXPECT_EQ(sent, kSize);
  EXPECT_TRUE(received == content_.substr(7, kSize));
}

TEST_F(EncryptedFileTest, FailsIfTheFileHasBecomeShorter) {
  ASSERT_EQ(::ftruncate(file_, 100), 0);
  EXPECT_EQ(send(0, 200, 0), -1);
  EXPECT_EQ(errno, ENODATA);
}

}  // namespace
}  // namespace server
