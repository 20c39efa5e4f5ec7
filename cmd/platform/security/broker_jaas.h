// The JAAS file that a broker's configuration names.
#pragma once

#include "cluster/config/broker_config.h"
#include "cmd/platform/security/jaas.h"
#include "cmd/platform/tls/tls_context.h"
#include "wire/base/result.h"

namespace security {

// That of odradek.jaas.file; an empty one if it is not set.  Errors name the file.
wire::Result<JaasFile> read_broker_jaas(const cluster::config::BrokerConfig& config,
                                        const tls::TlsContext::ReadFile& read_file);
// The same for another process.
wire::Result<JaasFile> read_broker_jaas(const cluster::config::BrokerConfig& config,
                                        const tls::TlsContext::ReadFile& read_file,
                                        const cluster::config::Properties& system_properties);

}  // namespace security
