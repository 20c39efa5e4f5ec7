// The client's side of OAUTHBEARER: where its tokens come from.
//
// | source                                             | chosen by                                       |
// | a token endpoint or a file (token_endpoint.h)      | sasl.oauthbearer.token.endpoint.url             |
// | an unsigned token, for development                 | the options unsecuredLogin* of the login module |
// | a fixed token                                      | the option `token` of the login module          |
#pragma once

#include <string_view>

#include "cmd/platform/security/client_login.h"
#include "cmd/platform/security/login_properties.h"

namespace security {

// For ClientLogin::make().  `handler`: one of Apache Kafka's login callback handlers, or empty.
wire::Result<ClientLoginPtr> make_oauth_login(std::string_view handler, const LoginModule& module,
                                              LoginProperties& properties,
                                              const tls::TlsContext::ReadFile& read_file);

}  // namespace security
