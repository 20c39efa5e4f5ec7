#include "cmd/services/rest/writing.h"

#include <algorithm>
#include <chrono>
#include <tuple>

#include "cmd/platform/os/system_random.h"

namespace rest {
namespace {

// A writer is a few hundred bytes, and 50 for each partition.
constexpr size_t kWritersMax = 1'000;

client::ProducerOptions writer_options(const Call& call, const std::string& topic) {
  const Access& access = call.access;
  using Create = client::Client::Create;
  return {.topic = topic,
          .timeout_ms = static_cast<int32_t>(access.client.options().request_timeout_ms),
          .is_idempotent = true,
          .create = access.creates_topics ? Create::kYes : Create::kNo,
          .isolates_invalid_records = true,
          .first_partition = os::SystemRandom().next(),
          .leader_slots = &call.wait_slots.of_leaders};
}

// The records of a request that go to one partition.
struct PartitionRecords {
  wire::RecordBatchBuilder builder;
  std::vector<WrittenRecord*> results;
  size_t finished = 0;  // so many of the results are final
};
using Partitions = std::map<wire::PartitionIndex, PartitionRecords>;

// Gives each result its partition and its time, or an error.
client::TopicWriter::Batches gather(client::TopicWriter& writer,
                                    std::span<const client::OutgoingRecord> records,
                                    std::span<WrittenRecord> results, Partitions& partitions) {
  const wire::TimestampMs now_ms =
      std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1);
  client::TopicWriter::Batches batches;
  for (size_t at = 0; at < records.size(); ++at) {
    const client::OutgoingRecord& record = records[at];
    WrittenRecord& result = results[at];
    const auto index = writer.partition_for(record);
    if (!index.ok()) {
      result.error = index.error();
      continue;
    }
    result.partition = *index;
    result.timestamp = record.timestamp == wire::kNoTimestamp ? now_ms : record.timestamp;
    PartitionRecords& partition = partitions[*index];
    wire::RecordBatchBuilder& builder = partition.builder;
    // A large record begins a new batch, which would otherwise be too large for the topic.
    const size_t value_bytes = record.value ? record.value->size() : 0;
    if (!builder.empty() && builder.plain_size() + value_bytes > writer.batch_bytes())
      batches[*index].push_back(std::exchange(builder, wire::RecordBatchBuilder()).build());
    client::append_record(record, result.timestamp, builder);
    partition.results.push_back(&result);
  }
  for (auto& [index, partition] : partitions) batches[index].push_back(partition.builder.build());
  return batches;
}

}  // namespace

Result<client::TopicWriter*> open_writer(const Call& call, const std::string& topic) {
  Access& access = call.access;
  if (access.writers.size() >= kWritersMax) access.writers.clear();
  auto known = access.writers.find(topic);
  if (known == access.writers.end())
    known = access.writers.try_emplace(topic, access.client, writer_options(call, topic)).first;
  client::TopicWriter& writer = known->second;
  const auto opened = writer.open(access.metadata_offset);
  if (opened.ok()) return &writer;
  access.writers.erase(topic);
  if (opened.error().code == wire::ErrorCode::kUnknownTopicOrPartition)
    return no_topic(topic, Code::kNoSuchTopic);
  return opened.error();
}

std::vector<WrittenRecord> write_records(Call& call, client::TopicWriter& writer,
                                         std::span<const client::OutgoingRecord> records) {
  const auto names_new_partition = [&](const client::OutgoingRecord& record) {
    return record.partition >= writer.partition_count();
  };
  // If this fails, partition_for() refuses such records.
  if (std::ranges::any_of(records, names_new_partition)) std::ignore = writer.look_up();
  std::vector<WrittenRecord> results(records.size());
  Partitions partitions;
  client::TopicWriter::Batches batches = gather(writer, records, results, partitions);
  const auto on_result = [&](wire::PartitionIndex index, const wire::Bytes& batch,
                             const wire::Result<client::TopicWriter::Appended>& appended) {
    PartitionRecords& partition = partitions.at(index);
    const int32_t count = wire::RecordBatchView::trusted(batch).record_count();
    for (int32_t delta = 0; delta < count; ++delta) {
      WrittenRecord& result = *partition.results[partition.finished++];
      if (!appended.ok()) {
        result.error = appended.error();
        continue;
      }
      if (appended->base_offset >= 0) result.offset = appended->base_offset + delta;
      if (appended->log_append_time >= 0) result.timestamp = appended->log_append_time;
    }
    return wire::Status();
  };
  WaitPermit permit(call.wait_slots.of_writes, kUsualElectionMs);
  client::Wait wait(call.access.client.caller(), call.access.client.patience_ms());
  const wire::Status ended =
      writer.write(std::move(batches), on_result, [&](const wire::Error& error) {
        // Other requests have shown that this leader holds up its writes.
        const bool is_held_up = error.code == wire::ErrorCode::kThrottlingQuotaExceeded;
        return permit.allows(is_held_up ? kUsualElectionMs : wait.waited_ms()) &&
               wait.again(writer.options().topic + " takes no records now");
      });
  CHECK(ended.ok());
  return results;
}

}  // namespace rest
