#include "cmd/cli/container/config_file.h"

#include <string_view>

#include <fmt/core.h>

#include "cluster/config/config_text.h"
#include "cluster/config/sources/properties.h"
#include "cmd/cli/container/written_file.h"

namespace cli::container {
namespace {

using cluster::config::invalid_config;

constexpr const char* kBitnamiFolder = "/bitnami/kafka/config";

struct ConfigPath {
  std::string_view image;
  ConfigFile file;
};

// wurstmeister's /opt/kafka is a link to a folder such as /opt/kafka_2.13-2.8.1.
void add_versioned_paths(const Container& container, std::vector<ConfigPath>& paths) {
  constexpr std::string_view kPrefix = "/opt/kafka_";
  for (const Mount& mount : container.mounts) {
    if (!mount.path.starts_with(kPrefix)) continue;
    const std::string folder = mount.path.substr(0, mount.path.find('/', kPrefix.size()));
    paths.push_back({"Apache", {.path = folder + "/config/server.properties"}});
  }
}

// For each image, the one that wins comes first.  Sources: Bitnami's entrypoint.sh, setup.sh and
// libkafka.sh, Apache's KafkaDockerWrapper, wurstmeister's start-kafka.sh, Confluent's configure.
std::vector<ConfigPath> config_paths(const Container& container) {
  const auto whole = [](const std::string& folder) {
    return ConfigPath{"Bitnami",
                      {.path = folder + "/server.properties",
                       .variables = Variables::kIgnored,
                       .sets_log_dirs = true,
                       .was_read_earlier = folder == kBitnamiFolder}};
  };
  std::vector<ConfigPath> paths = {
      whole("/opt/bitnami/kafka/config"),
      whole("/opt/bitnami/kafka/config.default"),
      whole(bitnami_mounted_folder(container)),
      whole(kBitnamiFolder),
      {"Bitnami", {.path = "/opt/bitnami/kafka/config/server.properties.original"}},
      // Of releases before 2020.
      {"Bitnami", {.path = "/opt/bitnami/kafka/conf/server.properties"}},
      {"Bitnami", {.path = "/bitnami/kafka/conf/server.properties"}},
      {"Apache",
       {.path = "/mnt/shared/config/server.properties",
        .sets_log_dirs = true,
        .was_read_earlier = true}},
      {"Apache", {.path = "/opt/kafka/config/server.properties"}},
      {"Confluent", {.path = "/etc/kafka/kafka.properties"}},
  };
  add_versioned_paths(container, paths);
  for (const char* folder :
       {"/etc/kafka/docker", "/opt/bitnami/kafka/config/kraft", "/bitnami/kafka/config/kraft",
        "/opt/kafka/config/kraft", "/etc/kafka", "/etc/kafka/kraft"}) {
    paths.push_back(
        {"", {.path = std::string(folder) + "/server.properties", .yields_to_variables = true}});
  }
  return paths;
}

// Nothing if no file of a user is there.
wire::Result<std::optional<ConfigFile>> read_users_file(const Container& container,
                                                        const ConfigPath& place) {
  const std::string& path = place.file.path;
  const Entry entry = container.entry_at(path);
  if (entry == Entry::kMissing || (entry == Entry::kDirectory && place.file.yields_to_variables))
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
  file.is_bitnamis = place.image == "Bitnami";
  // Older releases of Bitnami's image apply the variables to a file in their own folder.  Newer ones need
  // these properties in it.
  const auto properties = cluster::config::parse_properties(file.text);
  const bool is_partial = properties.ok() && !properties->contains("process.roles") &&
                          !properties->contains("zookeeper.connect");
  if (!file.was_read_earlier &&
      (is_partial || is_stock_text(file.text) || is_of_earlier_image(file.text))) {
    file.variables = Variables::kOverride;
  }
  return std::optional(std::move(file));
}

}  // namespace

std::string bitnami_mounted_folder(const Container& container) {
  std::string folder = container.variable("KAFKA_MOUNTED_CONF_DIR");
  while (folder.ends_with('/')) folder.pop_back();
  return folder.empty() ? kBitnamiFolder : folder;
}

wire::Result<std::vector<EditedFile>> find_edited_files(const Container& container,
                                                        bool has_variables) {
  std::vector<EditedFile> files;
  for (const ConfigPath& place : config_paths(container)) {
    const std::string& path = place.file.path;
    if (place.file.was_read_earlier || (place.file.yields_to_variables && has_variables)) continue;
    // find_config_file() reports one that cannot be read.
    const auto text = container.read_file(path);
    if (!text.ok() || !has_header(*text) || is_users_file(container, path, *text)) continue;
    auto edited = read_edits(path, *text);
    if (!edited.ok()) return edited.error();
    files.push_back(*std::move(edited));
  }
  return files;
}

wire::Result<std::optional<ConfigFile>> find_config_file(const Container& container,
                                                         std::vector<std::string>& warnings) {
  constexpr const char* kTemplate = "/etc/confluent/docker/kafka.properties.template";
  if (container.exists(kTemplate)) {
    return invalid_config(fmt::format(
        "{} is not rendered here: mount the properties as /etc/kafka/kafka.properties instead. "
        "Variables override that file",
        kTemplate));
  }
  std::optional<ConfigFile> first;
  std::string_view image;
  for (const ConfigPath& place : config_paths(container)) {
    auto file = read_users_file(container, place);
    if (!file.ok()) return file.error();
    if (!*file || (first && first->text == (*file)->text)) continue;
    if (!first) {
      first = **std::move(file);
      image = place.image;
    } else if (place.image == image || place.file.yields_to_variables) {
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
