#include "cmd/broker/server/connections/host_overrides.h"

#include <utility>

#include "cluster/quota/quota_address.h"
#include "cmd/broker/server/net/name_lookup.h"
#include "wire/base/log.h"

namespace server {

HostOverrides::HostOverrides(Shard& shard, ConnectionLimits& limits)
    : shard_(shard), limits_(limits) {
  update();
}

HostOverrides::~HostOverrides() = default;

void HostOverrides::update() {
  const bool is_changed = configured_ != limits_.connections_max_of_address;
  configured_ = limits_.connections_max_of_address;
  write_limits();
  if (!is_changed) return;
  std::vector<std::string> names;
  for (const auto& [host, limit] : configured_) {
    if (!cluster::quota::quota_address(host)) names.push_back(host);
  }
  lookup_.reset();
  if (names.empty()) return;
  lookup_ = std::make_unique<NameLookup>(
      shard_, std::move(names), [this](const std::vector<NameLookup::Result>& results) {
        addresses_of_name_.clear();
        for (const NameLookup::Result& result : results) {
          for (const os::IpAddress& address : result.addresses)
            addresses_of_name_[result.host].push_back(address.text());
          if (!result.addresses.empty()) continue;
          wire::log::warn(
              "max.connections.per.ip.overrides: the entry for {} has no effect, as the name does "
              "not resolve ({}): write its address",
              result.host, result.failure);
        }
        write_limits();
      });
}

void HostOverrides::write_limits() {
  auto& by_address = limits_.connections_max_of_address;
  by_address.clear();
  for (const auto& [host, limit] : configured_) {
    if (const auto address = cluster::quota::quota_address(host)) {
      by_address[*address] = limit;
    } else if (const auto found = addresses_of_name_.find(host);
               found != addresses_of_name_.end()) {
      for (const std::string& each : found->second) by_address.emplace(each, limit);
    }
  }
}

}  // namespace server
