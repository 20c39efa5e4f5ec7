#include "cmd/platform/security/principals/principal_rules.h"

#include <gtest/gtest.h>

namespace security {
namespace {

constexpr const char* kName = "CN=Anna.Example,OU=ops,O=Example,C=DE";

std::optional<std::string> applied(std::string_view rules, const std::string& name = kName) {
  const auto parsed = PrincipalRules::parse(rules);
  EXPECT_TRUE(parsed.ok()) << parsed.error().detail;
  return parsed.ok() ? parsed->apply(name) : std::nullopt;
}

TEST(PrincipalRules, TheFirstThatFitsCounts) {
  EXPECT_EQ(applied("DEFAULT"), kName);
  EXPECT_EQ(applied(""), kName);
  EXPECT_EQ(applied("RULE:^CN=(.*?),OU=ops.*$/$1/"), "Anna.Example");
  EXPECT_EQ(applied("RULE:^CN=(.*?)\\.(.*?),.*$/$2-$1/L"), "example-anna");
  EXPECT_EQ(applied("RULE:^CN=(.*?),OU=dev.*$/$1/, RULE:^.*O=(.*?),.*$/$1/U, DEFAULT"), "EXAMPLE");
  EXPECT_EQ(applied("RULE:^CN=(.*?),OU=dev.*$/$1/,DEFAULT"), kName);
  EXPECT_EQ(applied("RULE:^CN=(.*?),OU=dev.*$/$1/"), std::nullopt);
}

TEST(PrincipalRules, ReplacementsAreJavas) {
  EXPECT_EQ(applied("RULE:^CN=(?<name>[^,]+),OU=(?<unit>[^,]+),.*$/${name}@${unit}/"),
            "Anna.Example@ops");
  EXPECT_EQ(applied("RULE:^CN=(\\p{Alpha}+)\\u002e.*$/$12\\$\\/$5/"), "Anna2$/$5");
  // Each match is replaced, also the empty one at the end.
  EXPECT_EQ(applied("RULE:.*/x/"), "xx");
  EXPECT_EQ(applied("RULE:^CN=(.*?)/$1/", "CN=anna"), "anna");
}

TEST(PrincipalRules, AReplacementThatFailsAdmitsNobodyWhoMatches) {
  for (const std::string replacement : {"${other}", "${name", "$", "$x"}) {
    const std::string rules = "RULE:^CN=(?<name>Anna).*$/" + replacement + "/,DEFAULT";
    EXPECT_EQ(applied(rules), std::nullopt) << replacement;
    EXPECT_EQ(applied(rules, "CN=ben"), "CN=ben");
  }
  EXPECT_EQ(applied("RULE:^CN=.*$/$1/,DEFAULT"), std::nullopt);
  EXPECT_EQ(applied("RULE:^CN=(.*)$/$1/,DEFAULT", "CN=\xff"), std::nullopt);
}

TEST(PrincipalRules, CaseIsMappedBeyondAscii) {
  EXPECT_EQ(applied("RULE:^CN=(.*)$/$1/L", "CN=J\u00dcRGEN \u0130\u0416 \u039f\u03a3"),
            "j\u00fcrgen i\u0307\u0436 \u03bf\u03c2");
  EXPECT_EQ(applied("RULE:^CN=(.*)$/$1/U", "CN=stra\u00dfe \u0142\u00f7"), "STRASSE \u0141\u00f7");
}

TEST(PrincipalRules, RefusesWhatIsNoRule) {
  for (const char* const rules : {"default", "RULE:^a$", "RULE:^a$/b", "RULE:^(a$/b/",
                                  "DEFAULT DEFAULT", "RULE:a/b/X", "RULE:[a-z&&[^b]]/b/"}) {
    EXPECT_FALSE(PrincipalRules::parse(rules).ok()) << rules;
  }
}

}  // namespace
}  // namespace security
