// Shows applications the APIs, versions and features of another release of Apache Kafka.
//
// This interceptor changes requests and responses.  Handlers find the release by cmd/broker/api/emulated_release.h,
// BrokerConfig has its defaults, and cluster/options gives its rules to the controller, the replicas and the
// coordinators.
#pragma once

#include "cmd/broker/api/services.h"

namespace api {

// Sets the interceptor, which `services` then owns.  Does nothing without odradek.as.version.
void emulate_release(Services& services);

}  // namespace api
