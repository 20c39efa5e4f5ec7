// With several shards, the connection's shard reads the batches of a produce request, so that the
// shard of the partitions reads only their headers.
#pragma once

#include "wire/base/bytes.h"

namespace api {

// Whether `frame` is a produce request in which every batch passes wire::precheck_batch().  It
// refuses nothing: after false the partitions check the batches themselves, so each error arises in
// one place.  `frame` may hold any bytes.  On any thread.
bool precheck_produce(const wire::Bytes& frame);

}  // namespace api
