// Finds the topics that match a group's regular expressions, in RE2's syntax (KIP-848).
//
// Clients choose the expressions, and one may take long to compile and to match.  So both belong on
// another thread, and a scan runs in slices that let the jobs of other groups pass.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/metadata/topics.h"
#include "wire/base/callback.h"
#include "wire/base/uuid.h"

namespace re2 {
class RE2;
}

namespace cluster::groups::consumer {

// Whether the sender of a heartbeat may describe a topic.  Called on the shard, also later.
using MayDescribe = wire::Callback<bool(std::string_view topic)>;

// Why the expression is not valid, in the words of Apache Kafka's RE2/J; empty if it is valid.
std::string regex_problem(const std::string& pattern);

class RegexScan {
 public:
  struct Result {
    std::string pattern;
    std::vector<std::string> topics;  // sorted
  };

  RegexScan(const std::vector<std::string>& patterns, metadata::TopicsImage topics,
            MayDescribe may_describe);
  ~RegexScan();

  // Until is_done(), call these in turn: the first on any thread, the second on the shard.
  void match_slice();
  void authorize_slice();
  bool is_done() const { return current_ == results_.size(); }

  std::vector<Result>& results() { return results_; }

 private:
  metadata::TopicsImage topics_;
  MayDescribe may_describe_;
  std::vector<Result> results_;
  size_t current_ = 0;                  // of results_
  std::unique_ptr<re2::RE2> compiled_;  // null between two expressions
  metadata::PersistentMap<std::string, wire::Uuid>::Iterator next_topic_;
  std::vector<std::string_view> matched_;  // by the last slice
};

}  // namespace cluster::groups::consumer
