// Compatibility levels, other configs, modes and contexts, and HTTP itself.
#include "tests/unit/cmd/services/registry/registry_fixture.h"

namespace registry {
namespace {

using testing::HasSubstr;
using RegistrySettings = RegistryFixture;

std::string level(const std::string& name) {
  return R"({"compatibility":")" + name + "\"}";
}

std::string mode(const std::string& name) {
  return R"({"mode":")" + name + "\"}";
}

TEST_F(RegistrySettings, EachLevelHasItsDirectionsAndVersions) {
  put("/config", level("none"));
  for (const char* each : {R"("string")", R"("long")"}) add("a", each);
  const auto verdicts = [&](const std::string& name) {
    put("/config/a", level(name));
    std::string all;
    for (const char* each : {R"("int")", R"("long")", R"("double")", R"(["long","string"])"})
      all += member(post("/compatibility/subjects/a/versions", request(each)), "is_compatible")[0];
    return all;
  };
  EXPECT_EQ(verdicts("NONE"), "tttt");
  EXPECT_EQ(verdicts("BACKWARD"), "fttt");
  EXPECT_EQ(verdicts("FORWARD"), "ttff");
  EXPECT_EQ(verdicts("FULL"), "ftff");
  EXPECT_EQ(verdicts("BACKWARD_TRANSITIVE"), "ffft");
  EXPECT_EQ(verdicts("FORWARD_TRANSITIVE"), "ffff");
  EXPECT_EQ(verdicts("FULL_TRANSITIVE"), "ffff");
  remove("/subjects/a/versions/1");
  EXPECT_EQ(verdicts("FORWARD_TRANSITIVE"), "ttff");
}

TEST_F(RegistrySettings, ACheckNamesOneVersion) {
  const std::string path = "/compatibility/subjects/a/versions/";
  EXPECT_EQ(post(path + "latest", request(text(1))), R"({"is_compatible":true})");
  add("a", text(1));
  EXPECT_EQ(post(path + "2", request(text(1))), "40402");
  EXPECT_EQ(post(path + "1", request(R"("null")")), R"({"is_compatible":false})");
  EXPECT_THAT(member(post(path + "1?verbose=true", request(R"("null")")), "messages"),
              HasSubstr("TYPE_MISMATCH"));
  EXPECT_EQ(post(path + "1", request("{")), "42201");
  EXPECT_EQ(member(post(path + "1?verbose=true", request("{")), "is_compatible"), "false");
}

TEST_F(RegistrySettings, TheNearestConfigCounts) {
  const auto in_force = [&] {
    return member(get("/config/:.x:a?defaultToGlobal=true"), "compatibilityLevel");
  };
  EXPECT_EQ(get("/config"), R"({"compatibilityLevel":"BACKWARD"})");
  EXPECT_EQ(put("/config", level("forward")), level("FORWARD"));
  EXPECT_EQ(in_force(), "BACKWARD");
  for (const auto& [subject, name] :
       {std::pair(":.__GLOBAL:", "NONE"), {":.x:", "FULL"}, {":.x:a", "FORWARD"}}) {
    put(std::string("/config/") + subject, level(name));
    EXPECT_EQ(in_force(), name);
  }
  EXPECT_EQ(remove("/config/:.x:a"), R"({"compatibilityLevel":"FORWARD"})");
  EXPECT_EQ(remove("/config/:.x:a"), "40401");
  EXPECT_EQ(get("/config/:.x:a"), "40408");
  EXPECT_EQ(remove("/config"), R"({"compatibilityLevel":"FORWARD"})");
}

TEST_F(RegistrySettings, FieldsThatAreLeftOutStay) {
  put("/config/a", R"({"compatibility":"FULL","normalize":true,"compatibilityGroup":"g"})");
  put("/config/a", R"({"normalize":null,"compatibilityPolicy":"LENIENT"})");
  EXPECT_EQ(
      get("/config/a"),
      R"({"compatibilityLevel":"FULL","compatibilityPolicy":"LENIENT","compatibilityGroup":"g"})");
  EXPECT_EQ(put("/config", level("SOME")), "42203");
  EXPECT_EQ(put("/config",
                R"({"defaultRuleSet":{"migrationRules":[{"name":"r","type":"T","mode":"READ"}]}})"),
            "42210");
  EXPECT_EQ(put("/config", R"({"validateFields":true})"), "422");
}

TEST_F(RegistrySettings, AnAliasStandsForItsSubject) {
  add("a", text(1));
  put("/config/b", R"({"alias":"a"})");
  EXPECT_EQ(add("b", text(2)), "2/2");
  EXPECT_EQ(member(get("/subjects/b/versions/1"), "subject"), "a");
  EXPECT_THAT(get("/schemas?aliases=true"), HasSubstr(R"("aliases":["b"])"));
}

