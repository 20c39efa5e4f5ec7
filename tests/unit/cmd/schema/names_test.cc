#include "cmd/schema/names.h"

#include <gmock/gmock.h>

namespace schema {
namespace {

TEST(SchemaNames, AreTheFullNamesOfAvro) {
  const SchemaNames names =
      names_in(Type::kAvro, R"({"type": "record", "name": "A", "namespace": "n", "fields": [
      {"name": "a", "type": ["null", "A", "B", {"type": "array", "items": "m.C"}]},
      {"name": "b", "type": {"type": "enum", "name": "m.E", "symbols": ["X"]}},
      {"name": "c", "type": {"type": "map", "values": "B"}}, {"name": "d", "type": "m.E"}]})");
  EXPECT_THAT(names.defined, testing::ElementsAre("n.A", "m.E"));
  EXPECT_THAT(names.needed, testing::ElementsAre("n.B", "m.C"));
}

TEST(SchemaNames, AreTheAddressesOfJsonSchema) {
  const SchemaNames names = names_in(Type::kJson, R"({"$id": "urn:a", "anyOf": [
      {"$ref": "#/$defs/x"}, {"$ref": "b.json#/y"}, {"$ref": "urn:a#/z"}]})");
  EXPECT_THAT(names.needed, testing::ElementsAre("b.json"));
}

TEST(SchemaNames, AreTheImportsOfProtobufThatAreNotBuiltIn) {
  EXPECT_THAT(
      names_in(Type::kProtobuf, R"(import "google/protobuf/any.proto"; import "a/b.proto";)")
          .needed,
      testing::ElementsAre("a/b.proto"));
  EXPECT_THAT(names_in(Type::kProtobuf, "message {").needed, testing::IsEmpty());
}

}  // namespace
}  // namespace schema
