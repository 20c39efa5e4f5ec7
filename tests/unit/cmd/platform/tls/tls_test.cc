// Connections with the key stores of stores/make.sh.
#include <thread>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cmd/platform/os/text_file.h"
#include "cmd/platform/tls/tls_stream.h"
#include "tests/unit/source_folder.h"

namespace tls {
namespace {

using ::testing::HasSubstr;

std::string path_of(const std::string& name) {
  return source_folder() + "/tests/unit/cmd/platform/tls/stores/" + name;
}

class TlsTest : public testing::Test {
 protected:
  TlsTest() {
    EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM, 0, sockets_), 0);
    server_.key_store = {
        .location = path_of("broker.jks"), .type = "JKS", .password = "secret1", .pem = {}};
    server_.key_password = "secret2";
    server_.trust_store = {.location = path_of("ca.pem"), .type = {}, .password = {}, .pem = {}};
    client_.trust_store = {
        .location = path_of("trust.jks"), .type = {}, .password = "secret1", .pem = {}};
  }
  ~TlsTest() override {
    for (const int socket : sockets_) ::close(socket);
  }

  struct Outcome {
    std::string client_failure;  // empty: it read what the server sent
    std::string server_failure;
    std::string client_name;  // in its certificate
  };
  // A greeting from the client, and it back from the server.
  Outcome meet(const std::string& dialled = "localhost") {
    const auto server = TlsContext::for_server(server_, os::read_bytes);
    const auto client = TlsContext::for_client(client_, os::read_bytes);
    EXPECT_TRUE(server.ok()) << server.error().detail;
    EXPECT_TRUE(client.ok()) << client.error().detail;
    Outcome outcome;
    std::thread other([&] {
      TlsStream stream(*server, sockets_[0], TlsStream::Side::kServer);
      char bytes[16];
      const iovec piece{bytes, 5};
      const ssize_t size = stream.receive({&piece, 1});
      outcome.server_failure = size < 0 ? stream.failure() : "";
      outcome.client_name = stream.peer_name();
      if (size > 0) stream.send({&piece, 1});
      ::shutdown(sockets_[0], SHUT_RDWR);
    });
    TlsStream stream(*client, sockets_[1], TlsStream::Side::kClient, dialled);
    char bytes[] = "hello";
    const iovec piece{bytes, 5};
    const bool is_through =
        stream.shake_hands() && stream.send({&piece, 1}) == 5 && stream.receive({&piece, 1}) == 5;
    if (!is_through) outcome.client_failure = "it was closed: " + stream.failure();
    ::shutdown(sockets_[1], SHUT_RDWR);
    other.join();
    return outcome;
  }

  int sockets_[2] = {-1, -1};
  TlsSettings server_;
  TlsSettings client_;
};

TEST_F(TlsTest, BytesComeThrough) {
  const Outcome outcome = meet();
  EXPECT_EQ(outcome.client_failure, "");
  EXPECT_EQ(outcome.client_name, "");
}

TEST_F(TlsTest, AClientsCertificateTellsItsName) {
  server_.client_auth = ClientAuth::kRequired;
  client_.key_store = {.location = path_of("client.pem"), .type = {}, .password = {}, .pem = {}};
  const Outcome outcome = meet();
  EXPECT_EQ(outcome.client_failure, "");
  EXPECT_EQ(outcome.client_name, "CN=anna,OU=ops,O=Example,C=DE");
}

TEST_F(TlsTest, WhoShowsNoneIsRefusedWhereOneIsRequired) {
  server_.client_auth = ClientAuth::kRequired;
  const Outcome outcome = meet();
  EXPECT_NE(outcome.client_failure, "");
  EXPECT_THAT(outcome.server_failure, HasSubstr("certificate"));
}

TEST_F(TlsTest, AnotherNameIsRefused) {
  EXPECT_THAT(meet("kafka.example.com").client_failure, HasSubstr("for another name"));
}

TEST_F(TlsTest, AnotherAddressIsRefused) {
  EXPECT_THAT(meet("127.0.0.2").client_failure, HasSubstr("for another name"));
}

TEST_F(TlsTest, ItsOwnAddressIsTaken) {
  EXPECT_EQ(meet("127.0.0.1").client_failure, "");
}

TEST_F(TlsTest, ANameMayEndWithADot) {
  EXPECT_EQ(meet("localhost.").client_failure, "");
}

TEST_F(TlsTest, TheNameIsNotCheckedIfNobodyAsksForIt) {
  client_.checks_host = false;
  EXPECT_EQ(meet("kafka.example.com").client_failure, "");
}

TEST_F(TlsTest, AnUnknownAuthorityIsRefused) {
  client_.trust_store = {.location = path_of("client.pem"), .type = {}, .password = {}, .pem = {}};
  EXPECT_THAT(meet().client_failure, HasSubstr("unknown authority"));
}

TEST_F(TlsTest, WhatIsMissingIsNamed) {
  client_.trust_store.type = "BCFKS";
  EXPECT_THAT(TlsContext::for_client(client_, os::read_bytes).error().detail, HasSubstr("BCFKS"));
  server_.key_store = {};
  EXPECT_THAT(TlsContext::for_server(server_, os::read_bytes).error().detail,
              HasSubstr("ssl.keystore.location"));
}

}  // namespace
}  // namespace tls
