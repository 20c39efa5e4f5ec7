#include "cmd/schema/json_schema/json_schema.h"

#include <memory>

#include <fmt/core.h>

#include "cmd/schema/json_schema/nodes.h"
#include "wire/json/json_text.h"

namespace schema::json_schema {
namespace {

struct JsonSchema final : Schema {
  Type type() const override { return Type::kJson; }
  wire::Result<std::string> text(Form form) const override {
    return json_text(graph.documents.root(), {.sorts_members = form == Form::kNormalized});
  }
  std::vector<std::string> problems_reading(const Schema& writer, Policy policy) const override {
    return compare(*graph.root, *static_cast<const JsonSchema&>(writer).graph.root, policy);
  }
  // As Confluent's deserializers, it takes what the schema would refuse.
  wire::Result<std::string> decode(std::string_view data) const override {
    if (data.size() > kDecodedBytesMax)
      return invalid(fmt::format("its JSON has more than {} bytes", kDecodedBytesMax));
    if (data.find('\0') != std::string_view::npos || !wire::is_json(data))
      return invalid("the data is not JSON");
    return std::string(data);
  }
  wire::Result<std::string> encode(std::string_view json, std::string_view) const override {
    const auto value = Json::parse(json);
    if (!value) return value.error();
    if (auto valid = validate(*graph.root, *value); !valid) return valid.error();
    return json_text(*value);
  }

  Graph graph;
};

}  // namespace

wire::Result<SchemaPtr> parse(std::string_view text, const std::vector<Import>& imports,
                              Origin origin) {
  auto parsed = std::make_shared<JsonSchema>();
  if (auto read = read_graph(text, imports, origin, parsed->graph); !read) return read.error();
  return SchemaPtr(std::move(parsed));
}

}  // namespace schema::json_schema
