// Connections over real loopback sockets, with the broker's loop turned by the test: on that loop, and on two of their own.
#include <functional>
#include <list>

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include "cluster/quota/client_quotas.h"
#include "cmd/broker/server/connections/client_connections.h"
#include "cmd/broker/server/connections/listener.h"
#include "tests/unit/cmd/broker/server/net/socket_client.h"
#include "tests/unit/cmd/broker/server/runtime/manual_shard_clock.h"
#include "tests/unit/cmd/broker/server/runtime/run_until.h"
#include "wire/api/api_versions.h"
#include "wire/control/request_header.h"
#include "wire/control/response_header.h"
#include "wire/reader.h"
#include "wire/writer.h"

namespace server {
namespace {

std::string big_endian(uint32_t value) {
  return {static_cast<char>(value >> 24), static_cast<char>(value >> 16),
          static_cast<char>(value >> 8), static_cast<char>(value)};
}

// An ApiVersions request, with its size.
std::string api_versions_request(int16_t version, int32_t correlation_id) {
  wire::RequestHeader header;
  header.request_api_key = 18;
  header.request_api_version = version;
  header.correlation_id = correlation_id;
  header.client_id = "test";
  wire::Writer writer;
  header.encode(writer, wire::request_header_version(wire::ApiKey::kApiVersions, version));
  wire::ApiVersionsRequest body;
  body.client_software_name = "test";
  body.client_software_version = "1.0";
  body.encode(writer, std::min<int16_t>(version, wire::ApiVersionsRequest::kMaxVersion));
  const wire::Bytes bytes = writer.take_contiguous();
  return big_endian(static_cast<uint32_t>(bytes.size())) + std::string(bytes.view());
}

using Client = SocketClient;

// By how many shards there are.
class ConnectionTest : public testing::TestWithParam<size_t> {
 protected:
  void start(ConnectionLimits limits = {}) {
    connections_.emplace(shard_, services_, std::move(limits), nullptr, GetParam());
    auto listener = Listener::open(shard_, {.host = "127.0.0.1"});
    ASSERT_TRUE(listener.ok()) << listener.error().detail;
    listener_ = std::move(*listener);
    ASSERT_TRUE(listener_->accept_from(*connections_).ok());
  }
  // Requests until the broker takes no more of them, because their answers are not read.
  int32_t pipeline_without_reading(Client& client) {
    int32_t sent = 0;
    for (int round = 0; round < 60; ++round) {
      std::string requests;
      for (int i = 0; i < 200; ++i) requests += api_versions_request(0, sent++);
      client.send(requests);
      turn(3);
    }
    return sent;
  }
  Client connect() { return Client(shard_, listener_->port()); }
  void turn(int times = 20) {
    for (int i = 0; i < times; ++i) shard_.run_once(false);
  }
  // Two round trips through each shard, which take new connections in turn.
  void let_all_shards_read() {
    for (size_t i = 0; i < 2 * GetParam(); ++i) {
      Client client = connect();
      client.send(api_versions_request(0, 1));
      EXPECT_EQ(client.receive_correlation_id(), 1);
    }
  }
  // For a chain of timeouts, of which each begins when a shard has noticed the one before.
  bool sweep_until(const std::function<bool()>& holds) {
    return run_until(shard_, [&] {
      clock_.advance(ConnectionLimits().sweep_interval_ms);
      return holds();
    });
  }
  size_t count() const { return connections_->count(); }

