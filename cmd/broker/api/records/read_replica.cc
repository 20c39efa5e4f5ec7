#include "cmd/broker/api/records/read_replica.h"

#include "cluster/metadata/image.h"
#include "cluster/replica/leader/leader.h"
#include "wire/api/fetch.h"

namespace api {

std::string rack_of(const Services& services, const wire::FetchRequest& request, int16_t version) {
  const bool is_consumer = request.replica_id < 0 && request.replica_state.replica_id < 0;
  const bool may_choose =
      services.records.selects_by_rack && version >= kFirstFetchFromFollowers && is_consumer;
  return may_choose ? request.rack_id : std::string();
}

wire::NodeId choose_read_replica(const cluster::replica::Partition& partition,
                                 wire::Offset fetch_offset, const std::string& rack,
                                 const cluster::metadata::MetadataImage& image,
                                 const AdvertisedView& view) {
  const cluster::replica::Leader* const leader = partition.as_leader();
  if (leader == nullptr) return wire::kNoNode;
  return leader->preferred_read_replica(fetch_offset, [&](wire::NodeId node) {
    const cluster::metadata::BrokerImage* const broker = image.broker(node);
    // A broker without an address for this client has no rack for it either.
    return broker != nullptr && !broker->fenced && broker->rack == rack &&
           broker->endpoint(view.listener) != nullptr;
  });
}

}  // namespace api
