// `odradek schema`: list, show, register, check, delete.
#include <cstdio>
#include <iostream>
#include <iterator>
#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/core.h>

#include "cmd/cli/commands.h"
#include "cmd/cli/records/schema_imports.h"
#include "cmd/cli/schema_options.h"
#include "cmd/cli/surface.h"
#include "cmd/cli/terminal/output.h"
#include "cmd/cli/terminal/print.h"
#include "cmd/cli/terminal/warnings.h"
#include "cmd/cli/value_rules.h"
#include "cmd/platform/os/text_file.h"
#include "cmd/services/registry/reading/listing.h"
#include "cmd/services/registry/reading/registry_properties.h"
#include "wire/base/text.h"
#include "wire/base/utf8.h"

namespace cli {
namespace {

using registry::RegistryClient;
using registry::subject_path;

struct SchemaOptions {
  std::string url;
  Surface surface;  // only its properties
  std::string output = "table";
  std::string subject;
  std::string version;
  int32_t id = -1;
  std::string file;
  std::string type;
  std::vector<std::string> references;
  bool normalize = false;
  bool permanent = false;
};

using SchemaVerb = wire::Result<int>(const RegistryClient&, const SchemaOptions&);

int print_document(const wire::Json& json) {
  print_output("{}\n", json_text(json, {.indents = true}));
  return kDone;
}

std::string type_of_version(const wire::Json& version) {
  return version["schemaType"].is_string() ? version["schemaType"].text() : "AVRO";
}

wire::Result<int> list_schemas(const RegistryClient& registry, const SchemaOptions& options) {
  const bool is_json = options.output == "json";
  const auto detail = is_json ? registry::Detail::kWhole : registry::Detail::kSummary;
  const auto versions = options.subject.empty() ? registry::latest_versions(registry, detail)
                                                : registry::versions_of(registry, options.subject);
  if (!versions) return versions.error();
  if (is_json) return print_document(*versions);
  Table table({"SUBJECT", "VERSION", "ID", "TYPE"});
  for (const wire::Json& each : versions->items())
    table.add(
        {each["subject"].text(), each["version"].text(), each["id"].text(), type_of_version(each)});
  table.print();
  return kDone;
}

wire::Result<int> show_schema(const RegistryClient& registry, const SchemaOptions& options) {
  if (options.subject.empty() == (options.id < 0))
    return client::wrong("name a subject, or an id with --id");
  const auto found = registry.call(
      {.target = options.id >= 0
                     ? fmt::format("/schemas/ids/{}", options.id)
                     : fmt::format("{}/versions/{}", subject_path(options.subject),
                                   options.version.empty() ? "latest" : options.version)});
  if (!found) return found.error();
  if (options.output == "json") return print_document(*found);
  const std::string& text = (*found)["schema"].text();
  if (const auto json = wire::Json::parse(text)) return print_document(*json);
  for (const std::string& line : os::split_lines(text))
    print_output("{}\n", wire::escape_controls(line));
  return kDone;
}

wire::Result<std::string> type_of_file(const SchemaOptions& options) {
  if (!options.type.empty()) return wire::to_upper(options.type);
  const std::string name = wire::to_lower(options.file);
  if (name.ends_with(".avsc")) return std::string("AVRO");
  if (name.ends_with(".proto")) return std::string("PROTOBUF");
  if (name.ends_with(".schema.json")) return std::string("JSON");
  return client::wrong(
      "--type takes avro, json or protobuf. Only .avsc, .schema.json and .proto tell it");
}

wire::Result<std::string> request_body(const RegistryClient& registry, const SchemaOptions& options,
                                       NewImports new_imports) {
  const auto type = type_of_file(options);
  if (!type) return type.error();
  const auto text = options.file == "-" ? std::string(std::istreambuf_iterator<char>(std::cin), {})
                                        : os::read_text(options.file);
  if (!text) return text.error();
  // The registry would take it for the latest version.
  if (wire::trim(*text).empty()) return client::wrong(options.file + " is empty");
  wire::JsonWriter json;
  json.object().field("schemaType", *type).field("schema", *text).array("references");
  if (options.references.empty() && options.file != "-") {
    const auto found = references_of_file(registry, options.file, *schema::type_by_name(*type),
                                          *text, new_imports);
    if (!found) return found.error();
    for (const registry::Reference& each : *found) {
      json.object().field("name", each.name).field("subject", each.subject);
      json.field("version", each.version).end();
    }
  }
  for (const std::string& reference : options.references) {
    const size_t equals = reference.find('=');
    if (equals == std::string::npos)
      return client::wrong("a reference is NAME=SUBJECT or NAME=SUBJECT@VERSION, not " + reference);
    const size_t mark = reference.find_last_not_of("0123456789");
    const bool has_version = reference[mark] == '@' && mark + 1 < reference.size();
    json.object().field("name", reference.substr(0, equals));
    json.field("subject", reference.substr(equals + 1, has_version ? mark - equals - 1 : SIZE_MAX));
    json.key("version").raw(has_version ? reference.substr(mark + 1) : "-1").end();
  }
  return json.take();
}

wire::Result<wire::Json> post_file(const RegistryClient& registry, const SchemaOptions& options,
                                   const std::string& path, NewImports new_imports) {
  auto body = request_body(registry, options, new_imports);
  if (!body) return body.error();
  return registry.call({"POST",
                        fmt::format("{}?verbose=true&normalize={}", path, options.normalize),
                        *std::move(body)});
}

wire::Result<int> register_file(const RegistryClient& registry, const SchemaOptions& options) {
  const auto registered = post_file(registry, options, subject_path(options.subject) + "/versions",
                                    NewImports::kRegister);
  if (!registered) return registered.error();
  if (options.output == "json") return print_document(*registered);
  // Older registries tell only the id.
  const wire::Json& version = (*registered)["version"];
  print_output("{}: {}id {}\n", options.subject,
               version.is_number() ? "version " + version.text() + ", " : "",
               (*registered)["id"].integer().value_or(-1));
  return kDone;
}

wire::Result<int> check_file(const RegistryClient& registry, const SchemaOptions& options) {
  const auto verdict = post_file(registry, options,
                                 "/compatibility" + subject_path(options.subject) + "/versions" +
                                     (options.version.empty() ? "" : "/" + options.version),
                                 NewImports::kRefuse);
  if (!verdict) return verdict.error();
  const bool is_compatible = (*verdict)["is_compatible"].is_true();
  if (options.output == "json") {
    print_document(*verdict);
  } else {
    print_output("{}\n", is_compatible ? "compatible" : "not compatible");
    for (const wire::Json& message : (*verdict)["messages"].items())
      print_output("  {}\n", wire::escape_controls(message.text()));
  }
  return is_compatible ? kDone : kFailed;
}

wire::Result<int> delete_schemas(const RegistryClient& registry, const SchemaOptions& options) {
  const auto deleted = registry.remove(
      options.subject, options.version,
      options.permanent ? registry::Deletion::kPermanent : registry::Deletion::kSoft);
  if (!deleted) return deleted.error();
  if (options.output == "json") return print_document(*deleted);
  print_output("{}: version {} {}\n", options.subject, wire::trim(json_text(*deleted), "[]"),
               options.permanent ? "deleted for good" : "soft-deleted");
  return kDone;
}

std::string check_version(const std::string& text) {
  const bool is_number = !text.empty() && text.find_first_not_of("0123456789") == std::string::npos;
  return is_number || text == "latest" ? "" : "a version is a number, or latest";
}

wire::Result<RegistryClient> registry_of(const SchemaOptions& options) {
  const auto properties = properties_of_surface(options.surface);
  if (!properties) return properties.error();
  warn_of_unread(*properties, registry::registry_property_names());
  return connect_registry(options.url, *properties);
}

class SchemaVerbs {
 public:
  SchemaVerbs(CLI::App& parent, int& exit_code) : parent_(parent), exit_code_(exit_code) {}

