// A small Kafka client for the command line: one request at a time, and waits for the answer.
//
// Knows the cluster by Metadata and keeps one connection a node.  Versions are negotiated by
// ApiVersions, so it talks to Apache Kafka as well.  A broker that dies is replaced by another one.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "wire/api/metadata.h"
#include "wire/api_key.h"
#include "wire/base/result.h"
#include "wire/base/types.h"
#include "wire/frame.h"
#include "wire/reader.h"
#include "wire/writer.h"

namespace security {
struct ClientSecurity;
class TlsStream;
}  // namespace security

namespace cli {

class ClientSession;

// Whom the client talks to, and whose addresses it asks for (KIP-919).  A controller knows those of controllers only, and a
// broker the brokers'.
enum class Endpoints : int8_t { kBrokers = 1, kControllers = 2 };

struct ConnectOptions {
  // host:port, several separated by commas; the first that answers is used.
  std::string bootstrap = "localhost:9092";
  std::string client_id = "odradek-cli";
  // How long what is not there yet is asked for again: a broker, a topic, a coordinator.
  wire::DurationMs wait_ms = 0;
  // How long a request is tried again whose broker or coordinator was lost: default.api.timeout.ms of Java's clients.
  wire::DurationMs api_timeout_ms = 60'000;
  // kControllers: `bootstrap` names controllers, and the active one is asked.
  Endpoints endpoints = Endpoints::kBrokers;
  // Of a socket; 0: the system's choice.
  int send_buffer_bytes = 0;
  // Null: in the clear (client_security.h).
  std::shared_ptr<const security::ClientSecurity> security = nullptr;
};

// host:port, [v6]:port; port 9092 if left out.
std::pair<std::string, std::string> split_address(const std::string& address);
// "10s", "500ms", "2m", "1h"; a bare number is seconds.
std::optional<wire::DurationMs> parse_duration(const std::string& text);

// One socket to one broker.
class BrokerConnection {
 public:
  struct Range {
    int16_t min = 0;
    int16_t max = -1;
  };

  static wire::Result<std::unique_ptr<BrokerConnection>> open(const std::string& host, int32_t port,
                                                              const ConnectOptions& options);
  ~BrokerConnection();
  BrokerConnection(const BrokerConnection&) = delete;
  BrokerConnection& operator=(const BrokerConnection&) = delete;

  // Sends at the highest version that the broker, the messages and `version_max` have in common.
  template <typename Response, typename Request>
  wire::Result<Response> call(const Request& request, int16_t version_max = INT16_MAX) {
    const auto version = negotiate(Request::kApiKey, Request::kMinVersion,
                                   std::min(Request::kMaxVersion, version_max));
    if (!version.ok()) return version.error();
    if (auto renewed = renew_session(Request::kApiKey); !renewed.ok()) return renewed.error();
    wire::Writer writer = begin(Request::kApiKey, *version);
    request.encode(writer, *version);
    auto answer = exchange(writer, Request::kApiKey, *version);
    if (!answer.ok()) return answer.error();
    Response response;
    response.decode(*answer, *version);
    if (!answer->ok()) return broken(Request::kApiKey);
    return response;
  }

  // Sends what has no answer: a produce request with acks=0.
  template <typename Request>
  wire::Status send(const Request& request, int16_t version_max) {
    const auto version = negotiate(Request::kApiKey, Request::kMinVersion,
                                   std::min(Request::kMaxVersion, version_max));
    if (!version.ok()) return version.error();
    if (auto renewed = renew_session(Request::kApiKey); !renewed.ok()) return renewed;
    wire::Writer writer = begin(Request::kApiKey, *version);
    request.encode(writer, *version);
    ++next_correlation_id_;
    return send_all(wire::finish_frame(writer));
  }

  // Whether this program and the broker share a version of the API at or above `min`.
  bool serves(wire::ApiKey key, int16_t min = 0) const;
  // What the broker serves.
  const std::map<wire::ApiKey, Range>& served() const { return served_; }
  // host:port as it was dialled.
  const std::string& peer() const { return peer_; }
  // Whether it has failed, or the broker has closed it, as it does with one that is idle.
  bool is_lost() const;

 private:
  friend class ClientSession;

  BrokerConnection(int socket, std::string peer, std::string client_id);

