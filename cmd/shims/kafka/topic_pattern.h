// A regular expression over topic names, as Kafka's tools take them: commas divide alternatives.
#pragma once

#include <string>
#include <vector>

#include "cmd/client/client.h"
#include "cmd/client/java_pattern.h"

namespace cli::shims {

class TopicPattern {
 public:
  // INVALID_REQUEST in the words of Kafka's TopicFilter.
  static wire::Result<TopicPattern> create(const std::string& text);

  // The whole name.  An error if the pattern takes too many steps.
  wire::Result<bool> matches(const std::string& topic) const { return pattern_.matches(topic); }

 private:
  explicit TopicPattern(client::JavaPattern pattern) : pattern_(std::move(pattern)) {}

  client::JavaPattern pattern_;
};

// The names of the topics that --include means; internal ones are not among them.
wire::Result<std::vector<std::string>> topics_like(client::Client& client, const std::string& text);

}  // namespace cli::shims
