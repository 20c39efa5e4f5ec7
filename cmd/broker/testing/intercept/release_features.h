// The features (KIP-584) of an emulated release: those of the cluster, up to the release's highest levels.
#pragma once

#include "cluster/config/releases.h"
#include "cmd/broker/testing/intercept/interceptor.h"
#include "wire/api/api_versions.h"

namespace api {

void show_features_of(const cluster::config::Release& release, wire::ApiVersionsResponse& response);

// For UpdateFeatures.  Responds, and returns true, if the release would refuse a level.  Otherwise it may
// change the request, so that a level which the client sees as the current one changes nothing.
bool refuse_feature_update(const cluster::config::Release& release, Intercepted& request,
                           ResponseSlot& slot);

}  // namespace api
