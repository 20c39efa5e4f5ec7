// Bounds the memory of the requests that read records.
//
// A request claims the most that it may need before it fetches, and waits while the others hold the
// budget's share for HTTP responses.  So together they exceed that share by one claim at most.
// All of it blocks: it is for worker threads.
#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include "cmd/broker/http/console/route.h"
#include "cmd/platform/http/memory_share.h"

namespace console {

struct RecordSizes {
  size_t step_bytes = 0;   // the JSON of one step, unless its first record is larger
  size_t batch_bytes = 0;  // the topic's max.message.bytes

  // A fetch may exceed its limit by one batch.  The HTTP server copies the JSON once.
  size_t claim_for_step() const;
  size_t claim_for_record() const;
};

RecordSizes record_sizes(const Call& call, const std::string& topic);

using MemoryClaim = std::unique_ptr<http::MemoryShare::Claim>;

// Fails with REQUEST_TIMED_OUT if there is no room for some seconds.
wire::Result<MemoryClaim> claim_memory(const Call& call, size_t bytes);
// The response keeps as much of the claim as it needs, until its client has read it.
http::ServerResponse with_claim(http::ServerResponse response, MemoryClaim claim);

}  // namespace console
