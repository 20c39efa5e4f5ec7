// SaslHandshake (key 17), v0-v1.  v1: SaslAuthenticate follows.
// Listeners are PLAINTEXT: there is nothing to do once a connection serves requests.
#include "wire/api/sasl_handshake.h"

#include <utility>

#include "cmd/broker/api/security/handlers.h"

namespace api {

void handle_sasl_handshake(RequestContext&, wire::SaslHandshakeRequest,
                           wire::Reply<wire::SaslHandshakeResponse> reply) {
  wire::SaslHandshakeResponse response;
  response.error_code = wire::ErrorCode::kIllegalSaslState;
  reply(std::move(response));
}

}  // namespace api
