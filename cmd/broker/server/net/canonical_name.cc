#include "cmd/broker/server/net/canonical_name.h"

#include <algorithm>
#include <chrono>
#include <future>
#include <thread>
#include <utility>

#include <fmt/core.h>

#include "cmd/broker/server/net/name_lookup.h"
#include "cmd/platform/os/resolve.h"
#include "cmd/platform/os/worker_thread.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace server {
namespace {

wire::Result<std::vector<os::IpAddress>> system_addresses_of(const std::string& name) {
  NameLookup::Result found = look_up_name(name);
  if (found.addresses.empty())
    return wire::Error{wire::ErrorCode::kNetworkException, std::move(found.failure)};
  return std::move(found.addresses);
}

// Hosts files also have localhost.localdomain, localhost4 and ip6-localhost.
bool is_name_of_localhost(const std::string& name) {
  const std::string label = wire::to_lower(name.substr(0, name.find('.')));
  return label == "localhost" || label == "localhost4" || label == "localhost6" ||
         label == "ip6-localhost";
}

bool resolves_to(const std::string& name, const os::IpAddress& address, const Resolver& resolver) {
  const auto addresses = resolver.addresses_of(name);
  return addresses.ok() &&
         std::find(addresses->begin(), addresses->end(), address) != addresses->end();
}

std::string keep_host_name(const std::string& host_name, std::string_view why) {
  wire::log::warn(
      "the canonical name of this host is not known: {}. Listeners without a host are advertised "
      "as {}. If other nodes or clients cannot resolve that, set a host in advertised.listeners, "
      "or add this host to /etc/hosts",
      why, host_name);
  return host_name;
}

}  // namespace

Resolver system_resolver() {
  return {.addresses_of = system_addresses_of, .name_of = os::host_name_of};
}

wire::Result<std::string> find_canonical_name(const std::string& host_name,
                                              const Resolver& resolver) {
  const auto addresses = resolver.addresses_of(host_name);
  if (!addresses.ok()) return addresses.error();
  const auto v4 = std::find_if(addresses->begin(), addresses->end(),
                               [](const os::IpAddress& each) { return each.is_v4(); });
  const os::IpAddress address = v4 == addresses->end() ? addresses->front() : *v4;
  const std::optional<std::string> name = resolver.name_of(address);
  if (name && !is_name_of_localhost(*name) && resolves_to(*name, address, resolver)) return *name;
  // A link-local IPv6 address is of no use without its interface.
  const bool is_usable = !address.is_loopback() && (address.is_v4() || !address.is_link_local());
  return is_usable ? address.text() : host_name;
}

std::string canonical_name(const std::string& host_name, Resolver resolver,
                           CanonicalNameWait wait) {
  using std::chrono::milliseconds;
  std::promise<wire::Result<std::string>> promise;
  auto result = promise.get_future();
  // A lookup cannot be cancelled, so its thread may outlive this call.
  std::thread([host_name, resolver = std::move(resolver), promise = std::move(promise)]() mutable {
    os::begin_worker_thread("canonical-name");
    promise.set_value(find_canonical_name(host_name, resolver));
  }).detach();
  if (result.wait_for(milliseconds(wait.quiet_ms)) != std::future_status::ready) {
    wire::log::info(
        "waiting up to {} s for the canonical name of host {}. A host for each listener in "
        "advertised.listeners avoids this lookup",
        wait.timeout_ms / 1'000, host_name);
    if (result.wait_for(milliseconds(wait.timeout_ms - wait.quiet_ms)) != std::future_status::ready)
      return keep_host_name(host_name, fmt::format("no response within {} ms", wait.timeout_ms));
  }
  auto name = result.get();
  if (name.ok()) return *std::move(name);
  return keep_host_name(host_name,
                        fmt::format("{} does not resolve ({})", host_name, name.error().detail));
}

}  // namespace server
