// What secures the listeners of this node, and its own connections to those of other nodes: keys,
// certificates and logins, as files and properties have them now.
//
// A certificate that is replaced on the disk, or by a change of a property, holds for connections that are
// made from then on.  What is wrong then leaves the old one in place.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "cluster/config/broker_config.h"
#include "cluster/config/config_layers.h"
#include "cluster/transport.h"
#include "cmd/security/listener_security.h"
#include "wire/base/result.h"

namespace server {

class NodeSecurity {
 public:
  // REQUIRES: config outlives this.
  explicit NodeSecurity(const cluster::config::BrokerConfig& config) : config_(config) {}

  // INVALID_CONFIG if a listener cannot keep what its protocol promises.
  wire::Status open();
  // Reads again what the files and the dynamic configs have, if any of it has changed.  Returns whether
  // there is something new.
  bool refresh(const cluster::metadata::ConfigsImage& configs);
  // Whether there is anything that refresh() could find changed.
  bool is_used() const { return !listeners_.empty() || !peers_.empty(); }

  // Null: PLAINTEXT.
  std::shared_ptr<const security::ListenerSecurity> of_listener(const std::string& name) const;
  std::shared_ptr<const security::ClientSecurity> towards(cluster::PeerRole role) const;

 private:
  wire::Status read(const cluster::config::Layers& layers);
  // Reads a file, and notes what it looks like.
  wire::Result<std::string> read_file(const std::string& path);
  wire::Result<std::shared_ptr<security::RemoteKeys>> open_keys(
      const std::string& listener, const http::Url& url,
      std::shared_ptr<const security::TlsContext> tls,
      const security::KeySchedule::Options& schedule);
  bool has_other_nodes() const;
  std::string fingerprint(const cluster::config::Layers& layers) const;

  const cluster::config::BrokerConfig& config_;
  std::map<std::string, std::shared_ptr<const security::ListenerSecurity>> listeners_;
  std::map<cluster::PeerRole, std::shared_ptr<const security::ClientSecurity>> peers_;
  // By listener.  Their address and intervals cannot change while the node runs.
  std::map<std::string, std::shared_ptr<security::RemoteKeys>> token_keys_;
  std::map<std::string, std::string> files_;  // by path: size and time of the last change
  std::string fingerprint_;                   // of what was read last
};

}  // namespace server
