// compat/scenarios/schema-registry compares texts and verdicts with Apache Avro's, on random schemas.
#include "tests/cmd/schema/schema_support.h"

namespace schema {
namespace {

using namespace std::string_literals;

const Kit& avro() {
  static const Kit kKit(Type::kAvro);
  return kKit;
}

std::string avro_record(const std::string& fields, const std::string& head = R"("name":"A")") {
  return R"({"type":"record",)" + head + R"(,"fields":[)" + fields + "]}";
}

std::string avro_enum(const std::string& rest) {
  return R"({"type":"enum","name":"E","symbols":)" + rest + "}";
}

TEST(AvroText, HasTheOrderOfJava) {
  EXPECT_EQ(avro().text(R"({ "type": "string" })"), R"("string")");
  EXPECT_EQ(avro().text(R"({"z":1,"aliases":["n.B"],"fields":[
          {"y":2,"aliases":["b"],"order":"ascending","default":1,"doc":"d","type":"int","name":"a"},
          {"name":"c","order":"descending","type":{"size":1,"type":"fixed","name":"n.F"}},
          {"name":"d","type":["null","n.F"]}],"doc":"r","name":"n.A","type":"record"})"),
            R"({"type":"record","name":"A","namespace":"n","doc":"r","fields":[)"
            R"({"name":"a","type":"int","doc":"d","default":1,"aliases":["b"],"y":2},)"
            R"({"name":"c","type":{"type":"fixed","name":"F","size":1},"order":"descending"},)"
            R"({"name":"d","type":["null","F"]}],"z":1,"aliases":["B"]})");
}

TEST(AvroText, NormalizedSortsAttributesAndAliases) {
  EXPECT_EQ(
      avro().text(avro_enum(R"(["B","A"],"z":1,"y":2,"aliases":["Q","P"])"), Form::kNormalized),
      avro_enum(R"(["B","A"],"y":2,"z":1,"aliases":["P","Q"])"));
}

TEST(AvroText, NamesAReferenceUnlessResolved) {
  const std::string fixed = R"({"type":"fixed","name":"F","size":1})";
  const Kit kit(Type::kAvro, {{"F", fixed}});
  EXPECT_EQ(kit.text(R"(["F"])"), R"(["F"])");
  EXPECT_EQ(kit.text(R"(["F"])", Form::kResolved), "[" + fixed + "]");
}

TEST(AvroText, IsCheckedStrictlyOnlyIfNew) {
  for (const std::string& lax :
       {avro_record(R"({"name":"a","type":"int","default":"x"})"),
        avro_record("", R"("name":"a-b")"), avro_record("", R"("name":"A","namespace":"a-b")")}) {
    EXPECT_THAT(avro().text(lax), IsRefusal(""));
    EXPECT_TRUE(parse(Type::kAvro, lax, {}, Origin::kStored).ok()) << lax;
  }
  const std::string second = avro_record(R"({"name":"a","type":["null","int"],"default":1})");
  EXPECT_EQ(avro().text(second), second);
}

TEST(AvroText, RefusesWhatIsNoSchema) {
  for (const std::string& wrong :
       {"{"s, R"("Unknown")"s, R"(["int","int"])"s, R"([["int"]])"s, R"({"type":"array"})"s,
        avro_enum(R"(["A","A"])"), avro_enum(R"(["A"],"default":"B")"),
        avro_record(R"({"name":"a","type":"int"},{"name":"a","type":"int"})"),
        repeated(R"({"type":"array","items":)", 400) + R"("int")" + repeated("}", 400)})
    EXPECT_THAT(avro().text(wrong), IsRefusal("")) << wrong;
}

TEST(AvroRules, PromoteNumbersAndText) {
  const std::vector<std::string> numbers{R"("int")", R"("long")", R"("float")", R"("double")"};
  for (size_t from = 0; from < numbers.size(); ++from) {
    for (size_t to = 0; to < numbers.size(); ++to)
      avro().expect({{numbers[from], numbers[to], from <= to ? "" : "TYPE_MISMATCH"}});
  }
  avro().expect({{R"("string")", R"("bytes")"},
                 {R"("bytes")", R"("string")"},
                 {R"("int")", R"("string")", "int cannot be read as string"},
                 {R"({"type":"int","logicalType":"date"})", R"("long")"}});
}

TEST(AvroRules, MatchRecordsAndFieldsByNameOrAlias) {
  const std::string a = R"({"name":"a","type":"int"})";
  avro().expect({
      {avro_record(a), avro_record("")},
      {avro_record(""), avro_record(a), "/a: the writer lacks this field"},
      {avro_record(""), avro_record(R"({"name":"a","type":"int","default":0})")},
      {avro_record(a), avro_record(R"({"name":"b","type":"int","aliases":["a"]})")},
      {avro_record(a), avro_record(a, R"("name":"other.A")")},
      {avro_record(a), avro_record(a, R"("name":"B")"), "NAME_MISMATCH"},
      {avro_record(a), avro_record(a, R"("name":"B","aliases":["A"])")},
      {avro_record(a), avro_record(a, R"("name":"n.B","aliases":["A"])"), "NAME_MISMATCH"},
      {avro_record(R"({"name":"a","type":["null","A"]})"),
       avro_record(R"({"name":"a","type":["A","null","int"]})")},
  });
}

