// OffsetFetch (key 9), v0-v10.  v0: from ZooKeeper, which a KRaft broker refuses.  v2: all topics,
// error of the group.  v7: require stable.  v8: several groups.  v10: topic ids.
#include "wire/api/offset_fetch.h"

#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "cluster/groups/group_coordinator.h"
#include "cluster/metadata/image.h"
#include "cmd/broker/api/description.h"
#include "cmd/broker/api/groups/group_identity.h"
#include "cmd/broker/api/groups/handlers.h"
#include "cmd/broker/api/groups/zookeeper_offsets.h"
#include "cmd/broker/api/hints/read_watch.h"

namespace api {
namespace {

using cluster::metadata::MetadataImage;
using cluster::metadata::TopicPtr;
using wire::ErrorCode;
using wire::OffsetFetchRequest;
using wire::OffsetFetchResponse;

constexpr int16_t kZooKeeperFetchVersion = 0;
constexpr int16_t kGroupErrorVersion = 2;
constexpr int16_t kManyGroupsVersion = 8;
constexpr int16_t kFetchByIdVersion = 10;
constexpr wire::Offset kInvalidOffset = -1;
constexpr Micros kOffsetMicros = 2;

using FetchGroup = OffsetFetchRequest::OffsetFetchRequestGroup;
using FetchedGroup = OffsetFetchResponse::OffsetFetchResponseGroup;

// Versions below 8 ask for one group, at the top of the request.
std::vector<FetchGroup> groups_of(OffsetFetchRequest& request, int16_t version) {
  if (version >= kManyGroupsVersion) return std::move(request.groups);
  FetchGroup group;
  group.group_id = std::move(request.group_id);
  if (!request.topics) {
    group.topics = std::nullopt;
  } else {
    for (auto& topic : *request.topics) {
      auto& asked = group.topics->emplace_back();
      asked.name = std::move(topic.name);
      asked.partition_indexes = std::move(topic.partition_indexes);
    }
  }
  std::vector<FetchGroup> groups;
  groups.push_back(std::move(group));
  return groups;
}

OffsetFetchResponse::OffsetFetchResponseTopics unknown_topic(
    const OffsetFetchRequest::OffsetFetchRequestTopics& topic, ErrorCode error) {
  OffsetFetchResponse::OffsetFetchResponseTopics unknown;
  unknown.name = topic.name;
  unknown.topic_id = topic.topic_id;
  for (const wire::PartitionIndex index : topic.partition_indexes) {
    auto& partition = unknown.partitions.emplace_back();
    partition.partition_index = index;
    partition.committed_offset = kInvalidOffset;
    partition.error_code = error;
  }
  return unknown;
}

OffsetFetchResponse refuse_zookeeper_fetch(const OffsetFetchRequest& request) {
  OffsetFetchResponse response;
  if (!request.topics) return response;
  // The response has each partition once, and no topic without partitions.
  std::map<std::string, std::set<wire::PartitionIndex>> asked;
  for (const auto& topic : *request.topics) {
    for (const wire::PartitionIndex index : topic.partition_indexes) {
      asked[topic.name].insert(index);
    }
  }
  for (const auto& [name, indexes] : asked) {
    auto& refused = response.topics.emplace_back();
    refused.name = name;
    for (const wire::PartitionIndex index : indexes) {
      auto& partition = refused.partitions.emplace_back();
      partition.partition_index = index;
      partition.committed_offset = kInvalidOffset;
      partition.error_code = ErrorCode::kUnsupportedVersion;
    }
  }
  return response;
}

// Gives each topic of the request its name.  Returns what the response has of topic ids that do not
// exist.
std::vector<OffsetFetchResponse::OffsetFetchResponseTopics> resolve_ids(FetchGroup& group,
                                                                        const Services& services) {
  const MetadataImage& image = *services.image;
  // Kafka Streams repeats the request with the id from before a reset until its metadata expire.
  // Without an offset it fetches, and so learns the new id.
  const ErrorCode error =
      services.test_clock != nullptr ? ErrorCode::kNone : ErrorCode::kUnknownTopicId;
  std::vector<OffsetFetchResponse::OffsetFetchResponseTopics> unknown;
  if (!group.topics) return unknown;
  std::vector<OffsetFetchRequest::OffsetFetchRequestTopics> known;
  for (auto& topic : *group.topics) {
    if (const TopicPtr found = image.topic(topic.topic_id)) {
      topic.name = found->name;
      known.push_back(std::move(topic));
    } else {
      unknown.push_back(unknown_topic(topic, error));
    }
  }
  group.topics = std::move(known);
  return unknown;
}

// A client that asks by id gets no topic that has none: it was deleted.
void add_ids(FetchedGroup& group, const MetadataImage& image) {
  std::erase_if(group.topics, [&](auto& topic) {
    if (!topic.topic_id.is_zero()) return false;
    const TopicPtr found = image.topic(topic.name);
    if (found == nullptr) return true;
    topic.topic_id = found->id;
    return false;
  });
}

// A pending OffsetFetch: responds when the offsets of every group are there, and the last reference
// to this goes.
struct PendingOffsetFetch {
  PendingOffsetFetch(Services& with, int16_t request_version, size_t count,
                     wire::Reply<OffsetFetchResponse> to)
      : services(with), version(request_version), groups(count), reply(std::move(to)) {}
  ~PendingOffsetFetch() { reply(make_response()); }

