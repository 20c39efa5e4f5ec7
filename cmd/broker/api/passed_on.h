// The handlers of the requests that the controller, the quorum or the group coordinator takes as they are.
// The table of APIs names the receiver, so such a request needs no file of its own.
#pragma once

#include <utility>

#include "cluster/raft/driver.h"
#include "cmd/broker/api/controller_call.h"
#include "cmd/broker/api/groups/group_identity.h"

namespace api {

// Takes the types of the messages from the member function that receives them.
template <auto kOperation>
struct PassedOn;

template <typename Request, typename Response, ControllerOperation<Request, Response> kOperation>
struct PassedOn<kOperation> {
  static void to_active(RequestContext& context, Request request, wire::Reply<Response> reply) {
    ask_controller(context, kOperation, std::move(request), std::move(reply));
  }
  static void to_own(RequestContext& context, Request request, wire::Reply<Response> reply) {
    (context.services.quorum.controller->*kOperation)(operation_context(context),
                                                      std::move(request), std::move(reply));
  }
};

template <typename Request, typename Response,
          void (cluster::groups::GroupCoordinator::*kOperation)(
              Request, const cluster::groups::RequestIdentity&, wire::Reply<Response>)>
struct PassedOn<kOperation> {
  static void to_own(RequestContext& context, Request request, wire::Reply<Response> reply) {
    (context.services.coordinators.groups->*kOperation)(std::move(request), group_identity(context),
                                                        std::move(reply));
  }
};

// A client's request goes to the active controller, on whichever node that is.
template <auto kOperation>
constexpr auto to_active_controller = PassedOn<kOperation>::to_active;

// A node sends its request to the controller that it takes for the active one, so nothing is forwarded.
template <auto kOperation>
constexpr auto to_own_controller = PassedOn<kOperation>::to_own;

template <auto kOperation>
constexpr auto to_groups = PassedOn<kOperation>::to_own;

// The response names the leader's endpoint for the listener on which the request came.
template <typename Request, typename Response>
void to_own_quorum(RequestContext& context, Request request, wire::Reply<Response> reply) {
  context.services.quorum.raft->handle(std::move(request), std::move(reply),
                                       context.connection.view->listener);
}

template <typename Request, typename Response>
void to_quorum_leader(RequestContext& context, Request request, wire::Reply<Response> reply) {
  if (is_forwarded(context.services, context.connection.kind)) {
    return forward(*context.services.quorum.forwarding, forwarded_client(context),
                   context.api_version, std::move(request), std::move(reply));
  }
  context.services.quorum.raft->handle(std::move(request), std::move(reply));
}

}  // namespace api
