// The JWT with which a client proves its identity to an OAuth provider (RFC 7523): sasl.oauthbearer.assertion.*.
#pragma once

#include <functional>
#include <string>

#include "cmd/platform/security/login_properties.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace security {

// Reads its files for each assertion, so they can be replaced at any time.  Thread-safe.
using MakeAssertion = std::function<wire::Result<std::string>(wire::TimestampMs now_ms)>;

// Whether a client_credentials grant uses an assertion instead of the client secret.
bool has_client_assertion(const LoginProperties& properties);
// Makes one assertion as a check.  INVALID_CONFIG names the property that is missing or wrong.
wire::Result<MakeAssertion> read_assertion(LoginProperties& properties);

}  // namespace security
