#include "cmd/server/listeners/widening.h"

#include <algorithm>
#include <cstring>
#include <memory>

#include <linux/ethtool.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "wire/base/text.h"

namespace server {
namespace {

// Not by /sys, which may show the interfaces of another network namespace.
bool is_card_or_bridge(int socket, const char* interface) {
  ethtool_drvinfo info{};
  info.cmd = ETHTOOL_GDRVINFO;
  ifreq request{};
  std::strncpy(request.ifr_name, interface, IFNAMSIZ - 1);
  request.ifr_data = reinterpret_cast<char*>(&info);
  if (::ioctl(socket, SIOCETHTOOL, &request) != 0) return false;
  const std::string_view driver = info.driver;
  // Rootless engines use a tap device, whose driver names a bus, too.
  return driver == "bridge" || (info.bus_info[0] != '\0' && driver != "tun");
}

}  // namespace

std::string_view why_not_widened(const cluster::config::BrokerConfig& config,
                                 const WideningFacts& facts) {
  const std::string rescue = wire::to_lower(config.get_string("odradek.advertised.rescue"));
  if (rescue == "true") return {};
  if (rescue == "false") return "that is what listeners says";
  if (facts.place == os::Place::kPod) return "this is a pod";
  if (facts.is_in_host_network) return "this container is in the network of its host";
  // A broker has no listener of its own for the protocol of its controllers.
  const auto controllers = config.get_list("controller.listener.names");
  if (facts.has_secured_listener ||
      std::any_of(controllers.begin(), controllers.end(), [&](const std::string& name) {
        return config.protocol_of(wire::to_upper(name)) !=
               cluster::config::SecurityProtocol::kPlaintext;
      })) {
    return "this node has TLS or logins";
  }
  if (!config.get_string("authorizer.class.name").empty()) return "this node has ACLs";
  return {};
}

bool is_in_host_network() {
  const std::unique_ptr<struct if_nameindex, decltype(&::if_freenameindex)> interfaces(
      ::if_nameindex(), &::if_freenameindex);
  const int socket = ::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  // In doubt the listener stays where it is.
  bool found = interfaces == nullptr || socket < 0;
  for (const auto* each = interfaces.get(); !found && each->if_index != 0; ++each)
    found = is_card_or_bridge(socket, each->if_name);
  if (socket >= 0) ::close(socket);
  return found;
}

}  // namespace server
