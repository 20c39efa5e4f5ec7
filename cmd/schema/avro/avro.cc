#include "cmd/schema/avro/avro.h"

#include <memory>

#include "cmd/schema/avro/types.h"

namespace schema::avro {
namespace {

struct AvroSchema final : Schema {
  Type type() const override { return Type::kAvro; }
  wire::Result<std::string> text(Form form) const override { return print(*types.root, form); }
  std::vector<std::string> problems_reading(const Schema& writer, Policy) const override {
    return compare(*types.root, *static_cast<const AvroSchema&>(writer).types.root);
  }
  wire::Result<std::string> decode(std::string_view data) const override {
    return avro::decode(*types.root, data);
  }
  wire::Result<std::string> encode(std::string_view json, std::string_view) const override {
    const auto value = Json::parse(json);
    if (!value) return value.error();
    return avro::encode(*types.root, *value);
  }

  Types types;
};

}  // namespace

wire::Result<SchemaPtr> parse(std::string_view text, const std::vector<Import>& imports,
                              Origin origin) {
  auto parsed = std::make_shared<AvroSchema>();
  if (auto read = read_types(text, imports, origin, parsed->types); !read) return read.error();
  return SchemaPtr(std::move(parsed));
}

}  // namespace schema::avro
