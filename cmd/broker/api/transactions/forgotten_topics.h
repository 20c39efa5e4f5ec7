// Creates again the topics that a transactional producer knows from before a reset, or from before the
// restart of a broker in memory, and ends its wait for those that do not come back.
//
// Other clients ask for Metadata at UNKNOWN_TOPIC_OR_PARTITION, which creates the topic.  After
// AddPartitionsToTxn and TxnOffsetCommit, most producers only repeat their request.
#pragma once

#include <string>
#include <vector>

#include "storage/topic_partition.h"
#include "wire/base/callback.h"
#include "wire/error_code.h"

namespace api {

struct RequestContext;
struct Services;

// Of these topics it creates those that the client's Metadata request would, for its next attempt.  Does
// nothing on a broker that keeps its topics.  Returns whether it has begun to create any.
bool create_forgotten_topics(RequestContext& context, std::vector<std::string> names);

// Whether the producer dates from before a reset.  False if another broker coordinates it.
bool is_forgotten_producer(const Services& services, const std::string& transactional_id);

// Gives a test time to create these partitions again.  `done` gets the error to respond with for them:
// one that clients retry if all exist by then, or else one that fails the transaction.
void await_forgotten_partitions(const Services& services, const std::string& transactional_id,
                                std::vector<storage::TopicPartition> partitions,
                                wire::Callback<void(wire::ErrorCode)> done);

}  // namespace api
