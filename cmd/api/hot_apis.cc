#include "cmd/api/hot_apis.h"

#include "wire/api/fetch.h"
#include "wire/api/heartbeat.h"
#include "wire/api/list_offsets.h"
#include "wire/api/metadata.h"
#include "wire/api/offset_commit.h"
#include "wire/api/offset_fetch.h"

namespace api {

template void serve<handle_fetch, Nothing>(RequestContext&, wire::Reader&);
template void serve<handle_list_offsets, Guarded>(RequestContext&, wire::Reader&);
template void serve<handle_metadata, Guarded>(RequestContext&, wire::Reader&);
template void serve<handle_offset_commit, Guarded>(RequestContext&, wire::Reader&);
template void serve<handle_offset_fetch, Guarded>(RequestContext&, wire::Reader&);
template void serve<handle_heartbeat, OnOwnGroup>(RequestContext&, wire::Reader&);

}  // namespace api
