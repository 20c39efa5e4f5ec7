// The files that `rpk registry schema` reads: a schema, and its references.
#include <fmt/core.h>
#include <re2/re2.h>
#include <yaml-cpp/yaml.h>

#include "cmd/platform/os/text_file.h"
#include "cmd/shims/rpk/rpk_registry.h"
#include "wire/base/text.h"

namespace cli::shims {
namespace {

using SchemaReferences = std::vector<registry::Reference>;

std::string lower_extension_of(const std::string& path) {
  return wire::to_lower(path.substr(path.rfind('.') + 1));
}

wire::Result<SchemaReferences> match_references(const std::vector<std::string>& entries,
                                                const re2::RE2& layout) {
  SchemaReferences references;
  for (const std::string& entry : entries) {
    if (wire::trim(entry).empty()) continue;
    registry::Reference& read = references.emplace_back();
    if (re2::RE2::FullMatch(entry, layout, &read.name, &read.subject, &read.version)) continue;
    return schema::invalid(fmt::format(
        "--references: \"{}\" is not NAME:SUBJECT:VERSION, or in a file NAME SUBJECT VERSION",
        entry));
  }
  return references;
}

// JSON is YAML.
wire::Result<SchemaReferences> parse_yaml_references(const std::string& text) {
  const std::string rule =
      "--references: the file is a list, and each entry has name, subject and version";
  SchemaReferences references;
  try {
    const YAML::Node entries = YAML::Load(text);
    if (!entries.IsSequence()) return schema::invalid(rule);
    for (const YAML::Node& entry : entries) {
      references.push_back({entry["name"].as<std::string>(), entry["subject"].as<std::string>(),
                            entry["version"].as<int32_t>()});
    }
  } catch (const YAML::Exception& error) {
    return schema::invalid(rule + ": " + error.what());
  }
  return references;
}

wire::Result<SchemaReferences> read_rpk_references(const std::string& option) {
  // A name may be a URI, and a subject may have a context.
  if (option.empty() || option.find(':') != std::string::npos)
    return match_references(wire::split(option, ','), R"((.+?):((?::\.[^:]*:)?[^:]+):(-?\d+))");
  const auto text = os::read_text(option);
  if (!text) return text.error();
  const std::string extension = lower_extension_of(option);
  if (extension == "json" || extension == "yaml" || extension == "yml")
    return parse_yaml_references(*text);
  return match_references(os::split_lines(*text), R"(\s*(\S+)\s+(\S+)\s+(-?\d+)\s*)");
}

}  // namespace

wire::Result<registry::Content> read_rpk_schema(const std::string& path, const std::string& type,
                                                const std::string& references) {
  const std::string word = type.empty() ? lower_extension_of(path) : wire::to_lower(type);
  const auto known = schema::type_by_name(word == "avsc"    ? "AVRO"
                                          : word == "proto" ? "PROTOBUF"
                                                            : wire::to_upper(word));
  if (!known) {
    return schema::invalid(fmt::format(
        "\"{}\" does not tell the type of the schema: --type takes avro, json or protobuf",
        type.empty() ? path : type));
  }
  auto text = os::read_text(path);
  if (!text) return text.error();
  // The registry would take it for the latest version.
  if (wire::trim(*text).empty()) return schema::invalid(path + " is empty");
  auto list = read_rpk_references(references);
  if (!list) return list.error();
  registry::Content content;
  content.type = *known;
  content.text = *std::move(text);
  content.references = *std::move(list);
  return content;
}

}  // namespace cli::shims
