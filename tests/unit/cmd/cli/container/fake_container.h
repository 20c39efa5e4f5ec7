// A container with the image's files, to which tests add variables, files and mounts.
#pragma once

#include <map>
#include <set>
#include <string>

#include <fmt/core.h>

#include "cmd/cli/container/container.h"
#include "cmd/cli/container/plan.h"

namespace cli::container {

class FakeContainer : public Container {
 public:
  FakeContainer() {
    host_name = "f00dcafe1234";
    random_cluster_id = "RandomRandomRandomRand";
    mounts = {{"/var/lib/kafka/data", Storage::kAnonymous}};
    files[kImageDefaults] = "odradek.advertised.rescue=auto\n";
    files[kLoneDefaults] = "group.initial.rebalance.delay.ms=100\n";
    read_file = [this](const std::string& path) -> wire::Result<std::string> {
      if (files.contains(path) && !forbidden.contains(path)) return files.at(path);
      return wire::Error{wire::ErrorCode::kInvalidConfig, "cannot read " + path};
    };
    entry_at = [this](const std::string& path) {
      if (forbidden.contains(path)) return Entry::kForbidden;
      if (directories.contains(path)) return Entry::kDirectory;
      return files.contains(path) ? Entry::kFile : Entry::kMissing;
    };
    real_path = [](const std::string& path) { return path; };
    why_unwritable = [this](const std::string& path) {
      return read_only.contains(mount_of(path).path) ? path + " cannot be written" : std::string();
    };
    resolve = [this](const std::string& host) { return addresses[host]; };
  }
  FakeContainer(const FakeContainer&) = delete;
  FakeContainer& operator=(const FakeContainer&) = delete;

  void mount(const std::string& path, Storage storage = Storage::kVolume) {
    mounts.push_back({path, storage});
  }
  void mount_file(const std::string& path, const std::string& text) {
    mount(path);
    files[path] = text;
  }
  void add_data(const std::string& directory, const std::string& cluster_id = "one", int node = 1) {
    files[directory + "/meta.properties"] =
        fmt::format("version=1\ncluster.id={}\nnode.id={}\n", cluster_id, node);
  }

  wire::Result<Plan> plan() const { return plan_start(*this, request); }
  // The planned value of a property, or why there is no plan.
  std::string planned(std::string_view property) const {
    const auto made = plan();
    return made.ok() ? made->config.value(property) : "refused: " + made.error().detail;
  }
  std::string refusal() const {
    const auto made = plan();
    return made.ok() ? "" : made.error().detail;
  }
  std::vector<std::string> warnings() const { return plan().value().warnings; }

  Request request = {
      .file = kDefaultFile,
      .findings = {.address = "10.89.1.7", .names = {}, .controller = {}, .cluster_id = {}},
      .settings = {},
      .data_directory = {}};
  std::map<std::string, std::string> files;
  std::set<std::string> directories;
  std::set<std::string> forbidden;
  std::set<std::string> read_only;  // mount points
  std::map<std::string, Resolution> addresses;
};

}  // namespace cli::container
