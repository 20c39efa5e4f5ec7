// `odradek export`: topics of any cluster as a data folder.
#include "cmd/dataset/export/export.h"

#include <algorithm>
#include <chrono>
#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/core.h>

#include "cmd/cli/commands.h"
#include "cmd/cli/data/transfer.h"
#include "cmd/cli/schema_options.h"
#include "cmd/cli/terminal/interrupt.h"
#include "cmd/client/duration.h"
#include "cmd/client/records/reader.h"
#include "wire/base/text.h"

namespace cli {
namespace {

struct ExportFlags {
  TransferFlags transfer;
  std::string since;
  std::string until;
  int64_t last = -1;
  bool may_be_incomplete = false;
  bool overwrites = false;
};

// A bare number could be a year, seconds ago or milliseconds since 1970, so it is none.
std::optional<wire::TimestampMs> parse_export_time(const std::string& text) {
  if (wire::trim(text, "0123456789").empty()) return std::nullopt;
  if (const auto ago_ms = client::parse_duration(text)) {
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    return std::max<int64_t>(now / std::chrono::milliseconds(1) - *ago_ms, 0);
  }
  const auto start = client::parse_start(text.starts_with('@') ? text : "@" + text);
  return start && start->value >= 0 ? std::optional(start->value) : std::nullopt;
}

std::string check_export_time(const std::string& text) {
  if (parse_export_time(text)) return {};
  return "a time is like 2h (ago), 2026-01-31, 2026-01-31T12:00:00Z or @MILLISECONDS, not " + text;
}

int export_data(client::Client& client, const ExportFlags& flags,
                const client::ClientProperties& properties) {
  dataset::ExportOptions options;
  options.folder = flags.transfer.folder;
  options.topics = flags.transfer.topics;
  options.has_groups = !flags.transfer.lacks_groups;
  options.has_schemas = !flags.transfer.lacks_schemas;
  options.may_be_incomplete = flags.may_be_incomplete;
  options.overwrites = flags.overwrites;
  dataset::Selection& selection = options.selection;
  selection.since = parse_export_time(flags.since);
  selection.until = parse_export_time(flags.until);
  if (flags.last >= 0) selection.last = flags.last;
  if (selection.until && selection.since >= selection.until) {
    return fail(client::wrong(
        fmt::format("--since {} must be before --until {}", flags.since, flags.until)));
  }
  if (options.has_schemas && flags.transfer.names_registry(properties)) {
    auto registry = connect_registry(flags.transfer.registry, properties);
    if (!registry) return fail(registry.error());
    options.registry = *std::move(registry);
  }
  watch_for_interrupt();
  dataset::Progress progress = terminal_progress();
  return report_transfer(dataset::export_folder(client, options, progress), flags.transfer,
                         "exported");
}

}  // namespace

void add_export(CLI::App& app, int& exit_code) {
  auto* command =
      app.add_subcommand("export", "Save topics, groups and schemas of any cluster as text files");
  command->footer(R"(
The folder gets odradek.json, records/TOPIC.jsonl and schemas/. `odradek import` and
`odradek dev --seed` load it. It has the committed records, and only you may read a new folder.
A second export replaces the files of its topics, and fails if the folder would lose anything.

Examples:
  odradek export backup
  odradek export sample --topic tweets --last 100
  odradek export today --topic 'tw*' --since 24h --no-groups
)");
  const auto flags = std::make_shared<ExportFlags>();
  add_transfer_options(*command, flags->transfer, "the cluster's topic _schemas");
  command
      ->add_option("--since", flags->since,
                   "Only records from this time on: 2h (ago), 2026-01-31T12:00:00Z, @MILLISECONDS")
      ->type_name("TIME")
      ->check(check_export_time);
  command->add_option("--until", flags->until, "Only records before this time")
      ->type_name("TIME")
      ->check(check_export_time);
  command->add_option("--last", flags->last, "Only the last N records of each partition")
      ->check(check_not_negative);
  command->add_flag("--overwrite", flags->overwrites,
                    "Replace the last export even if this one lacks some of its records, groups, "
                    "configs or schemas");
  command->add_flag("--allow-incomplete", flags->may_be_incomplete,
                    "Go on without the records behind an open transaction, and without configs "
                    "and schemas that cannot be read");
  command->callback([flags, &exit_code] {
    exit_code = run_transfer(
        flags->transfer, [&](client::Client& client, const client::ClientProperties& properties) {
          return export_data(client, *flags, properties);
        });
  });
}

}  // namespace cli
