// The rows of the API table that clients call all the time.  They are instantiated in a source of
// their own, so that the many other rows can be compiled with less optimisation.
#pragma once

#include "cmd/api/access/group_guards.h"
#include "cmd/api/access/topic_guards.h"
#include "cmd/api/api_dispatch.h"
#include "cmd/api/discovery/handlers.h"
#include "cmd/api/groups/handlers.h"
#include "cmd/api/records/handlers.h"

namespace api {

extern template void serve<handle_fetch, Nothing>(RequestContext&, wire::Reader&);
extern template void serve<handle_list_offsets, Guarded>(RequestContext&, wire::Reader&);
extern template void serve<handle_metadata, Guarded>(RequestContext&, wire::Reader&);
extern template void serve<handle_offset_commit, Guarded>(RequestContext&, wire::Reader&);
extern template void serve<handle_offset_fetch, Guarded>(RequestContext&, wire::Reader&);
extern template void serve<handle_heartbeat, OnOwnGroup>(RequestContext&, wire::Reader&);

}  // namespace api
