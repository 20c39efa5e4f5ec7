#include "cmd/schema/names.h"

#include <algorithm>
#include <array>
#include <set>

#include "cmd/schema/protobuf/model.h"
#include "cmd/schema/protobuf/parser.h"
#include "wire/json/tree/json.h"

namespace schema {
namespace {

using wire::Json;

std::string full_avro_name(const std::string& name, const std::string& space) {
  return space.empty() || name.find('.') != std::string::npos ? name : space + "." + name;
}

void collect_avro_names(const Json& json, const std::string& space, SchemaNames& names) {
  constexpr std::array<std::string_view, 8> kPrimitives = {"null",  "boolean", "int",   "long",
                                                           "float", "double",  "bytes", "string"};
  if (json.is_array()) {
    for (const Json& branch : json.items()) collect_avro_names(branch, space, names);
    return;
  }
  const std::string& type = json.is_object() ? json["type"].text() : json.text();
  if (type == "array" || type == "map") {
    collect_avro_names(json[type == "array" ? "items" : "values"], space, names);
  } else if (type == "record" || type == "error" || type == "enum" || type == "fixed") {
    const std::string name = full_avro_name(
        json["name"].text(), json["namespace"].is_string() ? json["namespace"].text() : space);
    names.defined.push_back(name);
    const size_t dot = name.rfind('.');
    const std::string inner_space = dot == std::string::npos ? "" : name.substr(0, dot);
    for (const Json& field : json["fields"].items())
      collect_avro_names(field["type"], inner_space, names);
  } else if (!type.empty() && std::ranges::count(kPrimitives, type) == 0) {
    names.needed.push_back(full_avro_name(type, space));
  }
}

void collect_json_names(const Json& json, SchemaNames& names) {
  const auto address_in = [&json](std::string_view keyword) {
    const std::string& uri = json[keyword].text();
    return uri.substr(0, uri.find('#'));
  };
  if (std::string id = address_in("$id"); !id.empty()) names.defined.push_back(std::move(id));
  if (std::string used = address_in("$ref"); !used.empty()) names.needed.push_back(std::move(used));
  for (const Json& item : json.items()) collect_json_names(item, names);
}

void collect_protobuf_names(std::string_view text, SchemaNames& names) {
  const auto file = protobuf::parse_text(text);
  if (!file) return;
  for (const protobuf::ImportStatement& statement : file->imports) {
    if (protobuf::built_in_model().find_file(statement.path) == nullptr)
      names.needed.push_back(statement.path);
  }
}

}  // namespace

SchemaNames names_in(Type type, std::string_view text) {
  SchemaNames names;
  if (type == Type::kProtobuf) {
    collect_protobuf_names(text, names);
  } else if (const auto json = Json::parse(text, Json::Comments::kSkip)) {
    type == Type::kAvro ? collect_avro_names(*json, "", names) : collect_json_names(*json, names);
  }
  std::set<std::string> seen(names.defined.begin(), names.defined.end());
  std::vector<std::string> needed;
  for (const std::string& name : names.needed) {
    if (seen.insert(name).second) needed.push_back(name);
  }
  names.needed = std::move(needed);
  return names;
}

}  // namespace schema
