#include "cluster/config/sources/derived_listeners.h"

#include <algorithm>
#include <string_view>

#include <fmt/core.h>

#include "cluster/config/config_def.h"
#include "cluster/config/listeners.h"
#include "wire/base/text.h"

namespace cluster::config {
namespace {

constexpr std::string_view kDefaultPort = "9092";
constexpr std::string_view kDefaultName = "PLAINTEXT";

struct AdvertisedText {
  std::string name;  // upper case
  std::string host;
  std::string port;
  // Of `auto` and of no host the port is where the listener's own is published.
  bool automatic() const { return host.empty() || host == "auto"; }
};

std::vector<AdvertisedText> split_advertised(std::string_view text) {
  std::vector<AdvertisedText> all;
  for (std::string entry : split_list(text)) {
    std::erase_if(entry, [](unsigned char c) { return c == ' ' || c == '\t' || c == '\n'; });
    if (entry.empty()) continue;
    const size_t scheme = entry.find("://");
    if (scheme == std::string::npos) {
      // `auto` alone is for the listeners there are: Apache's default one.
      all.push_back({std::string(kDefaultName), entry, std::string(kDefaultPort)});
      continue;
    }
    const std::string address = entry.substr(scheme + 3);
    // The last colon, unless it is one of an IPv6 address or of a variable.
    const size_t colon = address.find_last_of(":]}");
    const bool has_port = colon != std::string::npos && address[colon] == ':';
    all.push_back({wire::to_upper(entry.substr(0, scheme)),
                   address.substr(0, has_port ? colon : address.size()),
                   has_port ? address.substr(colon + 1) : std::string(kDefaultPort)});
  }
  return all;
}

bool has_value(const Properties& properties, std::string_view name) {
  const auto found = properties.find(name);
  return found != properties.end() && !found->second.empty();
}

}  // namespace

void derive_listeners(Properties& properties, AdvertisedBy advertised_by,
                      std::vector<std::string>& notes) {
  // host.name and port are listeners of earlier releases.
  for (const char* said : {"listeners", "host.name", "port"}) {
    if (has_value(properties, said)) return;
  }
  if (!has_value(properties, "advertised.listeners")) return;
  const std::vector<AdvertisedText> advertised =
      split_advertised(properties.find("advertised.listeners")->second);
  if (advertised.empty()) return;
  const bool is_default_listener = advertised.size() == 1 && advertised[0].name == kDefaultName;
  if (is_default_listener && (advertised_by == AdvertisedBy::kFile || advertised[0].automatic())) {
    return;
  }
  std::vector<std::string> endpoints;
  for (const AdvertisedText& each : advertised) {
    endpoints.push_back(fmt::format("{}://:{}", each.name, each.port));
  }
  std::string listeners = wire::join(endpoints, ",");
  notes.push_back(fmt::format("listeners is not set: {}, by advertised.listeners", listeners));
  properties.insert_or_assign("listeners", std::move(listeners));
}

}  // namespace cluster::config
