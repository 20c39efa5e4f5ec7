// How the clients of one listener are to prove who they are, and whether they are overheard.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/config/listener_properties.h"
#include "cluster/config/listeners.h"
#include "cmd/platform/security/client_login.h"
#include "cmd/platform/security/jaas.h"
#include "cmd/platform/security/oauth/remote_keys.h"
#include "cmd/platform/security/principals/principal_rules.h"
#include "cmd/platform/security/sasl/sasl_server.h"
#include "cmd/platform/tls/tls_context.h"
#include "wire/base/result.h"

namespace security {

struct SaslSettings {
  std::vector<SaslMechanism> mechanisms;    // at least one
  size_t message_bytes_max = 524'288;       // sasl.server.max.receive.size
  wire::DurationMs failure_delay_ms = 100;  // connection.failed.authentication.delay.ms

  // Null: it is not offered.
  const SaslMechanism* find(std::string_view name) const;
};

struct ListenerSecurity {
  std::shared_ptr<const tls::TlsContext> tls;  // null: it speaks in the clear
  PrincipalRules tls_names;                    // whom a certificate stands for
  std::shared_ptr<const SaslSettings> sasl;    // null: nobody logs in
};

// What the node reads of its machine for this.
struct SecurityInputs {
  tls::TlsContext::ReadFile read_file;
  JaasFile jaas;  // of odradek.jaas.file
  // Gets the names of the properties that are read; may be null.
  cluster::config::PropertyNames* read = nullptr;
  // The keys of an address, which are already there; null: this node has no network.
  std::function<wire::Result<std::shared_ptr<RemoteKeys>>(
      const std::string& listener, const http::Url& url, std::shared_ptr<const tls::TlsContext> tls,
      const KeySchedule::Options& schedule)>
      remote_keys;
};

// INVALID_CONFIG names the property that is missing or wrong.  `warnings`: what is left out.
wire::Result<ListenerSecurity> secure_listener(const cluster::config::Endpoint& endpoint,
                                               const cluster::config::Layers& layers,
                                               const SecurityInputs& inputs,
                                               std::vector<std::string>& warnings);
// `mechanism_property`: sasl.mechanism.inter.broker.protocol, or that of controllers.
wire::Result<ClientSecurity> secure_client(const cluster::config::Endpoint& endpoint,
                                           const cluster::config::Layers& layers,
                                           const SecurityInputs& inputs,
                                           std::string_view mechanism_property);

}  // namespace security
