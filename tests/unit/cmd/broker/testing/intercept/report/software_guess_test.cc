#include "cmd/broker/testing/intercept/report/software_guess.h"

#include <vector>

#include <gmock/gmock.h>

#include "cmd/broker/testing/intercept/report/verdict.h"

namespace api::report {
namespace {

using testing::ElementsAre;

constexpr RequestKind kNamingProbe{wire::ApiKey::kApiVersions, 4};
constexpr RequestKind kOldProbe{wire::ApiKey::kApiVersions, 0};
constexpr RequestKind kNewMetadata{wire::ApiKey::kMetadata, 7};
constexpr RequestKind kOldMetadata{wire::ApiKey::kMetadata, 1};
constexpr RequestKind kNewProduce{wire::ApiKey::kProduce, 7};
constexpr RequestKind kOldProduce{wire::ApiKey::kProduce, 2};

// All its clients have one id.
class GuessingBroker {
 public:
  explicit GuessingBroker(const char* release = nullptr)
      : guesser_(release == nullptr ? nullptr : *cluster::config::find_release(release)) {
    if (release != nullptr) report.release = *cluster::config::find_release(release);
  }

  void bootstrap(const std::string& version) {
    connect({kNamingProbe, kNewMetadata},
            {ConnectionSoftware::Source::kNamed, "kafka-python", version});
  }

  void connect(const std::vector<RequestKind>& requests, ConnectionSoftware software = {}) {
    const std::string id = "producer-1";
    for (const RequestKind kind : requests) {
      guesser_.update({id, kind, judge_request(kind, report.release) == Verdict::kRefused},
                      software);
      Client& client = report.client({software.name, software.version, "producer-*"});
      client.ids.add(id);
      report.add_requests(client, kind, 1);
    }
  }

  Report report;

 private:
  SoftwareGuesser guesser_;
};

// The software's version, the number of requests, and the verdict.
std::vector<std::string> guessed_rows(const std::vector<Report>& parts) {
  std::vector<std::string> rows;
  const Report merged = merge_reports(parts);
  for (const auto& [key, client] : merged.clients()) {
    rows.push_back(key.software_version + " " + std::to_string(client.request_count()) + " " +
                   std::string(verdict_name(judge_client(client, merged.release).verdict)));
  }
  return rows;
}

TEST(SoftwareGuess, LaterConnectionsGoToTheLastBootstrap) {
  GuessingBroker broker;
  for (const char* version : {"2.1.5", "2.3.0"}) {
    broker.bootstrap(version);
    broker.connect({kNewProduce});
    broker.connect({kNewProduce});
  }
  EXPECT_THAT(guessed_rows({broker.report}), ElementsAre("2.1.5 4 ok", "2.3.0 4 ok"));
}

TEST(SoftwareGuess, AnOldClientWithTheSameIdKeepsItsRow) {
  for (const char* version : {"2.2.15", "3.0.12"}) {
    GuessingBroker broker;
    broker.bootstrap(version);
    broker.connect({kOldMetadata});
    broker.connect({kOldProduce});
    broker.connect({kNewProduce});
    broker.connect({kOldProbe, kOldProduce});
    EXPECT_THAT(guessed_rows({broker.report}),
                ElementsAre(" 4 refused", std::string(version) + " 3 ok"));
  }
}

TEST(SoftwareGuess, AnOldClientThatKafka4ServesKeepsItsRow) {
  GuessingBroker broker;
  broker.bootstrap("2.2.15");
  broker.connect({kNewProduce});
  broker.connect({kOldProbe, kOldMetadata});
  broker.connect({kNewProduce});
  EXPECT_THAT(guessed_rows({broker.report}), ElementsAre(" 3 ok", "2.2.15 3 ok"));
}

TEST(SoftwareGuess, AnOldReleaseLeavesANewClientItsRow) {
  GuessingBroker first("0.10.2");
  GuessingBroker second("0.10.2");
  first.bootstrap("3.0.12");
  for (GuessingBroker* broker : {&first, &second}) broker->connect({kOldProbe, kOldProduce});
  EXPECT_THAT(guessed_rows({second.report, first.report}), ElementsAre("3.0.12 6 unknown"));
}

TEST(SoftwareGuess, OtherBrokersLearnTheSoftwareInTheMerge) {
  GuessingBroker first;
  GuessingBroker second;
  GuessingBroker third;
  first.bootstrap("2.2.15");
  second.connect({kNewProduce});
  EXPECT_THAT(guessed_rows({second.report, first.report}), ElementsAre("2.2.15 3 ok"));
  third.connect({kOldMetadata, kOldProduce});
  EXPECT_THAT(guessed_rows({third.report, second.report, first.report}),
              ElementsAre(" 2 refused", "2.2.15 3 ok"));
}

TEST(SoftwareGuess, TheMergeDoesNotChooseBetweenTwoClients) {
  GuessingBroker first;
  GuessingBroker second;
  first.bootstrap("2.1.5");
  first.bootstrap("2.3.0");
  second.connect({kNewProduce});
  EXPECT_THAT(guessed_rows({first.report, second.report}),
              ElementsAre(" 1 ok", "2.1.5 2 unknown", "2.3.0 2 unknown"));
}

}  // namespace
}  // namespace api::report
