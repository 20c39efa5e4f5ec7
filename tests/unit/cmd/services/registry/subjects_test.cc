// Registration, look-up, references and deletion.
#include "tests/unit/cmd/services/registry/registry_fixture.h"

namespace registry {
namespace {

using testing::HasSubstr;
using RegistrySubjects = RegistryFixture;

constexpr char kFixed[] = R"({"type":"fixed","name":"F","size":1})";
constexpr char kToFixed[] = R"("references":[{"name":"F","subject":"f","version":-1}])";

TEST_F(RegistrySubjects, EqualSchemasHaveOneId) {
  EXPECT_EQ(add("a", R"({"type": "string"})"), "1/1");
  EXPECT_EQ(add("a", R"("string")"), "1/1");
  EXPECT_EQ(log_.size(), 1U);
  EXPECT_EQ(add("b", R"("bytes")"), "2/1");
  EXPECT_EQ(add("b", R"("string")"), "1/2");
  // The guid is the MD5 of the text.
  EXPECT_EQ(get("/subjects/b/versions/latest"),
            R"({"subject":"b","version":2,"id":1,"guid":"095d71cf-1255-6b9d-5e33-0ad575b3df5d",)"
            R"("schemaType":"AVRO","schema":"\"string\"","deleted":false})");
  EXPECT_EQ(get("/subjects/b/versions/-1/schema"), R"("string")");
  EXPECT_EQ(get("/subjects/b/versions"), "[1,2]");
  EXPECT_EQ(get("/schemas/ids/1/subjects"), R"(["a","b"])");
  EXPECT_EQ(get("/schemas/ids/1/versions?offset=1"), R"([{"subject":"b","version":2}])");
  EXPECT_EQ(get("/schemas/ids/1/schema"), R"("string")");
  EXPECT_EQ(numbers(get("/schemas/ids/1?subject=b")), "null/2");
  EXPECT_EQ(member(get("/schemas/ids/1?fetchMaxId=true"), "maxId"), "2");
  const std::string guid = "/schemas/guids/095d71cf-1255-6b9d-5e33-0ad575b3df5d";
  EXPECT_EQ(member(get(guid), "schema"), R"("string")");
  EXPECT_EQ(get(guid + "/ids"), R"([{"context":".","id":1}])");
}

TEST_F(RegistrySubjects, FindsAnotherSpellingOfAVersionWhoseOutlineIsKnown) {
  EXPECT_EQ(add("a", R"({"type":"int","x":1.0,"y":2})"), "1/1");
  EXPECT_EQ(add("a", text(2)), "2/2");
  EXPECT_TRUE(store_.versions("a").front().outline.is_known());
  EXPECT_EQ(add("a", R"({"y":2,"x":1.00,"type":"int"})"), "1/1");
  const std::string type = R"("schemaType":"PROTOBUF")";
  EXPECT_EQ(add("p", "package s; message A { optional A a = 1; }", type), "3/1");
  EXPECT_EQ(add("p", "package s; message A { optional A b = 1; }", type), "4/2");
  EXPECT_EQ(add("p", "package s; message A { optional .s.A a = 1; }", type), "3/1");
}

TEST_F(RegistrySubjects, WhatIsMissingHasItsCode) {
  add("a", text(1));
  EXPECT_EQ(get("/subjects/b/versions"), "40401");
  EXPECT_EQ(get("/subjects/b/versions/1"), "40401");
  EXPECT_EQ(get("/subjects/a/versions/2"), "40402");
  EXPECT_EQ(get("/schemas/ids/2"), "40403");
  EXPECT_EQ(get("/schemas/guids/095d71cf-1255-6b9d-5e33-0ad575b3df5d"), "40403");
  EXPECT_EQ(post("/subjects/b", request(text(1))), "40401");
  EXPECT_EQ(post("/subjects/a", request(text(2))), "40403");
  EXPECT_EQ(numbers(post("/subjects/a", request(text(1)))), "1/1");
  for (const std::string wrong : {"0", "-2", "x", "2147483648"})
    EXPECT_EQ(get("/subjects/a/versions/" + wrong), "42202");
}

TEST_F(RegistrySubjects, WhatIsWrongHasItsCode) {
  add("a", text(1));
  EXPECT_EQ(add("a", "{"), "42201");
  EXPECT_EQ(post("/subjects/a", request("{")), "42201");
  EXPECT_EQ(add("b", ""), "42201");
  EXPECT_EQ(add("a", "{}", R"("schemaType":"XML")"), "42201");
  EXPECT_EQ(add("a", R"(["F"])", kToFixed), "42201");
  EXPECT_EQ(add("a", R"("string")"), "40901");
  EXPECT_THAT(message_, HasSubstr("cannot read version 1: /: int cannot be read as string"));
  EXPECT_EQ(add("a", "{}", R"("schemaType":"JSON")"), "40901");
  EXPECT_EQ(add("__GLOBAL", text(1)), "42208");
  EXPECT_EQ(add("a%01", text(1)), "42208");
  EXPECT_EQ(add("a", text(2) + std::string(1'000'000, ' ')), "42209");
  EXPECT_EQ(add("a", text(2), R"("schemaTagsToAdd":[{}])"), "422");
  EXPECT_EQ(log_.size(), 1U);
}

TEST_F(RegistrySubjects, ListsHavePrefixesAndPages) {
  for (const char* subject : {"a%2Fb", "b1", "b2", ":.x:b3"}) add(subject, text(1));
  add("b1", text(2));
  EXPECT_EQ(get("/subjects"), R"([":.x:b3","a/b","b1","b2"])");
  EXPECT_EQ(get("/subjects?subjectPrefix=b"), R"(["b1","b2"])");
  EXPECT_EQ(get("/subjects?subjectPrefix=:*:b&offset=1&limit=1"), R"(["b1"])");
  EXPECT_EQ(get("/subjects/a%2Fb/versions?limit=-1"), "[1]");
  const auto count = [&](const std::string& query) {
    return wire::Json::parse(get("/schemas?" + query))->items().size();
  };
  EXPECT_EQ(count(""), 4U);
  EXPECT_EQ(count("latestOnly=true"), 3U);
  EXPECT_EQ(count("subjectPrefix=:*:"), 5U);
  for (int number = 0; number < 1'000; ++number) add("n" + std::to_string(number), text(1));
  EXPECT_EQ(count("limit=2000"), 1'000U);
}

TEST_F(RegistrySubjects, NormalizationIsAskedForOrConfigured) {
  const std::string unsorted = R"({"type":"int","z":1,"a":2})";
  EXPECT_EQ(member(post("/subjects/a/versions?normalize=true", request(unsorted)), "schema"),
            R"({"type":"int","a":2,"z":1})");
  EXPECT_EQ(add("b", unsorted), "2/1");
  put("/config", R"({"normalize":true})");
  EXPECT_EQ(add("a", unsorted), "1/1");
  EXPECT_EQ(add("c", unsorted), "1/1");
}

TEST_F(RegistrySubjects, ProtobufIsFoundAsTextAndAsDescriptor) {
  const std::string type = R"("schemaType":"PROTOBUF")";
  EXPECT_EQ(add("a", "syntax = \"proto3\"; message A { A a = 1; }", type), "1/1");
  const std::string descriptor = member(get("/schemas/ids/1?format=serialized"), "schema");
  EXPECT_THAT(descriptor, testing::MatchesRegex("[A-Za-z0-9+/=]+"));
  EXPECT_EQ(numbers(post("/subjects/a", request(descriptor, type))), "1/1");
  EXPECT_EQ(add("a", descriptor, type), "1/1");
  EXPECT_EQ(get("/schemas/ids/1?format=other"), "422");
}

TEST_F(RegistrySubjects, AReferenceHoldsItsVersion) {
  add("f", kFixed);
  EXPECT_EQ(add("a", R"(["F"])", kToFixed), "2/1");
  EXPECT_EQ(member(get("/schemas/ids/2"), "references"),
            R"([{"name":"F","subject":"f","version":1}])");
  EXPECT_EQ(get("/subjects/f/versions/1/referencedby"), "[2]");
  const std::string resolved = get("/subjects/a/versions/1/schema?format=resolved");
  EXPECT_EQ(resolved, std::string("[") + kFixed + "]");
  EXPECT_EQ(add("a", resolved), "2/1");
  EXPECT_EQ(remove("/subjects/f"), "42206");
  EXPECT_EQ(remove("/subjects/f/versions/1"), "42206");
  remove("/subjects/a");
  EXPECT_EQ(get("/subjects/f/versions/1/referencedby"), "[]");
  EXPECT_EQ(remove("/subjects/f"), "[1]");
  // Old records of "a" still need it.
  EXPECT_EQ(remove("/subjects/f?permanent=true"), "42206");
  EXPECT_EQ(member(get("/schemas/ids/2?format=resolved"), "schema"), resolved);
}

TEST_F(RegistrySubjects, AChainOfReferencesHasALimit) {
  const auto link = [&](int number) {
    const std::string before = std::to_string(number - 1);
    return add(std::to_string(number), "{}",
               R"("schemaType":"JSON","references":[{"name":"n)" + before + R"(","subject":")" +
                   before + R"(","version":1}])");
  };
  add("0", "{}", R"("schemaType":"JSON")");
  int number = 1;
  while (number < 200 && link(number) != "42201") ++number;
  EXPECT_EQ(number, 101);
  EXPECT_THAT(message_, HasSubstr("100"));
}

