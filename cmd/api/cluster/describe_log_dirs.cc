// DescribeLogDirs (key 35), v0-v5.  v2: flexible.  v3: an error for the whole.  v4: sizes of the
// volume.  v5: cordoned (KIP-1066).
#include "wire/api/describe_log_dirs.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "cluster/metadata/image.h"
#include "cmd/api/cluster/handlers.h"
#include "storage/manager/log_directories.h"

namespace api {
namespace {

using wire::DescribeLogDirsResponse;
using wire::ErrorCode;

// The partitions asked for; nothing: all.
using RequestedPartitions = std::optional<std::set<std::pair<std::string, wire::PartitionIndex>>>;

RequestedPartitions partitions_asked(const wire::DescribeLogDirsRequest& request) {
  if (!request.topics) return std::nullopt;
  RequestedPartitions asked;
  asked.emplace();
  for (const auto& topic : *request.topics) {
    for (const wire::PartitionIndex partition : topic.partitions)
      asked->emplace(topic.topic, partition);
  }
  return asked;
}

void add_logs(const Services& services, const storage::LogDirectory& directory,
              const RequestedPartitions& asked,
              DescribeLogDirsResponse::DescribeLogDirsResult& result) {
  std::map<std::string, DescribeLogDirsResponse::DescribeLogDirsTopic> topics;
  const auto add = [&](const storage::Log& log) -> auto& {
    const storage::TopicPartition& name = log.name();
    auto& topic = topics[name.topic];
    topic.name = name.topic;
    auto& partition = topic.partitions.emplace_back();
    partition.partition_index = name.partition;
    partition.partition_size = log.size_bytes();
    return partition;
  };
  for (const storage::Log* log : services.records.log_directories->logs()) {
    const storage::TopicPartition& name = log->name();
    if (asked && !asked->contains({name.topic, name.partition})) continue;
    // It has no lag: no replica's high watermark exceeds the end of its log.
    if (&log->directory() == &directory) add(*log);
    const storage::Log* copy = services.records.log_directories->future(name);
    if (copy == nullptr || &copy->directory() != &directory) continue;
    auto& partition = add(*copy);
    partition.is_future_key = true;
    partition.offset_lag = std::max<int64_t>(0, log->log_end_offset() - copy->log_end_offset());
  }
  for (auto& [name, topic] : topics) result.topics.push_back(std::move(topic));
}

}  // namespace

void handle_describe_log_dirs(RequestContext& context, wire::DescribeLogDirsRequest request,
                              wire::Reply<wire::DescribeLogDirsResponse> reply) {
  const Services& services = context.services;
  const RequestedPartitions asked = partitions_asked(request);
  DescribeLogDirsResponse response;
  for (const auto& directory : services.records.log_directories->all()) {
    auto& result = response.results.emplace_back();
    result.log_dir = directory->path();
    if (!directory->online()) {
      result.error_code = ErrorCode::kKafkaStorageError;
      continue;
    }
    result.is_cordoned =
        directory->cordoned() &&
        services.image->features().metadata_version().cordoned_log_dirs_supported();
    if (const auto space = directory->space()) {
      result.total_bytes = space->total_bytes;
      result.usable_bytes = space->free_bytes;
    }
    add_logs(services, *directory, asked, result);
  }
  reply(std::move(response));
}

}  // namespace api
