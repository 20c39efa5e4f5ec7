// The client's side of GSSAPI, with a keytab or with the ticket cache of kinit.
//
// Each exchange has its own odradek-kerberos process, so one that waits for a KDC holds up no other.  Tickets from a
// keytab are cached here for each broker's host, and handed to that process.
#pragma once

#include "cmd/platform/security/client_login.h"
#include "cmd/platform/security/login_properties.h"

namespace security {

// For ClientLogin::make().
wire::Result<ClientLoginPtr> make_kerberos_login(const LoginModule& module,
                                                 LoginProperties& properties);

}  // namespace security