TEST_F(RegistrySubjects, AVersionIsDeletedSoftlyFirst) {
  add("a", text(1));
  add("a", text(2));
  EXPECT_EQ(remove("/subjects/a/versions/2?permanent=true"), "40407");
  EXPECT_EQ(remove("/subjects/a/versions/latest"), "2");
  EXPECT_EQ(remove("/subjects/a/versions/2"), "40406");
  EXPECT_EQ(remove("/subjects/a/versions/3"), "40402");
  EXPECT_EQ(remove("/subjects/a/versions/x"), "42202");
  EXPECT_EQ(get("/subjects/a/versions"), "[1]");
  EXPECT_EQ(get("/subjects/a/versions?deletedOnly=true"), "[2]");
  EXPECT_EQ(get("/subjects/a/versions?deleted=true&deletedAsNegative=true"), "[1,-2]");
  EXPECT_EQ(get("/subjects/a/versions/2"), "40402");
  EXPECT_EQ(member(get("/subjects/a/versions/2?deleted=true"), "deleted"), "true");
  EXPECT_EQ(numbers(post("/subjects/a?deleted=true", request(text(2)))), "2/2");
  EXPECT_EQ(member(get("/schemas/ids/2"), "schema"), text(2));
  EXPECT_EQ(remove("/subjects/a/versions/2?permanent=true"), "2");
  EXPECT_EQ(get("/schemas/ids/2"), "40403");
  EXPECT_EQ(add("a", text(3)), "3/2");
}

