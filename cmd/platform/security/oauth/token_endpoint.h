// Retrieves OAuth access tokens from sasl.oauthbearer.token.endpoint.url, as Kafka's JWT retrievers do.
//
// An http:// or https:// URL gets a client_credentials grant, with a client secret or a client assertion, or a jwt-bearer
// grant (KIP-768, KIP-1139, KIP-1258).  A file: URL names a file that holds the token.
#pragma once

#include <functional>
#include <string_view>

#include "cmd/platform/security/credential_cache.h"
#include "cmd/platform/security/jaas.h"
#include "cmd/platform/security/login_properties.h"
#include "cmd/platform/tls/tls_context.h"
#include "wire/base/result.h"

namespace security {

// Blocks, and retries for up to sasl.login.retry.backoff.max.ms.  Gives up when `cancelled` becomes readable.
using RetrieveToken = std::function<wire::Result<Credential>(int cancelled)>;

// INVALID_CONFIG names the property that is missing or wrong.  No network I/O.
wire::Result<RetrieveToken> read_token_endpoint(const LoginModule& module,
                                                LoginProperties& properties,
                                                const tls::TlsContext::ReadFile& read_file);

// Takes the lifetime from a JWT.  The signature is for the broker to check.  Errors never quote the token.
wire::Result<Credential> parse_access_token(std::string_view jwt);
// The same for the body of a successful response.
wire::Result<Credential> parse_token_response(std::string_view body);

}  // namespace security
