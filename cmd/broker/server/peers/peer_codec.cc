#include "cmd/broker/server/peers/peer_codec.h"

#include <type_traits>
#include <utility>
#include <variant>

#include <fmt/core.h>

namespace server {
namespace {

using cluster::PeerRequest;
using cluster::PeerResponse;

static_assert(std::variant_size_v<cluster::PeerRequestVariant> ==
              std::variant_size_v<cluster::PeerResponseVariant>);

template <size_t kIndex = 0>
wire::Result<PeerResponse> decode_alternative(size_t index, wire::Reader& body, int16_t version) {
  if constexpr (kIndex < std::variant_size_v<cluster::PeerResponseVariant>) {
    if (index != kIndex) return decode_alternative<kIndex + 1>(index, body, version);
    std::variant_alternative_t<kIndex, cluster::PeerResponseVariant> response;
    static_assert(decltype(response)::kApiKey ==
                  std::variant_alternative_t<kIndex, cluster::PeerRequestVariant>::kApiKey);
    response.decode(body, version);
    if (body.ok()) return PeerResponse(std::in_place_index<kIndex>, std::move(response));
  }
  return wire::Error{wire::ErrorCode::kNetworkException,
                     fmt::format("its response does not parse: {}", body.error())};
}

}  // namespace

PeerApi api_of(const PeerRequest& request) {
  return std::visit(
      []<typename Request>(const Request&) {
        return PeerApi{Request::kApiKey, Request::kMinVersion, Request::kMaxVersion};
      },
      request);
}

void encode_request(const PeerRequest& request, wire::Writer& frame, int16_t version) {
  std::visit([&](const auto& message) { message.encode(frame, version); }, request);
}

wire::Result<PeerResponse> decode_response(size_t index, wire::Reader body, int16_t version) {
  return decode_alternative(index, body, version);
}

size_t payload_bytes(const PeerRequest& request) {
  const auto* envelope = std::get_if<wire::EnvelopeRequest>(&request);
  return envelope == nullptr ? 0 : envelope->request_data.size();
}

}  // namespace server
