// /api/v1/faults, /api/v1/tap and /api/v1/report (docs/reference/http-api.md), and /api/v1/node, by
// which commands know whose port they have reached.
#pragma once

#include "wire/base/result.h"

namespace api {
struct Services;
}

namespace console {

class Routes;

// The routes own the node's faults, taps and recorder.  Fails if odradek.test.report.dir cannot be
// used.  REQUIRES: services outlives routes.
wire::Status add_intercept_routes(Routes& routes, api::Services& services);

}  // namespace console
