// Requests about configs in an emulated release: without what later features have brought.
// cluster/config/release_configs.h says which configs the release has.
#pragma once

#include "cluster/config/releases.h"
#include "cmd/broker/testing/intercept/interceptor.h"

namespace api {

// Responds with INVALID_REQUEST, and returns true, if a request that describes or alters configs names a
// type of resource for which the release cannot do that.
bool refuse_later_resource(const cluster::config::Release& release, const Intercepted& request,
                           ResponseSlot& slot);

// With eligible leader replicas (KIP-966) the controller stores the static min.insync.replicas as a
// dynamic default of the cluster, which kafka-topics then prints for every topic.  Data of a start without
// emulation has that default.  Returns a slot for pass_on() that takes it out of a response of
// CreateTopics or DescribeConfigs, if the release does not know the feature.
ResponseSlot& hide_stored_min_isr(const cluster::config::Release& release,
                                  const Intercepted& request, ResponseSlot& slot);

}  // namespace api
