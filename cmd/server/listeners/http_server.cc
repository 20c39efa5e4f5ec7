#include "cmd/server/listeners/http_server.h"

#include <utility>

#include "cmd/server/connections/listener.h"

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
  const auto listener = Listener::open(shard_, std::move(options));
  if (!listener.ok()) return listener.error();
  address_ = (*listener)->address();
  port_ = (*listener)->port();
  const auto socket = (*listener)->listen_elsewhere();
  if (!socket.ok()) return socket.error();
  auto started = http::Server::start(
      *socket, options_.limits,
      [&shard = shard_, weak = std::weak_ptr(handler_)](http::ServerRequest request,
                                                        wire::Reply<http::ServerResponse> reply) {
        shard.post([weak, request = std::move(request), reply = std::move(reply)]() mutable {
          if (const auto handler = weak.lock()) (*handler)(request, std::move(reply));
        });
      });
  if (!started.ok()) return started.error();
  server_ = *std::move(started);
  return {};
}

}  // namespace server
