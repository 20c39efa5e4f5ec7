#include "cmd/broker/api/groups/zookeeper_offsets.h"

#include <cstdint>
#include <utility>

#include "cluster/config/broker_config.h"
#include "cluster/config/releases.h"
#include "cluster/groups/group_coordinator.h"
#include "cluster/metadata/image.h"
#include "cluster/timers.h"
#include "cmd/broker/api/internal_topics.h"
#include "cmd/broker/api/leader_hint.h"
#include "cmd/broker/api/topics/topic_creator.h"

namespace api {
namespace {

constexpr wire::DurationMs kGroupLoadPollMs = 10;
constexpr wire::DurationMs kGroupLoadWaitMs = 5'000;

void await_group_load(Services& services, std::string group, wire::DurationMs left_ms,
                      wire::Callback<void()> serve) {
  auto* const groups = services.coordinators.groups;
  if (groups == nullptr) return;
  const LeaderHint hint = leader_of(*services.image, kOffsetsTopic, groups->partition_for(group));
  const bool is_loading = hint.leader_id == services.node_id &&
                          groups->describe_group(group, 0).error_code != wire::ErrorCode::kNone;
  if (!is_loading || left_ms <= 0) return serve();
  auto retry = [&services, group = std::move(group), left_ms, serve = std::move(serve)]() mutable {
    await_group_load(services, std::move(group), left_ms - kGroupLoadPollMs, std::move(serve));
  };
  services.timers->schedule(kGroupLoadPollMs, std::move(retry));
}

}  // namespace

std::optional<std::string> zookeeper_group(const Services& services, const std::string& group_id) {
  const auto* const release = services.config == nullptr ? nullptr : services.config->release();
  if (release == nullptr || !has_zookeeper(*release)) return std::nullopt;
  std::string group = std::string(kZookeeperGroupPrefix) + group_id;
  if (group.size() > INT16_MAX) return std::nullopt;
  return group;
}

void await_zookeeper_group(Services& services, std::string group, wire::Callback<void()> serve) {
  auto load = [&services, group = std::move(group),
               serve = std::move(serve)](const TopicCreator::Failures&) mutable {
    await_group_load(services, std::move(group), kGroupLoadWaitMs, std::move(serve));
  };
  if (services.image->topic(kOffsetsTopic) != nullptr) return load({});
  services.topic_creator->create_internal(std::string(kOffsetsTopic), std::move(load));
}

}  // namespace api
