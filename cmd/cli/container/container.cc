#include "cmd/cli/container/container.h"

#include <algorithm>

#include "wire/base/text.h"

namespace cli::container {
namespace {

std::string meta_properties_in(const std::string& directory) {
  return storage::join_path(directory, storage::kMetaPropertiesFile);
}

}  // namespace

std::string Container::variable(std::string_view name) const {
  const auto found = environment.find(name);
  return found == environment.end() ? std::string() : found->second;
}

wire::Result<std::string> Container::variable_or_file(const std::string& name) const {
  const std::string path = variable(name + "_FILE");
  if (path.empty()) return variable(name);
  const auto text = read_file(path);
  if (!text.ok()) return wire::Error{text.error().code, name + "_FILE: " + text.error().detail};
  return text->substr(0, text->find_first_of("\r\n"));
}

bool Container::has_bitnami_variables() const {
  return std::any_of(environment.begin(), environment.end(),
                     [](const auto& entry) { return entry.first.starts_with("KAFKA_CFG_"); });
}

Mount Container::mount_of(const std::string& path) const {
  return container::mount_of(mounts, real_path(path));
}

bool Container::is_mount_point(const std::string& path) const {
  return mount_of(path).path == real_path(path);
}

bool Container::has_data(const std::string& directory) const {
  return exists(meta_properties_in(directory));
}

std::optional<storage::MetaProperties> Container::identity_in(const std::string& directory) const {
  const std::string path = meta_properties_in(directory);
  const auto text = read_file(path);
  if (!text.ok()) return std::nullopt;
  const auto identity = storage::MetaProperties::parse(*text, path);
  return identity.ok() ? std::optional(*identity) : std::nullopt;
}

bool is_yes(std::string_view value) {
  const std::string text = wire::to_lower(value);
  return text == "1" || text == "yes" || text == "true";
}

}  // namespace cli::container
