#include "cmd/broker/server/peers/address_order.h"

#include <algorithm>

namespace server {

std::vector<os::SocketAddress> AddressOrder::sorted(
    std::vector<os::SocketAddress> addresses) const {
  const auto rank = [this](const os::SocketAddress& address) -> ptrdiff_t {
    if (address == working_) return -2;
    const auto failed = std::find(failed_.begin(), failed_.end(), address);
    return failed == failed_.end() ? -1 : failed - failed_.begin();
  };
  std::stable_sort(addresses.begin(), addresses.end(),
                   [&](const auto& left, const auto& right) { return rank(left) < rank(right); });
  return addresses;
}

void AddressOrder::note_success(const os::SocketAddress& address) {
  working_ = address;
  std::erase(failed_, address);
}

void AddressOrder::note_failure(const os::SocketAddress& address) {
  if (address == working_) working_.reset();
  std::erase(failed_, address);
  if (failed_.size() == kFailedMax) failed_.erase(failed_.begin());
  failed_.push_back(address);
}

}  // namespace server