TEST_F(RegistrySubjects, ASubjectIsDeletedSoftlyFirst) {
  add("a", text(1));
  add("a", text(2));
  add("b", text(1));
  put("/config/a", R"({"compatibility":"FULL"})");
  put("/mode/a", R"({"mode":"READWRITE"})");
  EXPECT_EQ(remove("/subjects/c"), "40401");
  EXPECT_EQ(remove("/subjects/a?permanent=true"), "40405");
  EXPECT_EQ(remove("/subjects/a"), "[1,2]");
  EXPECT_EQ(remove("/subjects/a"), "40404");
  EXPECT_EQ(get("/subjects"), R"(["b"])");
  EXPECT_EQ(get("/subjects?deleted=true"), R"(["a","b"])");
  EXPECT_EQ(get("/subjects?deletedOnly=true"), R"(["a"])");
  EXPECT_EQ(remove("/subjects/a?permanent=true"), "[1,2]");
  EXPECT_EQ(get("/config/a"), "40408");
  EXPECT_EQ(get("/mode/a"), "40409");
  EXPECT_EQ(get("/schemas/ids/1/subjects"), R"(["b"])");
  EXPECT_EQ(get("/schemas/ids/2"), "40403");
}

TEST_F(RegistrySubjects, ADeletedSchemaComesBackWithItsId) {
  add("a", text(1));
  remove("/subjects/a");
  EXPECT_EQ(add("a", text(1)), "1/2");
  EXPECT_EQ(get("/subjects/a/versions?deleted=true"), "[2]");
}

