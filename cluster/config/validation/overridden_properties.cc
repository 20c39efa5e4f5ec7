#include "cluster/config/validation/overridden_properties.h"

#include <optional>

#include <fmt/core.h>

#include "wire/base/log.h"

namespace cluster::config {

std::vector<std::string> describe_overridden_properties(const Layers& layers) {
  const metadata::ConfigMap none;
  const Layers of_this_broker{layers.file, layers.broker, none};
  std::vector<std::string> warnings;
  for (const auto& [name, value] : layers.file.given()) {
    const ConfigDef* const row = find_config(Scope::kBroker, name);
    const std::optional<std::string> dynamic = find_dynamic_value(name, layers);
    if (row == nullptr || !dynamic || *dynamic == value) continue;
    const auto shown = [row](const std::string& text) {
      return row->sensitive() ? std::string("[hidden]") : wire::log::printable(text);
    };
    warnings.push_back(fmt::format(
        "{0}={1} in the broker's properties has no effect, because a dynamic config sets the value "
        "{2}. To change that value, run `odradek config set broker {3} {0}=VALUE`",
        name, shown(value), shown(*dynamic),
        find_dynamic_value(name, of_this_broker) ? std::to_string(layers.file.node_id())
                                                 : "default"));
  }
  return warnings;
}

}  // namespace cluster::config
