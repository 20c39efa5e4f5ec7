// How `odradek fault`, `tap`, `clock` and `reset` reach the HTTP ports of all brokers of a cluster.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/cli/surface.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace tls {
class TlsContext;
}

namespace cli {

struct ControlOptions {
  Surface surface;
  std::string urls;  // --url
};

// The options of add_surface(), and --url.
void add_control_options(CLI::App& command, ControlOptions& options);

struct ControlPort {
  wire::NodeId node_id = wire::kNoNode;
  std::string url;    // "http://127.0.0.1:9644"
  std::string login;  // "user:password"; empty: none is sent
  // All that are registered with its cluster, also those that are down.
  std::vector<wire::NodeId> brokers = {};
  // For https.  Null: the system's authorities count.
  std::shared_ptr<const tls::TlsContext> tls = nullptr;

  // `path` may have a query.  Returns the body.  An error has the broker's message, and is
  // RESOURCE_NOT_FOUND for 404, INVALID_REQUEST for 400 and NETWORK_EXCEPTION without a response.
  wire::Result<std::string> call(std::string_view method, std::string_view path,
                                 std::string body = {}) const;
};

// Those of --url, or else of all brokers that run, by node id.  Each has confirmed that it is the
// port of that broker.  Warns of each broker that is left out.
wire::Result<std::vector<ControlPort>> find_control_ports(const ControlOptions& options);

}  // namespace cli
