#include "cmd/platform/security/kerberos/kerberos_rules.h"

#include <gtest/gtest.h>

namespace security {
namespace {

std::optional<std::string> short_name_by(const std::vector<std::string>& rules,
                                         std::string_view principal) {
  const auto parsed = KerberosRules::parse(rules, "HOME.ORG");
  EXPECT_TRUE(parsed.ok()) << parsed.error().detail;
  return parsed.ok() ? parsed->apply(principal) : std::nullopt;
}

TEST(KerberosRules, DefaultTakesTheNameOfPrincipalsOfTheDefaultRealm) {
  EXPECT_EQ(short_name_by({"DEFAULT"}, "anna@HOME.ORG"), "anna");
  EXPECT_EQ(short_name_by({"DEFAULT"}, "kafka/broker.home.org@HOME.ORG"), "kafka");
  EXPECT_EQ(short_name_by({"DEFAULT"}, "anna@AWAY.ORG"), std::nullopt);
}

TEST(KerberosRules, TheFirstThatFitsCounts) {
  const std::vector<std::string> rules = {"RULE:[1:$1](Job\\..*)s/Job\\.(.*)/$1/g",
                                          "RULE:[2:$1](Job\\..*)s/Job\\.(.*)/$1/g", "DEFAULT"};
  EXPECT_EQ(short_name_by(rules, "Job.night-run@HOME.ORG"), "night-run");
  EXPECT_EQ(short_name_by(rules, "Job.night-run/host@AWAY.ORG"), "night-run");
  EXPECT_EQ(short_name_by(rules, "anna/host@HOME.ORG"), "anna");
  EXPECT_EQ(short_name_by(rules, "anna/host@AWAY.ORG"), std::nullopt);
}

TEST(KerberosRules, ReplacementsAreJavas) {
  EXPECT_EQ(short_name_by({"RULE:[1:$1]s/job-(?<name>.*)/${name}/L"}, "job-\u00c4nne@HOME.ORG"),
            "\u00e4nne");
  EXPECT_EQ(short_name_by({"RULE:[1:$1]s/job-(.*)/$2/", "DEFAULT"}, "job-a@HOME.ORG"),
            std::nullopt);
}

TEST(KerberosRules, FormatsNameRealmAndHost) {
  EXPECT_EQ(short_name_by({"RULE:[2:$2.$1-$0]"}, "anna/admin@HOME.ORG"), "admin.anna-HOME.ORG");
  EXPECT_EQ(short_name_by({"RULE:[1:$1@$0](.*@AWAY\\.ORG)s/@.*//"}, "anna@AWAY.ORG"), "anna");
  EXPECT_EQ(short_name_by({"RULE:[1:everybody]"}, "anna@AWAY.ORG"), "everybody");
  // What names no component, and what leaves a host or a realm in the name, lets nobody in: no later rule counts.
  EXPECT_EQ(short_name_by({"RULE:[1:$2]", "DEFAULT"}, "anna@HOME.ORG"), std::nullopt);
  EXPECT_EQ(short_name_by({"RULE:[1:$]", "DEFAULT"}, "anna@HOME.ORG"), std::nullopt);
  EXPECT_EQ(short_name_by({"RULE:[1:$1@$0]", "DEFAULT"}, "anna@HOME.ORG"), std::nullopt);
}

TEST(KerberosRules, ReplacesOnceOrEverywhere) {
  EXPECT_EQ(short_name_by({"RULE:[1:$1]s/a/o/"}, "anna@HOME.ORG"), "onna");
  EXPECT_EQ(short_name_by({"RULE:[1:$1]s/a/o/g"}, "anna@HOME.ORG"), "onno");
  EXPECT_EQ(short_name_by({"RULE:[1:$1]s/x*/-/g"}, "axb@HOME.ORG"), "-a--b-");  // as Java has it
  EXPECT_EQ(short_name_by({"RULE:[1:$1]s/(.)n/$1$1/g"}, "anna@HOME.ORG"), "aana");
}

TEST(KerberosRules, ChangesLetters) {
  for (const auto& [letters, first, second, third] :
       {std::tuple("/L", "anna", "task", "ops_of_ops"),
        std::tuple("/U", "ANNA", "TASK", "OPS_OF_OPS")}) {
    const std::vector<std::string> rules = {std::string("RULE:[1:$1]") + letters,
                                            std::string("RULE:[2:$1](Task.*)s/Old//") + letters,
                                            std::string("RULE:[2:$1](Dev.*)s/Dev/Ops/g") + letters,
                                            std::string("RULE:[2:$1]") + letters};
    EXPECT_EQ(short_name_by(rules, "Anna@HOME.ORG"), first);
    EXPECT_EQ(short_name_by(rules, "TaskOld/host@AWAY.ORG"), second);
    EXPECT_EQ(short_name_by(rules, "Dev_of_Dev/host@AWAY.ORG"), third);
    EXPECT_EQ(short_name_by(rules, "Anna/host@AWAY.ORG"), first);
  }
}

TEST(KerberosRules, NamesOfThreePartsAreNobody) {
  EXPECT_EQ(short_name_by({"DEFAULT", "RULE:[3:$1]", "RULE:[2:$1]"}, "a/b/c@HOME.ORG"),
            std::nullopt);
  EXPECT_EQ(short_name_by({"DEFAULT", "RULE:[1:$1]"}, "a@b@HOME.ORG"), std::nullopt);
}

TEST(KerberosRules, RefusesWhatIsNoRule) {
  for (const char* const rule :
       {"default", "DEFAUL", "DEFAULT/L", "DEFAULT/g", "rule:[1:$1]", "RULE:[1:$1]/L/U",
        "RULE:[1:$1]/U/L", "RULE:[1:$1]/LU", "RULE:[1:$1/L", "RULE:[1:$1]/l", "RULE:[:$1]",
        "RULE:[1:$1](a", "RULE:[1:$1]((a)", "RULE:[1:$1]s/a/b",
        "RULE:[2:$1](Dev.*)s/Dev/Ops/L/g"}) {
    EXPECT_FALSE(KerberosRules::parse({rule}, "HOME.ORG").ok()) << rule;
  }
}

}  // namespace
}  // namespace security
