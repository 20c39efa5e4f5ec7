// Looks at the newest records of a topic, so that a writer can do as the topic's producers do.
//
// A producer need not have the right to read its topic, so what cannot be read is left out.  These
// calls take a few requests, create no topic, and wait for no record or leader.
#pragma once

#include <optional>
#include <string>

#include "absl/functional/function_ref.h"
#include "cmd/client/records/partitioner.h"
#include "cmd/client/records/reader.h"

namespace client {

// Visits up to 20 records in each of up to 8 partitions.
void sample_topic(Client& client, const std::string& topic,
                  absl::FunctionRef<void(const FetchedRecord&)> visit);

// Returns the partitioner that puts each of the newest keys where it is.  If several do, the most
// common one wins.  Returns nothing if the topic has one partition or few keys, or if none fits.
std::optional<Partitioner> partitioner_of_topic(Client& client, const std::string& topic);

}  // namespace client
