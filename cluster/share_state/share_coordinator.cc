#include "cluster/share_state/share_coordinator.h"

#include <charconv>
#include <string>
#include <utility>

#include "cluster/coordinator/partition_hash.h"
#include "cluster/share_state/state_shard.h"
#include "wire/base/text.h"

namespace cluster::share_state {

using coordinator::Outbox;

std::optional<ShareKey> parse_coordinator_key(std::string_view text) {
  // A group id may have colons, too.
  const size_t last = text.rfind(':');
  if (last == std::string_view::npos) return std::nullopt;
  const size_t first = text.substr(0, last).rfind(':');
  if (first == std::string_view::npos) return std::nullopt;
  const auto topic_id = wire::Uuid::parse(text.substr(first + 1, last - first - 1));
  const std::string_view group_id = text.substr(0, first);
  wire::PartitionIndex partition = 0;
  const char* const end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data() + last + 1, end, partition);
  if (!topic_id || wire::java_trim(group_id).empty() || parsed.ec != std::errc() ||
      parsed.ptr != end)
    return std::nullopt;
  return ShareKey{std::string(group_id), *topic_id, partition};
}

wire::PartitionIndex state_partition(const metadata::MetadataImage& image, const ShareKey& key) {
  const metadata::TopicPtr topic = image.topic(kStateTopic);
  if (topic == nullptr || topic->partitions.empty()) return -1;
  return coordinator::partition_for_key(
      key.group_id + ':' + key.topic_id.to_string() + ':' + std::to_string(key.partition),
      static_cast<int32_t>(topic->partitions.size()));
}

ShareCoordinator::ShareCoordinator(StateOptions options, coordinator::PartitionRuntime::Ports ports,
                                   coordinator::PartitionPruner& pruner)
    : options_(options),
      ports_(ports),
      pruner_(pruner),
      image_(std::make_shared<const metadata::MetadataImage>()),
      standby_({ports.clock, ports.timers, ports.reader, ports.store},
               coordinator::CoordinatorKind::kShare, inspect_state_record, fold_state_records) {}

ShareCoordinator::~ShareCoordinator() {
  resign_all();
}

StateShard* ShareCoordinator::shard(wire::PartitionIndex partition) {
  const auto found = shards_.find(partition);
  return found == shards_.end() ? nullptr : found->second.get();
}

void ShareCoordinator::handle(Operation operation, const ShareKey& key, const ShareState& request,
                              StateCallback done) {
  StateShard* const led = shard(state_partition(*image_, key));
  if (led == nullptr) {
    constexpr wire::ErrorCode kError = wire::ErrorCode::kNotCoordinator;
    return done(wire::Error{kError, std::string(wire::error_message(kError))});
  }
  const Outbox::Turn turn(outbox_);
  led->handle(operation, key, request, std::move(done));
}

void ShareCoordinator::resign_all() {
  standby_.close();
  while (!shards_.empty()) on_resigned(shards_.begin()->first);
}

void ShareCoordinator::on_elected(wire::PartitionIndex partition, wire::Epoch leader_epoch) {
  StateShard* const led = shard(partition);
  if (led != nullptr && led->runtime().availability() != wire::ErrorCode::kNotCoordinator)
    return led->runtime().continue_in(leader_epoch);
  on_resigned(partition);
  std::unique_ptr<StateShard>& elected = shards_[partition];
  elected = std::make_unique<StateShard>(
      options_, StateShard::Ports{ports_, pruner_, outbox_, image_}, partition, leader_epoch);
  elected->load();
}

void ShareCoordinator::on_resigned(wire::PartitionIndex partition) {
  standby_.release(partition);
  const Outbox::Turn turn(outbox_);
  if (StateShard* const led = shard(partition)) led->close();
  shards_.erase(partition);
}

void ShareCoordinator::on_high_watermark(wire::PartitionIndex partition,
                                         wire::Offset high_watermark) {
  const Outbox::Turn turn(outbox_);
  if (StateShard* const led = shard(partition)) led->runtime().on_high_watermark(high_watermark);
}

void ShareCoordinator::on_replicated(wire::PartitionIndex partition) {
  standby_.on_replicated(partition);
}

void ShareCoordinator::on_truncated(wire::PartitionIndex partition, wire::Offset) {
  standby_.on_truncated(partition);
}

void ShareCoordinator::on_removed(wire::PartitionIndex partition) {
  on_resigned(partition);
  standby_.on_removed(partition);
}

void ShareCoordinator::on_image(const metadata::ImageChanges& changes, const metadata::ImagePtr&,
                                const metadata::ImagePtr& image) {
  image_ = image;
  // The ReplicaSet opens its replicas in this turn, long before the search for orphans.
  if (image->topic(kStateTopic) != nullptr) standby_.remove_orphans_later();
  if (changes.deleted_topics.empty()) return;
  for (const auto& [partition, led] : shards_) led->on_topics_deleted();
}

}  // namespace cluster::share_state
