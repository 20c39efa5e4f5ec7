// The error of a tool whose TLS handshake is refused, by the broker or by the tool itself.
#pragma once

#include "wire/error_code.h"

namespace cli {

// Java's SslAuthenticationException, for which the protocol has no code.  It is not retried, unlike a
// connection that is cut during the handshake.
inline constexpr auto kSslAuthenticationFailed = static_cast<wire::ErrorCode>(-2);

}  // namespace cli
