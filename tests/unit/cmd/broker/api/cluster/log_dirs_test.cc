// What a client is told of a cordoned log directory (KIP-1066).
#include <optional>

#include <gtest/gtest.h>

#include "cluster/backlog.h"
#include "cluster/metadata/delta.h"
#include "cmd/broker/api/cluster/handlers.h"
#include "tests/unit/cmd/broker/api/replicas_in_memory.h"
#include "wire/api/alter_replica_log_dirs.h"
#include "wire/api/describe_log_dirs.h"

namespace api {
namespace {

using wire::ErrorCode;

class LogDirsOfABroker : public ReplicasInMemory {
 protected:
  LogDirsOfABroker() {
    services_.records.log_directories = directories_.get();
    publish({{"tweets", {1, 1}}});
    timers_.advance(0);
    directories_->all().front()->set_cordoned(true);
  }
  bool is_described_as_cordoned() {
    return call(handle_describe_log_dirs, {}, 5).results.at(0).is_cordoned;
  }
};

TEST_F(LogDirsOfABroker, NoReplicaMovesToACordonedDirectory) {
  wire::AlterReplicaLogDirsRequest request;
  auto& directory = request.dirs.emplace_back();
  directory.path = "/data";
  auto& topic = directory.topics.emplace_back();
  topic.name = "tweets";
  topic.partitions = {0};
  const auto response = call(handle_alter_replica_log_dirs, std::move(request), 2);
  EXPECT_EQ(response.results.at(0).partitions.at(0).error_code,
            ErrorCode::kInvalidReplicaAssignment);
}

TEST_F(LogDirsOfABroker, ItIsToldWhereTheMetadataVersionKnowsOfIt) {
  EXPECT_FALSE(is_described_as_cordoned());
  wire::FeatureLevelRecord version;
  version.name = "metadata.version";
  version.feature_level = 30;
  cluster::metadata::MetadataDelta delta(services_.image);
  ASSERT_TRUE(delta.replay({version, 0}, 0).ok());
  services_.image = std::move(delta).build({});
  EXPECT_TRUE(is_described_as_cordoned());
}

TEST_F(LogDirsOfABroker, ManyPartitionsAreDescribedInSlicesAndEachOnce) {
  cluster::Backlog backlog(timers_, "describing");
  services_.timers = &timers_;
  services_.descriptions = &backlog;
  wire::DescribeLogDirsRequest request;
  auto& topic = request.topics.emplace().emplace_back();
  topic.topic = "tweets";
  for (int32_t index = 2'000; index >= 0; --index) topic.partitions.push_back(index);
  topic.partitions.push_back(0);
  const auto response = begin_call(handle_describe_log_dirs, request, 5);
  EXPECT_FALSE(response->has_value());
  timers_.advance(0);
  EXPECT_EQ(response->value().results.at(0).topics.at(0).partitions.size(), 1U);
}

}  // namespace
}  // namespace api
