// Lets a request of a consumer wait until this broker's disk has synced.
//
// A produce with acks=1 gets its response before this broker's disk has synced the records, and until
// then consumers do not see them.  Kafka shows them at once where no other replica is in sync.  So a
// request that asks for the end of a log waits for the sync, and finds every record that a producer
// knows to be written.
#pragma once

#include <memory>
#include <vector>

#include "wire/base/callback.h"

namespace cluster::replica {
class Partition;
}  // namespace cluster::replica

namespace api {

struct Services;

// Whether consumers see more of the partition as soon as this disk has synced.
bool awaits_sync(const cluster::replica::Partition& partition);

// Calls `then` when consumers see all that these partitions hold at this moment, as far as only the disk
// is missing; after a second at the latest, and at once if nothing is.
void wait_for_sync(Services& services,
                   const std::vector<std::shared_ptr<cluster::replica::Partition>>& partitions,
                   wire::Callback<void()> then);

}  // namespace api
