// Any request or response as JSON and as one line, without its secrets.
//
// Of bytes only the size is shown, and of records the headers of their batches.  A config's value is
// shown only if the config is known not to be sensitive.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cmd/broker/testing/intercept/message_tree.h"

namespace api {
struct Services;
}

namespace api::tree {

// As a string of JSON, cut after 1 KiB.
std::string json_string(std::string_view text);
// The text itself if it is a plain word, else json_string().
std::string word(std::string_view text);

struct MessageText {
  // "null" if it would be too long.
  std::string json = "null";
  // What differs from the defaults: `acks=-1 tweets-0{records=3 bytes=96 sequence=0}`.
  std::string summary = {};
  std::vector<std::string> errors = {};  // each name once
  bool has_secret = false;               // that is left out
};

// `hides_error_messages`: they may quote a secret of the request.
MessageText describe_message(const Value& message, const Services& services,
                             bool hides_error_messages);

}  // namespace api::tree