  CLI::App& add(const char* name, const char* help, const char* examples, SchemaVerb* verb) {
    CLI::App& command = *parent_.add_subcommand(name, help);
    command.footer(std::string("\nExamples:\n") + examples);
    command.add_option("subject", options_->subject, "A subject, such as orders-value")
        ->check(
            [](const std::string& text) { return std::string(text.empty() ? "it is empty" : ""); });
    add_registry_option(command, options_->url);
    add_properties(command, options_->surface);
    command.add_option("-o,--output", options_->output, "table or json")
        ->check(one_of({"table", "json"}))
        ->capture_default_str();
    command.callback([verb, options = options_, &exit_code = exit_code_] {
      const auto registry = registry_of(*options);
      const auto done = registry ? verb(*registry, *options) : registry.error();
      exit_code = done ? *done : fail(done.error());
    });
    return command;
  }

  void add_version(CLI::App& command, const char* help) {
    command.add_option("--version", options_->version, help)->check(check_version);
  }

  void add_file(CLI::App& command) {
    command.get_option("subject")->required();
    command.add_option("file", options_->file, "The schema; - is the standard input")->required();
    command
        .add_option("--type", options_->type,
                    "avro, json or protobuf (default: by the file's name)")
        ->check(any_case_of({"avro", "json", "protobuf"}));
    command
        .add_option("--reference", options_->references,
                    "NAME=SUBJECT or NAME=SUBJECT@VERSION: a type, $ref or import that another "
                    "subject has; may be given again (default: the imported files near the schema)")
        ->take_all();
    command.add_flag("--normalize", options_->normalize,
                     "Sort the parts whose order has no meaning");
  }

  SchemaOptions& options() { return *options_; }

 private:
  CLI::App& parent_;
  int& exit_code_;
  const std::shared_ptr<SchemaOptions> options_ = std::make_shared<SchemaOptions>();
};

}  // namespace

void add_schema(CLI::App& app, int& exit_code) {
  auto* command = app.add_subcommand("schema", "The schemas of a schema registry");
  command->require_subcommand(1);
  command->footer(R"(
`odradek dev --schema-registry` has a registry. These commands work with Confluent's, too.

Examples:
  odradek schema register orders-value order.avsc
  odradek schema list
)");
  SchemaVerbs verbs(*command, exit_code);
  verbs.add("list", "List the subjects, or the versions of one",
            "  odradek schema list\n  odradek schema list orders-value\n", list_schemas);
  auto& show =
      verbs.add("show", "Print a schema",
                "  odradek schema show orders-value\n  odradek schema show --id 1\n", show_schema);
  verbs.add_version(show, "Instead of the latest");
  show.add_option("--id", verbs.options().id, "Instead of a subject")
      ->check(at_least(0))
      ->excludes("--version");
  verbs.add_file(verbs.add("register", "Add a schema to a subject",
                           "  odradek schema register orders-value order.avsc\n", register_file));
  auto& check = verbs.add("check", "Tell whether a subject would take a schema; exit code 1 if not",
                          "  odradek schema check orders-value order.avsc\n", check_file);
  verbs.add_file(check);
  verbs.add_version(check, "Compare with this one, not with those of the subject's level");
  auto& remove = verbs.add("delete", "Delete a subject or a version; its records stay readable",
                           "  odradek schema delete orders-value\n", delete_schemas);
  remove.get_option("subject")->required();
  verbs.add_version(remove, "Only this one");
  remove.add_flag("--permanent", verbs.options().permanent,
                  "Delete its ids, too: its records cannot be decoded any more");
}

}  // namespace cli
