// What several pages of the console ask of the cluster.  All of it blocks: for worker threads.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "cmd/client/admin/topics.h"
#include "cmd/client/admin/transactions.h"
#include "cmd/client/client.h"

namespace console {

using Partitions = std::set<client::TopicPartition>;
using Offsets = std::map<client::TopicPartition, wire::Offset>;

// Negative: not known, as for a partition without a leader.
struct Extent {
  wire::Offset start = wire::kNoOffset;
  wire::Offset end = wire::kNoOffset;              // the high watermark
  wire::Offset stable_end = wire::kNoOffset;       // the last stable offset
  wire::ErrorCode error = wire::ErrorCode::kNone;  // why the end is not known

  int64_t records() const { return start < 0 || end < start ? 0 : end - start; }
};
using Extents = std::map<client::TopicPartition, Extent>;

// Has each of the partitions.
wire::Result<Extents> extents_of(client::Client& client, const Partitions& partitions);
// Returns an error for each partition whose end is not known.  Its sentence names the brokers that are down.
using OfflinePartitions = std::map<client::TopicPartition, wire::Error>;
OfflinePartitions offline_partitions(client::Client& client, const Extents& extents);
// Of the largest replica of each partition.  Empty without the right to describe the cluster.
Offsets sizes_of(client::Client& client, const std::vector<std::string>& topics);

void add_partitions(const client::TopicDescription& topic, Partitions& to);
// Returns the partitions of those topics that exist and that the user may describe.
wire::Result<Partitions> partitions_of_topics(client::Client& client,
                                              const std::vector<std::string>& topics);
// False only if it is known that none was ever written.
bool has_had_records(const client::TopicDescription& topic, const Extents& extents);
// The error of a missing topic names a similar one.
wire::Result<client::TopicDescription> find_topic(client::Client& client, const std::string& name);
// INCONSISTENT_TOPIC_ID if the name is now that of another topic than `id`.
wire::Result<wire::Uuid> check_topic_id(client::Client& client, const std::string& name,
                                        const std::string& id);
// One of them, or all if `index` is negative.
wire::Result<Partitions> find_partitions(client::Client& client, const std::string& topic,
                                         int64_t index);

// Of these producers, or of all.
wire::Result<std::vector<client::TransactionListing>> list_open_transactions(
    client::Client& client, std::vector<wire::ProducerId> producers);
struct ListedTransactions {
  std::vector<client::TransactionListing> transactions;
  std::set<wire::NodeId> silent_brokers;  // they are down, or still load their transactions
};
// Returns the open transactions of those brokers that respond.
wire::Result<ListedTransactions> list_reachable_transactions(client::Client& client);

// Ignores the case of ASCII letters.  REQUIRES: `part` is in lower case.
bool has_text(std::string_view text, std::string_view part);

}  // namespace console
