#include "storage/directory/meta_properties.h"

#include <map>

#include <fmt/core.h>

#include "storage/directory/checkpoint_text.h"
#include "wire/base/text.h"

namespace storage {

namespace {

constexpr std::string_view kPropertyBlanks = " \t\r\f";

// The part of Java's properties format that Kafka's writer uses: comments, `key=value` or `key:
// value`, and a backslash that takes the next character as it is (the writer escapes '=', ':', '#'
// and '!').
std::map<std::string, std::string> parse_properties(std::string_view text) {
  std::map<std::string, std::string> properties;
  for (std::string_view line : wire::split_words(text, "\n")) {
    line = wire::trim(line, kPropertyBlanks);
    if (line.empty() || line[0] == '#' || line[0] == '!') continue;
    std::string key;
    std::string value;
    std::string* into = &key;
    for (size_t i = 0; i < line.size(); ++i) {
      if (line[i] == '\\' && i + 1 < line.size()) {
        into->push_back(line[++i]);
      } else if (into == &key && (line[i] == '=' || line[i] == ':')) {
        into = &value;
      } else {
        into->push_back(line[i]);
      }
    }
    properties[std::string(wire::trim(key, kPropertyBlanks))] = wire::trim(value, kPropertyBlanks);
  }
  return properties;
}

wire::Error unusable(const std::string& path, std::string_view what) {
  wire::Error error = malformed(path, what);
  error.detail +=
      ". Restore the file from a backup, or see docs/operate/recover.md, \"Replace a disk or a "
      "machine\"";
  return error;
}

}  // namespace

std::string MetaProperties::to_text() const {
  std::string text = "#\n#\n";
  text += "cluster.id=" + cluster_id + '\n';
  if (directory_id) text += "directory.id=" + directory_id->to_string() + '\n';
  text += "node.id=" + std::to_string(node_id) + '\n';
  text += "version=1\n";
  return text;
}

wire::Result<MetaProperties> MetaProperties::parse(std::string_view text, const std::string& path) {
  const auto properties = parse_properties(text);
  const auto get = [&](const char* key) {
    const auto found = properties.find(key);
    return found == properties.end() ? std::string() : found->second;
  };
  const std::string version = get("version");
  if (version == "0" || (version.empty() && properties.contains("broker.id"))) {
    return wire::Error{
        wire::ErrorCode::kInvalidConfig,
        fmt::format(
            "{} is of version 0, from a broker that used ZooKeeper: migrate that cluster to "
            "KRaft with Apache Kafka 3.9 first, or set log.dirs to an empty directory",
            path)};
  }
  if (version != "1") return unusable(path, fmt::format("its version '{}' is unknown", version));
  MetaProperties result;
  result.cluster_id = get("cluster.id");
  if (result.cluster_id.empty()) return unusable(path, "cluster.id is missing");
  const auto node_id = parse_number(get("node.id"));
  if (!node_id || *node_id < 0 || *node_id > INT32_MAX) {
    return unusable(path, fmt::format("node.id '{}' is no node id", get("node.id")));
  }
  result.node_id = static_cast<wire::NodeId>(*node_id);
  if (properties.contains("directory.id")) {
    result.directory_id = wire::Uuid::parse(get("directory.id"));
    if (!result.directory_id || result.directory_id->is_reserved()) {
      return unusable(path,
                      fmt::format("directory.id '{}' is no directory id", get("directory.id")));
    }
  }
  return result;
}

wire::Result<std::optional<MetaProperties>> read_meta_properties(FileSystem& files,
                                                                 const std::string& directory) {
  const std::string path = join_path(directory, kMetaPropertiesFile);
  if (!files.exists(path)) return std::optional<MetaProperties>();
  const auto text = read_file(files, path);
  if (!text) return text.error();
  auto properties = MetaProperties::parse(text->view(), path);
  if (!properties) return properties.error();
  return std::optional(std::move(*properties));
}

wire::Status write_meta_properties(FileSystem& files, const std::string& directory,
                                   const MetaProperties& properties) {
  if (auto status = make_durable_directory(files, directory); !status) return status;
  return replace_file(files, join_path(directory, kMetaPropertiesFile),
                      wire::Bytes::adopt(properties.to_text()));
}

}  // namespace storage
