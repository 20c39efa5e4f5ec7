// ConsumerGroupHeartbeat and ConsumerGroupDescribe through their guards and handlers.

#include <string>
#include <utility>

#include "cmd/broker/api/access/group_guards.h"
#include "cmd/broker/api/authorized_operations.h"
#include "cmd/broker/api/groups/handlers.h"
#include "tests/unit/cluster/groups/consumer/consumer_fixture.h"
#include "tests/unit/cmd/broker/api/handler_calls.h"

namespace api {
namespace {

using wire::ErrorCode;

class ConsumerGroupHandlers : public cluster::groups::consumer::ConsumerFixture,
                              protected HandlerCalls {
 protected:
  ConsumerGroupHandlers() {
    services_.coordinators.groups = coordinator_.get();
    services_.clients.access_control = &access_control_;
    connection_.client_host = "127.0.0.1";
    access_control_.update(acls_);
  }

  void grant(Operation operation, ResourceType type, const std::string& name) {
    const wire::Uuid id = {1, acls_.size()};
    acls_.put(id, {static_cast<int8_t>(type), name,
                   static_cast<int8_t>(cluster::security::PatternType::kLiteral),
                   connection_.principal, "*", static_cast<int8_t>(operation),
                   static_cast<int8_t>(cluster::security::Permission::kAllow)});
    access_control_.update(acls_);
  }

  template <typename Out, typename In>
  Out call(void (*handle)(RequestContext&, In, wire::Reply<Out>), In request) {
    RequestContext context{services_, connection_, slot_, In::kApiKey, 1, 1, "client"};
    Ruling<Out> ruling = guard(Access(context), request);
    if (ruling.refusal) return *ruling.refusal;
    cluster::Pending<Out> pending;
    handle(context, std::move(request), pending.reply());
    timers_.run_due();
    EXPECT_TRUE(pending.answered());
    Out response = pending.answered() ? *pending : Out();
    if (ruling.amend) ruling.amend(response);
    return response;
  }
  ErrorCode join_error() {
    return call(handle_consumer_group_heartbeat, request_of({"a"})).error_code;
  }
  wire::ConsumerGroupDescribeResponse::DescribedGroup description(const std::string& id = "group") {
    return call(handle_consumer_group_describe, wire::ConsumerGroupDescribeRequest{{id}, true})
        .groups.at(0);
  }

  cluster::metadata::AclsImage acls_;
  AccessControl access_control_{{}, clock_};
};

TEST_F(ConsumerGroupHandlers, AMemberNeedsReadOnTheGroupAndDescribeOnItsTopics) {
  EXPECT_EQ(join_error(), ErrorCode::kGroupAuthorizationFailed);
  grant(Operation::kRead, ResourceType::kGroup, "group");
  EXPECT_EQ(join_error(), ErrorCode::kTopicAuthorizationFailed);
  EXPECT_TRUE(list().empty());
  grant(Operation::kDescribe, ResourceType::kTopic, "topic");
  EXPECT_EQ(join_error(), ErrorCode::kNone);
  EXPECT_EQ(description().members.at(0).client_host, "/127.0.0.1");
}

TEST_F(ConsumerGroupHandlers, ARegularExpressionMatchesOnlyWhatTheMemberMayDescribe) {
  set_topic("secret", {9, 9}, 1);
  grant(Operation::kRead, ResourceType::kGroup, "group");
  grant(Operation::kRead, ResourceType::kTopic, "topic");
  Request request = request_of({"a"});
  request.subscribed_topic_names.reset();
  request.subscribed_topic_regex = ".*";
  Consumer a = {"a", {}, call(handle_consumer_group_heartbeat, request).member_epoch};
  beat(a);
  EXPECT_EQ(a.owned, partitions({0, 1, 2, 3}));
}

TEST_F(ConsumerGroupHandlers, ADescriptionNeedsDescribeOnTheGroupAndOnItsTopics) {
  joined("a");
  EXPECT_EQ(description().error_code, ErrorCode::kGroupAuthorizationFailed);
  grant(Operation::kDescribe, ResourceType::kGroup, "group");
  EXPECT_EQ(description().error_code, ErrorCode::kTopicAuthorizationFailed);
  EXPECT_TRUE(description().members.empty());
  grant(Operation::kDescribe, ResourceType::kTopic, "topic");
  EXPECT_EQ(description().members.at(0).member_type, 1);
  EXPECT_EQ(description().authorized_operations, acl_operation::kDescribe);
}

TEST_F(ConsumerGroupHandlers, WithoutTheFeatureBothAreUnsupportedWhoeverAsks) {
  set_feature(cluster::metadata::kGroupVersionFeature, 0);
  EXPECT_EQ(join_error(), ErrorCode::kUnsupportedVersion);
  EXPECT_EQ(description().error_code, ErrorCode::kUnsupportedVersion);
  EXPECT_TRUE(list().empty());
}

TEST_F(ConsumerGroupHandlers, InvalidRequestsAreRefusedBeforeTheCoordinatorIsLookedUp) {
  services_.clients.access_control = nullptr;
  coordinator_->resign_all();
  EXPECT_EQ(call(handle_consumer_group_heartbeat, request_of({""})).error_code,
            ErrorCode::kInvalidRequest);
  EXPECT_EQ(description("").error_code, ErrorCode::kInvalidGroupId);
  EXPECT_EQ(join_error(), ErrorCode::kNotCoordinator);
  EXPECT_EQ(description().error_code, ErrorCode::kNotCoordinator);
}

}  // namespace
}  // namespace api