TEST_F(RegistrySettings, OnlyVersionsOfOneGroupAreCompared) {
  put("/config", R"({"compatibilityGroup":"major"})");
  add("a", R"("int")", R"("metadata":{"properties":{"major":"1"}})");
  EXPECT_EQ(add("a", R"("null")", R"("metadata":{"properties":{"major":"1"}})"), "40901");
  EXPECT_EQ(add("a", R"("null")", R"("metadata":{"properties":{"major":"2"}})"), "2/2");
}

TEST_F(RegistrySettings, MetadataIsMergedFromDefaultToOverride) {
  put("/config",
      R"({"defaultMetadata":{"properties":{"a":"d","b":"d"}},"overrideMetadata":{"properties":{"c":"o"}}})");
  add("a", text(1), R"("metadata":{"properties":{"b":"s","c":"s"}})");
  EXPECT_EQ(member(get("/schemas/ids/1"), "metadata"),
            R"({"properties":{"a":"d","b":"s","c":"o"}})");
}

TEST_F(RegistrySettings, ReadOnlyRefusesChanges) {
  add("a", text(1));
  EXPECT_EQ(get("/mode"), mode("READWRITE"));
  EXPECT_EQ(put("/mode", mode("SOME")), "42204");
  EXPECT_EQ(put("/mode", mode("READONLY")), mode("READONLY"));
  EXPECT_EQ(get("/mode/a"), "40409");
  EXPECT_EQ(get("/mode/a?defaultToGlobal=true"), mode("READONLY"));
  EXPECT_EQ(add("a", text(1)), "1/1");
  EXPECT_EQ(add("a", text(2)), "42205");
  EXPECT_EQ(remove("/subjects/a"), "42205");
  EXPECT_EQ(put("/config/a", level("NONE")), "42205");
  put("/mode/a", mode("READWRITE"));
  EXPECT_EQ(add("a", text(2)), "2/2");
  put("/mode", mode("READONLY_OVERRIDE"));
  EXPECT_EQ(add("a", text(3)), "42205");
  EXPECT_EQ(remove("/mode/a"), mode("READWRITE"));
  EXPECT_EQ(remove("/mode/a"), "40401");
  put("/mode/a", mode("READONLY"));
  remove("/mode?recursive=true");
  EXPECT_EQ(add("a", text(3)), "3/3");
}

TEST_F(RegistrySettings, AnImportChoosesIdsAndVersions) {
  add("a", text(1));
  EXPECT_EQ(add("b", text(2), R"("id":50)"), "42205");
  EXPECT_EQ(put("/mode", mode("IMPORT")), "42205");
  EXPECT_EQ(put("/mode/b", mode("IMPORT")), mode("IMPORT"));
  EXPECT_EQ(put("/mode?force=true", mode("IMPORT")), mode("IMPORT"));
  EXPECT_EQ(add("b", text(2), R"("id":50,"version":7)"), "50/7");
  EXPECT_EQ(add("b", R"("null")", R"("id":40,"version":3)"), "40/3");
  EXPECT_EQ(add("b", text(3), R"("id":50)"), "42205");
  EXPECT_EQ(add("b", text(3), R"("id":51,"version":7)"), "42207");
  EXPECT_EQ(add("b", text(3)), "42205");
  remove("/mode?recursive=true");
  EXPECT_EQ(add("b", text(3)), "51/8");
}

TEST_F(RegistrySettings, AContextHasItsOwnIds) {
  add("a", text(1));
  EXPECT_EQ(add(":.x:b", text(2)), "1/1");
  EXPECT_EQ(numbers(post("/contexts/.x/subjects/b/versions", request(text(3)))), "2/2");
  EXPECT_EQ(get("/contexts"), R"([".",".x"])");
  EXPECT_EQ(get("/contexts?contextPrefix=.x"), R"([".x"])");
  EXPECT_EQ(get("/schemas/ids/1/schema"), text(1));
  EXPECT_EQ(get("/contexts/.x/schemas/ids/1/schema"), text(2));
  EXPECT_EQ(get("/schemas/ids/1/schema?subject=b"), text(2));
  EXPECT_EQ(member(post("/subjects/b", request(text(2))), "subject"), ":.x:b");
  EXPECT_EQ(remove("/contexts/.x"), "42211");
  remove("/subjects/:.x:b");
  remove("/subjects/:.x:b?permanent=true");
  EXPECT_EQ(remove("/contexts/.x"), "");
  EXPECT_EQ(get("/contexts"), R"(["."])");
}

