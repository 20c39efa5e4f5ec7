#include "cmd/console/routes.h"

#include <utility>

#include "cmd/console/exposition.h"

namespace console {
namespace {

constexpr const char* kPaths = "/healthz\n/readyz\n/metrics";

}  // namespace

void Routes::serve(const http::ServerRequest& request, wire::Reply<http::ServerResponse> reply) {
  if (request.path == "/healthz") return reply(http::plain_response(200, "ok"));
  if (request.path == "/readyz") {
    std::string why_not = why_not_ready_();
    if (why_not.empty()) return reply(http::plain_response(200, "ok"));
    return reply(http::plain_response(503, std::move(why_not)));
  }
  if (request.path == "/metrics") {
    return metrics_.write([reply = std::move(reply)](std::vector<std::string> page) mutable {
      reply({.status = 200, .content_type = kExpositionType, .body = std::move(page)});
    });
  }
  if (request.path == "/") return reply(http::plain_response(200, kPaths));
  reply(http::plain_response(404, std::string("there is nothing here; there is\n") + kPaths));
}

}  // namespace console
