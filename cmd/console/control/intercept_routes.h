// /api/v1/faults and /api/v1/tap (docs/develop/testing.md), and /api/v1/node, by which commands know whose
// port they have reached.
#pragma once

namespace api {
struct Services;
}

namespace console {

class Routes;

// The routes own the node's faults and taps.  REQUIRES: services outlives routes.
void add_intercept_routes(Routes& routes, api::Services& services);

}  // namespace console
