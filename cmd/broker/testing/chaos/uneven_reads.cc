#include "cmd/broker/testing/chaos/uneven_reads.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "wire/records/record.h"
#include "wire/records/record_batch_builder.h"

namespace api::chaos {
namespace {

std::string name_or_id(const tree::Value& topic) {
  const tree::Value* const name = topic.find("topic");
  return std::string((name != nullptr ? name : topic.find("topic_id"))->bytes.view());
}

std::optional<wire::RecordBatchView> only_batch_of(const wire::Bytes& records) {
  if (records.file_place() != nullptr) return std::nullopt;
  auto batch = wire::RecordBatchView::parse(records);
  if (!batch.ok() || batch->size_bytes() != records.size()) return std::nullopt;
  return *std::move(batch);
}

// Returns the batch without the second half of the records from `fetch_offset` on.  The consumer skips
// the records before that offset, so its next fetch gets the rest.
std::optional<wire::Bytes> first_half(const wire::Bytes& records, wire::Offset fetch_offset) {
  const auto batch = only_batch_of(records);
  if (!batch || batch->is_control()) return std::nullopt;
  const wire::Offset first = std::max(fetch_offset, batch->base_offset());
  const wire::Offset end = first + (batch->next_offset() - first) / 2;
  const bool has_append_time = batch->timestamp_type() == wire::TimestampType::kLogAppendTime;
  wire::BatchOptions options;
  options.base_offset = batch->base_offset();
  options.partition_leader_epoch = batch->partition_leader_epoch();
  options.producer_id = batch->producer_id();
  options.producer_epoch = batch->producer_epoch();
  options.base_sequence = batch->base_sequence();
  options.transactional = batch->is_transactional();
  if (has_append_time) options.log_append_time = batch->max_timestamp();
  wire::RecordBatchBuilder half(options);
  const auto copy = [&](const wire::RecordView& record) {
    if (record.offset >= end) return false;
    half.append_at(record.offset, record.timestamp, record.key, record.value, record.headers);
    return true;
  };
  const bool is_copied = wire::for_each_record_view(*batch, wire::kDefaultInflateLimit, copy).ok();
  if (!is_copied || half.empty() || half.next_offset() <= first) return std::nullopt;
  return half.build();
}

}  // namespace

bool UnevenReads::limit(uint64_t connection, tree::Value& request) {
  tree::Value* const max_bytes = request.find("max_bytes");
  if (max_bytes == nullptr) return false;
  if (fetch_offsets_.size() + connections_.size() >= kPositionsMax) {
    fetch_offsets_.clear();
    connections_.clear();
  }
  Connection& state = connections_[connection];
  std::vector<tree::Value>& topics = request.find("topics")->items;
  for (const tree::Value& topic : topics) {
    for (const tree::Value& partition : topic.find("partitions")->items) {
      const Position position(connection, name_or_id(topic), partition.find("partition")->number);
      if (fetch_offsets_.insert_or_assign(position, partition.find("fetch_offset")->number).second)
        state = {};
    }
  }
  if (state.responses >= kResponses) return false;
  // The first batch is returned whatever its size (KIP-74).
  max_bytes->number = 1;
  if (order_ == Order::kReversed) {
    std::ranges::reverse(topics);
    for (tree::Value& topic : topics) std::ranges::reverse(topic.find("partitions")->items);
  }
  return true;
}

UnevenReads::Part UnevenReads::count_and_cut(uint64_t connection, const tree::Value& response,
                                             const tree::Value& topic, tree::Value& partition) {
  Connection& state = connections_[connection];
  const std::optional<wire::Offset> fetch_offset = fetch_offset_of(connection, topic, partition);
  wire::Bytes& records = partition.find("records")->bytes;
  std::optional<wire::Bytes> half;
  if (++state.responses <= kCutResponses && fetch_offset) half = first_half(records, *fetch_offset);
  const bool is_cut = half.has_value();
  if (half) records = *std::move(half);
  const bool is_news = !state.is_noticed && leaves_records_behind(connection, response);
  state.is_noticed |= is_news;
  return {.is_cut = is_cut, .is_news = is_news};
}

std::optional<wire::Offset> UnevenReads::fetch_offset_of(uint64_t connection,
                                                         const tree::Value& topic,
                                                         const tree::Value& partition) const {
  const auto position = fetch_offsets_.find(
      Position(connection, name_or_id(topic), partition.find("partition_index")->number));
  return position == fetch_offsets_.end() ? std::nullopt : std::optional(position->second);
}

// Records in a file or in an old format are not read, so they count as a part.
bool UnevenReads::leaves_records_behind(uint64_t connection, const tree::Value& response) const {
  for (const tree::Value& topic : response.find("responses")->items) {
    for (const tree::Value& partition : topic.find("partitions")->items) {
      const auto batch = only_batch_of(partition.find("records")->bytes);
      const std::optional<wire::Offset> next =
          batch ? batch->next_offset() : fetch_offset_of(connection, topic, partition);
      if (next && *next < partition.find("high_watermark")->number) return true;
    }
  }
  return false;
}

}  // namespace api::chaos
