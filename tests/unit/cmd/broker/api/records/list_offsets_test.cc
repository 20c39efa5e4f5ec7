// A lookup by time that needs the disk.
#include "wire/api/list_offsets.h"

#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "cluster/backlog.h"
#include "cluster/replica/pending_lookups.h"
#include "cmd/broker/api/records/handlers.h"
#include "tests/unit/cmd/broker/api/replicas_in_memory.h"
#include "tests/unit/storage/log_fixture.h"

namespace api {
namespace {

using wire::ErrorCode;

// Asks two topics for a time behind their records.  The segment of "cold" must be read for that.
class ColdListOffsets : public ReplicasInMemory {
 protected:
  ColdListOffsets() {
    services_.clock = &clock_;
    services_.timers = &timers_;
    publish({{"cold", {1, 1}}, {"warm", {2, 2}}});
    storage::Log& log = *replicas_->find("cold", 0)->log();
    EXPECT_TRUE(log.append_as_leader(
                       storage::testing::make_batch({.timestamp = 1, .value_size = 2 << 20}), 0)
                    .ok());
    log.segments().active().doubt_timestamps(clock_.wall_ms());
  }
  ~ColdListOffsets() override { replicas_->shut_down(); }

  void list(int16_t version) {
    wire::ListOffsetsRequest request;
    for (const char* name : {"cold", "warm"}) {
      request.topics.emplace_back().name = name;
      request.topics.back().partitions.emplace_back().timestamp = 2;
    }
    for (int32_t index = 1; index <= unknown_partitions_; ++index)
      request.topics.front().partitions.emplace_back().partition_index = index;
    RequestContext of_request = context(wire::ListOffsetsRequest::kApiKey, version);
    response_ = {};
    handle_list_offsets(
        of_request, std::move(request),
        wire::Reply<wire::ListOffsetsResponse>([this](auto given) { response_ = given.value(); }));
    EXPECT_TRUE(response_.topics.empty());
  }
  ErrorCode error_of(size_t topic) const {
    return response_.topics.at(topic).partitions.at(0).error_code;
  }

  wire::ListOffsetsResponse response_;
  int32_t unknown_partitions_ = 0;
};

TEST_F(ColdListOffsets, WaitsForTheDisk) {
  list(7);
  timers_.advance(5'000);
  disk_.run_all();
  EXPECT_EQ(error_of(0), ErrorCode::kNone);
  EXPECT_EQ(error_of(1), ErrorCode::kNone);
}

TEST_F(ColdListOffsets, ADiskThatHangsGivesAnErrorThatTheVersionKnows) {
  for (const int16_t version : {int16_t{4}, int16_t{5}}) {
    list(version);
    timers_.advance(cluster::replica::PendingLookups::kReadWaitMsMax);
    EXPECT_EQ(error_of(0),
              version == 4 ? ErrorCode::kLeaderNotAvailable : ErrorCode::kOffsetNotAvailable);
    EXPECT_EQ(error_of(1), ErrorCode::kNone);
  }
  disk_.run_all();
}

TEST_F(ColdListOffsets, EndsIfTheReplicaStopsMeanwhile) {
  list(7);
  replicas_->shut_down();
  disk_.run_all();
  EXPECT_EQ(error_of(0), ErrorCode::kNotLeaderOrFollower);
}

TEST_F(ColdListOffsets, ThousandsOfPartitionsAreListedInSlices) {
  cluster::Backlog backlog(timers_, "listing");
  services_.listings = &backlog;
  unknown_partitions_ = 2'500;
  list(7);
  EXPECT_EQ(backlog.size(), 1U);
  timers_.advance(0);
  disk_.run_all();
  EXPECT_EQ(error_of(0), ErrorCode::kNone);
  EXPECT_EQ(response_.topics.at(0).partitions.at(2'500).error_code,
            ErrorCode::kUnknownTopicOrPartition);
}

}  // namespace
}  // namespace api