  ManualShardClock clock_;
  Shard shard_{&clock_};
  api::Services services_;
  std::optional<ClientConnections> connections_;
  std::unique_ptr<Listener> listener_;
};

TEST_P(ConnectionTest, AnswersApiVersionsWithTheTable) {
  start();
  Client client = connect();
  client.send(api_versions_request(3, 7));
  const auto answer = client.receive();
  ASSERT_TRUE(answer.has_value());
  wire::Reader reader(*answer);
  wire::ResponseHeader header;
  header.decode(reader, 0);  // KIP-511: without tagged fields, always
  wire::ApiVersionsResponse response;
  response.decode(reader, 3);
  EXPECT_TRUE(reader.ok());
  EXPECT_EQ(reader.remaining(), 0u);
  EXPECT_EQ(header.correlation_id, 7);
  EXPECT_EQ(response.error_code, wire::ErrorCode::kNone);
  EXPECT_FALSE(response.api_keys.empty());
}

TEST_P(ConnectionTest, AnswersApiVersionsOfAnUnknownVersionInVersionZero) {
  start();
  Client client = connect();
  client.send(api_versions_request(wire::ApiVersionsRequest::kMaxVersion + 1, 9));
  const auto answer = client.receive();
  ASSERT_TRUE(answer.has_value());
  wire::Reader reader(*answer);
  wire::ResponseHeader header;
  header.decode(reader, 0);
  wire::ApiVersionsResponse response;
  response.decode(reader, 0);
  EXPECT_TRUE(reader.ok());
  EXPECT_EQ(header.correlation_id, 9);
  EXPECT_EQ(response.error_code, wire::ErrorCode::kUnsupportedVersion);
  ASSERT_EQ(response.api_keys.size(), 1u);
  EXPECT_EQ(response.api_keys[0].api_key, 18);
}

TEST_P(ConnectionTest, AnswersPipelinedRequestsInOrderBeyondTheInFlightLimit) {
  start({.in_flight_requests_max = 4});
  Client client = connect();
  std::string requests;
  for (int32_t i = 0; i < 500; ++i) requests += api_versions_request(0, i);
  client.send(requests);
  for (int32_t i = 0; i < 500; ++i) ASSERT_EQ(client.receive_correlation_id(), i);
  EXPECT_TRUE(run_until(shard_, [&] { return connections_->request_memory() == 0; }));
}

TEST_P(ConnectionTest, AClientThatWaitsForNothingIsNotSentAway) {
  start();
  Client client = connect();
  for (const int32_t id : {1, 2}) {
    client.send(api_versions_request(0, id));
    EXPECT_EQ(client.receive_correlation_id(), id);
    connections_->close_waiting();
    let_all_shards_read();
  }
}

// Together they need far more than the share of one turn.
TEST_P(ConnectionTest, ServesClientsThatQueueUpForTheirTurn) {
  constexpr int32_t kRequests = 200;
  start();
  std::list<Client> clients;
  while (clients.size() < 100) {
    clients.emplace_back(shard_, listener_->port());
    turn(1);
  }
  ASSERT_TRUE(run_until(shard_, [&] { return count() == clients.size(); }));
  std::string requests;
  for (int32_t i = 0; i < kRequests; ++i) requests += api_versions_request(3, i);
  for (Client& client : clients) client.send(requests);
  turn(1);
  while (clients.size() > 5) {
    clients.front().reset_at_end();
    clients.pop_front();
  }
  for (Client& client : clients) {
    for (int32_t i = 0; i < kRequests; ++i) ASSERT_EQ(client.receive_correlation_id(), i);
  }
  EXPECT_TRUE(run_until(shard_, [&] { return count() == clients.size(); }));
}

TEST_P(ConnectionTest, GoesOnWhenAClientThatDidNotReadReadsAgain) {
  start({.in_flight_requests_max = 1'000'000, .in_flight_bytes_max = 64 * 1024});
  Client client = connect();
  const int32_t sent = pipeline_without_reading(client);
  EXPECT_TRUE(run_until(shard_, [&] { return connections_->response_memory() >= 60 * 1024; }));
  turn(50);
  // Answers that are under way from the broker's shard when the limit is reached come, too.
  if (GetParam() == 1) {
    EXPECT_LE(connections_->response_memory(), 70u * 1024);
  }
  for (int32_t i = 0; i < sent; ++i) ASSERT_EQ(client.receive_correlation_id(), i);
  EXPECT_TRUE(run_until(shard_, [&] { return connections_->response_memory() == 0; }));
}

TEST_P(ConnectionTest, UnreadAnswersCannotUseUpMemoryForOthers) {
  start({.in_flight_bytes_max = 64 * 1024, .response_memory_max = 32 * 1024});
  std::vector<std::unique_ptr<Client>> hostile;
  for (int i = 0; i < 3; ++i) {
    hostile.push_back(std::make_unique<Client>(shard_, listener_->port()));
    pipeline_without_reading(*hostile.back());
    EXPECT_LE(connections_->response_memory(), 64u * 1024);
  }
  Client client = connect();
  for (int32_t i = 0; i < 100; ++i) {
    client.send(api_versions_request(0, i));
    ASSERT_EQ(client.receive_correlation_id(), i);
  }
  hostile.clear();
  EXPECT_TRUE(run_until(shard_, [&] { return connections_->response_memory() == 0; }));
}

TEST_P(ConnectionTest, LeavesNoWorkOnTheBrokersShardAtItsEnd) {
  start();
  Client client = connect();
  ASSERT_TRUE(run_until(shard_, [&] { return count() == 1; }));
  const std::string request = api_versions_request(3, 7);
  client.send(request);
  // With several shards, the request is read and sent to the broker's shard, which does not turn.
  ASSERT_TRUE(
      eventually([&] { return GetParam() == 1 || connections_->bytes_in() == request.size(); }));
  listener_.reset();
  connections_->close_all();
  EXPECT_EQ(count(), 0U);
  connections_.reset();
  turn();
  EXPECT_TRUE(client.closed_by_broker());
}

TEST_P(ConnectionTest, AssemblesRequestsThatArriveByteByByte) {
  start();
  Client client = connect();
  const std::string request = api_versions_request(3, 1) + api_versions_request(0, 2);
  for (const char byte : request) {
    client.send({&byte, 1});
    turn(3);
  }
  EXPECT_EQ(client.receive_correlation_id(), 1);
  EXPECT_EQ(client.receive_correlation_id(), 2);
}

TEST_P(ConnectionTest, ClosesOnWhatIsNotKafka) {
  start();
  const std::string tls("\x16\x03\x01\x02\x00\x01\x00\x01", 8);
  const std::string header_cut_short = big_endian(4) + std::string("\0\x12\0\0", 4);
  for (const std::string& stranger :
       {tls, big_endian(0), big_endian(0xFFFFFFFF), big_endian(0x7FFFFFFF), header_cut_short}) {
    Client client = connect();
    client.send(stranger);
    EXPECT_TRUE(client.closed_by_broker());
  }
  EXPECT_EQ(connections_->refused(), 5u);
  EXPECT_TRUE(run_until(shard_, [&] { return count() == 0; }));
}

TEST_P(ConnectionTest, AnswersHttpInItsOwnWords) {
  start();
  Client client = connect();
  client.send("GET / HTTP/1.1\r\nHost: kafka\r\n\r\n");
  EXPECT_TRUE(client.rejection_bytes().starts_with("HTTP/1.1 400 "));
  EXPECT_EQ(connections_->refused(), 1u);
}

TEST_P(ConnectionTest, RefusesAnUnknownKeyBeforeItsBodyArrives) {
  start();
  Client client = connect();
  client.send(big_endian(50'000'000) + std::string("\x7F\x00\x00\x00", 4));
  EXPECT_TRUE(client.closed_by_broker());
  EXPECT_TRUE(run_until(shard_, [&] { return connections_->request_memory() == 0; }));
}

TEST_P(ConnectionTest, ADeclaredSizeCostsNothing) {
  start();
  Client client = connect();
  client.send(big_endian(100 * 1024 * 1024) + std::string("\x00\x12\x00\x03", 4) +
              std::string(100, 'x'));
  ASSERT_TRUE(run_until(shard_, [&] { return connections_->bytes_in() == 108; }));
  EXPECT_EQ(connections_->count(), 1u);
  EXPECT_LE(connections_->request_memory(), 64u * 1024);
}

TEST_P(ConnectionTest, IncompleteRequestsCannotUseUpMemoryForOthers) {
  start({.request_memory_max = 1024 * 1024});
  std::vector<std::unique_ptr<Client>> hostile;
  for (int i = 0; i < 200; ++i) {
    hostile.push_back(std::make_unique<Client>(shard_, listener_->port()));
    hostile.back()->send(big_endian(100 * 1024 * 1024) + std::string("\x00\x12\x00\x03", 4) +
                         std::string(60'000, 'x'));
    turn(2);
  }
  ASSERT_TRUE(run_until(shard_, [&] { return connections_->accepted() == 200; }));
  Client client = connect();
  client.send(api_versions_request(0, 5));
  EXPECT_EQ(client.receive_correlation_id(), 5);
  // One of them has a place beyond the limit, which it does not use; the others have sent little.
  EXPECT_LE(connections_->request_memory(), (100 + 4) * 1024u * 1024);
}

// Requests of an unknown client software, which is refused when they are complete: by an answer.
std::string large_request(int32_t correlation_id, size_t size) {
  return big_endian(static_cast<uint32_t>(size)) + std::string("\x00\x12\x00\x00", 4) +
         big_endian(static_cast<uint32_t>(correlation_id)) + std::string("\xFF\xFF", 2) +
         std::string(size - 10, 'x');
}

TEST_P(ConnectionTest, LargeRequestsThatComeTogetherAllArrive) {
  constexpr size_t kSize = 300 * 1024;
  constexpr size_t kClients = 12;
  start({.request_memory_max = 1024 * 1024});
  std::vector<std::unique_ptr<Client>> clients;
  for (size_t i = 0; i < kClients; ++i)
    clients.push_back(std::make_unique<Client>(shard_, listener_->port()));
  const std::string request = large_request(7, kSize);
  // A piece of each in turn; who has to wait takes no more for a while.
  std::vector<size_t> sent(kClients, 0);
  EXPECT_TRUE(run_until(shard_, [&] {
    bool is_done = true;
    for (size_t i = 0; i < kClients; ++i) {
      const std::string_view rest = std::string_view(request).substr(sent[i]);
      sent[i] += clients[i]->try_to_send(rest.substr(0, 50'000));
      is_done = is_done && sent[i] == request.size();
    }
    return is_done;
  }));
  for (const auto& client : clients) EXPECT_EQ(client->receive_correlation_id(), 7);
  EXPECT_TRUE(run_until(shard_, [&] { return connections_->request_memory() == 0; }));
  EXPECT_EQ(connections_->refused(), 0u);
}

TEST_P(ConnectionTest, WhoSendsNothingOfWhatItAnnouncedLosesItsPlaceToOthers) {
  start({.idle_ms_max = -1, .request_memory_max = 256 * 1024});
  std::vector<std::unique_ptr<Client>> silent;
  for (int i = 0; i < 5; ++i) {
    silent.push_back(std::make_unique<Client>(shard_, listener_->port()));
    silent.back()->send(large_request(1, 1024 * 1024).substr(0, 60'000));
    turn(5);
  }
  let_all_shards_read();
  Client client = connect();
  const std::string request = large_request(7, 500 * 1024);
  size_t sent = client.try_to_send(request);
  let_all_shards_read();
  EXPECT_EQ(connections_->refused(), 0U);
  ASSERT_TRUE(sweep_until([&] { return connections_->refused() == silent.size(); }));
  EXPECT_TRUE(run_until(shard_, [&] {
    sent += client.try_to_send(std::string_view(request).substr(sent));
    return sent == request.size();
  }));
  EXPECT_EQ(client.receive_correlation_id(), 7);
}

TEST_P(ConnectionTest, WhoHasJustBegunARequestKeepsItsConnectionWhileOthersWait) {
  start({.request_memory_max = 256 * 1024, .sweep_interval_ms = 1});
  // A time of progress that was never set must look old.
  clock_.advance(ConnectionLimits().stalled_when_short_ms_max);
  std::vector<std::unique_ptr<Client>> waiting;
  for (int i = 0; i < 5; ++i) {
    waiting.push_back(std::make_unique<Client>(shard_, listener_->port()));
    waiting.back()->send(large_request(1, 1024 * 1024).substr(0, 60'000));
    turn(5);
  }
  Client client = connect();
  client.send(api_versions_request(0, 1));
  EXPECT_EQ(client.receive_correlation_id(), 1);
  for (int32_t id = 2; id < 4; ++id) {
    const std::string request = large_request(id, 20'000);
    client.send(request.substr(0, 1'000));
    let_all_shards_read();
    for (int sweeps = 0; sweeps < 10; ++sweeps) clock_.advance(1);
    client.send(request.substr(1'000));
    EXPECT_EQ(client.receive_correlation_id(), id);
  }
}

TEST_P(ConnectionTest, MissesThoseWhoWaitForMemoryAndAreGone) {
  start({.idle_ms_max = -1, .request_memory_max = 256 * 1024});
  std::vector<std::unique_ptr<Client>> hostile;
  for (int i = 0; i < 5; ++i) {
    hostile.push_back(std::make_unique<Client>(shard_, listener_->port()));
    hostile.back()->send(big_endian(100 * 1024 * 1024) + std::string("\x00\x12\x00\x03", 4) +
                         std::string(60'000, 'x'));
    turn(2);
  }
  let_all_shards_read();
  hostile.clear();
  EXPECT_TRUE(sweep_until([&] { return count() == 0; }));
  EXPECT_TRUE(run_until(shard_, [&] { return connections_->request_memory() == 0; }));
}

TEST_P(ConnectionTest, ClientsWaitForAPlaceInTheOrderInWhichTheyCame) {
  start({.connections_max = 2});
  std::vector<std::unique_ptr<Client>> clients;
  for (int32_t id = 0; id < 5; ++id) {
    clients.push_back(std::make_unique<Client>(shard_, listener_->port()));
    clients.back()->send(api_versions_request(0, id));
  }
  EXPECT_EQ(clients[0]->receive_correlation_id(), 0);
  EXPECT_EQ(clients[1]->receive_correlation_id(), 1);
  turn(50);
  EXPECT_EQ(count(), 2u);
  for (int32_t id = 2; id < 5; ++id) {
    clients.erase(clients.begin());
    EXPECT_EQ(clients[1]->receive_correlation_id(), id);
  }
  EXPECT_EQ(connections_->refused(), 0u);
}

TEST_P(ConnectionTest, ALimitThatIsRaisedLetsThoseInWhoWait) {
  ConnectionLimits limits{.of_listener = {{"PLAINTEXT", {.connections_max = 1}}}};
  start(limits);
  Client first = connect();
  ASSERT_TRUE(run_until(shard_, [&] { return count() == 1; }));
  Client second = connect();
  second.send(api_versions_request(0, 2));
  turn(50);
  EXPECT_EQ(count(), 1u);
  limits.of_listener.clear();
  connections_->set_limits(limits);
  EXPECT_EQ(second.receive_correlation_id(), 2);
}

TEST_P(ConnectionTest, ALimitThatIsLoweredClosesTheLeastRecentlyUsed) {
  start();
  Client first = connect();
  Client second = connect();
  ASSERT_TRUE(run_until(shard_, [&] { return count() == 2; }));
  connections_->set_limits({.connections_max = 1});
  EXPECT_TRUE(run_until(shard_, [&] { return count() == 1; }));
}

TEST_P(ConnectionTest, WhoNeverSentARequestMakesRoomInTheEnd) {
  start({.connections_max = 1, .silent_ms_max = 5'000, .idle_ms_max = -1});
  Client silent = connect();
  ASSERT_TRUE(run_until(shard_, [&] { return count() == 1; }));
  Client client = connect();
  client.send(api_versions_request(0, 2));
  ASSERT_TRUE(sweep_until([&] { return silent.is_readable(); }));
  EXPECT_GE(clock_.monotonic_ms(), 5'000);
  EXPECT_EQ(client.receive_correlation_id(), 2);
  EXPECT_TRUE(silent.closed_by_broker());
}

TEST_P(ConnectionTest, ClientsComeNoFasterThanTheCreationRate) {
  start({.creation_rate_max = 20, .rate_windows = {.count = 2, .length_ms = 50}});
  std::vector<std::unique_ptr<Client>> clients;
  for (int32_t id = 0; id < 5; ++id) {
    clients.push_back(std::make_unique<Client>(shard_, listener_->port()));
    clients.back()->send(api_versions_request(0, id));
    ASSERT_TRUE(run_until(shard_, [&] {
      clock_.advance(1);
      return count() == clients.size();
    }));
    EXPECT_EQ(clients.back()->receive_correlation_id(), id);
  }
  EXPECT_GT(clock_.monotonic_ms(), 50);
}

TEST_P(ConnectionTest, LimitsTheConnectionsOfOneAddress) {
  start({.connections_per_address_max = 1});
  Client first = connect();
  turn();
  Client second = connect();
  EXPECT_TRUE(second.closed_by_broker());
  EXPECT_TRUE(run_until(shard_, [&] { return count() == 1; }));
}

TEST_P(ConnectionTest, ClosesTheIdle) {
  start({.idle_ms_max = 100, .sweep_interval_ms = 1});
  Client client = connect();
  let_all_shards_read();
  clock_.advance(99);
  EXPECT_FALSE(client.is_readable());
  clock_.advance(1);
  ASSERT_TRUE(run_until(shard_, [&] { return count() == 0; }));
  EXPECT_TRUE(client.closed_by_broker());
  EXPECT_EQ(connections_->refused(), 0u);
}

TEST_P(ConnectionTest, ClosesAClientThatStopsInTheMiddleOfARequest) {
  start({.sweep_interval_ms = 1});
  Client client = connect();
  client.send(big_endian(50) + std::string("\x00\x12\x00\x03", 4));
  ASSERT_TRUE(run_until(shard_, [&] { return connections_->bytes_in() == 8; }));
  connections_->set_limits({.idle_ms_max = 5, .sweep_interval_ms = 1});
  clock_.advance(5);
  ASSERT_TRUE(run_until(shard_, [&] { return count() == 0; }));
  EXPECT_TRUE(client.closed_by_broker());
  EXPECT_EQ(connections_->refused(), 1u);
}

TEST_P(ConnectionTest, DoesNotHearAClientThatIsOverItsQuotaForAWhile) {
  constexpr wire::DurationMs kWindowMs = 50;  // the most that a client's time costs it
  cluster::quota::ClientQuotas quotas({.clients = {.count = 2, .length_ms = kWindowMs}},
                                      shard_.clock());
  cluster::metadata::ClientQuotasImage limits;
  cluster::metadata::set_quota(limits, {{"client-id", "test"}}, "request_percentage", 1e-6);
  quotas.update(limits);
  services_.clock = &shard_.clock();
  services_.clients.quotas = &quotas;
  start();
  Client client = connect();
  client.send(api_versions_request(1, 1));
  const auto answer = client.receive();
  ASSERT_TRUE(answer.has_value());
  wire::Reader reader(*answer);
  wire::ResponseHeader header;
  header.decode(reader, 0);
  wire::ApiVersionsResponse response;
  response.decode(reader, 1);
  EXPECT_EQ(response.throttle_time_ms, kWindowMs);
  client.send(api_versions_request(1, 2));
  clock_.advance(kWindowMs - 1);
  let_all_shards_read();
  EXPECT_FALSE(client.is_readable());
  clock_.advance(1);
  EXPECT_EQ(client.receive_correlation_id(), 2);
}

TEST_P(ConnectionTest, NoticesAResetBehindData) {
  start();
  {
    Client client = connect();
    client.reset_at_end();
    turn();
    client.send(big_endian(50) + std::string("\x00\x12\x00\x03", 4));
  }
  EXPECT_TRUE(run_until(shard_, [&] { return count() == 0; }));
}

TEST_P(ConnectionTest, NoticesAResetWhileItsResponsesAreNotRead) {
  start({.in_flight_bytes_max = 64 * 1024});
  {
    Client client = connect();
    client.reset_at_end();
    pipeline_without_reading(client);
  }
  EXPECT_TRUE(run_until(shard_, [&] { return count() == 0; }));
}

TEST_P(ConnectionTest, AnswersAClientThatSendsNoMore) {
  start();
  Client client = connect();
  client.send(api_versions_request(0, 1) + api_versions_request(0, 2));
  client.shut_down();
  EXPECT_EQ(client.receive_correlation_id(), 1);
  EXPECT_EQ(client.receive_correlation_id(), 2);
  EXPECT_TRUE(client.closed_by_broker());
  EXPECT_TRUE(run_until(shard_, [&] { return count() == 0; }));
}

TEST_P(ConnectionTest, DrainsWhatWasTaken) {
  start();
  Client client = connect();
  client.send(api_versions_request(0, 1));
  ASSERT_TRUE(run_until(shard_, [&] { return connections_->bytes_in() > 0; }));
  bool drained = false;
  connections_->drain([&] { drained = true; });
  EXPECT_TRUE(run_until(shard_, [&] { return drained; }));
  client.send(api_versions_request(0, 2));
  turn(5);
  EXPECT_EQ(client.receive_correlation_id(), 1);
}

TEST_P(ConnectionTest, ClosesWithRequestsUnderWay) {
  start();
  std::vector<std::unique_ptr<Client>> clients;
  for (int i = 0; i < 8; ++i) {
    clients.push_back(std::make_unique<Client>(shard_, listener_->port()));
    std::string requests;
    for (int32_t id = 0; id < 100; ++id) requests += api_versions_request(0, id);
    clients.back()->send(requests);
  }
  ASSERT_TRUE(run_until(shard_, [&] { return connections_->bytes_in() > 0; }));
  connections_->close_all();
  turn();
  EXPECT_EQ(connections_->request_memory(), 0u);
  EXPECT_EQ(connections_->response_memory(), 0u);
  EXPECT_EQ(count(), 0u);
}

INSTANTIATE_TEST_SUITE_P(Shards, ConnectionTest, testing::Values(1, 3),
                         [](const auto& test) { return std::to_string(test.param); });

}  // namespace
}  // namespace server
