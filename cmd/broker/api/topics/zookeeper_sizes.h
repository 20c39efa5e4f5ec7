// The numbers of partitions and replicas that an emulated release with ZooKeeper refuses.
//
// There a broker that is down has no registration, so it gets no replicas.  With KRaft it does.
#pragma once

#include <cstdint>

#include "cluster/config/releases.h"
#include "cmd/broker/api/services.h"
#include "wire/api/create_topics.h"
#include "wire/base/reply.h"

namespace api {

int32_t count_live_brokers(const Services& services);

// Takes such topics out of the request, and makes `reply` add their errors.
// REQUIRES: the release has ZooKeeper.
void refuse_zookeeper_sizes(const cluster::config::Release& release, const Services& services,
                            wire::CreateTopicsRequest& request,
                            wire::Reply<wire::CreateTopicsResponse>& reply);

}  // namespace api
