// `odradek config`: what a broker would be configured with, and why; and what a cluster is configured with.
#include <algorithm>
#include <cstdio>
#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/core.h>

#include "cluster/config/broker_config.h"
#include "cluster/config/config_def.h"
#include "cluster/config/sources/earlier_releases.h"
#include "cluster/config/sources/environment.h"
#include "cluster/config/url_secrets.h"
#include "cluster/config/validation/unsupported_values.h"
#include "cmd/cli/admin/config_admin.h"
#include "cmd/cli/broker/broker_options.h"
#include "cmd/cli/broker/default_directory.h"
#include "cmd/cli/broker/planned_config.h"
#include "cmd/cli/commands.h"
#include "cmd/cli/container/image_security.h"
#include "cmd/cli/container/this_container.h"
#include "cmd/cli/properties_text.h"
#include "cmd/platform/os/text_file.h"

namespace cli {
namespace {

using cluster::config::BrokerConfig;
using cluster::config::ConfigDef;
using cluster::config::ConfigSources;
using cluster::config::Scope;

std::string shown(const ConfigDef& row, const std::optional<std::string>& value) {
  if (!value.has_value()) return "(null)";
  return row.sensitive() ? "[hidden]" : cluster::config::without_url_secrets(row.name, *value);
}

std::string origin_of(const ConfigSources& sources, std::string_view property) {
  const std::string_view origin = sources.origin(property);
  return origin.empty() ? "default" : std::string(origin);
}

const char* effect_text(const ConfigDef& row) {
  using cluster::config::Effect;
  if (row.effect == Effect::kYes) return "yes";
  if (cluster::config::names_a_guard(row.name))
    return "no: this broker runs no Java classes, and does not start with one that it lacks";
  return row.effect == Effect::kNoPart
             ? "no: this broker works without the part that it tunes; it is accepted, and named "
               "when the broker starts"
             : "not in this version; it is accepted, and named when the broker starts";
}

struct Placed {
  Scope scope = Scope::kBroker;
  const ConfigDef* row = nullptr;
};

// The row of a broker's property, or else of a topic's, a group's or a client's metrics.
Placed find_in_any_scope(std::string_view property) {
  for (const Scope scope : {Scope::kBroker, Scope::kTopic, Scope::kGroup, Scope::kClientMetrics}) {
    if (const ConfigDef* row = cluster::config::find_config(scope, property)) return {scope, row};
  }
  return {};
}

const char* whose(Scope scope) {
  switch (scope) {
    case Scope::kBroker:
      return "a broker";
    case Scope::kTopic:
      return "a topic";
    case Scope::kGroup:
      return "a group";
    case Scope::kClientMetrics:
      return "a subscription to clients' metrics";
  }
  return "";
}

// One property in full.
void print_in_full(const Placed& placed, std::string_view name, const BrokerConfig& config,
                   const ConfigSources& sources) {
  const ConfigDef& row = *placed.row;
  if (placed.scope == Scope::kBroker) {
    std::printf("%s = %s\n", std::string(name).c_str(), shown(row, config.find(name)).c_str());
    std::printf("  from      %s\n", origin_of(sources, name).c_str());
  } else {
    std::printf("%s, of %s\n", std::string(name).c_str(), whose(placed.scope));
  }
  std::printf("  type      %s\n", std::string(type_name(row.type)).c_str());
  const bool has_default = row.default_value != nullptr && !row.required();
  std::printf("  default   %s\n", row.required() ? "(none: it must be set)"
                                  : has_default  ? row.default_value
                                                 : "(null)");
  if (!row.broker_synonyms.empty()) {
    std::printf("  the broker's own is the default: %s\n",
                std::string(row.broker_synonyms).c_str());
  }
  std::printf("  may be changed while the broker runs: %s\n",
              row.dynamic() || placed.scope != Scope::kBroker ? "yes" : "no");
  std::printf("  has an effect: %s\n", effect_text(row));
  if (!row.documentation.empty()) std::printf("  %s\n", std::string(row.documentation).c_str());
}

// What no table has: properties of other releases, and those of plug-ins.
int explain_unknown(const std::string& property) {
  const std::string other = cluster::config::describe_name_of_another_release(property);
  if (!other.empty()) {
    std::printf("%s\n", other.c_str());
    return 0;
  }
  const std::string_view plugin = cluster::config::describe_plugin_property(property);
  if (!plugin.empty()) {
    std::printf("%s: %s\n", property.c_str(), std::string(plugin).c_str());
    return 0;
  }
  const auto nearest = cluster::config::nearest_config(Scope::kBroker, property);
  return fail(nearest
                  ? fmt::format("no property is called {}; did you mean {}?", property, *nearest)
                  : fmt::format("no property is called {}; `odradek config explain --all` "
                                "lists them",
                                property));
}

struct ExplainOptions {
  BrokerOptions told;
  std::string property;
  bool all = false;
};

int explain(const ExplainOptions& options) {
  const bool is_planned =
      options.told.files.empty() && options.told.environment && container::is_in_image();
  std::vector<std::string> plan;
  auto sources = is_planned ? gather_by_plan(options.told.settings, plan) : gather(options.told);
  if (options.property.empty()) {
    for (const std::string& line : plan) std::printf("# %s\n", line.c_str());
  }
  if (!sources.ok()) return fail(sources.error().detail);
  std::vector<std::string> warnings;
  if (const auto chosen = choose_default_directory(*sources); !chosen.ok())
    warnings.push_back("odradek serve would not start: " + chosen.error().detail);
  const auto config = BrokerConfig::load(sources->properties(), warnings);
  if (!config.ok()) return fail(config.error().detail);
  if (!options.property.empty()) {
    const Placed placed = find_in_any_scope(options.property);
    if (placed.row == nullptr) return explain_unknown(options.property);
    print_in_full(placed, options.property, *config, *sources);
    return 0;
  }
  for (const std::string& note : sources->notes()) std::printf("# %s\n", note.c_str());
  for (const std::string& warning : warnings) std::printf("# %s\n", warning.c_str());
  for (const ConfigDef* row : cluster::config::configs(Scope::kBroker)) {
    if (!options.all && sources->origin(row->name).empty()) continue;
    std::printf("%s=%s  # %s\n", std::string(row->name).c_str(),
                shown(*row, config->find(row->name)).c_str(),
                origin_of(*sources, row->name).c_str());
  }
  return 0;
}

// What was set, as one file.  With secrets: it is what a broker is started with.
int print(const BrokerOptions& options) {
  const auto sources = gather_with_variables(options);
  if (!sources.ok()) return fail(sources.error().detail);
  for (const std::string& note : sources->notes()) std::fprintf(stderr, "%s\n", note.c_str());
  std::printf("%s", format_properties(sources->properties()).c_str());
  return 0;
}

int env() {
  const auto reading = container::read_all_variables(os::process_environment(), os::read_value);
  if (!reading.ok()) return fail(reading.error().detail);
  if (reading->settings.empty() && reading->ignored.empty()) {
    std::printf("No variable KAFKA_* or KAFKA_CFG_* is set.\n");
    return 0;
  }
  for (const auto& setting : reading->settings) {
    const ConfigDef* row = cluster::config::find_config(Scope::kBroker, setting.property);
    // A property without a row may be the misspelt name of a password.
    const std::string value = row == nullptr ? "[hidden]" : shown(*row, setting.value);
    std::printf("%s -> %s=%s\n", setting.variable.c_str(), setting.property.c_str(), value.c_str());
  }
  for (const auto& ignored : reading->ignored) {
    std::printf("%s is ignored: %s\n", ignored.variable.c_str(), ignored.reason.c_str());
  }
  return 0;
}

}  // namespace

void add_config(CLI::App& app, int& exit_code) {
  auto* command = app.add_subcommand(
      "config", "Configs of a running cluster, and what a broker would be configured with");
  command->require_subcommand(1);
  command->footer(R"(
Examples:
  odradek config get topic tweets
  odradek config set topic tweets retention.ms=86400000
  odradek config explain -c server.properties
)");
  add_config_admin(*command, exit_code);
  auto* explaining = command->add_subcommand(
      "explain", "Effective values and where each comes from; of one property, what it means too");
  explaining->footer(R"(
In the container image, without -c, it begins with the plan of the start: which file and data
directory are used, how the node gets its cluster, and why.

Examples:
  odradek config explain -c server.properties
  odradek config explain log.retention.ms -c server.properties --set log.retention.ms=60000
  odradek config explain --all
)");
  auto options = std::make_shared<ExplainOptions>();
  explaining->add_option("property", options->property, "One property, in full");
  explaining->add_flag("--all", options->all, "Defaults too");
  add_broker_options(*explaining, options->told);
  explaining->callback([options, &exit_code] { exit_code = explain(*options); });
  auto* printing = command->add_subcommand(
      "print", "What is set in files, environment and --set, as one properties file");
  printing->footer(R"(
Passwords are printed too: `config explain` is for people, this is for scripts.

Examples:
  odradek config print -c defaults.properties > server.properties
  odradek serve --no-environment -c server.properties
)");
  auto print_options = std::make_shared<BrokerOptions>();
  add_broker_options(*printing, *print_options);
  printing->callback([print_options, &exit_code] { exit_code = print(*print_options); });
  auto* environment = command->add_subcommand(
      "env", "The properties that `serve` would take from this environment");
  environment->footer(R"(
  KAFKA_LOG_RETENTION_MS      log.retention.ms: `_` is a dot, `__` an underscore, `___` a dash
  KAFKA_CREATE_TOPICS         odradek.create.topics, as wurstmeister's image has it
  KAFKA_CFG_LOG_RETENTION_MS  the same in bitnami's way: each `_` is a dot; it wins
  ..._FILE                    the value is what that file holds
)");
  environment->callback([&exit_code] { exit_code = env(); });
}

}  // namespace cli