TEST_F(RegistrySubjects, MetadataAndRulesBelongToTheId) {
  const auto rule = [](const std::string& mode) {
    return R"("ruleSet":{"domainRules":[{"name":"r","kind":"CONDITION","type":"CEL","mode":")" +
           mode + "\"}]}";
  };
  add("a", text(1));
  EXPECT_EQ(add("a", "", R"("metadata":{"properties":{"k":"1"}})"), "2/2");
  EXPECT_EQ(add("a", "", rule("UPGRADE")), "42210");
  EXPECT_EQ(add("a", "", rule("WRITE")), "3/3");
  EXPECT_EQ(add("a", text(2), R"("metadata":{"properties":{"k":"2"}})"), "4/4");
  EXPECT_THAT(member(get("/schemas/ids/4"), "ruleSet"), HasSubstr(R"("mode":"WRITE")"));
  EXPECT_EQ(numbers(get("/subjects/a/metadata?key=k&value=1")), "3/3");
  EXPECT_EQ(get("/subjects/a/metadata?key=k&value=3"), "40403");
  EXPECT_EQ(get("/subjects/b/metadata"), "40401");
  EXPECT_EQ(wire::Json::parse(get("/schemas?ruleType=CEL"))->items().size(), 2U);
  // A serializer sends neither.
  EXPECT_EQ(add("a", text(2)), "4/4");
}

TEST_F(RegistrySubjects, AClientSeesOnlyWhatItMayRead) {
  add("f", kFixed);
  add("mine", text(1));
  add("theirs", R"(["F"])", kToFixed);
  rights_ = [](Right right, const Subject& subject) {
    return subject.name.starts_with("mine") && right != Right::kAdminister;
  };
  EXPECT_EQ(get("/subjects"), R"(["mine"])");
  EXPECT_EQ(get("/subjects/theirs/versions/1?format=resolved"), "403");
  EXPECT_THAT(get("/schemas"), testing::Not(HasSubstr("fixed")));
  for (const char* target :
       {"/schemas/ids/1", "/schemas/ids/1/schema?subject=mine", "/subjects/f/versions", "/config"})
    EXPECT_EQ(get(target), "403") << target;
  EXPECT_EQ(add("mine", R"(["F"])", kToFixed), "403");
  EXPECT_EQ(add("other", text(2)), "403");
  EXPECT_EQ(remove("/subjects/mine"), "403");
  EXPECT_EQ(put("/config/mine", R"({"alias":"f"})"), "403");
  EXPECT_EQ(add("mine", text(2)), "4/2");
}

TEST_F(RegistrySubjects, TheRightToReadCoversTheImportedVersions) {
  const std::string newer = R"({"type":"fixed","name":"F","size":1,"doc":"secret"})";
  put("/config", R"({"compatibility":"NONE"})");
  add("f", kFixed);
  add("f", newer);
  const auto to = [](const std::string& subject, const std::string& version) {
    return R"("references":[{"name":")" + subject + R"(","subject":")" + subject +
           R"(","version":)" + version + "}]";
  };
  add("between", R"({"type":"record","name":"B","fields":[{"name":"f","type":"F"}]})",
      to("f", "1"));
  add("mine", R"(["B"])", to("between", "1"));
  rights_ = [](Right, const Subject& subject) { return subject.name == "mine"; };
  for (const char* target : {"/subjects/f/versions/1", "/subjects/f/versions/1/schema",
                             "/schemas/ids/1", "/subjects/mine/versions/1?format=resolved"})
    EXPECT_THAT(get(target), HasSubstr("fixed")) << target;
  for (const char* target :
       {"/subjects/f/versions/2", "/subjects/f/versions/3", "/subjects/f/versions/latest",
        "/subjects/f/versions", "/schemas/ids/2"})
    EXPECT_EQ(get(target), "403") << target;
  EXPECT_EQ(add("f", kFixed), "1/1");
  for (const std::string& other : {newer, text(1), std::string()})
    EXPECT_EQ(add("f", other), "403") << other;
  for (const char* version : {"2", "3", "-1"})
    EXPECT_EQ(add("mine", R"(["F"])", to("f", version)), "403") << version;
  EXPECT_EQ(add("mine", R"(["F"])", to("f", "1")), "5/2");
  remove("/subjects/mine");
  EXPECT_THAT(get("/schemas/ids/1"), HasSubstr("fixed"));
  remove("/subjects/mine?permanent=true");
  EXPECT_EQ(get("/schemas/ids/1"), "403");
}

}  // namespace
}  // namespace registry
