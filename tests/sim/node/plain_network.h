// A node's network without sockets, TLS or logins: requests go straight to api::dispatch.
//
// It reaches no other node.  The simulation adds that (tests/sim/cluster/sim_peers.h).
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "cmd/broker/server/node/network.h"
#include "wire/frame.h"

namespace server {

// The client of a request.
struct Caller {
  uint64_t connection = 0;
  std::string principal = "User:ANONYMOUS";
  api::ListenerKind listener = api::ListenerKind::kBroker;
};

class PlainNetwork : public Network,
                     public cluster::Transport,
                     public cluster::metadata::ImageListener,
                     private NetworkSecurity {
 public:
  // A response with its header, without its size; nothing if there is none.
  using Respond = wire::Callback<void(std::optional<wire::Bytes>)>;

  explicit PlainNetwork(Ports ports) : ports_(std::move(ports)) {}

  // Whether a listener takes new connections, and whether it reads the requests of open ones.
  bool accepts(api::ListenerKind kind) const { return listener(kind).accepts; }
  bool reads(api::ListenerKind kind) const { return listener(kind).reads; }

  // `request` has its header, and no size.  `respond` may be called at once.
  void dispatch(const Caller& caller, wire::Bytes request, Respond respond);
  template <typename Response, typename Request>
  void request(const Caller& caller, const Request& message, int16_t version,
               wire::Callback<void(std::optional<Response>)> done) {
    wire::Writer frame = wire::begin_request_frame(Request::kApiKey, version, 1, "client");
    message.encode(frame, version);
    dispatch(caller, without_size(frame),
             [version, done = std::move(done)](std::optional<wire::Bytes> bytes) mutable {
               if (!bytes) return done(std::nullopt);
               wire::Reader reader = body_of(*std::move(bytes), Request::kApiKey, version);
               Response response;
               response.decode(reader, version);
               done(reader.ok() ? std::optional(std::move(response)) : std::nullopt);
             });
  }
  // An HTTP GET.  `done` gets the status, or 0 if the port is closed before there is a response.
  void get(std::string path, wire::Callback<void(int status)> done);

  wire::Status open() override { return {}; }
  void close() override;
  NetworkSecurity& security() override { return *this; }
  std::vector<cluster::metadata::Endpoint> endpoints(api::ListenerKind kind) override;
  std::string controller_address() const override;
  wire::Status serve(api::ListenerKind kind) override;
  void stop_accepting(api::ListenerKind kind) override { listener(kind).accepts = false; }
  void drain_clients(wire::Callback<void()> done) override;
  void close_connections(api::ListenerKind kind) override;
  void disconnect_clients() override { drop_requests(api::ListenerKind::kBroker); }
  void update_limits() override {}
  std::optional<metrics::NetworkFacts> facts() const override { return std::nullopt; }
  cluster::Transport& transport() override { return *this; }
  cluster::metadata::ImageListener& transport_listener() override { return *this; }
  wire::Status open_http(console::Routes& routes) override;
  void close_http() override { routes_ = nullptr; }

  void send(cluster::Peer peer, cluster::PeerRequest request,
            wire::Callback<void(wire::Result<cluster::PeerResponse>)> done) override;
  void on_image(const cluster::metadata::ImageChanges&, const cluster::metadata::ImagePtr&,
                const cluster::metadata::ImagePtr&) override {}

 protected:
  static wire::Bytes without_size(wire::Writer& frame);
  static wire::Reader body_of(wire::Bytes response, wire::ApiKey key, int16_t version);
  // The pending requests of a listener get no response.
  void drop_requests(api::ListenerKind kind);
  // Sees each request that a listener reads, and each response to one.
  virtual void on_frame(const char* /*kind*/, wire::ApiKey /*key*/, const wire::Bytes& /*frame*/) {}
  Ports& ports() { return ports_; }

 private:
  class Slot;
  struct ListenerState {
    bool accepts = false;
    bool reads = false;
    api::AdvertisedViewPtr view;
  };

  bool is_in_use() const override { return false; }
  wire::Status start(const cluster::config::Layers&) override { return {}; }
  void update(const cluster::config::Layers&) override {}
  void before_serving(wire::Callback<void()> done) override { done(); }
  std::optional<std::string> closed_listener() const override { return std::nullopt; }
  wire::Status check_broker_login() const override { return {}; }
  void close_controller_sessions() override {}

  ListenerState& listener(api::ListenerKind kind) {
    return kind == api::ListenerKind::kBroker ? for_clients_ : for_controllers_;
  }
  const ListenerState& listener(api::ListenerKind kind) const {
    return kind == api::ListenerKind::kBroker ? for_clients_ : for_controllers_;
  }
  void finish(uint64_t number, std::optional<wire::Bytes> response);
  void check_drained();

  Ports ports_;
  ListenerState for_clients_;
  ListenerState for_controllers_;
  std::map<uint64_t, std::shared_ptr<Slot>> slots_;  // of pending requests
  uint64_t last_slot_ = 0;
  wire::Callback<void()> on_drained_;
  console::Routes* routes_ = nullptr;
};

}  // namespace server
