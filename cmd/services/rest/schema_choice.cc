#include "cmd/services/rest/schema_choice.h"

#include <utility>

#include <fmt/core.h>

#include "cmd/services/registry/reading/record_codec.h"
#include "cmd/services/rest/call.h"
#include "wire/base/percent_encoding.h"
#include "wire/json/json_writer.h"

namespace rest {
namespace {

using registry::RegistryClient;
using registry::subject_path;

Problem registry_problem(const std::string& step, const wire::Error& error) {
  Problem problem(Code::kRegistryFailed, step + ": " + error.detail);
  problem.is_of_absent_registry = error.code == wire::ErrorCode::kNetworkException;
  return problem;
}

int32_t number_in(const wire::Json& json) {
  return static_cast<int32_t>(integer_in(json, 0, INT32_MAX).value_or(0));
}

Result<schema::SchemaPtr> parse_text(const SchemaChoice& choice) {
  auto parsed = schema::parse(*choice.type, *choice.text, {}, schema::Origin::kNew);
  if (!parsed.ok()) return Problem{Code::kBadSchema, "Invalid schema: " + parsed.error().detail};
  return *std::move(parsed);
}

Result<schema::SchemaPtr> parse_by_id(const RegistryClient& registry, int32_t id) {
  const auto object = registry.call({.target = fmt::format("/schemas/ids/{}", id)});
  auto parsed = object.ok() ? registry.parse(*object) : object.error();
  if (!parsed.ok()) return registry_problem(fmt::format("schema {}", id), parsed.error());
  return *std::move(parsed);
}

Result<std::string> subject_of(const RegistryClient& registry, const SchemaChoice& choice) {
  if (!choice.appends_record_name) return choice.subject;
  const auto parsed = choice.id ? parse_by_id(registry, *choice.id) : parse_text(choice);
  if (!parsed) return parsed.error();
  if (const std::string name = (*parsed)->record_name(); !name.empty())
    return choice.subject + name;
  return Problem{Code::kRegistryFailed,
                 "this subject_name_strategy needs a record of Avro, a message of Protobuf, or a "
                 "JSON Schema with a title"};
}

// `version` is a number, or "latest".
Result<wire::Json> object_of_version(const RegistryClient& registry, const std::string& subject,
                                     const std::string& version) {
  auto object = registry.call({.target = subject_path(subject) + "/versions/" + version});
  if (object.ok()) return *std::move(object);
  return registry_problem(fmt::format("version {} of {}", version, subject), object.error());
}

// An id of another subject would pass by this subject's rules of compatibility.
Result<wire::Json> object_of_id(const RegistryClient& registry, const std::string& subject,
                                int32_t id) {
  const auto versions = registry.call({.target = fmt::format("/schemas/ids/{}/versions?subject={}",
                                                             id, wire::percent_encoded(subject))});
  if (!versions.ok()) return registry_problem(fmt::format("schema {}", id), versions.error());
  for (const wire::Json& each : versions->items()) {
    if (each["subject"].text() == subject)
      return object_of_version(registry, subject, std::to_string(number_in(each["version"])));
  }
  return Problem{Code::kRegistryFailed,
                 fmt::format("schema {} is no version of the subject {}: register it there first",
                             id, subject)};
}

// The look-up comes first, because it needs no right to write.
Result<wire::Json> object_of_text(const RegistryClient& registry, const std::string& subject,
                                  const SchemaChoice& choice) {
  wire::JsonWriter json;
  json.object().field("schema", *choice.text).field("schemaType", schema::name_of(*choice.type));
  const std::string body = json.take();
  auto found = registry.call({"POST", subject_path(subject), body});
  if (found.ok()) return *std::move(found);
  if (found.error().code != wire::ErrorCode::kNetworkException)
    found = registry.call({"POST", subject_path(subject) + "/versions", body});
  if (found.ok()) return object_of_id(registry, subject, number_in((*found)["id"]));
  // As in Confluent's proxy, only a schema that does not parse is the request's fault.
  if (const auto parsed = parse_text(choice); !parsed) return parsed.error();
  return registry_problem("Error when registering schema under " + subject, found.error());
}

Result<wire::Json> object_of(const RegistryClient& registry, const std::string& subject,
                             const SchemaChoice& choice) {
  if (choice.id) return object_of_id(registry, subject, *choice.id);
  if (choice.text) return object_of_text(registry, subject, choice);
  if (!choice.version) return object_of_version(registry, subject, "latest");
  auto object = object_of_version(registry, subject, std::to_string(*choice.version));
  if (object || object.error().is_of_absent_registry) return object;
  return Problem{Code::kBadRequest, object.error().message};
}

// Each parsed schema has its own copy of its imports, so the cache must know their size.
Result<> parse_with_imports(const RegistryClient& registry, const wire::Json& object,
                            ChosenSchema& into) {
  const RegistryClient counting(
      [&](const RegistryClient::Request& request) -> wire::Result<http::Response> {
        const auto imported = registry.call(request);
        if (!imported.ok()) return imported.error();
        into.import_bytes += (*imported)["schema"].text().size();
        return http::Response{200, json_text(*imported)};
      });
  auto parsed = counting.parse(object);
  if (!parsed.ok()) return registry_problem(into.name(), parsed.error());
  into.parsed = *std::move(parsed);
  return {};
}

}  // namespace

std::string ChosenSchema::name() const {
  return fmt::format("version {} of {}", version, subject);
}

Result<ChosenSchema> fetch_schema(const RegistryClient& registry, const SchemaChoice& choice,
                                  const ChosenSchema* earlier) {
  const auto subject = subject_of(registry, choice);
  if (!subject) return subject.error();
  const auto object = object_of(registry, *subject, choice);
  if (!object) return object.error();
  ChosenSchema chosen{*subject, number_in((*object)["id"]), number_in((*object)["version"]),
                      (*object)["schema"].text(), (*object)["ts"].integer()};
  // A field that they would encrypt must not be written in the clear.
  if (registry::has_data_rules((*object)["ruleSet"])) {
    return Problem{Code::kBadSchema,
                   chosen.name() + " has rules, which only Confluent's serializers run"};
  }
  if (earlier != nullptr && earlier->id == chosen.id && earlier->text == chosen.text &&
      earlier->registered_ms == chosen.registered_ms) {
    chosen.parsed = earlier->parsed;
    chosen.import_bytes = earlier->import_bytes;
  } else if (auto parsed = parse_with_imports(registry, *object, chosen); !parsed) {
    return parsed.error();
  }
  if (choice.type && *choice.type != chosen.parsed->type()) {
    return Problem{Code::kBadSchema, fmt::format("{} is {}, not {}", chosen.name(),
                                                 schema::name_of(chosen.parsed->type()),
                                                 schema::name_of(*choice.type))};
  }
  return chosen;
}

Problem no_registry() {
  return {Code::kUnprocessable,
          "this format needs a schema registry. Start the broker with --schema-registry, or set "
          "odradek.schema.registry.listener or odradek.rest.proxy.schema.registry.url"};
}

}  // namespace rest
