// Creates again the topics that a transactional producer knows from before a reset, or from before the
// restart of a broker in memory.
//
// Other clients ask for Metadata at UNKNOWN_TOPIC_OR_PARTITION, which creates the topic.  After
// AddPartitionsToTxn and TxnOffsetCommit, most producers only repeat their request.
#pragma once

#include <string>
#include <vector>

namespace api {

struct RequestContext;

// Of these topics it creates those that the client's Metadata request would, for its next attempt.  Does
// nothing on a broker that keeps its topics.  Returns whether it has begun to create any.
bool create_forgotten_topics(RequestContext& context, std::vector<std::string> names);

}  // namespace api
