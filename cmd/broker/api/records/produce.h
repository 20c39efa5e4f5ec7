// Produce: from the bytes of a request to the appends in its partitions, and to its response.
#pragma once

#include <memory>

#include "cmd/broker/api/records/pending_produce.h"
#include "cmd/broker/api/request_context.h"
#include "wire/api/produce.h"
#include "wire/reader.h"

namespace api {

inline ProduceMemory& produce_memory_of(Services& services) {
  if (!services.records.produce_memory)
    services.records.produce_memory = std::make_shared<ProduceMemory>();
  return *services.records.produce_memory;
}

// As serve<handler>() of api_dispatch.h, but decodes into the memory of earlier requests.
void serve_produce(RequestContext& context, wire::Reader& reader);

// Moves the records out of the request.
void handle_produce(RequestContext& context, wire::ProduceRequest& request, ProduceReply reply);

}  // namespace api
