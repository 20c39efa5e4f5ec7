#include "cmd/cli/broker/broker_options.h"

#include <CLI/CLI.hpp>
#include <fmt/core.h>

#include "cmd/cli/broker/default_listener.h"
#include "cmd/cli/container/data_directory.h"
#include "cmd/cli/container/image_security.h"
#include "cmd/cli/container/this_container.h"
#include "cmd/cli/container/written_file.h"
#include "cmd/cli/value_rules.h"
#include "cmd/platform/os/application_container.h"
#include "cmd/platform/os/text_file.h"
#include "wire/base/log.h"

namespace cli {

void add_broker_options(CLI::App& command, BrokerOptions& options) {
  command
      .add_option("-c,--config", options.files,
                  "A properties file, as Apache Kafka's server.properties; may be given again")
      ->type_name("FILE")
      ->take_all();
  command
      .add_option("--set", options.settings,
                  "key=value, over files and environment; may be given again")
      ->type_name("NAME=VALUE")
      ->check(name_and_value())
      ->take_all();
  command.add_flag("!--no-environment", options.environment, "Take nothing from KAFKA_* variables");
}

wire::Status set_log_level(const std::string& name) {
  wire::log::Level level{};
  if (!wire::log::parse_level(name, level)) {
    return wire::Error{wire::ErrorCode::kInvalidRequest,
                       "--log-level takes trace, debug, info, warn, error or off"};
  }
  wire::log::set_level(level);
  return {};
}

cluster::config::ProviderInputs provider_inputs(const cluster::config::Environment& environment) {
  return {environment, os::read_value, os::kind_of_path};
}

namespace {

// Commands start from the image's own server.properties, which was written before anything was mounted.
wire::Status move_to_volume(const std::string& stock_file,
                            cluster::config::ConfigSources& sources) {
  if (!sources.origin("log.dir").starts_with(stock_file + ":") ||
      sources.value("log.dir") != container::kOwnDataDirectory ||
      !sources.value("log.dirs").empty()) {
    return {};
  }
  auto directory = container::choose_broker_directory(container::this_container(), sources, {});
  if (!directory.ok()) return directory.error();
  sources.set("log.dir", std::move(directory->path), "the image, because " + directory->reason);
  return {};
}

wire::Result<cluster::config::ConfigSources> read_sources(const BrokerOptions& options) {
  cluster::config::ConfigSources sources;
  std::string stock_file;
  for (std::string path : options.files) {
    // Commands name the usual file, also where `configure` could not write it.
    if (container::is_in_image()) {
      auto written = container::written_config(path);
      if (!written.ok()) return written.error();
      path = *std::move(written);
    }
    const auto bytes = os::read_bytes(path);
    if (!bytes.ok()) {
      return wire::Error{bytes.error().code,
                         fmt::format("cannot read {}: {}; -c takes the path of a properties file",
                                     path, bytes.error().detail)};
    }
    if (auto added = sources.add_file(path, *bytes); !added.ok()) return added.error();
    if (container::is_stock_text(*bytes) && container::is_in_image()) stock_file = path;
  }
  if (options.environment) {
    const auto reading = container::read_all_variables(os::process_environment(), os::read_value);
    if (!reading.ok()) return reading.error();
    sources.add_environment(*reading);
    // Whoever has set one of these may rely on it.
    for (const auto& [variable, reason] : reading->ignored) {
      if (container::is_of_image_security(variable, {}))
        wire::log::warn("{} has no effect: {}", variable, reason);
    }
  }
  for (const std::string& setting : options.settings) {
    if (auto added = sources.add_assignment(setting); !added.ok()) return added.error();
  }
  if (!stock_file.empty()) {
    if (auto moved = move_to_volume(stock_file, sources); !moved.ok()) return moved.error();
  }
  if (!options.has_kafkas_default_listener && !os::is_in_application_container())
    default_to_loopback(sources);
  return sources;
}

}  // namespace

wire::Result<cluster::config::ConfigSources> gather(const BrokerOptions& options) {
  auto sources = read_sources(options);
  if (!sources.ok()) return sources;
  const cluster::config::Environment environment = os::process_environment();
  auto replaced = sources->replace_variables(provider_inputs(environment));
  if (!replaced.ok()) return replaced.error();
  sources->bring_up_to_date();
  return sources;
}

wire::Result<cluster::config::ConfigSources> gather_with_variables(const BrokerOptions& options) {
  auto sources = read_sources(options);
  if (sources.ok()) sources->bring_up_to_date();
  return sources;
}

}  // namespace cli
