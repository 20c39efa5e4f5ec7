// A schema gives the cells of CSV their types.
#include "cmd/schema/cell.h"

#include <string>

#include <gmock/gmock.h>

#include "cmd/schema/schema.h"

namespace schema {
namespace {

struct CellCase {
  const char* column;
  Cell cell;
  const char* json;
};

void expect_cells(Type type, const char* text, std::initializer_list<CellCase> cases) {
  const auto parsed = parse(type, text, {}, Origin::kNew);
  ASSERT_TRUE(parsed.ok()) << parsed.error().detail;
  for (const CellCase& each : cases)
    EXPECT_EQ((*parsed)->cell_json(each.column, each.cell, ""), each.json) << each.column;
}

// The three schemas have the same fields.
void expect_common_cells(Type type, const char* text) {
  expect_cells(type, text,
               {{"zip", "007", R"("007")"},
                {"zip", "12", R"("12")"},
                {"zip", "", R"("")"},
                {"paid", "TRUE", "true"},
                {"tags", R"([ "a" ])", R"(["a"])"},
                {"paid", "t", "true"},
                {"paid", "0", "false"},
                {"tags", R"({a,"b, \"c\"","NULL",""})", R"(["a","b, \"c\"","NULL",""])"},
                {"tags", "{}", "[]"},
                {"tags", std::nullopt, ""},
                {"other", "1", R"("1")"}});
}

TEST(CsvCells, GetTheTypesOfAvro) {
  const char* const text = R"({"type": "record", "name": "R", "fields": [
      {"name": "zip", "type": ["null", "string"]}, {"name": "paid", "type": "boolean"},
      {"name": "tags", "type": {"type": "array", "items": "string"}},
      {"name": "count", "type": ["null", "int"]}, {"name": "photo", "type": "bytes"},
      {"name": "grid", "type": {"type": "array", "items": {"type": "array", "items": ["null", "int"]}}},
      {"name": "day", "type": {"type": "int", "logicalType": "date"}}]})";
  expect_common_cells(Type::kAvro, text);
  expect_cells(Type::kAvro, text,
               {{"count", "", "null"},
                {"zip", std::nullopt, "null"},
                {"photo", std::nullopt, R"("")"},
                {"photo", R"(\x41ff)", "\"A\u00ff\""},
                {"grid", "{{1,NULL},{3,4}}", "[[1,null],[3,4]]"},
                {"count", "12", "12"},
                {"day", "20250131", R"("20250131")"}});
}

TEST(CsvCells, GetTheTypesOfJsonSchema) {
  const char* const text = R"({"allOf": [{"type": "object", "properties": {
      "zip": {"type": "string"}, "paid": {"type": "boolean"}, "tags": {"type": "array"},
      "count": {"type": "integer"}, "fee": {"type": ["null", "number"]},
      "note": {"type": ["null", "string"]}}}]})";
  expect_common_cells(Type::kJson, text);
  expect_cells(Type::kJson, text,
               {{"count", "12", "12"},
                {"count", "", ""},
                {"fee", "", "null"},
                {"note", std::nullopt, "null"},
                {"note", "", R"("")"},
                {"zip", std::nullopt, R"("")"}});
}

TEST(CsvCells, GetTheTypesOfProtobuf) {
  const char* const text = R"(syntax = "proto3"; import "google/protobuf/wrappers.proto";
      import "google/protobuf/timestamp.proto";
      message R { string zip = 1; bool paid = 2; repeated string tags = 3; int32 count = 4;
                  google.protobuf.StringValue a_note = 5; google.protobuf.Timestamp at = 6;
                  bytes photo = 7; })";
  expect_common_cells(Type::kProtobuf, text);
  expect_cells(Type::kProtobuf, text,
               {{"aNote", "12", R"("12")"},
                {"aNote", "", R"("")"},
                {"aNote", std::nullopt, ""},
                {"count", "", ""},
                {"at", "2025-01-31 12:30:00.5+01", R"("2025-01-31T12:30:00.5+01:00")"},
                {"photo", R"(\x4142)", R"("QUI=")"}});
}

}  // namespace
}  // namespace schema
