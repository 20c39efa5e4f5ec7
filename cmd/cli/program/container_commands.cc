// `odradek container`: what the start scripts of the image call.
#include <cstdio>
#include <memory>

#include <CLI/CLI.hpp>

#include "cmd/cli/broker/storage.h"
#include "cmd/cli/commands.h"
#include "cmd/cli/container/plan.h"
#include "cmd/cli/container/this_container.h"
#include "cmd/cli/container/written_file.h"
#include "cmd/cli/fixture/session.h"
#include "cmd/cli/program/cli.h"
#include "cmd/cli/value_rules.h"
#include "cmd/platform/os/mounts.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace cli {
namespace {

struct ContainerFlags {
  std::string file;
  std::string address;
  std::string names;
  std::string controller;
  std::string cluster_id;
  std::string zookeeper;
  bool is_id_refused = false;
};

container::Findings findings_of(const ContainerFlags& flags, const CLI::App& command) {
  container::Findings findings;
  if (command.count("--address") > 0) findings.address = flags.address;
  for (const std::string_view name : wire::split_words(flags.names, ","))
    findings.names.emplace_back(name);
  findings.controller = flags.controller;
  findings.cluster_id = flags.cluster_id;
  findings.is_id_refused = flags.is_id_refused;
  if (flags.zookeeper == "real") findings.zookeeper = container::Zookeeper::kReal;
  if (flags.zookeeper == "silent") findings.zookeeper = container::Zookeeper::kSilent;
  return findings;
}

int configure_container(const ContainerFlags& flags, const CLI::App& command) {
  const container::Container facts = container::this_container();
  if (facts.mounts.empty()) return fail(std::string(os::kNoMountTable));
  container::Request request;
  request.file = flags.file;
  request.findings = findings_of(flags, command);
  const auto plan = container::plan_start(facts, request);
  if (!plan.ok()) return fail(plan.error().detail);
  // The controllers of an ensemble look for each other for long, and health checks need their port.
  if (plan->search.empty() || plan->search.starts_with("ensemble ")) {
    const auto written = container::write_config(*plan, flags.file);
    if (!written.ok()) return fail(written.error().detail);
    if (plan->search.empty()) container::log_plan(*plan);
    if (plan->search.empty() && *written != flags.file)
      wire::log::info("{} stays as it is; the broker starts from {}", flags.file, *written);
  }
  std::string next = plan->joins_in.empty() ? "done" : "joined " + plan->joins_in;
  if (!plan->search.empty()) next = plan->search;
  std::printf("%s\n", next.c_str());
  return kDone;
}

int print_stock_file() {
  const auto properties = container::stock_properties(container::this_container());
  if (!properties.ok()) return fail(properties.error().detail);
  std::printf("%s", container::stock_text(*properties).c_str());
  return kDone;
}

int print_commands() {
  CLI::App all;
  int unused = 0;
  add_commands(all, unused, {}, "");
  for (const CLI::App* command : all.get_subcommands({})) {
    if (!command->get_group().empty()) std::printf("%s\n", command->get_name().c_str());
  }
  return kDone;
}

void add_configure(CLI::App& command, const std::shared_ptr<ContainerFlags>& flags,
                   int& exit_code) {
  CLI::App* verb = command.add_subcommand(
      "configure", "Write the node's configuration, or print what must be searched for first");
  verb->add_option("file", flags->file, "Where the replaced image writes it")->required();
  verb->add_option("--address", flags->address, "Found: the address of this container");
  verb->add_option("--names", flags->names, "Found: its names, separated by commas");
  verb->add_option("--controller", flags->controller, "Found: a controller at zookeeper.connect");
  verb->add_option("--cluster-id", flags->cluster_id, "Found: the id of the cluster");
  verb->add_flag("--id-refused", flags->is_id_refused, "Found: the controller does not tell it");
  verb->add_option("--zookeeper", flags->zookeeper, "Found there instead: a real one, or nothing")
      ->check(one_of({"real", "silent"}));
  verb->callback([flags, verb, &exit_code] { exit_code = configure_container(*flags, *verb); });
}

}  // namespace

void add_container(CLI::App& app, int& exit_code) {
  CLI::App* command =
      app.add_subcommand("container", "The steps of a container's start, for the image's scripts");
  command->require_subcommand(1);
  command->group("");  // not in the help: users have `config explain`
  const auto flags = std::make_shared<ContainerFlags>();
  add_configure(*command, flags, exit_code);

  CLI::App* file = command->add_subcommand("file", "Print the path that `configure` has written");
  file->add_option("file", flags->file, "The one that it was given")->required();
  file->callback([flags, &exit_code] {
    const auto path = container::written_config(flags->file);
    if (path.ok()) std::printf("%s\n", path->c_str());
    exit_code = path.ok() ? kDone : fail(path.error().detail);
  });

  CLI::App* format = command->add_subcommand("format", "Format the log directories, if needed");
  format->add_option("file", flags->file, "The node's properties")->required();
  format->callback([flags, &exit_code] {
    const auto formatted = format_in_container(flags->file);
    exit_code = formatted.ok() ? kDone : fail(formatted.error().detail);
  });

  command->add_subcommand("fixture", "Run the brokers that a test's fixture asks for on stdin")
      ->callback([&exit_code] {
        const wire::Status ended = fixture::run_session();
        exit_code = ended.ok() ? kDone : fail(ended.error().detail);
      });

  command->add_subcommand("commands", "Print the commands that the image takes as its first word")
      ->callback([&exit_code] { exit_code = print_commands(); });

  command->add_subcommand("stock", "Print the server.properties that the image is built with")
      ->callback([&exit_code] { exit_code = print_stock_file(); });
}

}  // namespace cli
