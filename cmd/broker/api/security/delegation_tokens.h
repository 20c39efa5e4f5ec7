// What the requests about delegation tokens have in common.
#pragma once

#include <optional>
#include <string>

#include "cmd/broker/api/request_context.h"
#include "cmd/platform/security/sasl/sasl_server.h"

namespace api {

// delegation.token.secret.key; empty: this cluster has no tokens.
std::string delegation_token_secret(const Services& services);

// Whether the client may ask for tokens: it must have shown who it is, and not by a token (KIP-48).
bool may_ask_for_tokens(const ConnectionInfo& connection);

// Whom a client is that logs in with the token; nothing: there is no such token.
std::optional<security::SaslServer::Token> find_token_login(const Services& services,
                                                            const std::string& token_id);

}  // namespace api
