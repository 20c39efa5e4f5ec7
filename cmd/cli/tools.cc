#include "cmd/cli/tools.h"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <memory>

#include <CLI/CLI.hpp>

#include "cmd/cli/surface.h"
#include "cmd/os/program.h"

namespace cli {
namespace {

std::string_view plain_name(std::string_view name) {
  name.remove_prefix(std::min(name.rfind('/') + 1, name.size()));
  if (name.ends_with(".sh")) name.remove_suffix(3);
  return name;
}

int link_tools(Tools tools, const std::string& directory) {
  const auto found = os::program_path();
  if (!found.ok()) return fail(found.error().detail);
  const std::string& program = *found;
  const std::filesystem::path bin = std::filesystem::path(directory) / "bin";
  std::error_code error;
  std::filesystem::create_directories(bin, error);
  if (error) return fail("cannot make " + bin.string() + ": " + error.message());
  for (const Tool& tool : tools) {
    for (const char* suffix : {"", ".sh"}) {
      const std::filesystem::path link = bin / (std::string(tool.name) + suffix);
      // Somebody's own program of that name.
      if (std::filesystem::exists(link, error) && !std::filesystem::is_symlink(link, error)) {
        std::printf("%s is no link, and left alone\n", link.c_str());
        continue;
      }
      std::filesystem::remove(link, error);
      std::filesystem::create_symlink(program, link, error);
      if (error) return fail("cannot make " + link.string() + ": " + error.message());
    }
  }
  std::printf("%zu tools in %s\n", tools.size(), bin.c_str());
  return kDone;
}

}  // namespace

const Tool* find_tool(Tools tools, std::string_view name) {
  const std::string_view plain = plain_name(name);
  const auto found = std::find_if(tools.begin(), tools.end(),
                                  [&](const Tool& tool) { return tool.name == plain; });
  return found == tools.end() ? nullptr : &*found;
}

void add_shims(CLI::App& app, int& exit_code, Tools tools) {
  auto* command = app.add_subcommand(
      "shims", "Make a directory of links that answer to the names of Kafka's tools");
  std::string names = "\nThe tools, which are also verbs: `odradek kafka-topics --list`.\n";
  for (const Tool& tool : tools) {
    names += "  " + std::string(tool.name) + std::string(33 - tool.name.size(), ' ') +
             std::string(tool.about) + "\n";
  }
  names +=
      "\nExamples:\n  odradek shims /opt/kafka\n  /opt/kafka/bin/kafka-topics.sh "
      "--bootstrap-server localhost:9092 --list\n";
  command->footer(names);
  auto directory = std::make_shared<std::string>();
  command->add_option("directory", *directory, "Where; the links are in its bin")->required();
  command->callback([tools, directory, &exit_code] { exit_code = link_tools(tools, *directory); });
}

}  // namespace cli
