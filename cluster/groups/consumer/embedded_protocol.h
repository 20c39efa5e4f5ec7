// The subscriptions and assignments that classic consumers embed in JoinGroup and SyncGroup.
//
// Each is an int16 version and a body. A later version only adds fields, so it is read as the last
// known one.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "cluster/groups/assignment/partition_set.h"
#include "cluster/groups/classic/classic_member.h"
#include "cluster/groups/consumer/member.h"
#include "cluster/metadata/image.h"
#include "wire/base/bytes.h"
#include "wire/control/consumer_protocol_assignment.h"
#include "wire/control/consumer_protocol_subscription.h"

namespace cluster::groups::consumer {

// False if the bytes are malformed.
bool decode_embedded(const wire::Bytes& bytes, wire::ConsumerProtocolSubscription& subscription);
bool decode_embedded(const wire::Bytes& bytes, wire::ConsumerProtocolAssignment& assignment);

// Makes the member a classic one with this subscription. REQUIRES: there is a protocol.
void set_classic_subscription(MemberMetadata& member,
                              const wire::ConsumerProtocolSubscription& subscription,
                              const std::vector<MemberProtocol>& protocols,
                              int32_t session_timeout_ms);

// These leave out the topics that do not exist.
PartitionSet owned_partitions(const wire::ConsumerProtocolSubscription& subscription,
                              const metadata::MetadataImage& image);
PartitionSet assigned_partitions(const wire::ConsumerProtocolAssignment& assignment,
                                 const metadata::MetadataImage& image);

// Encodes the partitions of existing topics in the version of the member's subscription. Nothing if
// that has no valid version.
std::optional<wire::Bytes> encode_assignment(const PartitionSet& partitions,
                                             const wire::Bytes& subscription,
                                             const metadata::MetadataImage& image);

}  // namespace cluster::groups::consumer
