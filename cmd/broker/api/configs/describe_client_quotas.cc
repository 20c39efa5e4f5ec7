// DescribeClientQuotas (key 48), v0-v1.  KIP-546.  v1: flexible.
#include <utility>

#include "cluster/controller/client_quotas.h"
#include "cluster/metadata/image.h"
#include "cmd/broker/api/configs/handlers.h"

namespace api {

void handle_describe_client_quotas(RequestContext& context,
                                   wire::DescribeClientQuotasRequest request,
                                   wire::Reply<wire::DescribeClientQuotasResponse> reply) {
  reply(cluster::controller::describe_client_quotas(context.services.image->client_quotas(),
                                                    request));
}

}  // namespace api