  // Everything of open() but the login.
  static wire::Result<std::unique_ptr<BrokerConnection>> dial(const std::string& host, int32_t port,
                                                              const ConnectOptions& options);
  wire::Status start_tls(const std::string& host, const security::ClientSecurity& security);
  wire::Status learn_versions();
  // Before a request of this API: logs in again if the session is about to end.
  wire::Status renew_session(wire::ApiKey key);
  wire::Result<int16_t> negotiate(wire::ApiKey key, int16_t min, int16_t max) const;
  wire::Writer begin(wire::ApiKey key, int16_t version);
  // Sends the frame and returns a reader at the body of the answer.
  wire::Result<wire::Reader> exchange(wire::Writer& frame, wire::ApiKey key, int16_t version);
  wire::Error broken(wire::ApiKey key) const;
  wire::Status send_all(const std::vector<wire::Bytes>& chunks);
  wire::Status receive_all(uint8_t* into, size_t size);

  ssize_t write_some(const uint8_t* bytes, size_t size);
  ssize_t read_some(uint8_t* into, size_t size);
  std::string reason() const;  // of what just failed
  wire::Error closed() const;

  const int socket_;
  bool has_failed_ = false;
  std::unique_ptr<security::TlsStream> tls_;  // null: in the clear
  std::unique_ptr<ClientSession> session_;    // null: no SASL
  const std::string peer_;
  const std::string client_id_;
  int32_t next_correlation_id_ = 1;
  std::map<wire::ApiKey, Range> served_;
};

// Where a partition is led.
struct PartitionPlace {
  wire::PartitionIndex index = 0;
  wire::NodeId leader = wire::kNoNode;
  std::vector<wire::NodeId> replicas;
  std::vector<wire::NodeId> isr;
};

class Client {
 public:
  struct Address {
    std::string host;
    int32_t port = 0;
  };

  static wire::Result<std::unique_ptr<Client>> connect(const ConnectOptions& options);
  static wire::Result<std::unique_ptr<Client>> connect(const std::string& bootstrap) {
    return connect(ConnectOptions{.bootstrap = bootstrap});
  }

  const ConnectOptions& options() const { return options_; }
  // In place of ConnectOptions::api_timeout_ms from now on.
  void give_up_after(wire::DurationMs patience_ms) { patience_ms_ = patience_ms; }

  // Asks any broker, or the active controller.  Where the connection is lost, another one is asked, of those that were named
  // and those that the cluster has.
  template <typename Response, typename Request>
  wire::Result<Response> call(const Request& request, int16_t version_max = INT16_MAX) {
    return retry([&]() -> wire::Result<Response> {
      if (auto ready = prepare(Request::kApiKey); !ready.ok()) return ready.error();
      auto response = bootstrap_->call<Response>(request, version_max);
      has_answered_ = has_answered_ || response.ok();
      return response;
    });
  }
  // The connection that call() uses, for what must go over one and the same.
  BrokerConnection& any() { return *bootstrap_; }

  // A node of the cluster, by the addresses of the last Metadata answer.  NETWORK_EXCEPTION: it may be there again, or have a
  // successor.  BROKER_NOT_AVAILABLE: there is no such node, or a lone broker was never at its address.
  wire::Result<BrokerConnection*> node(wire::NodeId id);
  // Asks this node, which has no successor: once.  Nothing: any.
  template <typename Response, typename Request>
  wire::Result<Response> call_node(std::optional<wire::NodeId> id, const Request& request) {
    if (!id) return call<Response>(request);
    const auto connection = node(*id);
    if (!connection.ok()) return connection.error();
    return (*connection)->template call<Response>(request);
  }
  // Asks every broker, and all of them once more when one is lost or takes over what another one has coordinated.
  template <typename Response, typename Request>
  wire::Result<std::map<wire::NodeId, Response>> call_brokers(const Request& request) {
    return retry([&]() -> wire::Result<std::map<wire::NodeId, Response>> {
      const auto ids = brokers();
      if (!ids.ok()) return ids.error();
      std::map<wire::NodeId, Response> responses;
      for (const wire::NodeId id : *ids) {
        const auto broker = node(id);
        if (!broker.ok()) return broker.error();
        auto response = (*broker)->template call<Response>(request);
        if (!response.ok()) return response.error();
        if (response->error_code != wire::ErrorCode::kNone) return refusal(response->error_code);
        responses.emplace(id, *std::move(response));
      }
      return responses;
    });
  }

