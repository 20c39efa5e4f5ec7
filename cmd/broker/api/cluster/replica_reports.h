// What `odradek cluster damage` learns of this broker's replicas, in a tagged field of DescribeLogDirs.
#pragma once

#include <map>

#include "cmd/broker/api/services.h"
#include "storage/topic_partition.h"
#include "wire/api/describe_log_dirs.h"
#include "wire/base/reply.h"

namespace api {

// Collects the reports of one response.  It keeps no pointer to a log, so other requests may run
// between its calls.
class ReplicaReports {
 public:
  // Begins with the replicas that have a finding.
  explicit ReplicaReports(const Services& services);

  // For a replica that the request names.  Only these have their kept files counted, and their gaps found.
  void add(const storage::TopicPartition& name);
  // Adds the reports, and responds when the disks have been read.
  void respond(wire::DescribeLogDirsResponse response,
               wire::Reply<wire::DescribeLogDirsResponse> reply) &&;

 private:
  struct Entry {
    wire::DescribeLogDirsResponse::ReplicaReport report;
    bool is_named = false;
  };

  const Services& services_;
  std::map<storage::TopicPartition, Entry> entries_;
};

}  // namespace api
