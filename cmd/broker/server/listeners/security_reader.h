// Reads what secures a node's listeners and its connections to other nodes: keys, certificates and
// logins, from the properties and the files that they name.
//
// Every method may block on a disk, a name server or an identity provider.  Not thread-safe: NodeSecurity
// calls it before the node serves, and from then on from one thread of its own.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cluster/config/broker_config.h"
#include "cluster/config/listener_properties.h"
#include "cluster/transport.h"
#include "cmd/broker/server/listeners/dynamic_security.h"
#include "cmd/broker/server/listeners/security_files.h"
#include "cmd/platform/security/listener_security.h"
#include "cmd/platform/tls/tls_checks.h"
#include "wire/base/result.h"

namespace server {

struct SecuredListener {
  cluster::config::Endpoint endpoint;
  // The host to bind to.  For a listener that is added while the node runs, it is resolved already.
  std::string bind_host;
  std::shared_ptr<const security::ListenerSecurity> security;  // null: PLAINTEXT
  tls::AllowedChanges allowed_changes = {};  // of its certificate, by a dynamic config
  // Its dynamic configs do not work, and without them it might admit too many.
  bool is_closed = false;
};

struct SecuritySnapshot {
  using Client = wire::Result<std::shared_ptr<const security::ClientSecurity>>;  // null: PLAINTEXT

  std::vector<SecuredListener> listeners;
  std::map<cluster::PeerRole, Client> peers;  // has both roles

  const SecuredListener* find(const std::string& listener) const;
  // Whether any listener, or any connection to another node, has TLS or logins.
  bool has_security() const;
};

// Where a node will run whose start is previewed.
struct OtherMachine {
  tls::TlsContext::ReadFile read_file;
  cluster::config::Properties system_properties;  // for its JAAS file
};

class SecurityReader {
 public:
  // REQUIRES: config outlives this.
  explicit SecurityReader(const cluster::config::BrokerConfig& config) : config_(config) {}

  // Reads the node's own properties.  INVALID_CONFIG if a listener cannot keep what they promise.
  wire::Result<SecuritySnapshot> open();
  // All that would fail open() and check_own_connections() there.  It uses neither the network nor
  // the files of this machine.
  static std::vector<wire::Error> preview(const cluster::config::BrokerConfig& config,
                                          const OtherMachine& machine,
                                          std::vector<std::string>& warnings);

  enum class Stage : bool { kStarting, kServing };
  // Nothing if neither the configs nor a file has changed.  A listener whose new settings do not work
  // keeps its old ones if it serves already, or if only a file has changed.  Otherwise it is closed,
  // unless only its key is at fault.
  std::optional<SecuritySnapshot> update(const DynamicSecurity& dynamic, Stage stage);

  // INVALID_CONFIG if brokers with the settings in force would refuse each other.  With dynamic configs,
  // which may be stale, it is only logged.
  wire::Status check_own_connections() const;
  // INVALID_REQUEST if `after` breaks something that it changes.  Changes nothing.
  wire::Status check(const DynamicSecurity& before, const DynamicSecurity& after);

 private:
  struct Reading;
  enum class Purpose : bool { kUse, kCheck };

  Reading read_all(const DynamicSecurity& dynamic, Purpose purpose);
  // Makes the first reading the current one, unless it returns what stops the start.
  std::vector<wire::Error> accept_first(Reading& reading);
  wire::Result<security::SecurityInputs> inputs_for(Reading& reading);
  wire::Result<SecuredListener> read_listener(const cluster::config::Endpoint& endpoint,
                                              const DynamicSecurity& dynamic, Reading& reading);
  SecuritySnapshot::Client read_peer(cluster::PeerRole role, const DynamicSecurity& dynamic,
                                     Reading& reading);
  std::string listener_towards(cluster::PeerRole role) const;
  bool needs(cluster::PeerRole role) const;
  SecuredListener fall_back(const cluster::config::Endpoint& endpoint, const wire::Error& why,
                            bool keeps_old, Reading& reading);
  SecuritySnapshot::Client fall_back(cluster::PeerRole role, const wire::Error& why, bool keeps_old,
                                     Reading& reading);
  wire::Status check_listener(const SecuredListener& changed) const;
  wire::Status check_peer(cluster::PeerRole role, const DynamicSecurity& after, Reading& reading);
  void log_new_warnings(const std::vector<std::string>& warnings);

  const cluster::config::BrokerConfig& config_;
  const OtherMachine* other_machine_ = nullptr;  // only in a preview
  SecuritySnapshot current_;
  DynamicSecurity dynamic_;  // that current_ was read with
  SecurityFiles files_;
  std::set<std::string> warnings_;  // of the last reading
  // By listener.  Their address and intervals cannot change while the node runs.
  std::map<std::string, std::shared_ptr<security::RemoteKeys>> token_keys_;
};

}  // namespace server
