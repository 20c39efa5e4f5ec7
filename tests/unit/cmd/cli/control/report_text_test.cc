#include "cmd/cli/control/report_text.h"

#include <gmock/gmock.h>

#include "cmd/broker/testing/intercept/report/report_json.h"

namespace cli {
namespace {

void add_reported_producer(api::report::Report& report, const std::string& id, int16_t version) {
  api::report::Client& client = report.client({.id_pattern = id});
  client.ids.add(id);
  report.add_requests(client, {wire::ApiKey::kProduce, version}, 1);
}

TEST(ReportText, NamesStayText) {
  api::report::Report report;
  add_reported_producer(report, "::a\x1b[2J\n`|<b>\xc2\x9b", 9);
  EXPECT_THAT(render_report(report, "markdown"),
              testing::HasSubstr("| `::a\\u001b[2J\\u000a\\u0060\\u007c\\u003cb>\\u009b` |"));
  EXPECT_EQ(render_report(report, "text").find("\n::"), std::string::npos);
  for (const char* format : {"text", "json", "markdown"})
    EXPECT_EQ(render_report(report, format).find_first_of("\x1b\x9b"), std::string::npos);
}

TEST(ReportText, NamesAreNoCommandsOfACiSystem) {
  for (const char* command : {"##[error]", "##vso[task.complete]", "##teamcity[buildProblem]"}) {
    api::report::Report report;
    api::report::Client& client = report.client({command, command, command});
    client.ids.add(command);
    report.add_errors(client, {wire::ApiKey::kProduce, "CONNECTION_CLOSED", command}, 1);
    for (const char* format : {"text", "json", "markdown"})
      EXPECT_THAT(render_report(report, format), testing::Not(testing::HasSubstr(command)));
    EXPECT_EQ(report_json(*api::report::parse_report(render_report(report, "json"))),
              report_json(report));
  }
}

TEST(ReportText, HasTheFindingsAndTheirNotes) {
  api::report::Report report;
  report.findings = {{{.kind = api::report::Finding::Kind::kMemberNotLeft,
                       .client_id = "<b>\x1b",
                       .group_id = "##[error]"}},
                     {"A limit was hit."}};
  EXPECT_THAT(render_report(report, "markdown"),
              testing::HasSubstr("### Findings\n\n- hint: Client `\\u003cb>\\u001b` disconnected"));
  for (const char* format : {"text", "json", "markdown"}) {
    const std::string text = render_report(report, format);
    EXPECT_THAT(text, testing::HasSubstr("Close the consumer"));
    EXPECT_THAT(text, testing::HasSubstr("A limit was hit."));
    EXPECT_THAT(text, testing::Not(testing::ContainsRegex("\x1b|##\\[")));
  }
}

TEST(ReportText, ShowsRefusedClientsFirstAndFoldsAFlood) {
  api::report::Report report;
  for (int i = 0; i < 100; ++i) add_reported_producer(report, std::to_string(i), 9);
  add_reported_producer(report, "old", 2);
  const std::string text = render_report(report, "text");
  EXPECT_THAT(text, testing::ContainsRegex("KAFKA 4\nold +- +1 +0 +refused\n"));
  EXPECT_THAT(text, testing::ContainsRegex("85 more, listed in JSON. +- +85 +0 +ok\n"));
}

}  // namespace
}  // namespace cli
