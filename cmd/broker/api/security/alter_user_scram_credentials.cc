// AlterUserScramCredentials (key 51), v0.  KIP-554.
#include <utility>

#include "cluster/controller/controller.h"
#include "cmd/broker/api/controller_call.h"
#include "cmd/broker/api/security/handlers.h"

namespace api {

void handle_alter_user_scram_credentials(
    RequestContext& context, wire::AlterUserScramCredentialsRequest request,
    wire::Reply<wire::AlterUserScramCredentialsResponse> reply) {
  ask_controller(context, &cluster::controller::Controller::alter_user_scram_credentials,
                 std::move(request), std::move(reply));
}

}  // namespace api
