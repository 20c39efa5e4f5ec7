#include "cmd/broker/http/console/router.h"

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "cluster/config/broker_config.h"
#include "tests/unit/cluster/options/single_node_config.h"

namespace console {
namespace {

class HostWithLogins final : public http_ports::Host {
 public:
  void run(wire::Callback<void()>) override { FAIL() << "nobody has logged in"; }
  void stop() override {}
  void post(wire::Callback<void()>) override {}
  bool has_logins() const override { return true; }
  wire::Result<http_ports::OwnListener> listener_for_people() const override {
    return http_ports::OwnListener();
  }
  wire::Result<http_ports::OwnListener> listener_for_brokers() const override {
    return http_ports::OwnListener();
  }
  std::vector<http_ports::OfferedListener> offers(const http::ServerRequest&) const override {
    return {};
  }
};

// Of a request without a login.
int status_for_peer(const char* peer_ip, const char* remote_logins) {
  const auto config =
      cluster::options::single_node_config({{"odradek.http.remote.logins", remote_logins}});
  api::Services services;
  services.config = &config;
  Router router(services);
  router.add({.path = "/api/v1/session", .need = Need::kLogin});
  router.open(std::make_unique<HostWithLogins>());
  http::ServerRequest request;
  request.path = "/api/v1/session";
  request.peer_ip = peer_ip;
  request.local_ip = "192.0.2.1";
  int status = 0;
  router.serve(request, wire::Reply<http::ServerResponse>(
                            [&status](std::optional<http::ServerResponse> response) {
                              status = response->status;
                            }));
  return status;
}

TEST(ConsoleRouter, AsksOnlyThisMachineForAPasswordUnlessItIsTold) {
  for (const char* own : {"127.0.0.1", "::1", "192.0.2.1"})
    EXPECT_EQ(status_for_peer(own, "false"), 401) << own;
  EXPECT_EQ(status_for_peer("192.0.2.7", "false"), 403);
  EXPECT_EQ(status_for_peer("192.0.2.7", "true"), 401);
}

}  // namespace
}  // namespace console
