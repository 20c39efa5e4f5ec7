// The computation of a group's next target assignment, from a snapshot of the group.
//
// It is made on the shard.  run() touches nothing else, so it may run on another thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "cluster/groups/assignment/partition_set.h"
#include "cluster/groups/consumer/consumer_group.h"
#include "cluster/metadata/topics.h"

namespace cluster::groups::consumer {

class AssignmentJob {
 public:
  AssignmentJob(const ConsumerGroup& group, metadata::TopicsImage topics, std::string assignor);

  // Whether run() may take more than a millisecond or so.
  bool is_large() const { return is_large_; }
  void run();

  int32_t epoch() const { return epoch_; }
  // Each has its id, its metadata and its target: the new one after run().
  std::vector<Member>& members() { return members_; }

 private:
  int32_t epoch_;
  metadata::TopicsImage topics_;
  std::string assignor_;
  ConsumerGroup::Regexes regexes_;
  std::vector<Member> members_;
  bool is_large_ = false;
};

}  // namespace cluster::groups::consumer
