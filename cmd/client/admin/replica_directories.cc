#include "cmd/client/admin/replica_directories.h"

#include <utility>

#include "cmd/client/response_error.h"
#include "wire/api/alter_replica_log_dirs.h"
#include "wire/api/describe_log_dirs.h"

namespace client {
namespace {

wire::DescribeLogDirsRequest question_for(const std::set<TopicPartition>& partitions) {
  wire::DescribeLogDirsRequest request;
  auto& topics = request.topics.emplace();
  for (const TopicPartition& partition : partitions) {
    if (topics.empty() || topics.back().topic != partition.topic)
      topics.emplace_back().topic = partition.topic;
    topics.back().partitions.push_back(partition.partition);
  }
  return request;
}

}  // namespace

wire::Result<std::map<PartitionReplica, ReplicaDirectory>> find_replica_directories(
    Client& client, const std::set<PartitionReplica>& replicas) {
  std::map<PartitionReplica, ReplicaDirectory> found;
  std::map<wire::NodeId, std::set<TopicPartition>> by_broker;
  for (const PartitionReplica& replica : replicas) {
    found[replica];
    by_broker[replica.broker].insert(replica.partition);
  }
  for (const auto& [broker, partitions] : by_broker) {
    const auto connection = client.node(broker);
    if (!connection.ok()) return connection.error();
    const auto response =
        checked((*connection)->call<wire::DescribeLogDirsResponse>(question_for(partitions)));
    if (!response.ok()) return response.error();
    for (const auto& directory : response->results) {
      for (const auto& topic : directory.topics) {
        for (const auto& partition : topic.partitions) {
          const auto replica = found.find({broker, {topic.name, partition.partition_index}});
          if (replica == found.end()) continue;
          ReplicaDirectory& place = replica->second;
          (partition.is_future_key ? place.future : place.current) = directory.log_dir;
        }
      }
    }
  }
  return found;
}

wire::Result<std::map<PartitionReplica, wire::ErrorCode>> move_to_directories(
    Client& client, const DirectoryMoves& moves) {
  // By broker and path: a broker is asked for all of its replicas at once.
  std::map<wire::NodeId, std::map<std::string, std::map<std::string, std::vector<int32_t>>>> wanted;
  for (const auto& [replica, path] : moves) {
    wanted[replica.broker][path][replica.partition.topic].push_back(replica.partition.partition);
  }
  std::map<PartitionReplica, wire::ErrorCode> outcomes;
  for (const auto& [broker, paths] : wanted) {
    wire::AlterReplicaLogDirsRequest request;
    for (const auto& [path, topics] : paths) {
      auto& directory = request.dirs.emplace_back();
      directory.path = path;
      for (const auto& [topic, partitions] : topics)
        directory.topics.push_back({topic, partitions});
    }
    const auto connection = client.node(broker);
    if (!connection.ok()) return connection.error();
    const auto response = (*connection)->call<wire::AlterReplicaLogDirsResponse>(request);
    if (!response.ok()) return response.error();
    for (const auto& topic : response->results) {
      for (const auto& partition : topic.partitions) {
        outcomes[{broker, {topic.topic_name, partition.partition_index}}] = partition.error_code;
      }
    }
  }
  return outcomes;
}

}  // namespace client
