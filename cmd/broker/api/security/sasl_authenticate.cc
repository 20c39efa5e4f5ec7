// SaslAuthenticate (key 36), v0-v2.  v1: session lifetime (KIP-368).  v2: flexible.
// Listeners are PLAINTEXT: there is nothing to do once a connection serves requests.
#include "wire/api/sasl_authenticate.h"

#include <utility>

#include "cmd/broker/api/security/handlers.h"

namespace api {

void handle_sasl_authenticate(RequestContext&, wire::SaslAuthenticateRequest,
                              wire::Reply<wire::SaslAuthenticateResponse> reply) {
  wire::SaslAuthenticateResponse response;
  response.error_code = wire::ErrorCode::kIllegalSaslState;
  response.error_message = "SaslAuthenticate request received after successful authentication";
  reply(std::move(response));
}

}  // namespace api
