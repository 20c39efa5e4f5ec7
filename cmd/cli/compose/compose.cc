// `odradek compose`: print, convert.
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <iterator>
#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/core.h>
#include <unistd.h>

#include "cmd/broker/server/connections/listener.h"
#include "cmd/cli/broker/broker_options.h"
#include "cmd/cli/commands.h"
#include "cmd/cli/compose/compose_file.h"
#include "cmd/cli/compose/conversion.h"
#include "cmd/cli/value_rules.h"
#include "cmd/platform/os/text_file.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace cli {
namespace {

struct ConvertOptions {
  std::string file;
  std::string image = "odradek";
  std::string env_file;
  bool keeps_zookeepers = false;
  bool replaces_schema_registries = false;
};

// The variables that Docker Compose would replace: those of .env beside the file, and over them those of
// the shell.
wire::Result<compose::Variables> variables_near(const std::filesystem::path& folder,
                                                const std::string& env_file) {
  const compose::Variables shell = os::process_environment();
  const std::string path = env_file.empty() ? (folder / ".env").string() : env_file;
  const auto text = os::read_text(path);
  if (text.ok()) return compose::parse_env_file(*text, shell);
  if (!env_file.empty()) return text.error();
  return shell;
}

// A folder that this user may not look for counts as one that exists.
bool exists_near(const std::filesystem::path& folder, const std::string& path) {
  const char* const home = std::getenv("HOME");
  const std::string whole =
      path.starts_with("~/") && home != nullptr ? home + path.substr(1) : path;
  std::error_code error;
  return std::filesystem::exists(folder / whole, error) || error;
}

bool is_installed(std::string_view program) {
  const char* const path = std::getenv("PATH");
  return std::ranges::any_of(
      wire::split(path == nullptr ? "" : path, ':'), [&](const std::string& folder) {
        return ::access(fmt::format("{}/{}", folder, program).c_str(), X_OK) == 0;
      });
}

// Podman as root takes a port on ::1, but does not forward it, so clients that try ::1 first would hang.
bool can_publish_on_ipv6_loopback() {
  if (::geteuid() == 0 && is_installed("podman") && !is_installed("dockerd")) return false;
  return server::check_port_is_free("", "::1", 0).ok();
}

int convert_file(const ConvertOptions& options) {
  std::string text;
  std::filesystem::path folder = ".";
  if (options.file == "-") {
    text.assign(std::istreambuf_iterator<char>(std::cin), {});
    auto decoded = wire::decode_text(text, wire::LegacyLines::kRefuse);
    if (!decoded.ok()) return fail("standard input: " + decoded.error().detail);
    text = *std::move(decoded);
  } else {
    auto read = os::read_text(options.file);
    if (!read.ok()) return fail(read.error().detail);
    text = *std::move(read);
    folder = std::filesystem::path(options.file).parent_path();
  }
  auto variables = variables_near(folder, options.env_file);
  if (!variables.ok()) return fail(variables.error().detail);
  const auto converted = compose::convert(
      text,
      {options.image, *std::move(variables),
       [&folder](const std::string& path) { return os::read_text((folder / path).string()); },
       options.keeps_zookeepers, options.replaces_schema_registries,
       [&folder](const std::string& path) { return os::read_bytes((folder / path).string()); },
       [&folder](const std::string& path) { return exists_near(folder, path); }});
  if (!converted.ok()) return fail(options.file + ": " + converted.error().detail);
  for (const std::string& change : converted->changes) std::fprintf(stderr, "%s\n", change.c_str());
  for (const std::string& warning : converted->warnings)
    std::fprintf(stderr, "warning: %s\n", warning.c_str());
  std::printf("%s", converted->text.c_str());
  for (const std::string& refusal : converted->refusals)
    fail("the converted broker does not start: " + refusal);
  for (const std::string& error : converted->errors) fail(error);
  return converted->refusals.empty() && converted->errors.empty() ? kDone : 1;
}

}  // namespace

void add_compose(CLI::App& app, int& exit_code) {
  auto* command = app.add_subcommand("compose", "Print or convert compose files");
  command->require_subcommand(1);
  command->footer(R"(
Examples:
  odradek compose print > docker-compose.yml
  odradek compose convert old/docker-compose.yml > docker-compose.yml
)");
  auto printed = std::make_shared<compose::ServiceOptions>();
  auto* print = command->add_subcommand(
      "print", "Print a file with a broker, or three, for this machine and other containers");
  print->footer(
      "\nExamples:\n  odradek compose print\n  odradek compose print --port 19092 --service "
      "broker\n  odradek compose print --brokers 3\n");
  print->add_option("--service", printed->service, "Its name, by which other containers reach it")
      ->capture_default_str();
  print->add_option("--image", printed->image, "The image")->capture_default_str();
  print
      ->add_option("--brokers", printed->brokers,
                   "How many, 3 or 5 in one cluster; each has the next port")
      ->check(one_of({"1", "3", "5"}))
      ->capture_default_str();
  print->add_option("--port", printed->port, "Port on the host")
      ->type_name("PORT")
      ->check(number_from(1, 65535))
      ->capture_default_str();
  print->callback([printed, &exit_code] {
    if (printed->port + printed->brokers - 1 > UINT16_MAX) {
      exit_code = fail("--port leaves no ports for the other brokers");
      return;
    }
    if (!compose::is_service_name(printed->service)) {
      exit_code =
          fail(fmt::format("--service \"{}\": the name of a service begins with a letter or a "
                           "digit, and has only those, '.', '_' and '-'",
                           wire::log::printable(printed->service)));
      return;
    }
    printed->has_ipv6_loopback = can_publish_on_ipv6_loopback();
    std::printf("%s", compose::compose_file(*printed).c_str());
    exit_code = kDone;
  });
  auto told = std::make_shared<ConvertOptions>();
  auto* convert = command->add_subcommand(
      "convert", "Print a file with this broker in the place of Kafka and its ZooKeeper");
  convert->footer(R"(
Several brokers stay one cluster; if they have a ZooKeeper, its container becomes their controller.
A ZooKeeper that other services use stays as it is, and several brokers get a new service instead.
What was changed is told on the standard error, and what the broker would warn of. If it would not
start with its command, variables and mounted files, the file is printed all the same and the exit
code is 1. Published ports and settings of other services that stop working get a warning.
Variables like ${VERSION:-7.4.0} stay; their values are looked up in the shell and in .env beside
the file. One in the tag of a broker's image goes on to choose the release that clients see.
Comments are not kept, anchors are written out.

Examples:
  odradek compose convert docker-compose.yml > docker-compose.odradek.yml
)");
  convert->add_option("file", told->file, "A compose file; - is the standard input")->required();
  convert->add_option("--image", told->image, "The image")->capture_default_str();
  convert->add_option("--env-file", told->env_file, "Instead of .env beside the file");
  convert->add_flag("--keep-zookeeper", told->keeps_zookeepers,
                    "Leave ZooKeeper as it is, for users that the file does not show");
  convert->add_flag("--schema-registry", told->replaces_schema_registries,
                    "Also replace cp-schema-registry: a broker takes its name and its port");
  convert->callback([told, &exit_code] { exit_code = convert_file(*told); });
}

}  // namespace cli
