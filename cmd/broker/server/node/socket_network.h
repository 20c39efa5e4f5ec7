// The network of the program: TCP listeners, connections to other nodes, TLS, logins and the HTTP port.
//
// Lives on shard 0.  Other shards have connections, and nothing else (client_connections.h, peer_shard.h).
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cmd/broker/http/own_names.h"
#include "cmd/broker/server/connections/client_connections.h"
#include "cmd/broker/server/listeners/http_keys.h"
#include "cmd/broker/server/listeners/http_server.h"
#include "cmd/broker/server/listeners/listeners.h"
#include "cmd/broker/server/listeners/node_security.h"
#include "cmd/broker/server/node/network.h"
#include "cmd/broker/server/peers/peer_transport.h"
#include "cmd/broker/server/runtime/shard.h"
#include "cmd/broker/server/runtime/shard_plan.h"
#include "cmd/broker/testing/seed/seeder.h"
#include "wire/base/random.h"

namespace server {

class SocketNetwork final : public Network, private NetworkSecurity {
 public:
  // REQUIRES: shard and random outlive this.
  SocketNetwork(Shard& shard, wire::Random& random, Ports ports);

  wire::Status open() override;
  void close() override;
  NetworkSecurity& security() override { return *this; }

  std::vector<cluster::metadata::Endpoint> endpoints(api::ListenerKind kind) override;
  std::string controller_address() const override;
  wire::Status serve(api::ListenerKind kind) override;
  void stop_accepting(api::ListenerKind kind) override { listeners_.close(kind); }
  void drain_clients(wire::Callback<void()> done) override { clients_->drain(std::move(done)); }
  void close_connections(api::ListenerKind kind) override;
  void disconnect_clients() override;
  void update_limits() override;
  std::optional<metrics::NetworkFacts> facts() const override;
  bool is_response_memory_full() const override;

  cluster::Transport& transport() override { return transport_; }
  cluster::metadata::ImageListener& transport_listener() override { return transport_; }

  wire::Status open_http(console::Routes& routes) override;
  void close_http() override;
  seeding::Seeder* seeder() override { return seeder_.get(); }

  const Listeners& listeners() const { return listeners_; }
  const SecuritySnapshot& keys() const { return security_.snapshot(); }
  // REQUIRES: clients are served.
  const ClientConnections& clients() const { return *clients_; }
  // Null if there is no odradek.http.listener, or the node has stopped.
  const HttpServer* http() const { return http_.get(); }
  using HttpPorts = std::vector<std::unique_ptr<HttpServer>>;
  const HttpPorts& registry_ports() const { return registry_ports_; }
  const HttpPorts& rest_ports() const { return rest_ports_; }

 private:
  // A part of the budget's shares for HTTP.
  struct HttpMemory {
    HttpMemory(const cluster::config::MemoryBudget& budget, int quarters);
    void apply_to(http::ServerOptions& options) const;

    std::shared_ptr<http::MemoryShare> requests;
    std::shared_ptr<http::MemoryShare> responses;
  };
  // What has HTTP ports of its own, by the names of its properties.
  struct HttpService {
    std::string_view setting;
    const char* tls_setting;  // null: it has no TLS
    const char* connections_setting;
    std::function<void(http::ServerOptions&)> set_limits;
    std::function<void(http::ServerRequest&&, const http_ports::OwnNames&,
                       wire::Reply<http::ServerResponse>)>
        serve;
  };

  bool is_in_use() const override { return keys().has_security(); }
  wire::Status start(const cluster::config::Layers& layers) override;
  void update(const cluster::config::Layers& layers) override { security_.update(layers); }
  void before_serving(wire::Callback<void()> done) override;
  std::optional<std::string> closed_listener() const override;
  wire::Status check_broker_login() const override;
  void close_controller_sessions() override;

  ConnectionLimits limits_of(api::ListenerKind kind) const;
  // `tls_setting` may name a listener whose keys the port takes.
  wire::Result<HttpOptions> http_options(const std::string& address, const char* tls_setting);
  std::set<std::string, std::less<>> names_of(const HttpOptions& port);
  wire::Status open_console_port(console::Routes& routes);
  bool has_service(std::string_view setting) const;
  wire::Status open_service(const HttpService& service, HttpPorts& ports);
  wire::Status open_registry_ports(console::Routes& routes);
  wire::Status open_rest_ports(console::Routes& routes);
  wire::Status open_admin_ports(console::Routes& routes);

  Shard& shard_;
  Ports ports_;
  const cluster::config::BrokerConfig& config_;
  const ShardPlan shards_;
  // The proxy has shares of its own, so that its users cannot hold up the registry, the console or metrics.
  const HttpMemory rest_memory_{config_.memory(), /*quarters=*/3};
  const HttpMemory other_http_memory_{config_.memory(), /*quarters=*/1};
  NodeSecurity security_;
  PeerTransport transport_;
  // Null until their listeners serve.
  std::unique_ptr<ClientConnections> clients_;
  std::unique_ptr<ClientConnections> controller_clients_;
  Listeners listeners_;
  std::vector<std::shared_ptr<HttpKeys>> http_keys_;
  std::unique_ptr<HttpServer> http_;
  HttpPorts registry_ports_;
  HttpPorts rest_ports_;
  HttpPorts admin_ports_;
  std::unique_ptr<seeding::Seeder> seeder_;
};

}  // namespace server
