// `odradek storage`: what must happen to log directories before a cluster of several nodes first starts.
//
// The flags are those of Apache's kafka-storage.  A single node needs none of it: `serve` formats an empty directory itself.
#include "cmd/cli/broker/storage.h"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <map>
#include <memory>

#include <CLI/CLI.hpp>

#include "cluster/config/broker_config.h"
#include "cluster/membership/formatter.h"
#include "cluster/membership/initial_controllers.h"
#include "cluster/metadata/features.h"
#include "cluster/security/first_users.h"
#include "cmd/broker/server/node/initial_voters.h"
#include "cmd/cli/broker/broker_options.h"
#include "cmd/cli/broker/default_directory.h"
#include "cmd/cli/broker/used_directories.h"
#include "cmd/cli/commands.h"
#include "cmd/cli/container/formatting.h"
#include "cmd/cli/container/this_container.h"
#include "cmd/platform/os/process_environment.h"
#include "cmd/platform/os/system_random.h"
#include "storage/fs/posix_file_system.h"
#include "wire/base/number.h"
#include "wire/base/text.h"

namespace cli {
namespace {

using cluster::config::BrokerConfig;

// Whose default applies if the configuration names no log directory.
enum class DefaultOf : bool { kServe, kKafka };

// As `serve` would have it, environment included.
wire::Result<BrokerConfig> read_config(const BrokerOptions& options, DefaultOf default_of) {
  auto sources = gather(options);
  if (!sources.ok()) return sources.error();
  if (default_of == DefaultOf::kServe) {
    if (auto chosen = choose_default_directory(*sources); !chosen.ok()) return chosen.error();
  }
  std::vector<std::string> warnings;
  return BrokerConfig::load(sources->properties(), warnings);
}

// log.dirs and metadata.log.dir, sorted, each once.
std::vector<std::string> all_directories(const BrokerConfig& config) {
  std::vector<std::string> directories = config.log_dirs();
  directories.push_back(config.metadata_log_dir());
  std::sort(directories.begin(), directories.end());
  directories.erase(std::unique(directories.begin(), directories.end()), directories.end());
  return directories;
}

struct FormatFlags {
  std::string config;
  std::string cluster_id;
  std::string release_version;
  std::vector<std::string> features;
  std::vector<std::string> users;
  bool ignore_formatted = false;
  bool standalone = false;
  std::string initial_controllers;
  bool no_initial_controllers = false;
};

wire::Error refuse(std::string why) {
  return {wire::ErrorCode::kInvalidConfig, std::move(why)};
}

wire::Status read_features(const FormatFlags& flags, cluster::FormatOptions& options) {
  if (!flags.release_version.empty()) {
    options.metadata_version = cluster::metadata::metadata_version_level(flags.release_version);
    if (!options.metadata_version) {
      return refuse("Version " + flags.release_version + " is not a valid version");
    }
  }
  for (const std::string& text : flags.features) {
    const size_t equals = text.find('=');
    if (equals == std::string::npos) {
      return refuse("Can't parse feature=level string " + text + ": equals sign not found.");
    }
    const auto level = wire::parse_number<int16_t>(text.substr(equals + 1));
    if (!level) {
      return refuse("Can't parse feature=level string " + text + ": unable to parse " +
                    text.substr(equals + 1) + " as a short.");
    }
    options.features[text.substr(0, equals)] = *level;
  }
  return {};
}

// This node, which founds a quorum of its own.
wire::Result<cluster::raft::VoterSet> standalone_voter(const BrokerConfig& config) {
  if (!config.is_controller()) return refuse("You can only use --standalone on a controller.");
  const auto& endpoint = config.advertised_controller_listeners().front();
  return cluster::raft::VoterSet(
      {{.key = {config.node_id(), {}},
        .endpoints = {{endpoint.listener, endpoint.host.empty() ? "localhost" : endpoint.host,
                       endpoint.port}}}});
}

wire::Status read_quorum(const FormatFlags& flags, const BrokerConfig& config,
                         cluster::FormatOptions& options) {
  const bool names_controllers = flags.standalone || !flags.initial_controllers.empty();
  if (!config.quorum_voters().empty()) {
    if (!names_controllers) return {};
    return refuse(std::string("controller.quorum.voters names the controllers already, so ") +
                  (flags.standalone ? "--standalone" : "--initial-controllers") +
                  " cannot: for a dynamic quorum, remove that property and set "
                  "controller.quorum.bootstrap.servers");
  }
  const bool is_told = names_controllers || flags.no_initial_controllers;
  if (!is_told && config.is_controller()) {
    const std::string doubt = container::why_not_alone(container::this_container(), config);
    if (!doubt.empty()) {
      return refuse(
          "controller.quorum.voters is not set, so this controller must be told who votes: by "
          "--standalone, --initial-controllers or --no-initial-controllers. It cannot know that it "
          "is alone: " +
          doubt);
    }
  }
  // A controller that knows of no other founds its own quorum.
  const bool is_standalone = flags.standalone || (!is_told && config.is_controller());
  options.dynamic_quorum = is_told || is_standalone;
  if (!names_controllers && !is_standalone) return {};
  auto voters = is_standalone
                    ? standalone_voter(config)
                    : cluster::parse_initial_controllers(
                          flags.initial_controllers,
                          wire::to_upper(config.get_list("controller.listener.names").front()));
  if (!voters.ok()) return voters.error();
  options.initial_controllers = std::move(*voters);
  return {};
}

wire::Status format_by(const FormatFlags& flags, const BrokerConfig& config,
                       std::vector<std::string> directories) {
  cluster::FormatOptions options;
  options.node_id = config.node_id();
  options.cluster_id = flags.cluster_id;
  options.directories = std::move(directories);
  options.metadata_directory = config.metadata_log_dir();
  options.ignore_formatted = flags.ignore_formatted;
  if (auto read = read_features(flags, options); !read.ok()) return read;
  if (auto read = read_quorum(flags, config, options); !read.ok()) return read;
  storage::PosixFileSystem files;
  os::SystemRandom random;
  for (const std::string& text : flags.users) {
    auto user = cluster::security::parse_first_user(text, random);
    if (!user.ok()) return user.error();
    options.first_users.push_back(*std::move(user));
  }
  const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
      std::chrono::system_clock::now().time_since_epoch());
  const auto lines = cluster::format_directories(files, options, random, now.count());
  if (!lines.ok()) return lines.error();
  for (const std::string& line : *lines) std::printf("%s\n", line.c_str());
  return {};
}

// Start scripts format before each start, and `serve` accepts whatever is formatted.  A new disk is no loss
// where the metadata are on another disk or on another node.
wire::Status check_hides_no_loss(const FormatFlags& flags, const BrokerConfig& config) {
  const HostFolders host = this_host(os::process_environment());
  for (const std::string& directory : all_directories(config)) {
    if (auto checked = check_mounted(host, directory); !checked.ok()) return checked;
  }
  if (flags.no_initial_controllers || server::names_other_controllers(config)) return {};
  return check_not_lost(host, config.metadata_log_dir());
}

int format(const FormatFlags& flags, DefaultOf default_of) {
  const auto config = read_config({.files = {flags.config}, .settings = {}}, default_of);
  if (!config.ok()) return fail(config.error().detail);
  if (default_of == DefaultOf::kServe && !container::is_in_image()) {
    if (auto checked = check_hides_no_loss(flags, *config); !checked.ok())
      return fail(checked.error().detail);
  }
  const auto formatted = format_by(flags, *config, all_directories(*config));
  return formatted.ok() ? 0 : fail(formatted.error().detail);
}

void print_list(const char* one, const char* many, const std::vector<std::string>& items) {
  if (items.empty()) return;
  std::printf("%s\n", items.size() == 1 ? one : many);
  for (const std::string& item : items) std::printf("  %s\n", item.c_str());
  std::printf("\n");
}

int info(const std::string& path, DefaultOf default_of) {
  const auto config = read_config({.files = {path}, .settings = {}}, default_of);
  if (!config.ok()) return fail(config.error().detail);
  storage::PosixFileSystem files;
  std::vector<std::string> found;
  std::vector<std::string> problems;
  std::optional<storage::MetaProperties> first;
  for (const std::string& directory : all_directories(*config)) {
    if (!files.exists(directory)) {
      problems.push_back(directory + " does not exist");
      continue;
    }
    found.push_back(directory);
    const auto properties = storage::read_meta_properties(files, directory);
    if (!properties.ok()) {
      problems.push_back(properties.error().detail);
    } else if (!properties->has_value()) {
      problems.push_back(directory + " is not formatted.");
    } else if (!first) {
      first = **properties;
    } else if (first->cluster_id != (*properties)->cluster_id) {
      problems.push_back("Mismatched cluster IDs between storage directories.");
    } else if (first->node_id != (*properties)->node_id) {
      problems.push_back("Mismatched node IDs between storage directories.");
    }
  }
  print_list("Found log directory:", "Found log directories:", found);
  if (first) {
    std::printf("Found metadata: {cluster.id=%s, directory.id=%s, node.id=%d, version=1}\n\n",
                first->cluster_id.c_str(),
                first->directory_id.value_or(wire::kZeroUuid).to_string().c_str(), first->node_id);
  }
  print_list("Found problem:", "Found problems:", problems);
  return problems.empty() ? 0 : 1;
}

}  // namespace

