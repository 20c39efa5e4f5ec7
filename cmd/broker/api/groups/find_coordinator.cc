// FindCoordinator (key 10), v0-v6.  v1: transactions.  v4: several keys.  v6: share groups.
#include "wire/api/find_coordinator.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "cluster/config/broker_config.h"
#include "cluster/groups/group_coordinator.h"
#include "cluster/metadata/image.h"
#include "cluster/share_state/share_coordinator.h"
#include "cluster/transactions/transaction_coordinator.h"
#include "cmd/broker/api/groups/handlers.h"
#include "cmd/broker/api/internal_topics.h"
#include "cmd/broker/api/leader_hint.h"
#include "cmd/broker/api/topics/topic_creator.h"

namespace api {
namespace {

using wire::ErrorCode;
using wire::FindCoordinatorResponse;

constexpr int8_t kGroupKey = 0;
constexpr int8_t kTransactionKey = 1;
constexpr int8_t kShareKey = 2;
constexpr int16_t kManyKeysVersion = 4;
constexpr int16_t kShareKeyVersion = 6;

std::string_view topic_for(int8_t key_type) {
  if (key_type == kShareKey) return cluster::share_state::kStateTopic;
  return key_type == kGroupKey ? kOffsetsTopic : kTransactionTopic;
}

FindCoordinatorResponse::Coordinator no_coordinator(const std::string& key, ErrorCode error) {
  FindCoordinatorResponse::Coordinator none;
  none.key = key;
  none.node_id = wire::kNoNode;
  none.port = -1;
  none.error_code = error;
  return none;
}

FindCoordinatorResponse::Coordinator find_coordinator(Services& services, int8_t key_type,
                                                      const std::string& key,
                                                      const AdvertisedView& view) {
  // A request that waits for the internal topic may outlast the coordinators of a stopping node.
  const bool is_gone = key_type == kGroupKey ? services.coordinators.groups == nullptr
                                             : services.coordinators.transactions == nullptr;
  if (is_gone) return no_coordinator(key, ErrorCode::kCoordinatorNotAvailable);
  const auto image = services.image;
  wire::PartitionIndex partition = 0;
  if (key_type == kShareKey) {
    const auto share_key = cluster::share_state::parse_coordinator_key(key);
    if (!share_key) return no_coordinator(key, ErrorCode::kInvalidRequest);
    partition = cluster::share_state::state_partition(*image, *share_key);
  } else {
    partition = key_type == kGroupKey ? services.coordinators.groups->partition_for(key)
                                      : services.coordinators.transactions->partition_for(key);
  }
  const LeaderHint hint = leader_of(*image, topic_for(key_type), partition);
  auto address = address_of(*image, hint.leader_id, view);
  if (!address) return no_coordinator(key, ErrorCode::kCoordinatorNotAvailable);
  FindCoordinatorResponse::Coordinator found;
  found.key = key;
  found.node_id = address->node_id;
  found.host = std::move(address->host);
  found.port = address->port;
  return found;
}

// Versions below 4 ask for one key and have its coordinator at the top of the response.
FindCoordinatorResponse make_response(std::vector<FindCoordinatorResponse::Coordinator> found,
                                      int16_t version) {
  FindCoordinatorResponse response;
  if (version >= kManyKeysVersion) {
    response.coordinators = std::move(found);
    return response;
  }
  auto& one = found.front();
  response.error_code = one.error_code;
  response.error_message = std::string(wire::error_message(one.error_code));
  response.node_id = one.node_id;
  response.host = std::move(one.host);
  response.port = one.port;
  return response;
}

}  // namespace

// Apache responds with COORDINATOR_NOT_AVAILABLE while the first request creates the internal
// topic, and the client retries after its backoff.  Here the first response waits for the topic.
// An emulated release still returns the error for a group, because kafka-python's tests expect it.
void handle_find_coordinator(RequestContext& context, wire::FindCoordinatorRequest request,
                             wire::Reply<wire::FindCoordinatorResponse> reply) {
  std::vector<std::string> keys = context.api_version >= kManyKeysVersion
                                      ? std::move(request.coordinator_keys)
                                      : std::vector{std::move(request.key)};
  const int16_t version = context.api_version;
  const bool has_share_key = request.key_type == kShareKey && version >= kShareKeyVersion &&
                             std::any_of(keys.begin(), keys.end(), [](const std::string& key) {
                               return cluster::share_state::parse_coordinator_key(key).has_value();
                             });
  if (request.key_type != kGroupKey && request.key_type != kTransactionKey && !has_share_key) {
    std::vector<FindCoordinatorResponse::Coordinator> none;
    for (const std::string& key : keys) {
      none.push_back(no_coordinator(key, ErrorCode::kInvalidRequest));
    }
    return reply(make_response(std::move(none), version));
  }
  const std::string_view topic = topic_for(request.key_type);
  const bool has_topic = context.services.image->topic(topic) != nullptr;
  const bool withholds =
      !has_topic && request.key_type == kGroupKey && context.services.config->release() != nullptr;
  auto respond = [&services = context.services, keys = std::move(keys), version, withholds,
                  key_type = request.key_type, view = context.connection.view,
                  reply = std::move(reply)]() mutable {
    std::vector<FindCoordinatorResponse::Coordinator> found;
    found.reserve(keys.size());
    for (const std::string& key : keys) {
      found.push_back(withholds ? no_coordinator(key, ErrorCode::kCoordinatorNotAvailable)
                                : find_coordinator(services, key_type, key, *view));
    }
    reply(make_response(std::move(found), version));
  };
  if (has_topic) return respond();
  context.services.topic_creator->create_internal(
      std::string(topic),
      [respond = std::move(respond)](const TopicCreator::Failures&) mutable { respond(); });
}

}  // namespace api
