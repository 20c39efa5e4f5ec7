// What an emulated release refuses to append and Kafka 4.4 accepts, and the reverse.
#pragma once

#include <cstdint>

#include "cluster/config/releases.h"
#include "cluster/replica/partition.h"
#include "cmd/broker/api/request_context.h"
#include "wire/base/bytes.h"
#include "wire/error_code.h"

namespace api {

// Odradek's own commands do not see the release, so a seed can fill any topic.  Records that only
// the release accepts get a form that the partition's leader accepts, too.
wire::ErrorCode refusal_of_release(const cluster::config::Release& release,
                                   const RequestContext& context, int16_t acks,
                                   const cluster::replica::Partition& partition,
                                   wire::Bytes& records);

}  // namespace api