wire::Status format_in_container(const std::string& path) {
  using Kind = container::Formatting::Kind;
  const auto config =
      read_config({.files = {path}, .settings = {}, .environment = false}, DefaultOf::kKafka);
  if (!config.ok()) return config.error();
  const auto plan = container::plan_formatting(container::this_container(), *config);
  if (!plan.ok()) return plan.error();
  if (plan->kind == Kind::kNone) return {};
  FormatFlags flags;
  flags.cluster_id = plan->cluster_id;
  flags.ignore_formatted = true;
  flags.initial_controllers = plan->initial_controllers;
  flags.no_initial_controllers = plan->kind == Kind::kJoin;
  return format_by(flags, *config, plan->directories);
}

void add_storage(CLI::App& app, int& exit_code) {
  CLI::App* storage = app.add_subcommand("storage", "Format log directories, and look at them");
  storage->require_subcommand(1);
  storage->footer(R"examples(
Examples:
  odradek storage format -c server.properties -t "$(odradek storage random-uuid)" --standalone
  odradek storage format -c server.properties -t MkU3OEVBNTcwNTJENDM2Qg -g
  odradek storage info -c server.properties
)examples");

  const DefaultOf default_of =
      app.get_name() == "kafka-storage" ? DefaultOf::kKafka : DefaultOf::kServe;
  const auto flags = std::make_shared<FormatFlags>();
  CLI::App* formatting = storage->add_subcommand("format", "Give log directories an identity");
  formatting->add_option("-c,--config", flags->config, "The node's properties")
      ->type_name("FILE")
      ->required();
  formatting->add_option("-t,--cluster-id", flags->cluster_id, "The id of the cluster")->required();
  formatting->add_flag("-g,--ignore-formatted", flags->ignore_formatted,
                       "Pass over directories that are formatted");
  formatting->add_option("-r,--release-version", flags->release_version,
                         "The release whose feature levels the cluster begins with");
  formatting->add_option("-f,--feature", flags->features, "A level of its own: feature=level");
  formatting->add_option("-S,--add-scram", flags->users,
                         "A user that the cluster begins with: "
                         "'SCRAM-SHA-256=[name=anna,password=secret]'");
  auto* standalone = formatting->add_flag("-s,--standalone", flags->standalone,
                                          "This node is the only voter of a dynamic quorum");
  auto* initial = formatting->add_option("-I,--initial-controllers", flags->initial_controllers,
                                         "The voters of a new dynamic quorum: "
                                         "id@host:port:directory.id, separated by commas; the same "
                                         "on all nodes");
  initial->excludes(standalone);
  formatting
      ->add_flag("-N,--no-initial-controllers", flags->no_initial_controllers,
                 "A dynamic quorum whose voters are named elsewhere")
      ->excludes(standalone)
      ->excludes(initial);
  formatting->callback([flags, default_of, &exit_code] { exit_code = format(*flags, default_of); });

  const auto config = std::make_shared<std::string>();
  CLI::App* looking = storage->add_subcommand("info", "What is in the log directories");
  looking->add_option("-c,--config", *config, "The node's properties")
      ->type_name("FILE")
      ->required();
  looking->callback([config, default_of, &exit_code] { exit_code = info(*config, default_of); });

  CLI::App* drawing = storage->add_subcommand("random-uuid", "Print an id for a new cluster");
  drawing->callback([&exit_code] {
    os::SystemRandom random;
    std::printf("%s\n", wire::Uuid::random(random).to_string().c_str());
    exit_code = 0;
  });
}

}  // namespace cli