  // Versions below 8 have the one group at the top, and below 2 no place for its error but the
  // partitions.
  OffsetFetchResponse make_response() {
    OffsetFetchResponse response;
    if (version >= kManyGroupsVersion) {
      response.groups = std::move(groups);
      return response;
    }
    FetchedGroup& group = groups.front();
    if (version >= kGroupErrorVersion) response.error_code = group.error_code;
    for (auto& topic : group.topics) {
      auto& fetched = response.topics.emplace_back();
      fetched.name = std::move(topic.name);
      for (auto& partition : topic.partitions) {
        if (version == kZooKeeperFetchVersion) {
          // ZooKeeper has no metadata, and a missing offset is an error there.
          partition.metadata = "";
          if (partition.error_code == ErrorCode::kNone &&
              partition.committed_offset == kInvalidOffset)
            partition.error_code = ErrorCode::kUnknownTopicOrPartition;
        }
        fetched.partitions.push_back({partition.partition_index, partition.committed_offset,
                                      partition.committed_leader_epoch,
                                      std::move(partition.metadata), partition.error_code});
      }
    }
    return response;
  }

  Services& services;
  int16_t version;
  std::vector<FetchedGroup> groups;
  wire::Reply<OffsetFetchResponse> reply;
};

void fetch_group(const std::shared_ptr<PendingOffsetFetch>& pending, size_t index, FetchGroup group,
                 bool require_stable, const cluster::groups::RequestIdentity& identity) {
  const bool by_id = pending->version >= kFetchByIdVersion;
  auto unknown = by_id ? resolve_ids(group, pending->services)
                       : std::vector<OffsetFetchResponse::OffsetFetchResponseTopics>();
  // If the group fails and the version has no error of groups, each partition gets the error.
  auto asked = pending->version < kGroupErrorVersion ? group.topics : std::nullopt;
  auto done = [pending, index, by_id, unknown = std::move(unknown), client_id = identity.client_id,
               asked = std::move(asked)](std::optional<FetchedGroup> fetched) mutable {
    if (!fetched) return;
    if (fetched->error_code == ErrorCode::kNone) {
      if (pending->services.clients.registry != nullptr)
        watch_offset_lookup(pending->services, client_id, *fetched);
      if (by_id) add_ids(*fetched, *pending->services.image);
      std::move(unknown.begin(), unknown.end(), std::back_inserter(fetched->topics));
    } else if (asked) {
      for (const auto& topic : *asked) {
        fetched->topics.push_back(unknown_topic(topic, fetched->error_code));
      }
    }
    pending->groups[index] = std::move(*fetched);
  };
  pending->services.coordinators.groups->fetch_offsets(std::move(group), require_stable, identity,
                                                       wire::Reply<FetchedGroup>(std::move(done)));
}

void fetch_zookeeper_offsets(RequestContext& context, OffsetFetchRequest request,
                             wire::Reply<OffsetFetchResponse> reply) {
  Services& services = context.services;
  const auto group = zookeeper_group(services, request.group_id);
  if (!group) return reply(refuse_zookeeper_fetch(request));
  request.group_id = *group;
  auto fetch = [&services, groups = groups_of(request, kZooKeeperFetchVersion),
                identity = group_identity(context), reply = std::move(reply)]() mutable {
    const auto pending = std::make_shared<PendingOffsetFetch>(services, kZooKeeperFetchVersion,
                                                              groups.size(), std::move(reply));
    fetch_group(pending, 0, std::move(groups.front()), /*require_stable=*/false, identity);
  };
  await_zookeeper_group(services, *group, std::move(fetch));
}

}  // namespace

void handle_offset_fetch(RequestContext& context, OffsetFetchRequest request,
                         wire::Reply<OffsetFetchResponse> reply) {
  if (context.api_version == kZooKeeperFetchVersion)
    return fetch_zookeeper_offsets(context, std::move(request), std::move(reply));
  std::vector<FetchGroup> groups = groups_of(request, context.api_version);
  const auto pending = std::make_shared<PendingOffsetFetch>(context.services, context.api_version,
                                                            groups.size(), std::move(reply));
  if (groups.empty()) return;
  // A group keeps this error, which clients retry, if its step is dropped.
  for (size_t i = 0; i < groups.size(); ++i) {
    pending->groups[i].group_id = groups[i].group_id;
    pending->groups[i].error_code = ErrorCode::kCoordinatorLoadInProgress;
  }
  auto step = [pending, groups = std::move(groups), require_stable = request.require_stable,
               identity = group_identity(context),
               next = size_t{0}]() mutable -> std::optional<Micros> {
    fetch_group(pending, next, std::move(groups[next]), require_stable, identity);
    Micros cost = kStoreLookupMicros;
    for (const auto& topic : pending->groups[next].topics)
      cost += kOffsetMicros * topic.partitions.size();
    return ++next < groups.size() ? std::optional(cost) : std::nullopt;
  };
  describe_in_steps(context.services, std::move(step));
}

}  // namespace api
