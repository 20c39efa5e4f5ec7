// Configs as a release before 4.1 shows them: without what later features have brought.
#pragma once

#include <cstdint>
#include <string>

#include "cmd/api/intercept/interceptor.h"

namespace api {

// Responds with INVALID_REQUEST, and returns true, if a request that describes or alters configs
// names a resource of this type.
bool refuse_config_resource(const Intercepted& request, ResponseSlot& slot, int8_t type);

// With eligible leader replicas (KIP-966) the controller stores the static min.insync.replicas as
// a dynamic default of the cluster, which kafka-topics then prints for every topic.
struct StaticMinIsr {
  std::string value;
  int8_t source = 0;

  // Takes that dynamic default out of a response of CreateTopics or DescribeConfigs.
  void restore(wire::ApiKey key, int16_t version, int32_t correlation_id,
               wire::Writer& message) const;
};

}  // namespace api
