#include "cmd/cli/records/read_ends.h"

#include <fmt/core.h>

#include "cmd/cli/terminal/warnings.h"
#include "cmd/client/admin/offsets.h"
#include "cmd/client/records/open_transactions.h"

namespace cli {

wire::Result<std::set<client::TopicPartition>> partitions_to_read(
    client::Client& client, const std::vector<std::string>& topics, wire::PartitionIndex only,
    fmt::format_string<std::string_view, wire::PartitionIndex&> missing) {
  std::set<client::TopicPartition> partitions;
  for (const std::string& topic : topics) {
    const auto all = client::partitions_of(client, topic, client::Client::Leaders::kOptional);
    if (!all.ok()) return all.error();
    if (only < 0) {
      partitions.insert(all->begin(), all->end());
    } else if (all->contains({topic, only})) {
      partitions.insert({topic, only});
    } else {
      return wire::Error{wire::ErrorCode::kUnknownTopicOrPartition,
                         fmt::format(missing, std::string_view(topic), only)};
    }
  }
  return partitions;
}

wire::Result<ReadEnds> find_read_ends(client::Client& client,
                                      const std::set<client::TopicPartition>& partitions,
                                      client::Isolation isolation) {
  const auto watermarks =
      awaited_offsets(client, partitions, {.kind = client::StartPosition::Kind::kLatest},
                      client::Isolation::kReadUncommitted);
  if (!watermarks.ok()) return watermarks.error();
  ReadEnds ends{*watermarks};
  if (isolation == client::Isolation::kReadUncommitted) return ends;
  const auto open = client::find_open_transactions(client, *watermarks,
                                                   [](const wire::RecordView&) { return true; });
  if (!open.ok()) return open.error();
  for (const auto& [partition, stable, watermark, hides_records] : *open) {
    ends.offsets[partition] = stable;
    warn_once(fmt::format("{}: -e ends at offset {} of {}, where a transaction is open",
                          partition.to_string(), stable, watermark));
    if (!hides_records) continue;
    ends.completeness = wire::Error{
        wire::ErrorCode::kRequestTimedOut,
        fmt::format(
            "the output lacks the records that other producers have written behind the open "
            "transaction of {}. Try again when it has ended (`odradek txn list`), or read "
            "aborted and open ones too, with -X isolation.level=read_uncommitted",
            partition.to_string())};
  }
  return ends;
}

}  // namespace cli
