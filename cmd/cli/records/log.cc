// `odradek log`: what is in the files of a partition, and the folders that belong to none.
#include <memory>

#include <CLI/CLI.hpp>

#include "cmd/cli/commands.h"
#include "cmd/cli/records/segment_dump.h"
#include "cmd/cli/terminal/print.h"
#include "storage/directory/partition_directory.h"
#include "storage/fs/posix_file_system.h"

namespace cli {
namespace {

struct LogOptions {
  std::vector<std::string> files;
  bool batches_only = false;
  bool metadata = false;
};

int dump(const LogOptions& options) {
  SegmentDumpOptions dumping{.records = !options.batches_only, .payloads = !options.batches_only};
  if (options.metadata) dumping.payload = SegmentDumpOptions::Payload::kMetadata;
  int exit_code = kDone;
  const DumpOutput output{.print = [](const std::string& lines) { print_output("{}", lines); },
                          .report =
                              [&exit_code](const std::string& problem) {
                                std::fflush(stdout);
                                exit_code = fail(problem);
                              }};
  for (const std::string& path : options.files) {
    const auto dumped = dump_segment_file(path, dumping, output);
    if (!dumped.ok()) return fail(dumped.error());
    if (dumped->corrupt_batches > 0) {
      exit_code = fail(fmt::format("{}: batches with a wrong checksum (isvalid: false): {}", path,
                                   dumped->corrupt_batches));
    }
  }
  return exit_code;
}

struct StrayOptions {
  std::vector<std::string> directories;
  bool removes = false;
};

wire::Result<int64_t> bytes_in(storage::FileSystem& files, const std::string& folder) {
  const auto entries = files.list(folder);
  if (!entries.ok()) return entries.error();
  int64_t bytes = 0;
  for (const storage::DirectoryEntry& entry : *entries) {
    const auto info = files.info(storage::join_path(folder, entry.name));
    if (!info.ok()) return info.error();
    bytes += info->size;
  }
  return bytes;
}

int show_strays(const StrayOptions& options) {
  storage::PosixFileSystem files;
  for (const std::string& directory : options.directories) {
    if (!files.exists(storage::join_path(directory, "meta.properties"))) {
      return fail(directory +
                  " has no meta.properties, so it is no log directory. Name an entry of log.dirs");
    }
    const auto strays = storage::list_strays(files, directory);
    if (!strays.ok()) return fail(strays.error().detail);
    if (strays->empty()) print_output("{} has no stray folders\n", directory);
    for (const std::string& path : *strays) {
      const auto bytes = bytes_in(files, path);
      if (!bytes.ok()) return fail(bytes.error().detail);
      const wire::Status removed =
          options.removes ? storage::remove_tree(files, path) : wire::Status();
      if (!removed.ok()) return fail(removed.error().detail);
      print_output("{}{}: {} bytes\n", options.removes ? "removed " : "", path, *bytes);
    }
  }
  return kDone;
}

void add_strays(CLI::App& log, int& exit_code) {
  auto* command =
      log.add_subcommand("strays", "List or remove the folders that belong to no replica");
  command->footer(R"(
A broker renames such a folder to *-stray, for example if its topic was deleted while the broker was
down. After the controllers were restored from a backup, it may have the only copy of its records.
The broker may run meanwhile.

Examples:
  odradek log strays odradek-data/logs
  odradek log strays --remove odradek-data/logs
)");
  auto options = std::make_shared<StrayOptions>();
  command->add_option("directory", options->directories, "Entries of log.dirs")->required();
  command->add_flag("--remove", options->removes, "Remove the folders, with their records");
  command->callback([options, &exit_code] { exit_code = show_strays(*options); });
}

}  // namespace

void add_log(CLI::App& app, int& exit_code) {
  auto* log = app.add_subcommand("log", "Look into the files of partitions");
  log->require_subcommand(1);
  auto* dumping = log->add_subcommand("dump", "Print what is in segments, indexes and snapshots");
  dumping->footer(R"(
The broker need not run. Exit code 1 if a file is damaged.

Examples:
  odradek log dump odradek-data/logs/tweets-0/00000000000000000000.log
  odradek log dump --batches odradek-data/logs/tweets-0/*.log
  odradek log dump --metadata odradek-data/logs/__cluster_metadata-0/*.log
)");
  auto options = std::make_shared<LogOptions>();
  dumping
      ->add_option("file", options->files,
                   ".log, .index, .timeindex, .txnindex, .snapshot, "
                   ".checkpoint")
      ->required();
  dumping->add_flag("--batches", options->batches_only, "Batches only, not their records");
  dumping->add_flag("--metadata", options->metadata, "The values are records of the metadata log");
  dumping->callback([options, &exit_code] { exit_code = dump(*options); });
  add_strays(*log, exit_code);
}

}  // namespace cli
