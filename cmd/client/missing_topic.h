// Words the error for a topic that does not exist, and finds the topic that was probably meant.
#pragma once

#include <string>
#include <vector>

#include "wire/base/result.h"

namespace client {

class Client;

// Returns the names of the topics that clients have made, or none if they cannot be listed.
std::vector<std::string> topic_names(Client& client);
// Returns the other topic that was probably meant, or an empty name.
std::string similar_topic(const std::string& name, const std::vector<std::string>& topics);
// Returns the error that proposes the topic `meant`.
wire::Error misspelt_topic(const std::string& name, const std::string& meant);
// Returns the error that says how to create the topic.
wire::Error absent_topic(const std::string& name);
// Returns one of these two errors. It lists all topics, which is too slow for a request to a server.
wire::Error missing_topic(Client& client, const std::string& name);

}  // namespace client
