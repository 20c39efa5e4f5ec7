// `odradek shims`.
#include <cstdio>
#include <memory>
#include <string>

#include <CLI/CLI.hpp>

#include "cmd/cli/kafka_home/folder.h"
#include "cmd/cli/surface.h"
#include "cmd/cli/tools.h"
#include "cmd/platform/os/program.h"

namespace cli {
namespace {

struct ShimsFlags {
  std::string directory;
  std::string version;
  const CLI::Option* version_option = nullptr;
};

int write_shims(Tools tools, const ShimsFlags& flags) {
  const auto program = os::program_path();
  if (!program.ok()) return fail(program.error().detail);
  const kafka_home::Folder folder{flags.directory, *program, tools};
  const auto report = flags.version_option->count() > 0
                          ? kafka_home::write_release(folder, flags.version)
                          : kafka_home::write_links(folder);
  if (!report.ok()) return fail(report.error().detail);
  std::fputs(report->c_str(), stdout);
  return kDone;
}

}  // namespace

void add_shims(CLI::App& app, int& exit_code, Tools tools) {
  auto* command =
      app.add_subcommand("shims", "Make a folder with Kafka's tools, for PATH or as KAFKA_HOME");
  std::string names =
      "\nWith --as-version the folder has bin/ and config/ of that release, for test suites that "
      "start\n"
      "Kafka themselves. Its brokers emulate the release, and those of one ZooKeeper are one "
      "cluster.\n"
      "\nThe tools, which are also verbs: `odradek kafka-topics --list`.\n";
  for (const Tool& tool : tools) {
    names += "  " + std::string(tool.name) + std::string(33 - tool.name.size(), ' ') +
             std::string(tool.about) + "\n";
  }
  names +=
      "\nExamples:\n  odradek shims /opt/kafka\n  /opt/kafka/bin/kafka-topics.sh "
      "--bootstrap-server localhost:9092 --list\n  odradek shims kafka-2.8 --as-version 2.8\n";
  command->footer(names);
  auto flags = std::make_shared<ShimsFlags>();
  command->add_option("directory", flags->directory, "Where; the tools are in its bin")->required();
  flags->version_option =
      command->add_option("--as-version", flags->version,
                          "Stand in for the folder of this release of Apache Kafka, such as 2.8");
  command->callback([tools, flags, &exit_code] { exit_code = write_shims(tools, *flags); });
}

}  // namespace cli
