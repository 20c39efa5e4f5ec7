// The REST proxy: Confluent's API v2, and of v3 the clusters, brokers, topics, configs, groups and
// records.  docs/develop/rest-proxy.md describes it.
//
// It is a client of the broker, with the rights of the request's user.  Every call blocks, so none
// runs on a shard.  Any thread may call.
#pragma once

#include <atomic>
#include <string>

#include "cmd/services/rest/call.h"
#include "cmd/services/rest/consumers/instances.h"
#include "cmd/services/rest/schema_cache.h"

namespace rest {

class Proxy {
 public:
  // So many `threads` call serve(), with requests that have `request_bytes` of memory together.  Once
  // `is_stopping` is true, no consumer waits any more.
  // REQUIRES: it outlives this, and is true when this is destroyed.
  Proxy(int threads, size_t request_bytes, Instances::Limits limits, ReadMemory memory,
        const std::atomic<bool>& is_stopping)
      : wait_slots_(threads, request_bytes), instances_(limits, std::move(memory), is_stopping) {}

  // Has no further use for `access` when it returns, although a consumer instance may reply later.
  // Returns false if the client of `access` should not be used again.
  bool serve(const http::ServerRequest& request, Access& access,
             wire::Reply<http::ServerResponse> reply);
  void abandon_consumers() { instances_.abandon_all(); }

 private:
  Result<Body> run_route(const http::ServerRequest& request, std::span<const std::string> path,
                         Access& access);

  WaitSlots wait_slots_;
  SchemaCache schemas_;
  Instances instances_;
};

// With the Content-Type of the request's API.
http::ServerResponse response_to(const http::ServerRequest& request, Result<Body> result);

}  // namespace rest
