// OffsetCommit (key 8), v0-v10.  v0: to ZooKeeper, which a KRaft broker refuses.  v1: generation
// and member; a time for each partition (v1 only).  v2-v4: retention.  v6: leader epoch.  v7:
// static members.  v9: GROUP_ID_NOT_FOUND (KIP-848).  v10: topic ids.
#include "wire/api/offset_commit.h"

#include <optional>
#include <utility>

#include "cluster/groups/group_coordinator.h"
#include "cluster/metadata/image.h"
#include "cmd/broker/api/groups/group_identity.h"
#include "cmd/broker/api/groups/handlers.h"
#include "cmd/broker/api/groups/unknown_partitions.h"
#include "cmd/broker/api/groups/zookeeper_offsets.h"

namespace api {
namespace {

using cluster::metadata::MetadataImage;
using cluster::metadata::TopicPtr;
using wire::ErrorCode;
using wire::OffsetCommitRequest;
using wire::OffsetCommitResponse;

constexpr int16_t kCommitByIdVersion = 10;
constexpr int16_t kZooKeeperCommitVersion = 0;

// Every partition gets the error, if any of them could have been committed; as in Apache, a
// request that names none that exists gets the response of later versions.
std::optional<OffsetCommitResponse> refuse_zookeeper_commit(const OffsetCommitRequest& request,
                                                            const MetadataImage& image) {
  bool exists = false;
  OffsetCommitResponse response;
  for (const auto& topic : request.topics) {
    const TopicPtr known = image.topic(topic.name);
    auto& refused = response.topics.emplace_back();
    refused.name = topic.name;
    for (const auto& partition : topic.partitions) {
      exists =
          exists || (known != nullptr && known->partition(partition.partition_index) != nullptr);
      refused.partitions.push_back({partition.partition_index, ErrorCode::kUnsupportedVersion});
    }
  }
  if (!exists) return std::nullopt;
  return response;
}

void commit_at_coordinator(Services& services, const cluster::groups::RequestIdentity& identity,
                           OffsetCommitRequest request, wire::Reply<OffsetCommitResponse> reply) {
  auto refused = resolve_topics<OffsetCommitResponse::OffsetCommitResponseTopic>(
      request.topics, *services.image, identity.api_version >= kCommitByIdVersion);
  if (request.topics.empty()) {
    OffsetCommitResponse response;
    add_unknown_partitions(response.topics, std::move(refused));
    return reply(std::move(response));
  }
  if (refused.empty()) {
    return services.coordinators.groups->commit_offsets(std::move(request), identity,
                                                        std::move(reply));
  }
  wire::Reply<OffsetCommitResponse> merged(
      [refused = std::move(refused),
       reply = std::move(reply)](std::optional<OffsetCommitResponse> response) mutable {
        if (!response) return;
        add_unknown_partitions(response->topics, std::move(refused));
        reply(std::move(*response));
      });
  services.coordinators.groups->commit_offsets(std::move(request), identity, std::move(merged));
}

}  // namespace

void handle_offset_commit(RequestContext& context, OffsetCommitRequest request,
                          wire::Reply<OffsetCommitResponse> reply) {
  Services& services = context.services;
  if (context.api_version == kZooKeeperCommitVersion) {
    if (const auto group = zookeeper_group(services, request.group_id)) {
      request.group_id = *group;
      auto commit = [&services, identity = group_identity(context), request = std::move(request),
                     reply = std::move(reply)]() mutable {
        commit_at_coordinator(services, identity, std::move(request), std::move(reply));
      };
      return await_zookeeper_group(services, *group, std::move(commit));
    }
    auto refused = refuse_zookeeper_commit(request, *services.image);
    if (refused) return reply(*std::move(refused));
  }
  commit_at_coordinator(services, group_identity(context), std::move(request), std::move(reply));
}

}  // namespace api
