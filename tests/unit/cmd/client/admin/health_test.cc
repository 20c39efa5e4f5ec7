#include "cmd/client/admin/health.h"

#include <gmock/gmock.h>

#include "tests/unit/cmd/client/admin/surveys.h"

namespace client {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

TEST(ClusterHealth, NamesFencedAndSilentBrokersAndOfflineDirectories) {
  Survey survey = survey_of({"", "", "", ""}, {});
  survey.brokers[0].fenced = true;
  survey.directory_errors[2] = {wire::ErrorCode::kNetworkException, "refused"};
  survey.directory_errors[3] = {wire::ErrorCode::kClusterAuthorizationFailed, "denied"};
  auto& directory = survey.directories[4].results.emplace_back();
  directory.log_dir = "/disk";
  directory.error_code = wire::ErrorCode::kKafkaStorageError;
  const Health health = health_of(survey);
  EXPECT_THAT(health.down, ElementsAre(1, 2));
  EXPECT_THAT(health.problems,
              ElementsAre(HasSubstr("broker 1 is fenced"), HasSubstr("broker 2 does not answer"),
                          "log directory /disk of broker 4 is offline"));
}

TEST(ClusterHealth, OfRpkDoesNotDependOnPublishedPorts) {
  Survey survey = survey_of({"", ""}, {});
  survey.directory_errors[2] = {wire::ErrorCode::kNetworkException, "refused"};
  EXPECT_THAT(health_of(survey, Viewpoint::kContainer).down, ElementsAre(2));
  survey.brokers[1].host = "localhost";
  EXPECT_THAT(health_of(survey, Viewpoint::kAdmin).down, ElementsAre(2));
  EXPECT_THAT(health_of(survey, Viewpoint::kContainer).problems, IsEmpty());
  survey.directory_errors[1] = survey.directory_errors[2];
  EXPECT_THAT(health_of(survey, Viewpoint::kClient).down, ElementsAre(1, 2));
  EXPECT_THAT(health_of(survey, Viewpoint::kAdmin).problems, IsEmpty());
  EXPECT_THAT(health_of(survey, Viewpoint::kAdmin).notes,
              ElementsAre(HasSubstr("broker 1 does not answer"), HasSubstr("broker 2")));
  survey.brokers[1].fenced = true;
  EXPECT_THAT(health_of(survey, Viewpoint::kContainer).down, ElementsAre(2));
}

TEST(ClusterHealth, NamesTheWorstProblemFirst) {
  Survey survey = survey_of({"", ""}, {{"__offsets", {{1, 2}, {2}}}, {"orders", {{1, 2}, {2}}}});
  survey.topics[0].internal = true;
  survey.directory_errors[2] = {.code = wire::ErrorCode::kNetworkException, .detail = "refused"};
  EXPECT_THAT(
      health_of(survey).problems,
      ElementsAre(HasSubstr("broker 2 does not answer"), HasSubstr("orders-1 may be stopped"),
                  HasSubstr("__offsets-1 may be stopped"), HasSubstr("orders-0 is under"),
                  HasSubstr("__offsets-0 is under")));
}

TEST(ClusterHealth, DoesNotMissAReplicaThatAMoveAdds) {
  Survey survey = survey_of({"", "", ""}, {{"t", {{3, 2, 1}}}});
  survey.moves[{"t", 0}] = {{3, 2, 1}, {3}, {1}};
  survey.topics[0].partitions[0].isr = {1, 2};
  EXPECT_THAT(health_of(survey).problems, IsEmpty());
  EXPECT_THAT(health_of(survey).notes, ElementsAre("1 partitions are moving"));
  survey.topics[0].partitions[0].isr = {1};
  EXPECT_THAT(health_of(survey).under_replicated, ElementsAre(TopicPartition{"t", 0}));
}

}  // namespace
}  // namespace client
