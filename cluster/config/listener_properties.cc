#include "cluster/config/listener_properties.h"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "cluster/config/config_text.h"
#include "cluster/config/validation/unsupported_values.h"
#include "wire/base/check.h"
#include "wire/base/text.h"

namespace cluster::config {

std::string prefix_of_listener(std::string_view listener) {
  return fmt::format("{}{}.", kListenerPrefix, wire::to_lower(listener));
}

bool is_file_only(std::string_view property) {
  if (!property.starts_with("sasl.oauthbearer.")) return false;
  return property.find(".endpoint.") != std::string_view::npos || property.ends_with(".file");
}

ListenerProperties::ListenerProperties(const Layers& layers, std::string_view listener,
                                       PropertyNames* read)
    : layers_(layers), prefixes_{prefix_of_listener(listener)}, read_(read) {}

ListenerProperties ListenerProperties::of_mechanism(std::string_view mechanism) const {
  ListenerProperties scoped = *this;
  scoped.prefixes_ = {prefixes_.back() + wire::to_lower(mechanism) + ".", prefixes_.back()};
  return scoped;
}

std::vector<std::string> ListenerProperties::own_names(std::string_view property) const {
  std::vector<std::string> names;
  names.reserve(prefixes_.size() + 1);
  for (const std::string& prefix : prefixes_) names.push_back(prefix + std::string(property));
  return names;
}

std::optional<std::string> ListenerProperties::find_first(const std::vector<std::string>& names,
                                                          std::string_view property) const {
  // A name that a more specific one overrides counts as read.
  if (read_ != nullptr) read_->insert(names.begin(), names.end());
  for (const std::string& name : names) {
    if (!is_file_only(property)) {
      if (auto dynamic = find_dynamic_value(name, layers_)) return dynamic;
    }
    const Properties& file = layers_.file.given();
    if (const auto found = file.find(name); found != file.end()) return found->second;
  }
  return std::nullopt;
}

std::optional<std::string> ListenerProperties::find_own(std::string_view property) const {
  return find_first(own_names(property), property);
}

std::optional<std::string> ListenerProperties::find_most_specific(std::string_view property) const {
  return find_first({own_names(property).front()}, property);
}

std::optional<std::string> ListenerProperties::find(std::string_view property) const {
  std::vector<std::string> names = own_names(property);
  names.emplace_back(property);
  if (auto value = find_first(names, property)) return value;
  // The table lacks some properties of clients, which a node reads when it connects to another.
  if (find_config(Scope::kBroker, property) == nullptr) return std::nullopt;
  return layers_.file.find(property);
}

std::string ListenerProperties::get(std::string_view property) const {
  std::optional<std::string> value = find(property);
  CHECK(value.has_value());
  return *std::move(value);
}

bool ListenerProperties::is_dynamic(std::string_view property) const {
  const std::vector<std::string> names = own_names(property);
  return std::any_of(names.begin(), names.end(),
                     [this](const std::string& name) { return layers_.broker.contains(name); });
}

bool ListenerProperties::is_set(std::string_view property) const {
  const ConfigDef* const row = find_config(Scope::kBroker, property);
  CHECK(row != nullptr);
  return !is_default_value(*row, find(property).value_or("")) || is_dynamic(property);
}

std::optional<std::string> ListenerProperties::name_for_any_listener(
    std::string_view property) const {
  for (const auto& [name, value] : layers_.file.given()) {
    if (name.starts_with(kListenerPrefix) && name.ends_with(property)) return name;
  }
  return std::nullopt;
}

}  // namespace cluster::config
