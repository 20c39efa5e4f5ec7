// The part of a fixture that calls handlers, as a client on one connection would.
#pragma once

#include <memory>
#include <optional>
#include <utility>

#include <gtest/gtest.h>

#include "cmd/broker/api/request_context.h"
#include "tests/unit/cmd/broker/api/unused_slot.h"
#include "wire/base/reply.h"

namespace api {

class HandlerCalls {
 protected:
  RequestContext context(wire::ApiKey key, int16_t version) {
    return {services_, connection_, slot_, key, version, 1, "client"};
  }

  // The result is empty until the handler responds.
  template <typename Request, typename Response>
  std::shared_ptr<std::optional<Response>> begin_call(void (*handle)(RequestContext&, Request,
                                                                     wire::Reply<Response>),
                                                      Request request,
                                                      int16_t version = Request::kMaxVersion) {
    RequestContext of_request = context(Request::kApiKey, version);
    auto response = std::make_shared<std::optional<Response>>();
    handle(of_request, std::move(request),
           wire::Reply<Response>([response](auto given) { *response = std::move(given); }));
    return response;
  }

  // The test fails unless the handler responds at once.
  template <typename Request, typename Response>
  Response call(void (*handle)(RequestContext&, Request, wire::Reply<Response>), Request request,
                int16_t version = Request::kMaxVersion) {
    const auto response = begin_call(handle, std::move(request), version);
    EXPECT_TRUE(response->has_value());
    return response->value_or(Response());
  }

  Services services_;
  ConnectionInfo connection_;
  UnusedSlot slot_;
};

}  // namespace api