TEST(AvroRules, CompareEnumsFixedAndUnions) {
  const std::string with_default = avro_enum(R"(["A"],"default":"A")");
  avro().expect({
      {avro_enum(R"(["A"])"), avro_enum(R"(["B","A"])")},
      {avro_enum(R"(["A","B"])"), avro_enum(R"(["A"])"), "MISSING_ENUM_SYMBOLS"},
      {avro_enum(R"(["A","B"])"), with_default},
      {avro_record(""), avro_record(R"({"name":"a","type":)" + with_default + "}"), "/a: "},
      {R"({"type":"fixed","name":"F","size":1})", R"({"type":"fixed","name":"F","size":2})",
       "FIXED_SIZE_MISMATCH"},
      {R"("int")", R"(["null","long"])"},
      {R"(["int","long"])", R"("double")"},
      {R"(["int","null"])", R"("int")", "null cannot be read as int"},
      {R"("string")", R"(["null","int"])", "MISSING_UNION_BRANCH"},
      {R"({"type":"map","values":"long"})", R"({"type":"map","values":"int"})", "/values: "},
  });
}

TEST(AvroData, GoesToBytesAndBack) {
  const std::string schema = avro_record(R"(
      {"name":"n","type":"long"},{"name":"s","type":["null","string"],"default":null},
      {"name":"u","type":["int","string"]},{"name":"l","type":{"type":"array","items":"boolean"}},
      {"name":"d","type":{"type":"bytes","logicalType":"decimal","precision":5,"scale":2}})");
  const std::string data = avro().encode(schema, R"({"n":-65,"u":"a","l":[true],"d":-1.5})");
  EXPECT_EQ(data, "\x81\x01\0\x02\x02\x61\x02\x01\0\x04\xFF\x6A"s);
  EXPECT_EQ(avro().decode(schema, data),
            R"({"n":-65,"s":null,"u":{"string":"a"},"l":[true],"d":-1.50})");
}

TEST(AvroData, SaysWhereItDoesNotFit) {
  const std::string schema = avro_record(R"({"name":"a","type":"string"})");
  EXPECT_THAT(avro().encode(schema, R"({"a":1})"), IsRefusal("/a: 1 is no string"));
  EXPECT_THAT(avro().encode(schema, "{}"), IsRefusal("/a: this field is missing"));
  EXPECT_THAT(avro().encode(schema, R"({"a":"","b":1})"), IsRefusal("/b: "));
  EXPECT_THAT(avro().decode(schema, "\x7E"), IsRefusal("/a: 63 bytes are needed"));
  EXPECT_THAT(avro().decode(schema, "\0x"s), IsRefusal("1 bytes are left"));
}

TEST(AvroData, TakesTheBranchThatKeepsTheValue) {
  const auto round_trip = [](const std::string& schema, const std::string& json) {
    return avro().decode(schema, avro().encode(schema, json));
  };
  EXPECT_EQ(round_trip(R"(["null",{"type":"map","values":{"type":"map","values":"int"}}])",
                       R"({"map":{}})"),
            R"({"map":{}})");
  EXPECT_EQ(round_trip(R"(["null","string"])", R"({"string":"a"})"), R"("a")");
  EXPECT_EQ(round_trip(R"(["float","long"])", "9007199254740993"), R"({"long":9007199254740993})");
  EXPECT_EQ(round_trip(R"(["float","double"])", "0.1234567890123"),
            R"({"double":0.1234567890123})");
  EXPECT_EQ(round_trip(avro_record(R"({"name":"a","type":["double","long"],"default":1})"), "{}"),
            R"({"a":{"double":1}})");
  const std::string decimal = R"({"type":"bytes","logicalType":"decimal","precision":9,"scale":2})";
  EXPECT_EQ(round_trip(decimal, R"("12.34")"), "12.34");
  for (const char* wrong : {R"("")", R"("-")", R"("1.2.3")", R"("a")", "0.001"})
    EXPECT_THAT(avro().encode(decimal, wrong), IsRefusal("decimal")) << wrong;
  EXPECT_EQ(round_trip(avro_record(R"({"name":"a","default":"1","type":)" + decimal + "}"), "{}"),
            R"({"a":0.49})");
}

TEST(AvroText, KeepsANameWithoutNamespaceApartFromItsTwin) {
  const std::string schema = avro_record(
      R"({"name":"p","type":{"type":"fixed","name":"X","namespace":"","size":1}},)"
      R"({"name":"q","type":{"type":"fixed","name":"X","size":2}},{"name":"r","type":".X"})",
      R"("name":"T","namespace":"a")");
  EXPECT_EQ(avro().text(schema), schema);
}

TEST(AvroData, DecodesAsDeepAsItEncodes) {
  const std::string list = avro_record(R"({"name":"a","type":["null","A"]})");
  const std::string json = repeated(R"({"a":)", 290) + "null" + repeated("}", 290);
  EXPECT_EQ(avro().decode(list, avro().encode(list, json)), json);
}

TEST(AvroData, HasLimits) {
  EXPECT_THAT(avro().decode(R"("boolean")", "\x07"), IsRefusal("boolean"));
  EXPECT_THAT(avro().decode(R"("int")", "\x80\x80\x80\x80\x10"), IsRefusal("no int"));
  EXPECT_THAT(avro().text(avro_enum(R"(["A"],"aliases":["a")" + repeated(R"(,"a")", 10'000) + "]")),
              IsRefusal("aliases"));
  EXPECT_THAT(avro().encode(R"("double")", "0." + repeated("1", 1'000)), IsRefusal("number"));
  EXPECT_THAT(avro().decode(avro_record(R"({"name":"a","type":"A"})"), ""), IsRefusal("deeper"));
  const std::string wide =
      avro_record(R"({"name":")" + repeated("a", 10'000) + R"(","type":"null"})");
  EXPECT_THAT(avro().decode(R"({"type":"array","items":)" + wide + "}", "\xFE\xFF\xFF\xFF\x7F"),
              IsRefusal("more than"));
}

}  // namespace
}  // namespace schema
