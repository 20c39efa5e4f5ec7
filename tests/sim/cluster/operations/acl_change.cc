// Turns the authorizer on, and grants and revokes access to a topic. Each broker must decide as its
// metadata says, from its first request on.
#include <utility>

#include "sim/cluster/operations/kinds.h"
#include "wire/api/create_acls.h"
#include "wire/api/delete_acls.h"
#include "wire/api/list_offsets.h"

namespace sim {
namespace {

class AclChange final : public Operation {
 public:
  using Operation::Operation;

  void configure() override {
    for (const auto& node : world_.nodes) {
      node->properties()["authorizer.class.name"] =
          "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
      node->properties()["super.users"] = fmt::format("User:node;{}", kAdmin);
    }
  }

  void act() override {
    SimNode* const broker = running_broker();
    if (broker == nullptr) return;
    if (random_.chance(70)) return try_as_guest(*broker);
    broker->services().image->acls().empty() ? grant(*broker) : revoke(*broker);
  }

 private:
  static constexpr char kGuest[] = "User:guest";
  static constexpr int8_t kTopic = 2;
  static constexpr int8_t kLiteral = 3;
  static constexpr int8_t kRead = 3;
  static constexpr int8_t kAllow = 3;

  void grant(const SimNode& broker) {
    wire::CreateAclsRequest request;
    request.creations.push_back({kTopic, kLastingTopic, kLiteral, kGuest, "*", kRead, kAllow});
    call<wire::CreateAclsResponse>(broker.id(), std::move(request), [this](auto response) {
      if (response && response->results.at(0).error_code == wire::ErrorCode::kNone) ++grants_;
    });
  }

  void revoke(const SimNode& broker) {
    wire::DeleteAclsRequest request;
    request.filters.push_back({kTopic, kLastingTopic, kLiteral, kGuest, "*", kRead, kAllow});
    call<wire::DeleteAclsResponse>(broker.id(), std::move(request), [this](auto response) {
      if (response && !response->filter_results.at(0).matching_acls.empty()) ++revocations_;
    });
  }

  void try_as_guest(SimNode& broker) {
    wire::ListOffsetsRequest request;
    request.replica_id = -1;
    auto& topic = request.topics.emplace_back();
    topic.name = kLastingTopic;
    topic.partitions.emplace_back().timestamp = -2;
    call<wire::ListOffsetsResponse>(
        broker.id(), std::move(request),
        [this, &broker, before = broker.services().image](auto response) {
          // Images share the ACLs until these change.
          if (!response || !broker.is_running() ||
              &broker.services().image->acls() != &before->acls())
            return;
          const bool is_refused = response->topics.at(0).partitions.at(0).error_code ==
                                  wire::ErrorCode::kTopicAuthorizationFailed;
          if (is_refused != before->acls().empty())
            world_.history.fail("node {} {} a client, against its ACLs", broker.id(),
                                is_refused ? "refuses" : "admits");
        },
        {.principal = kGuest});
  }

  uint64_t& grants_ = counter("create an ACL");
  uint64_t& revocations_ = counter("delete an ACL");
};

}  // namespace

std::unique_ptr<Operation> make_acl_change(const OperationContext& context) {
  return std::make_unique<AclChange>(context);
}

}  // namespace sim
