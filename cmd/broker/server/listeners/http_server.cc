#include "cmd/broker/server/listeners/http_server.h"

#include <utility>

#include "cmd/broker/server/connections/listener.h"

namespace server {

HttpServer::HttpServer(Shard& shard, HttpOptions options, Handler handler)
    : shard_(shard),
      options_(std::move(options)),
      handler_(std::make_shared<const Handler>(std::move(handler))) {}

wire::Status HttpServer::open() {
  ListenerOptions options;
  options.name = "HTTP";
  options.host = options_.host;
  options.port = options_.port;
  options.setting = options_.setting;
  options.has_ipv6_loopback = options_.has_ipv6_loopback;
  const auto listener = Listener::open(shard_, std::move(options));
  if (!listener.ok()) return listener.error();
  address_ = (*listener)->address();
  port_ = (*listener)->port();
  return (*listener)->listen_elsewhere([this](int socket) { return serve(socket); });
}

wire::Status HttpServer::serve(int socket) {
  auto started = http::Server::start(
      socket, options_.limits,
      [&shard = shard_, weak = std::weak_ptr(handler_),
       is_on_ipv4_loopback = address_ == "127.0.0.1"](http::ServerRequest request,
                                                      wire::Reply<http::ServerResponse> reply) {
        // As on a Kafka listener, the ACLs for 127.0.0.1 hold for the clients of ::1.
        if (is_on_ipv4_loopback && request.peer_ip == "::1") request.peer_ip = "127.0.0.1";
        shard.post([weak, request = std::move(request), reply = std::move(reply)]() mutable {
          if (const auto handler = weak.lock()) (*handler)(std::move(request), std::move(reply));
        });
      });
  if (!started.ok()) return started.error();
  servers_.push_back(*std::move(started));
  return {};
}

}  // namespace server
