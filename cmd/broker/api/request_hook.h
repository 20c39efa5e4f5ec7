// The one place where test controls enter the request path.  The recorder, the tap, the emulation of
// other releases and faults stand behind it (cmd/broker/testing/intercept/interceptor.h).
#pragma once

#include "wire/base/bytes.h"

namespace api {

struct ConnectionInfo;
class ResponseSlot;
struct Services;

// Gets each request from dispatch() in place of its handler.  Before it returns, it calls
// dispatch_to_handler(), or takes over the duty to fill or fail the slot.
using RequestHook = void (*)(Services& services, ConnectionInfo& connection, wire::Bytes&& frame,
                             ResponseSlot& slot);

}  // namespace api
