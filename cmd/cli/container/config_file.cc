#include "cmd/cli/container/config_file.h"

#include <algorithm>
#include <string_view>

#include <fmt/core.h>

#include "cluster/config/config_text.h"
#include "cmd/cli/container/written_file.h"

namespace cli::container {
namespace {

using cluster::config::invalid_config;

constexpr const char* kBitnamiFolder = "/bitnami/kafka/config";

struct ConfigPath {
  std::string_view image;
  ConfigFile file;
  // Scripts of the image start from it.  The other paths are for commands of users.
  bool is_read_by_image = true;
};

// For each image, the one that wins comes first.  Sources: Bitnami's setup.sh and libkafka.sh, Apache's
// KafkaDockerWrapper, wurstmeister's start-kafka.sh, Confluent's configure.
std::vector<ConfigPath> config_paths(const Container& container) {
  const auto bitnami = [](const std::string& folder, Variables variables) {
    return ConfigPath{
        "Bitnami", {folder + "/server.properties", {}, variables, true, folder == kBitnamiFolder}};
  };
  const auto other = [](std::string_view image, const char* path, bool is_read_by_image) {
    return ConfigPath{image, {path, {}, Variables::kOverride, false, false}, is_read_by_image};
  };
  return {
      bitnami("/opt/bitnami/kafka/config", Variables::kIgnoredByNewReleases),
      bitnami(bitnami_mounted_folder(container), Variables::kIgnored),
      bitnami(kBitnamiFolder, Variables::kIgnored),
      bitnami("/opt/bitnami/kafka/conf", Variables::kIgnoredByNewReleases),
      bitnami("/bitnami/kafka/conf", Variables::kIgnored),
      other("Bitnami", "/opt/bitnami/kafka/config/kraft/server.properties", false),
      other("Bitnami", "/bitnami/kafka/config/kraft/server.properties", false),
      {"Apache", {"/mnt/shared/config/server.properties", {}, Variables::kOverride, true, true}},
      other("Apache", "/opt/kafka/config/server.properties", true),
      {"Apache", {"/etc/kafka/docker/server.properties", {}, Variables::kOverride, true, false}},
      other("Apache", "/opt/kafka/config/kraft/server.properties", false),
      other("Confluent", "/etc/kafka/kafka.properties", true),
      other("Confluent", "/etc/kafka/server.properties", false),
      other("Confluent", "/etc/kafka/kraft/server.properties", false),
  };
}

// Nothing if no file of a user is there.
wire::Result<std::optional<ConfigFile>> read_users_file(const Container& container,
                                                        const ConfigPath& place) {
  const std::string& path = place.file.path;
  const Entry entry = container.entry_at(path);
  if (entry == Entry::kMissing || (entry == Entry::kDirectory && !place.is_read_by_image))
    return std::optional<ConfigFile>();
  if (entry == Entry::kDirectory) {
    return invalid_config(fmt::format(
        "{} is a directory. Docker makes one if the file to mount does not exist: correct the "
        "path on the host, or remove the mount",
        path));
  }
  auto text = container.read_file(path);
  if (!text.ok()) {
    return invalid_config(fmt::format(
        "{}. It may be this node's configuration: let the container's user read it, or remove it",
        text.error().detail));
  }
  // Our images have never written to a path that they read.
  if (!place.file.was_read_earlier && !is_users_file(container, path, *text))
    return std::optional<ConfigFile>();
  ConfigFile file = place.file;
  file.text = *std::move(text);
  if (is_stock_text(file.text)) file.variables = Variables::kOverride;
  return std::optional(std::move(file));
}

}  // namespace

std::string bitnami_mounted_folder(const Container& container) {
  std::string folder = container.variable("KAFKA_MOUNTED_CONF_DIR");
  while (folder.ends_with('/')) folder.pop_back();
  return folder.empty() ? kBitnamiFolder : folder;
}

wire::Result<std::optional<ConfigFile>> find_config_file(const Container& container,
                                                         std::vector<std::string>& warnings) {
  std::vector<ConfigPath> places = config_paths(container);
  std::stable_partition(places.begin(), places.end(),
                        [](const ConfigPath& place) { return place.is_read_by_image; });
  std::optional<ConfigFile> first;
  std::string_view image;
  for (const ConfigPath& place : places) {
    auto file = read_users_file(container, place);
    if (!file.ok()) return file.error();
    if (!*file || (first && first->text == (*file)->text)) continue;
    if (!first) {
      first = **std::move(file);
      image = place.image;
    } else if (place.image == image || !place.is_read_by_image) {
      warnings.push_back(
          fmt::format("{} is not read: {} is the configuration", place.file.path, first->path));
    } else {
      return invalid_config(fmt::format(
          "there are two configurations, {} for {}'s image and {} for {}'s: remove one of them",
          first->path, image, place.file.path, place.image));
    }
  }
  return first;
}

}  // namespace cli::container
