// The requests of cluster::Transport as they go over a socket, and their responses.
#pragma once

#include <cstddef>
#include <cstdint>

#include "cluster/transport.h"
#include "wire/api_key.h"
#include "wire/base/result.h"
#include "wire/reader.h"
#include "wire/writer.h"

namespace server {

struct PeerApi {
  wire::ApiKey key;
  int16_t min_version;
  int16_t max_version;
};
PeerApi api_of(const cluster::PeerRequest& request);

void encode_request(const cluster::PeerRequest& request, wire::Writer& frame, int16_t version);
// The response to a request with this index among the alternatives of PeerRequest.
wire::Result<cluster::PeerResponse> decode_response(size_t index, wire::Reader body,
                                                    int16_t version);

// How much of somebody else's data the request carries.
size_t payload_bytes(const cluster::PeerRequest& request);

}  // namespace server
