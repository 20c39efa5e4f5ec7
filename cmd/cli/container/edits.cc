#include "cmd/cli/container/edits.h"

#include <fmt/core.h>

#include "cluster/config/config_text.h"
#include "cmd/cli/container/variables.h"
#include "cmd/cli/container/written_file.h"

namespace cli::container {
namespace {

using cluster::config::ConfigSources;
using cluster::config::Properties;

constexpr const char* kQuorumServers = "controller.quorum.bootstrap.servers";
constexpr const char* kNoServer = "127.0.0.1:0";  // of a node that is alone
constexpr const char* kQuorumVoters = "controller.quorum.voters";

ConfigSources sources_of(const Properties& properties, const std::string& origin) {
  ConfigSources sources;
  for (const auto& [name, value] : properties) sources.set(name, value, origin);
  return sources;
}

wire::Error refuse_copy(const EditedFile& file, std::string_view lost) {
  return cluster::config::invalid_config(
      fmt::format("{} was written by another start. It has {}, which this start would lose. To "
                  "keep the file as "
                  "your own, remove its first line; otherwise delete it",
                  file.path, lost));
}

}  // namespace

void forget_lone_node(ConfigSources& config) {
  constexpr std::string_view kOwnListener = ",CONTROLLER://127.0.0.1:0";
  if (config.value(kQuorumServers) != kNoServer) return;
  if (!config.value(kQuorumVoters).empty()) return config.erase(kQuorumServers);
  std::string listeners = config.value("listeners");
  if (listeners.ends_with(kOwnListener)) listeners.resize(listeners.size() - kOwnListener.size());
  if (listeners.find(config.value("controller.listener.names") + "://") != std::string::npos)
    return;
  config.set("listeners", listeners, std::string(config.origin("listeners")));
  if (listeners == "PLAINTEXT://:9092") config.erase("listeners");
  for (const char* name : {kQuorumServers, "process.roles", "controller.listener.names"})
    config.erase(name);
  for (const char* name : {"offsets.topic.replication.factor", "transaction.state.log.min.isr",
                           "transaction.state.log.replication.factor"}) {
    if (config.value(name) == "1") config.erase(name);
  }
}

wire::Result<EditedFile> read_edits(const std::string& path, std::string_view text) {
  auto all = cluster::config::parse_properties(text);
  if (!all.ok()) return wire::Error{all.error().code, path + ": " + all.error().detail};
  Properties edits = unknown_to(text, *all);
  const bool was_alone =
      is_stock_text(text) || sources_of(*all, path).value(kQuorumServers) == kNoServer;
  // Edits of the listeners or the quorum rely on these lines, which no variable has made.
  if (was_alone && (edits.contains("listeners") || edits.contains(kQuorumVoters) ||
                    edits.contains(kQuorumServers))) {
    for (const char* name :
         {"process.roles", "controller.listener.names", "listeners", kQuorumServers}) {
      if (all->contains(name)) edits.try_emplace(name, all->at(name));
    }
  }
  ConfigSources sources = sources_of(edits, path);
  forget_lone_node(sources);
  return EditedFile{path, *std::move(all), sources.properties()};
}

wire::Status apply_edits(const EditedFile& file, ConfigSources& config) {
  if (file.edits.empty()) return {};
  const std::string origin = std::string(kEditOrigin) + file.path;
  const ConfigSources whole = sources_of(file.all, origin);
  for (const auto& [name, value] : file.edits) {
    if (!config.properties().contains(name)) config.set(name, value, origin);
  }
  if (guard_lost_from(whole, config).empty()) return {};
  for (const auto& [name, value] : file.edits) config.set(name, value, origin);
  const std::string_view lost = guard_lost_from(whole, config);
  return lost.empty() ? wire::Status() : refuse_copy(file, lost);
}

wire::Status check_is_no_copy(const EditedFile& file, const ConfigSources& config) {
  const ConfigSources whole = sources_of(file.all, file.path);
  std::string_view lost = guard_lost_from(whole, config);
  if (has_other_nodes(whole) && !has_other_nodes(config)) lost = "other controllers";
  return lost.empty() ? wire::Status() : refuse_copy(file, lost);
}

Properties edits_after_configure(const Properties& usual, std::string_view written_text) {
  Properties edits = unknown_to(written_text, usual);
  const auto written = cluster::config::parse_properties(written_text);
  Properties result = edits;
  if (written.ok()) result.insert(written->begin(), written->end());
  Properties replaced = usual;
  replaced.insert(result.begin(), result.end());
  return guard_lost_from(sources_of(replaced, ""), sources_of(result, "")).empty() ? edits : usual;
}

}  // namespace cli::container
