// The order in which to try the addresses of one node's host name.
//
// The name is resolved again after each failure, and name servers may shuffle their records.  So this
// remembers addresses, not their positions.
#pragma once

#include <optional>
#include <vector>

#include "cmd/platform/os/ip_address.h"

namespace server {

class AddressOrder {
 public:
  // First the address that works, then those that have not failed, then the oldest failures.
  std::vector<os::SocketAddress> sorted(std::vector<os::SocketAddress> addresses) const;

  void note_success(const os::SocketAddress& address);
  void note_failure(const os::SocketAddress& address);

 private:
  // A pod has a new address after each restart.
  static constexpr size_t kFailedMax = 64;

  std::optional<os::SocketAddress> working_;
  std::vector<os::SocketAddress> failed_;  // the latest is last
};

}  // namespace server
