#include "cmd/broker/api/records/release_refusals.h"

#include <string>
#include <utility>

#include "cluster/config/broker_config.h"
#include "cluster/config/release_values.h"
#include "cluster/metadata/image.h"
#include "cluster/replica/leader/leader.h"
#include "wire/base/text.h"
#include "wire/records/message_set_validation.h"
#include "wire/records/record.h"
#include "wire/records/record_batch.h"

namespace api {
namespace {

// Empty if neither the topic nor the broker sets one.
std::string_view message_format_of(const Services& services, std::string_view topic) {
  const auto& of_topic = services.image->configs().topic(topic);
  if (const auto own = of_topic.find(cluster::config::kMessageFormat); own != of_topic.end())
    return wire::java_trim(own->second);
  const auto& of_broker = services.config->given();
  const auto found = of_broker.find(cluster::config::kBrokersMessageFormat);
  return found == of_broker.end() ? std::string_view() : wire::java_trim(found->second);
}

// Before Kafka 3.0 a broker converts records to the topic's message.format.version (KIP-724).  Odradek
// always stores batches, and only refuses what a format before 0.11 cannot hold.
wire::ErrorCode check_message_format(const Services& services, std::string_view topic,
                                     const wire::Bytes& batch) {
  const std::string_view format = message_format_of(services, topic);
  if (!format.starts_with("0.") || format.starts_with("0.11")) return wire::ErrorCode::kNone;
  // The partition's leader refuses a damaged batch, with the error that says why.
  const auto view = wire::RecordBatchView::parse(batch);
  if (!view.ok()) return wire::ErrorCode::kNone;
  if (view->has_producer_id()) return wire::ErrorCode::kUnsupportedForMessageFormat;
  bool has_headers = false;
  const auto limit =
      static_cast<size_t>(services.config->get_long("odradek.decompression.max.bytes"));
  const wire::Status read = for_each_record_view(*view, limit, [&](const wire::RecordView& record) {
    has_headers = !record.headers.empty();
    return !has_headers;
  });
  return read.ok() && has_headers ? wire::ErrorCode::kUnknownServerError : wire::ErrorCode::kNone;
}

// Before Kafka 3.7 the replication factor does not limit min.insync.replicas (KIP-966).
bool has_too_few_replicas(const Services& services, const cluster::replica::Partition& partition) {
  const cluster::replica::Leader* const leader = partition.as_leader();
  return leader != nullptr && !services.image->features().elr_enabled() &&
         std::cmp_greater(partition.options().min_insync_replicas, leader->in_sync().minimum());
}

}  // namespace

wire::ErrorCode refusal_of_release(const cluster::config::Release& release,
                                   const RequestContext& context, int16_t acks,
                                   const cluster::replica::Partition& partition,
                                   wire::Bytes& records) {
  if (!is_before(release, "3.7")) return wire::ErrorCode::kNone;
  if (acks == -1 && has_too_few_replicas(context.services, partition))
    return wire::ErrorCode::kNotEnoughReplicas;
  if (is_before(release, "2.4") && context.api_version < wire::kFirstProduceVersionOfBatches)
    records = wire::merge_mixed_message_set(std::move(records), partition.options().inflate_limit);
  if (!is_before(release, "3.0") || !wire::is_batch(records.span())) return wire::ErrorCode::kNone;
  return check_message_format(context.services, partition.name().topic, records);
}

}  // namespace api
