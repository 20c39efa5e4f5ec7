// `odradek import`: a data folder into any cluster.
#include "cmd/dataset/import/import.h"

#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/core.h>

#include "cmd/cli/commands.h"
#include "cmd/cli/data/transfer.h"
#include "cmd/cli/schema_options.h"
#include "cmd/cli/terminal/interrupt.h"
#include "wire/base/text.h"

namespace cli {
namespace {

struct ImportFlags {
  TransferFlags transfer;
  std::vector<std::string> renames;
  bool appends = false;
  bool repartitions = false;
  bool keeps_partitions = false;
  bool accepts_configs = false;
};

// The usual registry belongs to the usual broker.  With another cluster its ids would be wrong.
wire::Result<registry::RegistryClient> registry_for_import(
    const client::Client& client, const TransferFlags& flags,
    const client::ClientProperties& properties) {
  if (flags.names_registry(properties)) return connect_registry(flags.registry, properties);
  if (client.options().bootstrap == client::ConnectOptions().bootstrap) {
    auto usual = connect_registry("", properties);
    if (usual && usual->call({.target = "/config"})) return usual;
  }
  return client::wrong(
      fmt::format("{} has schemas. Name the registry of this cluster with "
                  "--schema-registry URL, or give --no-schemas",
                  flags.folder));
}

int import_data(client::Client& client, const ImportFlags& flags,
                const client::ClientProperties& properties) {
  dataset::ImportOptions options;
  options.folder = flags.transfer.folder;
  options.topics = flags.transfer.topics;
  options.has_groups = !flags.transfer.lacks_groups;
  options.has_schemas = !flags.transfer.lacks_schemas;
  options.names_registry = flags.transfer.names_registry(properties);
  if (flags.repartitions) options.misplaced_keys = dataset::MisplacedKeys::kRepartition;
  if (flags.keeps_partitions) options.misplaced_keys = dataset::MisplacedKeys::kKeep;
  if (flags.accepts_configs)
    options.harmful_configs = dataset::TargetTopic::HarmfulConfigs::kAccept;
  for (const std::string& rename : flags.renames) {
    const std::vector<std::string> names = wire::split(rename, '=');
    if (names.size() != 2 || !options.new_names.emplace(names[0], names[1]).second)
      return fail(client::wrong("--rename takes OLD=NEW, once for a topic, not " + rename));
  }
  options.find_registry = [&] { return registry_for_import(client, flags.transfer, properties); };
  options.check_append = [&flags](const std::string& topic) -> wire::Status {
    if (flags.appends) return {};
    return wire::Error{
        wire::ErrorCode::kTopicAlreadyExists,
        fmt::format("topic \"{}\" has records, so nothing is imported. Give --append "
                    "or --rename, or delete the topic",
                    topic)};
  };
  dataset::Progress progress = terminal_progress();
  dataset::Import loader(client, std::move(options), progress);
  if (auto checked = loader.check(); !checked) return fail(checked.error());
  watch_for_interrupt();
  const auto summary = loader.write();
  const int exit_code = report_transfer(summary, flags.transfer, "imported");
  if (summary) return exit_code;
  const wire::Status undone = loader.undo();
  client.caller().warn(undone ? "any topics that this import has created are deleted again"
                              : "a part of the import stays: " + undone.error().detail);
  return exit_code;
}

}  // namespace

void add_import(CLI::App& app, int& exit_code) {
  auto* command = app.add_subcommand("import", "Load a folder of data files into any cluster");
  command->footer(R"(
The folder is that of `odradek export`, or has a file of values for each topic: orders.json,
users.csv, clicks.jsonl.gz. All files are checked before anything is written. Missing topics are
created, and deleted again if the import fails. Topics that exist keep their partitions and configs.
Schemas keep their ids if the registry allows it, and encode the values of their topics.

Examples:
  odradek import backup --append
  odradek import backup --topic tweets --rename tweets=tweets-copy --no-groups
)");
  const auto flags = std::make_shared<ImportFlags>();
  add_transfer_options(*command, flags->transfer, "http://localhost:8081 for localhost:9092");
  command->add_flag("--append", flags->appends, "Also write to topics that have records");
  command->add_flag("--repartition", flags->repartitions,
                    "Place keys anew if the topic has another number of partitions, or if their "
                    "schema gets another id");
  command
      ->add_flag("--keep-partitions", flags->keeps_partitions,
                 "Use the partition of each line, even if producers send its key to another")
      ->excludes("--repartition");
  command->add_flag("--accept-configs", flags->accepts_configs,
                    "Also write to topics whose configs replace timestamps or delete the records");
  command->add_option("--rename", flags->renames, "OLD=NEW, of a topic; may be given again")
      ->type_name("OLD=NEW")
      ->allow_extra_args(false);
  command->callback([flags, &exit_code] {
    exit_code = run_transfer(
        flags->transfer, [&](client::Client& client, const client::ClientProperties& properties) {
          return import_data(client, *flags, properties);
        });
  });
}

}  // namespace cli
