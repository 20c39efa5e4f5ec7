// AlterClientQuotas (key 49), v0-v1.  KIP-546.  v1: flexible.
#include <utility>

#include "cluster/controller/controller.h"
#include "cmd/broker/api/configs/handlers.h"
#include "cmd/broker/api/controller_call.h"

namespace api {

void handle_alter_client_quotas(RequestContext& context, wire::AlterClientQuotasRequest request,
                                wire::Reply<wire::AlterClientQuotasResponse> reply) {
  ask_controller(context, &cluster::controller::Controller::alter_client_quotas, std::move(request),
                 std::move(reply));
}

}  // namespace api
