// tests/system/schema-registry compares texts and verdicts with Apache Avro's, on random schemas.
#include "cmd/schema/avro/avro.h"

#include "tests/unit/cmd/schema/schema_support.h"

namespace schema {
namespace {

using namespace std::string_literals;

const Kit& avro_kit() {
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
  EXPECT_EQ(avro_kit().text(R"({ "type": "string" })"), R"("string")");
  EXPECT_EQ(avro_kit().text(R"({"z":1,"aliases":["n.B"],"fields":[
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
      avro_kit().text(avro_enum(R"(["B","A"],"z":1,"y":2,"aliases":["Q","P"])"), Form::kNormalized),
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
    EXPECT_THAT(avro_kit().text(lax), IsRefusal(""));
    EXPECT_TRUE(parse(Type::kAvro, lax, {}, Origin::kStored).ok()) << lax;
  }
  const std::string second = avro_record(R"({"name":"a","type":["null","int"],"default":1})");
  EXPECT_EQ(avro_kit().text(second), second);
}

TEST(AvroText, RefusesWhatIsNoSchema) {
  for (const std::string& wrong :
       {"{"s, R"("Unknown")"s, R"(["int","int"])"s, R"([["int"]])"s, R"({"type":"array"})"s,
        avro_enum(R"(["A","A"])"), avro_enum(R"(["A"],"default":"B")"),
        avro_record(R"({"name":"a","type":"int"},{"name":"a","type":"int"})"),
        repeated(R"({"type":"array","items":)", 400) + R"("int")" + repeated("}", 400)})
    EXPECT_THAT(avro_kit().text(wrong), IsRefusal("")) << wrong;
}

TEST(AvroRules, PromoteNumbersAndText) {
  const std::vector<std::string> numbers{R"("int")", R"("long")", R"("float")", R"("double")"};
  for (size_t from = 0; from < numbers.size(); ++from) {
    for (size_t to = 0; to < numbers.size(); ++to)
      avro_kit().expect({{numbers[from], numbers[to], from <= to ? "" : "TYPE_MISMATCH"}});
  }
  avro_kit().expect({{R"("string")", R"("bytes")"},
                     {R"("bytes")", R"("string")"},
                     {R"("int")", R"("string")", "int cannot be read as string"},
                     {R"({"type":"int","logicalType":"date"})", R"("long")"}});
}

TEST(AvroRules, MatchRecordsAndFieldsByNameOrAlias) {
  const std::string a = R"({"name":"a","type":"int"})";
  avro_kit().expect({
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
  avro_kit().expect({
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
  const std::string data = avro_kit().encode(schema, R"({"n":-65,"u":"a","l":[true],"d":-1.5})");
  EXPECT_EQ(data, "\x81\x01\0\x02\x02\x61\x02\x01\0\x04\xFF\x6A"s);
  EXPECT_EQ(avro_kit().decode(schema, data),
            R"({"n":-65,"s":null,"u":{"string":"a"},"l":[true],"d":-1.50})");
}

TEST(AvroData, SaysWhereItDoesNotFit) {
  const std::string schema = avro_record(R"({"name":"a","type":"string"})");
  EXPECT_THAT(avro_kit().encode(schema, R"({"a":1})"), IsRefusal("/a: 1 is no string"));
  EXPECT_THAT(avro_kit().encode(schema, "{}"), IsRefusal("/a: this field is missing"));
  EXPECT_THAT(avro_kit().encode(schema, R"({"a":"","b":1})"), IsRefusal("/b: "));
  EXPECT_THAT(avro_kit().decode(schema, "\x7E"), IsRefusal("/a: 63 bytes are needed"));
  EXPECT_THAT(avro_kit().decode(schema, "\0x"s), IsRefusal("1 bytes are left"));
}

TEST(AvroData, TakesTheBranchThatKeepsTheValue) {
  const auto round_trip = [](const std::string& schema, const std::string& json) {
    return avro_kit().decode(schema, avro_kit().encode(schema, json));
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
    EXPECT_THAT(avro_kit().encode(decimal, wrong), IsRefusal("decimal")) << wrong;
  EXPECT_EQ(round_trip(avro_record(R"({"name":"a","default":"1","type":)" + decimal + "}"), "{}"),
            R"({"a":0.49})");
}

TEST(AvroText, KeepsANameWithoutNamespaceApartFromItsTwin) {
  const std::string schema = avro_record(
      R"({"name":"p","type":{"type":"fixed","name":"X","namespace":"","size":1}},)"
      R"({"name":"q","type":{"type":"fixed","name":"X","size":2}},{"name":"r","type":".X"})",
      R"("name":"T","namespace":"a")");
  EXPECT_EQ(avro_kit().text(schema), schema);
}

TEST(AvroData, DecodesAsDeepAsItEncodes) {
  const std::string list = avro_record(R"({"name":"a","type":["null","A"]})");
  const std::string json = repeated(R"({"a":)", 290) + "null" + repeated("}", 290);
  EXPECT_EQ(avro_kit().decode(list, avro_kit().encode(list, json)), json);
}

TEST(AvroData, HasLimits) {
  EXPECT_THAT(avro_kit().decode(R"("boolean")", "\x07"), IsRefusal("boolean"));
  EXPECT_THAT(avro_kit().decode(R"("int")", "\x80\x80\x80\x80\x10"), IsRefusal("no int"));
  EXPECT_THAT(
      avro_kit().text(avro_enum(R"(["A"],"aliases":["a")" + repeated(R"(,"a")", 10'000) + "]")),
      IsRefusal("aliases"));
  EXPECT_THAT(avro_kit().encode(R"("double")", "0." + repeated("1", 1'000)), IsRefusal("number"));
  EXPECT_THAT(avro_kit().decode(avro_record(R"({"name":"a","type":"A"})"), ""),
              IsRefusal("deeper"));
  const std::string wide =
      avro_record(R"({"name":")" + repeated("a", 10'000) + R"(","type":"null"})");
  EXPECT_THAT(avro_kit().decode(R"({"type":"array","items":)" + wide + "}", "\xFE\xFF\xFF\xFF\x7F"),
              IsRefusal("more than"));
}

SchemaPtr parsed_avro(const std::string& text) {
  return *parse(Type::kAvro, text, {}, Origin::kNew);
}

TEST(AvroText, TakesASecondDefinitionThatIsEqual) {
  const auto holder = [](const std::string& name, const std::string& symbols) {
    return avro_record(R"({"name":"e","type":)" + avro_enum(symbols) + "}",
                       R"("name":")" + name + '"');
  };
  const Kit kit(Type::kAvro,
                {{"A", holder("A", R"(["X"])")}, {"B", holder("B", R"(["X"],"doc":"d")")}});
  EXPECT_EQ(kit.decode(R"(["A","B"])", "\2\0"s), R"({"B":{"e":"X"}})");
  EXPECT_THAT(kit.text(holder("C", R"(["X"])")), testing::HasSubstr(R"("type":"E")"));
  EXPECT_THAT(kit.text(holder("C", R"(["Y"])")), IsRefusal("E is defined twice"));
}

TEST(AvroText, DefinesATypeAtItsFirstUse) {
  const auto with = [](const std::string& first, const std::string& second) {
    return avro_record(
        R"({"name":"a","type":["null",)" + first + R"(]},{"name":"b","type":)" + second + "}",
        R"("name":"A","namespace":"n")");
  };
  const std::string type = avro_enum(R"(["X"])");
  EXPECT_EQ(avro_kit().text(with(R"("E")", type)), with(type, R"("E")"));
  EXPECT_THAT(avro_kit().text(with(R"("E","n.E")", type)), IsRefusal("twice"));
}

TEST(AvroText, ReadsTheDefaultOfADoubleFromAString) {
  const auto with = [](const std::string& value) {
    return avro_record(R"({"name":"a","type":"double","default":)" + value + "}");
  };
  EXPECT_EQ(avro_kit().text(with(R"("0.0")")), with("0.0"));
  EXPECT_EQ(avro_kit().text(with(R"("-.1f")")), with("-0.1"));
  EXPECT_THAT(avro_kit().text(with(R"("")")), IsRefusal("default"));
}

TEST(AvroMatch, IgnoresOnlyTheSpelling) {
  const auto with = [](const std::string& rest) {
    return parsed_avro(avro_record(R"({"name":"a","type":["null","A"],)" + rest + "}"));
  };
  const SchemaPtr stored = with(R"("aliases":["b","c"],"x":{"p":1,"q":2},"y":1)");
  const std::string same = R"("y":1,"x":{"q":2,"p":1},"aliases":["c","b"])";
  EXPECT_EQ(with(same)->match(*stored, Form::kCanonical), Match::kSame);
  for (const char* change :
       {R"(,"doc":"d")", R"(,"default":null)", R"(,"y":2)", R"(,"z":1)", R"(,"aliases":["b"])",
        R"(,"order":"ignore")", R"(,"type":["A","null"])"})
    EXPECT_EQ(with(same + change)->match(*stored, Form::kCanonical), Match::kDifferent) << change;
}

TEST(AvroData, TakesOrdinaryJson) {
  const auto logical = [](const std::string& name) {
    return R"({"type":"long","logicalType":")" + name + "\"}";
  };
  const std::string instant = logical("timestamp-millis");
  // The schema, the input, and the record; without one it is refused.
  const std::vector<std::array<std::string, 3>> cases{
      {avro_record(R"({"name":"a","type":["int","null"]})"), "{}", R"({"a":null})"},
      {R"("int")", "1.20e2", "120"},
      {R"("int")", "1.5"},
      {R"("long")", "1e19"},
      {R"("long")", R"("-9007199254740993")", "-9007199254740993"},
      {R"("double")", R"("1.5")", "1.5"},
      {R"("boolean")", R"("true")", "true"},
      {R"(["int","string"])", R"("1")", R"({"string":"1"})"},
      {R"(["int","double"])", "1.0", R"({"double":1})"},
      {R"(["int",)" + avro_record("", R"("name":"n.A")") + "]", R"({"A":{}})", R"({"n.A":{}})"},
      {logical("date"), R"("1969-12-31")", "-1"},
      {logical("date"), R"("2025-02-30")"},
      {logical("date"), R"("20250131")"},
      {logical("date"), R"("infinite-future")"},
      {logical("time-millis"), R"("23:59:60")"},
      {logical("timestamp-nanos"), R"("2263-01-01T00:00:00Z")"},
      {logical("time-micros"), R"("00:09:08.5")", "548500000"},
      {instant, R"("2025-01-31T13:30:00.250000+01:00")", "1738326600250"},
      {instant, R"("2025-01-31T12:30:00.2501Z")"},
      {instant, R"("2025-01-31T12:30:00")"},
      {logical("local-timestamp-millis"), R"("2025-01-31 12:30:00")", "1738326600000"},
      {logical("timestamp-nanos"), R"("9999-01-01T00:00:00Z")"},
  };
  for (const auto& [schema, json, record] : cases) {
    const std::string data = avro_kit().encode(schema, json);
    EXPECT_EQ(data.starts_with("error: ") ? "" : avro_kit().decode(schema, data), record) << json;
  }
}

TEST(AvroData, HasNoLengthIfTheSchemaIsBytes) {
  const SchemaPtr type = parsed_avro(R"("bytes")");
  EXPECT_EQ(*type->encode(R"("hello")", ""), "hello");
  EXPECT_EQ(*type->decode("hello"), R"("hello")");
  EXPECT_EQ(*avro::decode_as_avro_c(*type, ""), R"("")");
  EXPECT_EQ(*parsed_avro(R"(["bytes"])")->encode(R"("h")", ""), std::string("\0\2h", 3));
}

TEST(AvroData, NeverChangesADecimalSilently) {
  const SchemaPtr type =
      parsed_avro(R"({"type":"bytes","logicalType":"decimal","precision":9,"scale":2})");
  EXPECT_EQ(*type->decode(*type->encode("1.2345E+2", "")), "123.45");
  EXPECT_EQ(*type->decode(*type->encode("-0.0", "")), "0.00");
  for (const char* wrong :
       {R"("09")", R"("9.")", R"("\u0004a")", "1e-3", "1e7", R"("1e999999999")"})
    EXPECT_FALSE(type->encode(wrong, "").ok()) << wrong;
  EXPECT_TRUE(avro::encode_json(*type, R"("12")")->has_doubtful_decimal);
  EXPECT_FALSE(avro::encode_json(*type, R"("12.34")")->has_doubtful_decimal);
}

TEST(AvroData, IsPrintedAsByAvroC) {
  const SchemaPtr type = parsed_avro(avro_record(R"(
      {"name":"s","type":["null","string"]},{"name":"r","type":{"type":"array","items":"double"}},
      {"name":"d","type":[{"type":"fixed","name":"n.F","size":2,"logicalType":"decimal","scale":2}]})"));
  const auto data =
      type->encode(R"({"s":"\u00e4\ud83d\ude00","r":[1,0.1,1e20,1e-5],"d":123.45})", "");
  const std::string expected =
      R"({"s": {"string": "\u00E4\uD83D\uDE00"}, )"
      R"("r": [1.0, 0.10000000000000001, 1e20, 1.0000000000000001e-5], "d": {"F": "09"}})";
  EXPECT_EQ(*avro::decode_as_avro_c(*type, *data), expected);
}

}  // namespace
}  // namespace schema
