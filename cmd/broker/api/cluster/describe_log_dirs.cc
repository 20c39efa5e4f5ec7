// DescribeLogDirs (key 35), v0-v5.  v2: flexible.  v3: an error for the whole.  v4: sizes of the
// volume.  v5: cordoned (KIP-1066).
#include "wire/api/describe_log_dirs.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cluster/metadata/image.h"
#include "cmd/broker/api/cluster/handlers.h"
#include "cmd/broker/api/cluster/log_dir_paths.h"
#include "cmd/broker/api/cluster/replica_reports.h"
#include "cmd/broker/api/description.h"
#include "storage/manager/log_directories.h"
#include "wire/base/hash_map.h"

namespace api {
namespace {

using wire::DescribeLogDirsResponse;
using wire::ErrorCode;

std::vector<storage::TopicPartition> partitions_asked(const wire::DescribeLogDirsRequest& request,
                                                      const storage::LogDirectories& directories) {
  std::vector<storage::TopicPartition> asked;
  if (!request.topics) {
    asked.reserve(directories.log_count());
    for (const storage::Log* log : directories.logs()) asked.push_back(log->name());
    return asked;
  }
  std::map<std::string, std::set<wire::PartitionIndex>> named;  // a partition counts once
  for (const auto& topic : *request.topics) {
    auto& partitions = named[topic.topic];
    for (const wire::PartitionIndex partition : topic.partitions) {
      if (partitions.insert(partition).second) asked.push_back({topic.topic, partition});
    }
  }
  return asked;
}

// Collects the sizes of logs, by directory and topic.
class LogSizes {
 public:
  explicit LogSizes(const Services& services) : services_(services) {}

  Micros add(const storage::TopicPartition& name);
  DescribeLogDirsResponse take_response();

 private:
  using Topics = std::map<std::string, DescribeLogDirsResponse::DescribeLogDirsTopic>;

  DescribeLogDirsResponse::DescribeLogDirsPartition& add_log(const storage::Log& log);

  const Services& services_;
  wire::HashMap<const storage::LogDirectory*, Topics> directories_;
};

DescribeLogDirsResponse::DescribeLogDirsPartition& LogSizes::add_log(const storage::Log& log) {
  auto& topic = directories_[&log.directory()][log.name().topic];
  topic.name = log.name().topic;
  auto& partition = topic.partitions.emplace_back();
  partition.partition_index = log.name().partition;
  partition.partition_size = log.size_bytes();
  return partition;
}

Micros LogSizes::add(const storage::TopicPartition& name) {
  constexpr size_t kSegmentsPerMicro = 16;
  const storage::Log* const log = services_.records.log_directories->find(name);
  if (log == nullptr) return 1;
  // It has no lag: no replica's high watermark exceeds the end of its log.
  add_log(*log);
  if (const storage::Log* const copy = services_.records.log_directories->future(name)) {
    auto& partition = add_log(*copy);
    partition.is_future_key = true;
    partition.offset_lag = std::max<int64_t>(0, log->log_end_offset() - copy->log_end_offset());
  }
  return 2 + log->segments().size() / kSegmentsPerMicro;
}

DescribeLogDirsResponse LogSizes::take_response() {
  DescribeLogDirsResponse response;
  for (const auto& directory : services_.records.log_directories->all()) {
    auto& result = response.results.emplace_back();
    result.log_dir = described_path(directory->path());
    if (!directory->online()) {
      result.error_code = ErrorCode::kKafkaStorageError;
      continue;
    }
    result.is_cordoned =
        directory->cordoned() &&
        services_.image->features().metadata_version().cordoned_log_dirs_supported();
    if (const auto space = directory->space()) {
      result.total_bytes = space->total_bytes;
      result.usable_bytes = space->free_bytes;
    }
    for (auto& [name, topic] : directories_[directory.get()])
      result.topics.push_back(std::move(topic));
  }
  return response;
}

}  // namespace

void handle_describe_log_dirs(RequestContext& context, wire::DescribeLogDirsRequest request,
                              wire::Reply<wire::DescribeLogDirsResponse> reply) {
  const Services& services = context.services;
  std::optional<ReplicaReports> reports;
  if (request.odradek_include_reports) reports.emplace(services);
  auto step = [asked = partitions_asked(request, *services.records.log_directories),
               sizes = LogSizes(services), reports = std::move(reports), reply = std::move(reply),
               next = size_t{0}]() mutable -> std::optional<Micros> {
    if (next < asked.size()) {
      if (reports) reports->add(asked[next]);
      return sizes.add(asked[next++]);
    }
    if (reports) {
      std::move(*reports).respond(sizes.take_response(), std::move(reply));
    } else {
      reply(sizes.take_response());
    }
    return std::nullopt;
  };
  describe_in_steps(services, std::move(step));
}

}  // namespace api
