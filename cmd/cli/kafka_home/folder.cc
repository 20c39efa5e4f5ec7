#include "cmd/cli/kafka_home/folder.h"

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>

#include <fmt/core.h>

#include "cmd/cli/kafka_home/layout.h"
#include "cmd/cli/kafka_home/release.h"
#include "cmd/platform/os/text_file.h"
#include "wire/base/text.h"

namespace cli::kafka_home {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kScriptHead = "#!/bin/sh\n# Written by `odradek shims`.\n";

wire::Error write_error(const fs::path& path, const std::error_code& error) {
  return wire::Error{wire::ErrorCode::kUnknownServerError,
                     fmt::format("cannot make {}: {}", path.string(), error.message())};
}

bool is_foreign_tool(const fs::path& path, const Folder& folder) {
  std::error_code error;
  if (!fs::exists(path, error)) return false;
  // Package managers install programs as links, too.  Ours may lead to another copy of this one.
  if (fs::is_symlink(path, error)) {
    return !fs::equivalent(path, folder.program, error) &&
           !fs::read_symlink(path, error).filename().string().starts_with("odradek");
  }
  const auto text = os::read_bytes(path);
  return !text.ok() || !text->starts_with(kScriptHead);
}

// Removes what is there, so that nothing is written through a link.
std::error_code make_room(const fs::path& path) {
  std::error_code error;
  fs::create_directories(path.parent_path(), error);
  if (!error) fs::remove(path, error);
  return error;
}

std::error_code write_file(const fs::path& path, const std::string& text) {
  if (const std::error_code error = make_room(path)) return error;
  std::ofstream file(path);
  file << text;
  file.close();
  return {file ? 0 : errno, std::generic_category()};
}

std::error_code write_script(const fs::path& path, const Folder& folder,
                             const std::string& version) {
  const std::string program = wire::join(wire::split(folder.program, '\''), R"('\'')");
  std::error_code error = write_file(
      path, fmt::format("{}export {}={} LOG_DIR=\"${{LOG_DIR:-$(dirname \"$0\")/../logs}}\"\n"
                        "exec '{}' {} \"$@\"\n",
                        kScriptHead, kVersionVariable, version, program, path.stem().string()));
  constexpr auto kExecute = fs::perms::owner_exec | fs::perms::group_exec | fs::perms::others_exec;
  if (!error) fs::permissions(path, kExecute, fs::perm_options::add, error);
  return error;
}

wire::Status write_configs(const fs::path& directory, const cluster::config::Release& release,
                           std::string& report) {
  std::map<std::string, std::set<std::string>> unedited;
  for (const cluster::config::Release& any : cluster::config::releases()) {
    for (const auto& [name, text] : config_files(any)) unedited[name].insert(text);
  }
  const auto wanted = config_files(release);
  for (const auto& [name, texts] : unedited) {
    const fs::path path = directory / name;
    std::error_code error;
    const auto text = os::read_bytes(path);
    if (fs::exists(path, error) && (!text.ok() || !texts.contains(*text))) {
      report += fmt::format("{} was edited, and is left alone\n", path.string());
    } else if (wanted.contains(name)) {
      error = write_file(path, wanted.at(name));
    } else if (fs::remove(path, error) && fs::is_empty(path.parent_path(), error)) {
      fs::remove(path.parent_path(), error);
    }
    if (error) return write_error(path, error);
  }
  return {};
}

}  // namespace

wire::Result<std::string> write_links(const Folder& folder) {
  const fs::path bin = fs::path(folder.directory) / "bin";
  std::string report;
  for (const Tool& tool : folder.tools) {
    for (const char* suffix : {"", ".sh"}) {
      const fs::path link = bin / (std::string(tool.name) + suffix);
      if (is_foreign_tool(link, folder)) {
        report += fmt::format("{} is another program, and left alone\n", link.string());
        continue;
      }
      std::error_code error = make_room(link);
      if (!error) fs::create_symlink(folder.program, link, error);
      if (error) return write_error(link, error);
    }
  }
  return fmt::format("{}{} tools in {}\n", report, folder.tools.size(), bin.string());
}

wire::Result<std::string> write_release(const Folder& folder, const std::string& version) {
  const auto release = cluster::config::find_release(version);
  if (!release.ok()) return release.error();
  const fs::path root = folder.directory;
  // A suite would run against that broker, and pass for the wrong reason.
  if (const fs::path start = root / "bin/kafka-server-start.sh"; is_foreign_tool(start, folder)) {
    return wire::Error{
        wire::ErrorCode::kInvalidRequest,
        fmt::format("{} is another Kafka's, so nothing is written: choose a new folder",
                    start.string())};
  }
  std::string report;
  size_t count = 0;
  for (const Tool& tool : folder.tools) {
    for (const std::string_view suffix : {"", ".sh"}) {
      const fs::path path = root / "bin" / fmt::format("{}{}", tool.name, suffix);
      std::error_code error;
      if (is_foreign_tool(path, folder)) {
        report += fmt::format("{} is another program, and left alone\n", path.string());
      } else if (!suffix.empty() && has_script(**release, tool.name)) {
        error = write_script(path, folder, version);
        ++count;
      } else {
        // Fixtures tell releases apart by their scripts, and a link would not emulate this one.
        error = make_room(path);
      }
      if (error) return write_error(path, error);
    }
  }
  if (auto written = write_configs(root / "config", **release, report); !written.ok())
    return written.error();
  return fmt::format("{}{} stands in for Apache Kafka {}: {} scripts in bin, and config\n", report,
                     folder.directory, version, count);
}

}  // namespace cli::kafka_home
