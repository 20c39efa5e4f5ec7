// Takes the requests of the REST proxy's port to the proxy (cmd/services/rest/proxy.h), with a Kafka client that
// has logged in as their user.  Lives on shard 0, which only passes requests on.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cmd/broker/api/services.h"
#include "cmd/broker/http/admission.h"
#include "cmd/broker/http/own_names.h"
#include "cmd/services/registry/reading/registry_client.h"

namespace rest {
class Proxy;
}

namespace http_ports {

inline constexpr std::string_view kRestProxyConfig = "odradek.rest.proxy.listener";
inline constexpr const char* kRestProxyTlsConfig = "odradek.rest.proxy.tls.listener";

// What the process leaves to the proxy.
struct RestRoom {
  size_t request_bytes = 0;
  std::shared_ptr<http::MemoryShare> responses;
  size_t descriptors = 0;  // for its consumers
};

class RestPort {
 public:
  // Each produce request keeps one until it is acknowledged.
  static constexpr int kThreads = 64;

  // INVALID_CONFIG if the URL of another registry is wrong.  REQUIRES: services outlives this.
  static wire::Result<std::unique_ptr<RestPort>> open(api::Services& services,
                                                      std::unique_ptr<Host> host,
                                                      const RestRoom& room);
  ~RestPort();

  void serve(http::ServerRequest request, const OwnNames& names,
             wire::Reply<http::ServerResponse> reply);
  // For the reset of tests.
  void abandon_consumers();

  static http::ServerResponse body_too_large(size_t bytes_max);
  // See http::ServerOptions.
  static size_t memory_for_body(size_t bytes, std::string_view body);

 private:
  RestPort(api::Services& services, std::unique_ptr<Host> host, const RestRoom& room);

  bool lists_origin(std::string_view origin) const;
  void run(const http::ServerRequest& request, const Admission& admission,
           wire::Offset metadata_offset, wire::Reply<http::ServerResponse> reply);
  // The broker's own registry, with the login of this request.
  registry::RegistryClient own_registry(const http::ServerRequest& request);

  api::Services& services_;
  const std::unique_ptr<Host> host_;
  const std::vector<std::string> allowed_origins_;
  const bool creates_topics_;
  const bool has_own_registry_;
  const bool reads_committed_;
  std::optional<registry::RegistryClient> other_registry_;
  // Shared with the tasks that are posted to the shard, which may outlive this.
  const std::shared_ptr<std::atomic<bool>> is_stopping_ = std::make_shared<std::atomic<bool>>();
  ClientPool clients_;
  const std::unique_ptr<rest::Proxy> proxy_;
};

}  // namespace http_ports
