// What an emulated release refuses to append, and Kafka 4.4 accepts.
#pragma once

#include <cstdint>

#include "cluster/config/releases.h"
#include "cluster/replica/partition.h"
#include "cmd/broker/api/request_context.h"
#include "wire/base/bytes.h"
#include "wire/error_code.h"

namespace api {

// Odradek's own commands do not see the release, so a seed can fill any topic.
wire::ErrorCode refusal_of_release(const cluster::config::Release& release,
                                   const RequestContext& context, int16_t acks,
                                   const cluster::replica::Partition& partition,
                                   const wire::Bytes& records);

}  // namespace api
