#include "cmd/cli/broker/listener_list.h"

#include <fmt/core.h>

#include "cluster/config/config_text.h"
#include "cluster/config/listeners.h"
#include "cmd/platform/os/ip_address.h"
#include "wire/base/text.h"

namespace cli {

std::string ListenerEntry::local_host() const {
  return host.empty() || host == "0.0.0.0" || host == "::" ? "127.0.0.1" : host;
}

wire::Result<std::vector<ListenerEntry>> parse_listener_list(std::string_view text) {
  std::vector<ListenerEntry> listeners;
  for (const std::string_view entry : wire::split_words(text, ", \t\n")) {
    const std::vector<std::string> parts = wire::split(entry, "://");
    const auto address = cluster::config::parse_host_and_port(parts.back());
    if (parts.size() != 2 || !address) {
      return cluster::config::invalid_config(
          fmt::format("listeners has '{}'; write NAME://host:port", entry));
    }
    listeners.push_back({parts.front(), address->host, address->port});
  }
  return listeners;
}

std::string format_listener_list(const std::vector<ListenerEntry>& listeners) {
  std::vector<std::string> entries;
  for (const ListenerEntry& listener : listeners)
    entries.push_back(listener.name + "://" + os::host_and_port(listener.host, listener.port));
  return wire::join(entries, ",");
}

}  // namespace cli
