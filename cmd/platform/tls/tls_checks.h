// Checks of new key and trust stores before a running listener takes them.
#pragma once

#include <memory>

#include "cmd/platform/tls/tls_context.h"
#include "wire/base/result.h"

namespace tls {

struct AllowedChanges {
  bool distinguished_name = false;  // ssl.allow.dn.changes
  bool alternative_names = false;   // ssl.allow.san.changes
};

// INVALID_CONFIG unless each key of `before` has a successor with the same distinguished name and at
// least its alternative names, and there are no further keys.  Principals and host checks depend on them.
wire::Status check_same_identity(const TlsContext& before, const TlsContext& after,
                                 AllowedChanges allowed);

// A handshake in memory, without a check of the host name.  INVALID_CONFIG says who refuses, and why.
wire::Status try_handshake(std::shared_ptr<const TlsContext> client,
                           std::shared_ptr<const TlsContext> server);

}  // namespace tls
