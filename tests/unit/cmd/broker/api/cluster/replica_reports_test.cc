// The tagged fields of `odradek cluster damage`.
#include <optional>

#include <gtest/gtest.h>

#include "cmd/broker/api/cluster/handlers.h"
#include "tests/unit/cmd/broker/api/replicas_in_memory.h"
#include "wire/api/alter_replica_log_dirs.h"
#include "wire/api/describe_log_dirs.h"

namespace api {
namespace {

using wire::ErrorCode;

class ReportsOfABroker : public ReplicasInMemory {
 protected:
  ReportsOfABroker() {
    services_.records.log_directories = directories_.get();
    publish({{"marked", {1, 1}}, {"whole", {2, 2}}});
    timers_.advance(0);
    marked().mark_suspect(storage::SuspectMark::Cause::kLostEnd, 0, 5);
    request_.odradek_include_reports = true;
    request_.topics.emplace();
  }

  storage::Log& marked() { return *replicas_->find("marked", 0)->log(); }
  template <typename Request, typename Response>
  Response call(void (*handle)(RequestContext&, Request, wire::Reply<Response>), Request request) {
    const auto response = begin_call(handle, std::move(request), 2);
    disk_.run_all();
    return response->value();
  }
  auto reports() { return call(handle_describe_log_dirs, request_).odradek_reports; }
  ErrorCode accept(wire::AlterReplicaLogDirsRequest::AcceptedReplica replica) {
    wire::AlterReplicaLogDirsRequest request;
    request.odradek_accept = replica;
    return call(handle_alter_replica_log_dirs, request).odradek_accept_result.value().error_code;
  }

  wire::DescribeLogDirsRequest request_;
};

TEST_F(ReportsOfABroker, StockClientsGetNone) {
  request_ = {};
  EXPECT_FALSE(reports().has_value());
  EXPECT_FALSE(call(handle_alter_replica_log_dirs, {}).odradek_accept_result.has_value());
}

TEST_F(ReportsOfABroker, ASuspectReplicaIsReportedWithoutBeingNamed) {
  const auto all = reports().value();
  ASSERT_EQ(all.size(), 1U);
  EXPECT_EQ(all[0].suspect_cause, "has lost its end");
  EXPECT_EQ(all[0].missing.at(0).end_offset, 5);
}

TEST_F(ReportsOfABroker, NamedReplicasComeOnceWithTheirKeptFiles) {
  for (const char* name : {"/0-0.kept", "/0-1.damaged"})
    ASSERT_TRUE(
        replace_file(files_, marked().path() + name, wire::Bytes::adopt(std::string("abc"))).ok());
  request_.topics = {{"marked", {0, 0}}, {"whole", {-1, 0, 1}}, {"absent", {0}}};
  const auto all = reports().value();
  ASSERT_EQ(all.size(), 2U);
  EXPECT_EQ(all[0].kept_files, 2);
  EXPECT_EQ(all[0].kept_bytes, 6);
  EXPECT_EQ(all[1].kept_files, 0);
}

TEST_F(ReportsOfABroker, AcceptsOnlyTheTopicAndEpochThatTheOperatorHasSeen) {
  EXPECT_EQ(accept({{3, 3}, 0, 0}), ErrorCode::kReplicaNotAvailable);
  EXPECT_EQ(accept({{1, 1}, -1, 0}), ErrorCode::kReplicaNotAvailable);
  EXPECT_EQ(accept({{1, 1}, 0, -1}), ErrorCode::kFencedLeaderEpoch);
  EXPECT_EQ(accept({{1, 1}, 0, 1}), ErrorCode::kUnknownLeaderEpoch);
  EXPECT_TRUE(marked().suspect_mark().has_value());
  EXPECT_EQ(accept({{1, 1}, 0, 0}), ErrorCode::kNone);
  EXPECT_FALSE(marked().suspect_mark().has_value());
}

}  // namespace
}  // namespace api
