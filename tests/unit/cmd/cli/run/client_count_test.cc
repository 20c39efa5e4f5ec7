#include "cmd/cli/run/client_count.h"

#include <gmock/gmock.h>

#include "cmd/broker/testing/intercept/report/report_json.h"
#include "cmd/broker/testing/intercept/report/verdict.h"

namespace cli {
namespace {

const cluster::config::Release* counted_release(const char* name) {
  return name == nullptr ? nullptr : *cluster::config::find_release(name);
}

api::report::Report broker_with_client(const char* release, const std::string& id,
                                       api::report::RequestKind request) {
  api::report::Report report;
  report.release = counted_release(release);
  report.add_requests(report.client({.id_pattern = id}), request, 1);
  return report;
}

TEST(ClientCount, OnlyWorkWithTheRunsReleaseIsATest) {
  const std::vector<api::report::Report> brokers = {
      broker_with_client("2.8", "app", {wire::ApiKey::kProduce, 7}),
      broker_with_client("2.8", "app", {wire::ApiKey::kFetch, 11}),
      broker_with_client("3.9", "probe", {wire::ApiKey::kMetadata, 9}),
      broker_with_client(nullptr, "app", {wire::ApiKey::kProduce, 7})};
  const auto count_as = [&](const char* release) {
    return count_clients(merge_for_run(brokers, counted_release(release)));
  };
  EXPECT_EQ(count_as("2.8").tested, 1U);
  EXPECT_EQ(count_as("4.4").tested, 0U);
  EXPECT_EQ(count_as(nullptr).tested, 2U);
  EXPECT_THAT(describe_uncounted(count_as(nullptr)), testing::IsEmpty());
  EXPECT_THAT(describe_uncounted(count_as("3.9")),
              testing::ElementsAre(testing::StartsWith("1 client only connected"),
                                   testing::EndsWith("2 clients of brokers that ran as Kafka 2.8 "
                                                     "or without --as-version.")));
}

TEST(ClientCount, EachClientIsJudgedByTheReleaseOfItsBroker) {
  const api::report::Report merged =
      merge_for_run({broker_with_client("0.10.2", "app", {wire::ApiKey::kProduce, 2}),
                     broker_with_client(nullptr, "app", {wire::ApiKey::kProduce, 2})},
                    counted_release("0.10.2"));
  EXPECT_THAT(judge_report(merged).summary, testing::HasSubstr("would refuse 1 of 2 clients"));
  EXPECT_EQ(report_json(*api::report::parse_report(report_json(merged))), report_json(merged));
}

}  // namespace
}  // namespace cli
