#include "cmd/broker/testing/events/leader_rotation.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cluster/config/broker_config.h"
#include "cluster/metadata/image.h"
#include "cmd/broker/api/controller_call.h"
#include "cmd/broker/api/own_clients.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace api::events {
namespace {

using RotatedTopics = std::vector<wire::ElectLeadersRequest::TopicPartitions>;

// Another node checks the rights of a forwarded request, if the cluster has ACLs.
ForwardedClient privileged_client(const Services& services) {
  const auto& given = services.config->given();
  const auto super_users = given.find("super.users");
  std::vector<std::string_view> names;
  if (super_users != given.end()) names = wire::split_words(super_users->second, ";");
  return {.client_id = std::string(kControlClientId),
          .principal = std::string(names.empty() ? "User:ANONYMOUS" : wire::trim(names.front())),
          .host = "127.0.0.1",
          .charge = nullptr};
}

void rotate(Services& services, RotatedTopics topics) {
  wire::ElectLeadersRequest request;
  request.election_type = cluster::controller::kLeaderRotation;
  request.topic_partitions = std::move(topics);
  wire::Reply<wire::ElectLeadersResponse> reply(
      [](const std::optional<wire::ElectLeadersResponse>& response) {
        if (!response || response->error_code == wire::ErrorCode::kNone) return;
        wire::log::warn("chaos cannot change a leader: the controller responds {}",
                        wire::error_name(response->error_code));
      });
  if (is_forwarded(services, ListenerKind::kBroker)) {
    return forward(*services.quorum.forwarding, privileged_client(services),
                   wire::ElectLeadersRequest::kMaxVersion, std::move(request), std::move(reply));
  }
  services.quorum.controller->elect_leaders({}, std::move(request), std::move(reply));
}

}  // namespace

void rotate_leader(Services& services, std::string_view topic, wire::PartitionIndex partition) {
  rotate(services, {{std::string(topic), {partition}}});
}

void rotate_own_leaders(Services& services) {
  RotatedTopics topics;
  for (const auto& [id, topic] : services.image->topics().by_id()) {
    std::vector<wire::PartitionIndex> led;
    for (wire::PartitionIndex index = 0; index < std::ssize(topic->partitions); ++index) {
      if (topic->partition(index)->leader == services.node_id) led.push_back(index);
    }
    if (!led.empty()) topics.push_back({topic->name, std::move(led)});
  }
  rotate(services, std::move(topics));
}

}  // namespace api::events
