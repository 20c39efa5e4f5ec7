// From a frame to a handler: judges a request's key and version, decodes its header, serves it by
// the table.
#pragma once

#include <optional>
#include <string>

#include "cmd/broker/api/request_context.h"
#include "wire/base/bytes.h"

namespace api {

// Why a request with this key and version is refused at sight by closing the connection, which is
// what Apache does; nothing if it is served.  ApiVersions of an unknown version is not refused: its
// response tells the client a version to step down to.
std::optional<std::string> refuse_header(int16_t key, int16_t version, ListenerKind kind);

// Serves one request.  REQUIRES: refuse_header() had nothing against it, and frame.size() >= 10.
void dispatch(Services& services, ConnectionInfo& connection, wire::Bytes frame,
              ResponseSlot& slot);
// The same behind the hook (request_hook.h).
void dispatch_to_handler(Services& services, ConnectionInfo& connection, wire::Bytes&& frame,
                         ResponseSlot& slot);

}  // namespace api
