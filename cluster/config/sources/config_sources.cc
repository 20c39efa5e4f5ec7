#include "cluster/config/sources/config_sources.h"

#include <utility>

#include <fmt/core.h>

#include "cluster/config/sources/derived_listeners.h"
#include "cluster/config/sources/earlier_releases.h"

namespace cluster::config {

void ConfigSources::set(std::string property, std::string value, std::string origin) {
  origins_.insert_or_assign(property, std::move(origin));
  properties_.insert_or_assign(std::move(property), std::move(value));
}

void ConfigSources::erase(const std::string& property) {
  origins_.erase(property);
  properties_.erase(property);
}

std::string ConfigSources::value(std::string_view property) const {
  const auto found = properties_.find(property);
  return found == properties_.end() ? std::string() : found->second;
}

wire::Status ConfigSources::add_file(const std::string& path, std::string_view text) {
  auto lines = parse_property_lines(text);
  if (!lines.ok()) return wire::Error{lines.error().code, path + ": " + lines.error().detail};
  for (PropertyLine& line : *lines) {
    set(std::move(line.key), std::move(line.value), fmt::format("{}:{}", path, line.line));
  }
  return {};
}

void ConfigSources::add_environment(const EnvironmentReading& reading) {
  for (const EnvironmentSetting& setting : reading.settings) {
    set(setting.property, setting.value, setting.variable);
  }
}

wire::Status ConfigSources::add_assignment(std::string_view text) {
  auto assignment = parse_assignment(text);
  if (!assignment.ok()) return assignment.error();
  set(std::move(assignment->first), std::move(assignment->second), "--set");
  return {};
}

void ConfigSources::note_changes(const Properties& before, std::string_view why) {
  for (const auto& [property, value] : properties_) {
    const auto old = before.find(property);
    if (old != before.end() && old->second == value) continue;
    std::string& origin = origins_[property];
    origin += (origin.empty() ? "" : ", ") + std::string(why);
  }
}

wire::Status ConfigSources::replace_variables(const ProviderInputs& inputs) {
  const Properties given = properties_;
  if (auto replaced = config::replace_variables(properties_, inputs, notes_); !replaced.ok()) {
    return replaced;
  }
  note_changes(given, "through config.providers");
  return {};
}

void ConfigSources::bring_up_to_date() {
  constexpr std::string_view kAdvertised = "advertised.listeners";
  const bool by_variable = property_of_variable(origin(kAdvertised)) == kAdvertised;
  const Properties given = properties_;
  derive_listeners(properties_, by_variable ? AdvertisedBy::kEnvironment : AdvertisedBy::kFile,
                   notes_);
  note_changes(given, "by advertised.listeners");
  const Properties derived = properties_;
  translate_earlier_names(properties_, notes_);
  note_changes(derived, "under its earlier name");
  const Properties translated = properties_;
  complete_lone_node(properties_, notes_);
  note_changes(translated, "for a node that is alone");
}

std::string_view ConfigSources::origin(std::string_view property) const {
  const auto found = origins_.find(property);
  return found == origins_.end() ? std::string_view() : std::string_view(found->second);
}

}  // namespace cluster::config
