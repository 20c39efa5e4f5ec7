// The cluster as one connection sees it: by which listener the client came in, and which address of
// this node is advertised to it.
//
// Made when the connection is accepted (cmd/broker/server/connections/advertised_addresses.h) and immutable: a pending
// request keeps the pointer.  Every host and port in a response comes from address_of()
// (leader_hint.h).
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "wire/base/types.h"

namespace api {

struct AdvertisedView {
  struct OwnAddress {
    wire::NodeId node_id = wire::kNoNode;
    std::string host;
    uint16_t port = 0;

    bool operator==(const OwnAddress&) const = default;
  };

  std::string listener;  // "PLAINTEXT": which of the advertised addresses to respond with
  // Instead of the address that the node has registered for the listener; nothing: that one.
  std::optional<OwnAddress> own;
};

using AdvertisedViewPtr = std::shared_ptr<const AdvertisedView>;

// Of a connection that has none yet; one object for all, a flood of connections must not allocate.
inline const AdvertisedViewPtr& no_advertised_view() {
  static const AdvertisedViewPtr none = std::make_shared<const AdvertisedView>();
  return none;
}

}  // namespace api
