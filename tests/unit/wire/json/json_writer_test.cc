#include "wire/json/json_writer.h"

#include <cmath>
#include <limits>

#include <gtest/gtest.h>

#include "wire/api/heartbeat.h"
#include "wire/api/produce.h"

namespace wire {
namespace {

template <typename Message>
std::string json_of(const Message& message, int16_t version) {
  JsonWriter json;
  message.write_json(json, version);
  return json.take();
}

TEST(JsonWriter, WritesNestedValuesAndClosesThem) {
  JsonWriter json;
  json.object().field("a", 1).field("b", true).field("c", "x").known("d", -1).known("e", "");
  json.array("f").object().end().value(0.5);
  EXPECT_EQ(json.take(), R"({"a":1,"b":true,"c":"x","d":null,"e":null,"f":[{},0.5]})");
}

TEST(JsonWriter, EscapesTextAndReplacesWhatIsNotUtf8) {
  EXPECT_EQ(JsonWriter().value("\"\\\n\xc3\xbc\xc3").take(), "\"\\\"\\\\\\u000a\xc3\xbc\\ufffd\"");
}

TEST(JsonWriter, WritesNumbersThatAreNotFiniteAsNullOrText) {
  constexpr double kInfinity = std::numeric_limits<double>::infinity();
  JsonWriter json;
  json.array().value(kInfinity).float64(kInfinity).float64(-kInfinity).float64(std::nan(""));
  EXPECT_EQ(json.float64(1.5).take(), R"([null,"Infinity","-Infinity","NaN",1.5])");
}

TEST(JsonWriter, IsEmptyAfterTake) {
  JsonWriter json;
  EXPECT_EQ(json.array().value(1).take(), "[1]");
  EXPECT_EQ(json.value(2).take(), "2");
}

TEST(JsonWriter, LeavesOutWhatTheVersionLacks) {
  HeartbeatRequest request;
  request.group_id = "g";
  EXPECT_EQ(json_of(request, 0), R"({"groupId":"g","generationId":0,"memberId":""})");
  EXPECT_EQ(json_of(request, 3),
            R"({"groupId":"g","generationId":0,"memberId":"","groupInstanceId":null})");
}

TEST(JsonWriter, EscapesText) {
  HeartbeatRequest request;
  request.group_id = "a\"b\\c\n\x01";
  request.member_id = "\xe4\xb8\x96";
  EXPECT_EQ(json_of(request, 0),
            "{\"groupId\":\"a\\\"b\\\\c\\u000a\\u0001\",\"generationId\":0,\"memberId\":"
            "\"\xe4\xb8\x96\"}");
}

TEST(JsonWriter, GivesOnlyTheSizeOfRecords) {
  ProduceRequest::PartitionProduceData partition;
  partition.records = Bytes::copy("12345");
  EXPECT_EQ(json_of(partition, 9), R"({"index":0,"recordsSizeInBytes":5})");
  partition.records.reset();
  EXPECT_EQ(json_of(partition, 9), R"({"index":0,"records":null})");
}

TEST(JsonWriter, WritesBytesAsBase64) {
  for (const auto& [bytes, text] :
       {std::pair("", ""), {"f", "Zg=="}, {"fo", "Zm8="}, {"foo", "Zm9v"}}) {
    JsonWriter json;
    json.object();
    json.field("b", Bytes::copy(std::string_view(bytes)));
    json.end();
    EXPECT_EQ(json.take(), "{\"b\":\"" + std::string(text) + "\"}");
  }
}

}  // namespace
}  // namespace wire
