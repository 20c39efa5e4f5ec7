#include "cluster/share_state/share_coordinator.h"

#include <string>
#include <utility>

#include "cluster/coordinator/partition_hash.h"
#include "cluster/share_state/state_shard.h"
#include "wire/base/number.h"
#include "wire/base/text.h"

template class cluster::coordinator::Leadership<cluster::share_state::StateShard>;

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
  const auto partition = wire::parse_number<wire::PartitionIndex>(text.substr(last + 1));
  if (!topic_id || wire::java_trim(group_id).empty() || !partition) return std::nullopt;
  return ShareKey{std::string(group_id), *topic_id, *partition};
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
    : Leadership({ports.clock, ports.timers, ports.reader, ports.store},
                 coordinator::CoordinatorKind::kShare, inspect_state_record, fold_state_records),
      options_(options),
      ports_(ports),
      pruner_(pruner),
      image_(std::make_shared<const metadata::MetadataImage>()) {}

ShareCoordinator::~ShareCoordinator() {
  resign_all();
}

std::unique_ptr<StateShard> ShareCoordinator::make_shard(wire::PartitionIndex partition,
                                                         wire::Epoch leader_epoch) {
  return std::make_unique<StateShard>(options_, StateShard::Ports{ports_, pruner_, outbox_, image_},
                                      partition, leader_epoch);
}

void ShareCoordinator::handle(Operation operation, const ShareKey& key, const ShareState& request,
                              StateCallback done) {
  StateShard* const led = find_shard(state_partition(*image_, key));
  if (led == nullptr) {
    constexpr wire::ErrorCode kError = wire::ErrorCode::kNotCoordinator;
    return done(wire::Error{kError, std::string(wire::error_message(kError))});
  }
  const Outbox::Turn turn(outbox_);
  led->handle(operation, key, request, std::move(done));
}

void ShareCoordinator::on_image(const metadata::ImageChanges& changes, const metadata::ImagePtr&,
                                const metadata::ImagePtr& image) {
  image_ = image;
  // The ReplicaSet opens its replicas in this turn, long before the search for orphans.
  if (image->topic(kStateTopic) != nullptr) on_replicas_known();
  if (changes.deleted_topics.empty()) return;
  for (const auto& [partition, led] : shards()) led->on_topics_deleted();
}

}  // namespace cluster::share_state
