// Requests that change topics with a timeout of 0, in an emulated release with ZooKeeper.
//
// There the change is made, and REQUEST_TIMED_OUT only says that the broker has not waited for it.
// Clients of that time send 0 by default.  A controller with KRaft drops such a request.
#pragma once

#include <algorithm>
#include <optional>
#include <utility>

#include "cluster/config/broker_config.h"
#include "cluster/config/releases.h"
#include "wire/base/reply.h"
#include "wire/error_code.h"

namespace api {

// Gives such a request time, and makes `reply` say that its `results` have timed out.
template <typename Request, typename Response, typename Results>
void apply_zookeeper_timeout(const cluster::config::BrokerConfig* config, Request& request,
                             Results Response::*results, wire::Reply<Response>& reply) {
  const auto* const release = config == nullptr ? nullptr : config->release();
  if (request.timeout_ms > 0 || release == nullptr || !has_zookeeper(*release)) return;
  request.timeout_ms = std::max(config->get_int("request.timeout.ms"), 1);
  if constexpr (requires { request.validate_only; }) {
    if (request.validate_only) return;
  }
  reply = wire::Reply<Response>(
      [results, inner = std::move(reply)](std::optional<Response> response) mutable {
        if (!response) return;
        for (auto& result : (*response).*results) {
          if (result.error_code == wire::ErrorCode::kNone)
            result.error_code = wire::ErrorCode::kRequestTimedOut;
        }
        inner(*std::move(response));
      });
}

}  // namespace api
