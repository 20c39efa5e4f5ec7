// Which replica a consumer reads from (KIP-392), as Kafka's RackAwareReplicaSelector chooses it: the leader if it is in the
// consumer's rack, else the most advanced in-sync follower there, else the leader.
#pragma once

#include <cstdint>
#include <string>

#include "cluster/replica/partition.h"
#include "cmd/broker/api/request_context.h"

namespace wire {
struct FetchRequest;
}

namespace api {

// Consumers know of followers from here on.
inline constexpr int16_t kFirstFetchFromFollowers = 11;

// The rack of the consumer that fetches; empty if it gave none, or if replica.selector.class chooses nobody.
std::string rack_of(const Services& services, const wire::FetchRequest& request, int16_t version);

// kNoNode: the leader.  `rack`: not empty.
wire::NodeId choose_read_replica(const cluster::replica::Partition& partition,
                                 wire::Offset fetch_offset, const std::string& rack,
                                 const cluster::metadata::MetadataImage& image,
                                 const AdvertisedView& view);

}  // namespace api
