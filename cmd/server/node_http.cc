// The node's HTTP port: health checks, and the figures that /metrics takes from the node.
#include <utility>

#include "cluster/config/listeners.h"
#include "cmd/console/own_names.h"
#include "cmd/server/network_facts.h"
#include "cmd/server/node.h"

namespace server {

wire::Status Node::open_http() {
  const auto where =
      cluster::config::parse_host_and_port(config_.get_string("odradek.http.listener"));
  if (!where) return {};
  console::MetricsOptions metrics;
  metrics.series_max = static_cast<size_t>(config_.get_int("odradek.http.metrics.max.series"));
  metrics.network = [this]() -> std::optional<console::NetworkFacts> {
    if (connections_ == nullptr && config_.is_broker()) return std::nullopt;
    return network_facts();
  };
  metrics.replication = [this] { return replication_facts(); };
  routes_ = std::make_unique<console::Routes>(services_, std::move(metrics),
                                              [this] { return why_not_ready(); });
  HttpOptions options;
  options.host = where->host;
  options.port = where->port;
  options.limits.connections_max =
      static_cast<size_t>(config_.get_int("odradek.http.max.connections"));
  options.limits.timeout_ms = config_.get_int("odradek.http.timeout.ms");
  http_ = std::make_unique<HttpServer>(
      shard_, std::move(options),
      [this, names = console::OwnNames(names_of_http())](const http::ServerRequest& request,
                                                         wire::Reply<http::ServerResponse> reply) {
        std::string refusal = names.refusal(request);
        if (!refusal.empty()) return reply(http::plain_response(403, std::move(refusal)));
        routes_->serve(request, std::move(reply));
      });
  return http_->open();
}

// A scrape reads the logs over many turns, so it must end before they are closed.
void Node::close_http() {
  http_.reset();
  routes_.reset();
}

std::set<std::string, std::less<>> Node::names_of_http() const {
  std::set<std::string, std::less<>> names = {machine_name()};
  for (const std::string& name : config_.get_list("odradek.http.hosts")) names.insert(name);
  for (const auto& endpoint : config_.advertised_listeners()) names.insert(endpoint.host);
  return names;
}

console::ReplicationFacts Node::replication_facts() const {
  console::ReplicationFacts facts{.elections = elections_.all(),
                                  .unclean_elections = elections_.unclean(),
                                  .replicas = std::nullopt};
  if (fetchers_ == nullptr) return facts;
  const auto& in_sync = in_sync_changes_->counts();
  facts.replicas = {.in_sync_shrinks = in_sync.shrinks,
                    .in_sync_expands = in_sync.expands,
                    .in_sync_failures = in_sync.failures,
                    .lag_max = fetchers_->lag_max()};
  return facts;
}

console::NetworkFacts Node::network_facts() const {
  console::NetworkFacts facts;
  for (const auto& endpoint : config_.listeners())
    facts.connections_by_listener.try_emplace(endpoint.listener, 0);
  for (const auto* each : {&connections_, &controller_connections_}) {
    const ClientConnections* const connections = each->get();
    if (connections == nullptr) continue;
    for (const auto& [listener, count] : connections->count_by_listener())
      facts.connections_by_listener[listener] += count;
    facts.accepted += connections->accepted();
    facts.refused += connections->refused();
    facts.bytes_in += connections->bytes_in();
    facts.bytes_out += connections->bytes_out();
    facts.request_memory += connections->request_memory();
    facts.response_memory += connections->response_memory();
  }
  return facts;
}

std::string Node::why_not_ready() const {
  if (stopping_) return "stopping";
  if (!config_.is_broker()) {
    return raft_->leader().leader_id == wire::kNoNode ? "no active controller" : "";
  }
  if (const SecuredListener* closed = closed_listener())
    return "listener " + closed->endpoint.listener + " accepts no clients";
  if (connections_ == nullptr) return caught_up_ ? "loading logs" : "reading metadata";
  const auto* self = services_.image->broker(config_.node_id());
  return self == nullptr || self->fenced ? "fenced by the controller" : "";
}

}  // namespace server
