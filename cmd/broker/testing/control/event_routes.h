// POST /api/v1/events stages one event in a group, for the fixtures (docs/reference/http-api.md).
#pragma once

namespace console {

class Routes;

void add_event_routes(Routes& routes);

}  // namespace console