  enum class CoordinatorType : int8_t { kGroup = 0, kTransaction = 1 };
  // Who coordinates this group or transactional id.
  wire::Result<wire::NodeId> find_coordinator(const std::string& key, CoordinatorType type);
  // Asks the coordinator, and looks for it again if it is lost or has moved, which `code_of` finds in a response.
  template <typename Response, typename Request, typename CodeOf>
  wire::Result<Response> call_coordinator(const std::string& key, CoordinatorType type,
                                          const Request& request, const CodeOf& code_of,
                                          int16_t version_max = INT16_MAX) {
    return retry([&]() -> wire::Result<Response> {
      const auto id = find_coordinator(key, type);
      if (!id.ok()) return id.error();
      const auto coordinator = node(*id);
      auto response = coordinator.ok()
                          ? (*coordinator)->template call<Response>(request, version_max)
                          : wire::Result<Response>(coordinator.error());
      const wire::ErrorCode code = response.ok() ? code_of(*response) : response.error().code;
      if (!is_passing(code)) return response;
      coordinators_.erase({type, key});
      return response.ok() ? wire::Result<Response>(refusal(code)) : response;
    });
  }

  // Tries until it succeeds, fails for another reason than a lost broker or coordinator, or the time is up.  What is tried may
  // use the client: only the outermost attempt is made again.
  template <typename Attempt>
  std::invoke_result_t<Attempt> retry(const Attempt& attempt) {
    if (is_retrying_) return attempt();
    const auto begin = std::chrono::steady_clock::now();
    is_silent_ = true;
    for (;;) {
      is_retrying_ = true;
      auto result = attempt();
      is_retrying_ = false;
      if (result.ok()) return result;
      if (auto reason = give_up(result.error(), begin)) return *std::move(reason);
    }
  }

  // What Metadata says of these topics, or of all.  Does not create any.
  wire::Result<wire::MetadataResponse> metadata(
      const std::optional<std::vector<std::string>>& topics);
  // The partitions of a topic, by index.  `create`: a topic that does not exist may be created.
  enum class Create : bool { kNo, kYes };
  wire::Result<std::vector<PartitionPlace>> partitions(const std::string& topic, Create create);
  // Every broker of the cluster.
  wire::Result<std::vector<wire::NodeId>> brokers();
  // REQUIRES: the id has been in an answer.
  const Address& address(wire::NodeId id) const { return addresses_.at(id); }

 private:
  Client(ConnectOptions options, std::vector<Address> named);

  // A broker or coordinator was lost: there will be another one.
  static bool is_passing(wire::ErrorCode code);
  static wire::Error refusal(wire::ErrorCode code);
  // Why there is no other attempt; nothing when it is time for one.
  std::optional<wire::Error> give_up(const wire::Error& error,
                                     std::chrono::steady_clock::time_point begin);
  // Sees to it that there is a connection, to somebody who serves the API.
  wire::Status prepare(wire::ApiKey key);
  // To the first that answers, the one that was lost last of all.
  wire::Status connect_to_any();
  wire::Result<std::unique_ptr<BrokerConnection>> open(const Address& address) const;
  wire::Result<std::unique_ptr<BrokerConnection>> open_active_controller(
      BrokerConnection& controller);
  wire::Result<wire::MetadataResponse> ask_metadata(const wire::MetadataRequest& request,
                                                    int16_t version_max);

  const ConnectOptions options_;
  const std::vector<Address> named_;
  wire::DurationMs patience_ms_;
  std::unique_ptr<BrokerConnection> bootstrap_;
  // Until then nothing is tried again: a listener that wants a login closes the connection at the first request, too.
  bool has_answered_ = false;
  bool is_retrying_ = false;
  bool is_silent_ = true;  // nobody was told yet what is waited for
  std::map<wire::NodeId, Address> addresses_;
  // One that was lost stays until its node is reached again.
  std::map<wire::NodeId, std::unique_ptr<BrokerConnection>> connections_;
  std::map<std::pair<CoordinatorType, std::string>, wire::NodeId> coordinators_;
};

// "UNKNOWN_TOPIC_OR_PARTITION: This server does not host ..." or the broker's own words.
std::string describe(wire::ErrorCode code,
                     const std::optional<std::string>& message = std::nullopt);

}  // namespace cli