TEST_F(RegistrySettings, SmallRoutesRespond) {
  EXPECT_EQ(get("/"), "{}");
  EXPECT_EQ(post("/", ""), "{}");
  EXPECT_EQ(get("/schemas/types"), R"(["JSON","PROTOBUF","AVRO"])");
  EXPECT_EQ(get("/associations/resources/-/orders?resourceType=topic"), "[]");
  EXPECT_THAT(get("/v1/metadata/id"), HasSubstr(R"("kafka-cluster":"c1")"));
  EXPECT_THAT(get("/v1/metadata/version"), HasSubstr("commitId"));
  EXPECT_EQ(get("/dek-registry/v1/keks"), "404");
  EXPECT_EQ(put("/subjects", "{}"), "405");
  EXPECT_EQ(post("/subjects/a/versions", "{"), "400");
}

TEST_F(RegistrySettings, AWrongMethodGetsTheMethodsOfThePath) {
  http::ServerRequest sent;
  sent.method = "PUT";
  sent.set_target("/subjects/a/versions");
  EXPECT_THAT(send(sent).headers,
              testing::ElementsAre(testing::Pair(testing::StrEq("Allow"), "GET, HEAD, POST")));
}

TEST_F(RegistrySettings, MediaTypesAreThoseOfJson) {
  http::ServerRequest sent;
  sent.method = "PUT";
  sent.path = "/config";
  sent.body = R"({"normalize":false})";
  for (const char* type : {"", "application/octet-stream", "application/json; charset=utf-8",
                           "application/vnd.schemaregistry+json"}) {
    sent.content_type = type;
    EXPECT_EQ(send(sent).status, 200) << type;
  }
  EXPECT_EQ(send(sent).content_type, "application/vnd.schemaregistry.v1+json");
  sent.accept = "application/vnd.schemaregistry.v1+json; q=0.5, application/json";
  EXPECT_EQ(send(sent).content_type, "application/json");
  sent.content_type = "application/x-www-form-urlencoded";
  EXPECT_EQ(send(sent).status, 415);
}

TEST_F(RegistrySettings, ValidationOfNewSchemasCanBeTurnedOff) {
  const std::string lax =
      R"({"type":"record","name":"a-b","fields":[{"name":"a","type":"int","default":null}]})";
  EXPECT_EQ(add("a", lax), "42201");
  put("/config", R"({"validateNewSchemas":false})");
  put("/config/b", R"({"validateNewSchemas":true})");
  EXPECT_EQ(post("/compatibility/subjects/a/versions", request(lax)), R"({"is_compatible":true})");
  EXPECT_EQ(add("a", lax), "1/1");
  EXPECT_EQ(add("b", lax), "42201");
}

TEST_F(RegistrySettings, AnUnknownFieldIsRefused) {
  EXPECT_EQ(put("/config", R"({"compatibility":"NONE","normalise":true})"), "422");
  EXPECT_THAT(message_, HasSubstr("normalise"));
  EXPECT_EQ(put("/config", R"({"defaultMetadata":{"owner":"a"}})"), "422");
  EXPECT_EQ(put("/config", R"({"compatibilityLevel":"NONE","normalize":true})"), "42203");
  EXPECT_EQ(put("/mode", R"({"mode":"IMPORT","force":true})"), "422");
  for (const char* field : {R"("type":"JSON")", R"("references":[{"id":1}])",
                            R"("ruleSet":{"domainRules":[{"name":"r","type":"T","exp":"x"}]})"})
    EXPECT_EQ(add("a", text(1), field), "422") << field;
  EXPECT_TRUE(log_.empty());
}

TEST_F(RegistrySettings, TakesTheRuleSetsOfJavaClients) {
  const std::string rules = R"({"domainRules":[{"name":"r","type":"T"}],"empty":false})";
  EXPECT_EQ(add("a", text(1), R"("ruleSet":)" + rules), "1/1");
  EXPECT_THAT(put("/config", R"({"defaultRuleSet":)" + rules + "}"), HasSubstr("domainRules"));
}

TEST_F(RegistrySettings, AClientMaySendAResponseBack) {
  EXPECT_EQ(add("a", text(1), R"("later":null,"metadata":{"properties":{"myRules":"a"}})"), "1/1");
  for (const char* target : {"/subjects/a/versions/1", "/schemas/ids/1?fetchMaxId=true"})
    EXPECT_EQ(numbers(post("/subjects/a/versions", get(target))), "1/1");
  EXPECT_EQ(put("/config", R"({"compatibilityLevel":"BACKWARD","normalize":true})"),
            R"({"normalize":true})");
}

}  // namespace
}  // namespace registry
