// tests/system/rest-proxy has the routes, on a real broker.
#include <gmock/gmock.h>

#include "cmd/services/rest/media_types.h"
#include "cmd/services/rest/serializer.h"
#include "cmd/services/rest/v2/routes.h"
#include "cmd/services/rest/v3/routes.h"

namespace rest {
namespace {

using testing::HasSubstr;

int status_of_body(std::string_view text) {
  const auto body = v2::parse_produce_body(text);
  return body ? 200 : body.error().status();
}

TEST(RestMediaTypes, NameTheFormatOfABody) {
  EXPECT_EQ(format_of_body("application/vnd.kafka.avro.v2+json; charset=utf-8"), Format::kAvro);
  EXPECT_EQ(format_of_body("Application/Vnd.Kafka.JsonSchema.v2+json"), Format::kJsonSchema);
  EXPECT_EQ(format_of_body(kV2Type), Format::kBinary);
  EXPECT_EQ(format_of_body("application/vnd.kafka.string.v2+json"), std::nullopt);
}

TEST(RestMediaTypes, ExcludeThoseThatAFormCanSend) {
  for (const char* type : {"", "text/plain", "application/x-www-form-urlencoded",
                           "multipart/form-data", "text/plain; a=b,application/json"})
    EXPECT_EQ(format_of_body(type), std::nullopt) << type;
}

TEST(RestMediaTypes, AReadMustAcceptTheFormatOfItsInstance) {
  EXPECT_TRUE(accepts_records("", Format::kJson));
  EXPECT_TRUE(accepts_records("text/html, */*;q=0.8", Format::kAvro));
  EXPECT_TRUE(accepts_records(kV2Type, Format::kBinary));
  EXPECT_FALSE(accepts_records(kV2Type, Format::kJson));
}

TEST(RestProduceBody, KeepsTheJsonOfKeysAndValues) {
  const auto body = v2::parse_produce_body(
      R"({"records": [{"key": "k", "value": {"n": 1.50}, "partition": 2}, {"value": null}],
          "value_schema_id": "7"})");
  ASSERT_TRUE(body) << body.error().message;
  ASSERT_EQ(body->records.size(), 2U);
  EXPECT_EQ(body->records[0].key, R"("k")");
  EXPECT_EQ(body->records[0].value, R"({"n": 1.50})");
  EXPECT_EQ(body->records[0].partition, 2);
  EXPECT_EQ(body->records[1].value, "");
  EXPECT_EQ(body->value_schema.id, 7);
}

TEST(RestProduceBody, IsRefusedUnlessWellFormed) {
  EXPECT_EQ(status_of_body(R"({"records": [{"value": 1}])"), 400);
  EXPECT_EQ(status_of_body(R"({"records": [{"value": 1}]} x)"), 400);
  EXPECT_EQ(status_of_body(R"({"records": []})"), 422);
  EXPECT_EQ(status_of_body("{}"), 422);
  EXPECT_THAT(v2::parse_produce_body(R"({"records": [{"vaule": 1}]})").error().message,
              HasSubstr("vaule"));
}

TEST(RestProduceBody, HasALimitedNumberOfRecords) {
  std::string start = R"({"records": [{})";
  for (size_t count = 1; count < v2::kRecordsMax; ++count) start += ",{}";
  EXPECT_EQ(status_of_body(start + "]}"), 200);
  EXPECT_EQ(status_of_body(start + ",{}]}"), 413);
}

TEST(RestRecordBody, HasHeadersAndATimestamp) {
  const auto body = v3::parse_record(
      R"({"headers": [{"name": "h", "value": "aGk="}], "timestamp": "1970-01-01T00:00:01.5Z",
          "value": {"type": "STRING", "data": "text"}})");
  ASSERT_TRUE(body) << body.error().message;
  EXPECT_EQ(body->record.timestamp, 1'500);
  EXPECT_EQ(body->record.headers.size(), 1U);
  EXPECT_FALSE(body->key.is_given);
  EXPECT_EQ(body->value.format, Format::kString);
}

TEST(RestSerializer, WritesJsonAsJacksonDoes) {
  EXPECT_EQ(*Serializer(Format::kJson).serialize(R"({ "a b": [1.50, 12345678901234567890123] })"),
            R"({"a b":[1.5,12345678901234567890123]})");
  EXPECT_FALSE(
      Serializer(Format::kJson).serialize(std::string(1'001, '[') + std::string(1'001, ']')));
  EXPECT_FALSE(Serializer(Format::kJson).serialize(std::string(1'001, '1')));
  EXPECT_EQ(*Serializer(Format::kJson).serialize("null"), std::nullopt);
}

TEST(RestSerializer, TakesOnlyBase64AsBinary) {
  EXPECT_EQ(*Serializer(Format::kBinary).serialize(R"("aGk=")"), "hi");
  EXPECT_FALSE(Serializer(Format::kBinary).serialize(R"("not base64!")"));
  EXPECT_FALSE(Serializer(Format::kBinary).serialize("{}"));
}

TEST(RestAvro, ReadsWhatItWritesInTheJsonOfTheSpecification) {
  const auto parsed =
      schema::parse(schema::Type::kAvro, R"({"type": "record", "name": "A", "fields": [
      {"name": "note", "type": ["null", "string"]},
      {"name": "price", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9}}]})",
                    {}, schema::Origin::kNew);
  ASSERT_TRUE(parsed.ok()) << parsed.error().detail;
  const std::string json = R"({"note":{"string":"a"},"price":"12"})";
  const auto encoded = (*parsed)->encode_as_java(json);
  ASSERT_TRUE(encoded.ok()) << encoded.error().detail;
  EXPECT_EQ((*parsed)->decode_as_java(*encoded).value(), json);
}

}  // namespace
}  // namespace rest
