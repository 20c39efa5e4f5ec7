#include "cmd/broker/server/peers/peer_identity.h"

#include <gtest/gtest.h>

namespace server {
namespace {

using wire::ErrorCode;
using Verdict = PeerIdentity::Verdict;

wire::FetchResponse fetched(std::initializer_list<ErrorCode> partitions) {
  wire::FetchResponse response;
  for (const ErrorCode code : partitions)
    response.responses.emplace_back().partitions.emplace_back().error_code = code;
  return response;
}

wire::BrokerHeartbeatResponse heartbeat(ErrorCode code) {
  wire::BrokerHeartbeatResponse response;
  response.error_code = code;
  return response;
}

TEST(PeerIdentity, AnotherVoterOrClusterIsKnownAtOnce) {
  wire::VoteResponse vote;
  vote.topics.emplace_back().partitions.emplace_back().error_code = ErrorCode::kInvalidVoterKey;
  EXPECT_EQ(PeerIdentity().judge(vote, 0), Verdict::kWrongNode);
  wire::FetchResponse fetch;
  fetch.error_code = ErrorCode::kInconsistentClusterId;
  EXPECT_EQ(PeerIdentity().judge(fetch, 0), Verdict::kWrongNode);
}

TEST(PeerIdentity, ANodeThatGoesOnDenyingItsRoleIsLeft) {
  PeerIdentity controller;
  EXPECT_EQ(controller.judge(heartbeat(ErrorCode::kNotController), 0), Verdict::kUnknown);
  EXPECT_EQ(controller.judge(wire::ApiVersionsResponse(), 500), Verdict::kUnknown);
  EXPECT_EQ(controller.judge(heartbeat(ErrorCode::kNotController), 1'000), Verdict::kReconnect);
  PeerIdentity leader;
  EXPECT_EQ(leader.judge(fetched({ErrorCode::kNotLeaderOrFollower}), 0), Verdict::kUnknown);
  EXPECT_EQ(leader.judge(fetched({}), 500), Verdict::kUnknown);
  EXPECT_EQ(leader.judge(fetched({ErrorCode::kUnknownTopicId}), 1'000), Verdict::kReconnect);
}

TEST(PeerIdentity, ChangesOfLeadersCostNoConnection) {
  PeerIdentity leader;
  EXPECT_EQ(leader.judge(fetched({ErrorCode::kUnknownLeaderEpoch}), 0), Verdict::kUnknown);
  EXPECT_EQ(leader.judge(fetched({ErrorCode::kNotLeaderOrFollower, ErrorCode::kNone}), 5'000),
            Verdict::kPlausible);
  EXPECT_EQ(leader.judge(fetched({ErrorCode::kFencedLeaderEpoch}), 9'000), Verdict::kUnknown);
}

}  // namespace
}  // namespace server
