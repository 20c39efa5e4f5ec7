#include "cluster/groups/consumer/embedded_protocol.h"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "cluster/coordinator/record.h"
#include "cluster/groups/group_rows.h"
#include "wire/reader.h"

namespace cluster::groups::consumer {
namespace {

// Negative if there is none.
int16_t embedded_version(const wire::Bytes& bytes, int16_t max_version) {
  return std::min(coordinator::leading_int16(bytes.view()).value_or(int16_t{-1}), max_version);
}

template <typename Message>
bool decode_versioned(const wire::Bytes& bytes, Message& message) {
  const int16_t version = embedded_version(bytes, Message::kMaxVersion);
  if (version < 0) return false;
  wire::Reader reader(bytes.slice(sizeof(int16_t)));
  message.decode(reader, version);
  return reader.ok();
}

template <typename Topic>
PartitionSet by_topic_id(const std::vector<Topic>& topics, const metadata::MetadataImage& image) {
  std::vector<TopicIdPartition> all;
  for (const Topic& named : topics) {
    const metadata::TopicPtr topic = image.topic(named.topic);
    if (!topic) continue;
    for (const int32_t partition : named.partitions) all.push_back({topic->id, partition});
  }
  return PartitionSet(std::move(all));
}

}  // namespace

bool decode_embedded(const wire::Bytes& bytes, wire::ConsumerProtocolSubscription& subscription) {
  return decode_versioned(bytes, subscription);
}

bool decode_embedded(const wire::Bytes& bytes, wire::ConsumerProtocolAssignment& assignment) {
  return decode_versioned(bytes, assignment);
}

void set_classic_subscription(MemberMetadata& member,
                              const wire::ConsumerProtocolSubscription& subscription,
                              const std::vector<MemberProtocol>& protocols,
                              int32_t session_timeout_ms) {
  if (subscription.rack_id && !subscription.rack_id->empty()) member.rack_id = subscription.rack_id;
  member.subscribed_topic_names = subscription.topics;
  sort_topic_names(member.subscribed_topic_names);
  // A classic consumer resolves its pattern itself.
  member.subscribed_topic_regex = "";
  MemberMetadata::ClassicMemberMetadata classic;
  classic.session_timeout_ms = session_timeout_ms;
  for (const MemberProtocol& protocol : protocols) {
    classic.supported_protocols.push_back({protocol.name, protocol.metadata});
  }
  member.classic_member_metadata = std::move(classic);
}

PartitionSet owned_partitions(const wire::ConsumerProtocolSubscription& subscription,
                              const metadata::MetadataImage& image) {
  return by_topic_id(subscription.owned_partitions, image);
}

PartitionSet assigned_partitions(const wire::ConsumerProtocolAssignment& assignment,
                                 const metadata::MetadataImage& image) {
  return by_topic_id(assignment.assigned_partitions, image);
}

std::optional<wire::Bytes> encode_assignment(const PartitionSet& partitions,
                                             const wire::Bytes& subscription,
                                             const metadata::MetadataImage& image) {
  const int16_t version =
      embedded_version(subscription, wire::ConsumerProtocolAssignment::kMaxVersion);
  if (version < 0) return std::nullopt;
  wire::ConsumerProtocolAssignment assignment;
  for (const wire::Uuid& id : partitions.topic_ids()) {
    const metadata::TopicPtr topic = image.topic(id);
    if (!topic) continue;
    auto& named = assignment.assigned_partitions.emplace_back();
    named.topic = topic->name;
    named.partitions = partitions.partitions_of(id);
  }
  return encode_value(assignment, version);
}

}  // namespace cluster::groups::consumer
