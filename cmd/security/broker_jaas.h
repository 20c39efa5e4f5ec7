// The JAAS file that a broker's configuration names.
#pragma once

#include "cluster/config/broker_config.h"
#include "cmd/security/jaas.h"
#include "cmd/security/tls_context.h"
#include "wire/base/result.h"

namespace security {

// The system properties that a JVM would have in this process: the -D options of its environment
// (java_options.h), user.home, user.name, user.dir, file.separator and java.io.tmpdir.
cluster::config::Properties process_system_properties();

// That of odradek.jaas.file; an empty one if it is not set.  Errors name the file.
wire::Result<JaasFile> read_broker_jaas(const cluster::config::BrokerConfig& config,
                                        const TlsContext::ReadFile& read_file);

}  // namespace security
