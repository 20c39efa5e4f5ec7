#include "cmd/cli/broker/taken_ports.h"

#include <algorithm>
#include <filesystem>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/core.h>
#include <unistd.h>

#include "cluster/config/config_text.h"
#include "cluster/config/listeners.h"
#include "cmd/broker/server/connections/listener.h"
#include "cmd/platform/os/ip_address.h"
#include "cmd/platform/os/processes.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace cli {
namespace {

// Each project may have its own copy, from pip or npm.
bool is_odradek_process(pid_t process) {
  const std::string name = os::program_name_of(process);
  return name.starts_with("odradek") || (!name.empty() && name == os::program_name_of(::getpid()));
}

// A node of `up` or `run` is stopped by way of the process that the user has started.
pid_t topmost_odradek(pid_t process) {
  const auto parent = os::parent_of(process);
  return parent && is_odradek_process(*parent) ? topmost_odradek(*parent) : process;
}

// A node locks each of its log directories.
std::string place_of_data(const std::vector<std::string>& open_files) {
  for (const std::string& file : open_files) {
    if (file.ends_with("/.lock"))
      return wire::log::printable(std::filesystem::path(file).parent_path().native());
  }
  return "memory";
}

}  // namespace

std::optional<std::string> other_odradek_on(uint16_t port) {
  const std::vector<std::string> sockets = os::sockets_listening_on(port);
  for (const pid_t process : os::all_processes()) {
    if (!is_odradek_process(process)) continue;
    const std::vector<std::string> files = os::open_files_of(process);
    if (std::find_first_of(files.begin(), files.end(), sockets.begin(), sockets.end()) !=
        files.end()) {
      return fmt::format("another Odradek (pid {}, data in {})", topmost_odradek(process),
                         place_of_data(files));
    }
  }
  return std::nullopt;
}

wire::Status check_no_odradek_has_ports(const cluster::config::Properties& node) {
  constexpr std::pair<const char*, const char*> kPropertiesAndOptions[] = {
      {"listeners", "--port"},
      {"odradek.http.listener", "--set odradek.http.listener"},
      {"odradek.schema.registry.listener", "--schema-registry"},
      {"odradek.rest.proxy.listener", "--rest-proxy"}};
  for (const auto& [property, option] : kPropertiesAndOptions) {
    const auto list = node.find(property);
    if (list == node.end()) continue;
    for (const std::string_view entry : wire::split_words(list->second, ", \t\n")) {
      const auto where = cluster::config::parse_host_and_port(wire::split(entry, "://").back());
      if (!where || where->port == 0) continue;
      const auto host = server::numeric_host(where->host);
      if (!host.ok() || server::check_port_is_free(property, *host, where->port).ok()) continue;
      if (const auto other = other_odradek_on(where->port)) {
        return cluster::config::invalid_config(
            fmt::format("{} is in use by {}; stop it, or choose another port with {}",
                        os::host_and_port(where->host, where->port), *other, option));
      }
    }
  }
  return {};
}

}  // namespace cli
