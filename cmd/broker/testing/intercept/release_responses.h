// Makes and changes responses for an emulated release, as trees, so that one rule serves several APIs.
#pragma once

#include <functional>
#include <string>

#include "cluster/config/releases.h"
#include "cmd/broker/testing/intercept/interceptor.h"
#include "cmd/broker/testing/intercept/message_tree.h"

namespace api {

// Responds with this error for all that `asked`, the body of the request, names.
void respond_with_error(const Intercepted& request, const tree::Value& asked, ResponseSlot& slot,
                        wire::ErrorCode code, std::string message);

// A slot for pass_on() that gives the response to `change` on its way.
ResponseSlot& change_response(const Intercepted& request, ResponseSlot& slot,
                              std::function<void(tree::Value&)> change);

// A slot for pass_on() that gives the response the errors, the groups and the addresses that
// `release` would return.  It is `outer` itself if the release has no other for this API.
ResponseSlot& translate_response(const cluster::config::Release& release,
                                 const Intercepted& request, ResponseSlot& outer);

}  // namespace api
