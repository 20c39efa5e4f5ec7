#include "cmd/broker/api/hints/read_watch.h"

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "cluster/metadata/configs.h"
#include "cluster/metadata/image.h"
#include "cmd/broker/api/client_registry.h"
#include "cmd/broker/api/own_clients.h"
#include "cmd/broker/api/request_context.h"
#include "cmd/broker/api/services.h"
#include "cmd/client/admin/read_marks.h"
#include "wire/base/clock.h"

namespace api {

class ReadWatch {
 public:
  // Of each kind.  At the limit, all marks of that kind are forgotten.
  static constexpr size_t kMarksMax = 20'000;
  static constexpr size_t kGroupIdBytesMax = 255;  // a longer one gets no marks

  struct Key {
    std::string group = {};  // empty for a fetch
    wire::Uuid topic = {};
    wire::PartitionIndex partition = 0;
    // Another leader has not seen the earlier fetches.
    wire::Epoch leader_epoch = 0;
    uint64_t reader = 0;  // the connection of a fetch; the client of a lookup

    auto operator<=>(const Key&) const = default;
  };
  using Marks = std::map<Key, client::ReadMark>;

  static ReadWatch& of(ClientRegistry& registry) {
    if (registry.read_watch == nullptr) registry.read_watch = std::make_shared<ReadWatch>();
    return *registry.read_watch;
  }

  // Returns the mark of the key, which is `now` if it is new.
  static client::ReadMark& note(Marks& marks, Key key, const client::ReadMark& now) {
    if (marks.size() >= kMarksMax && !marks.contains(key)) marks.clear();
    client::ReadMark& mark = marks.try_emplace(std::move(key), now).first->second;
    mark.last_ms = now.last_ms;
    return mark;
  }

  Marks lookups;
  Marks fetches;
};

namespace {

// Leaves out a mark whose topic is gone, or whose partition has a later leader.
void add_read_mark(const Services& services, const ReadWatch::Key& key,
                   const client::ReadMark& mark,
                   wire::DescribeConfigsResponse::DescribeConfigsResult& result) {
  const auto topic = services.image->topic(key.topic);
  const auto* const partition = topic == nullptr ? nullptr : topic->partition(key.partition);
  if (partition == nullptr || partition->leader_epoch != key.leader_epoch) return;
  auto& entry = result.configs.emplace_back();
  entry.name = topic->name;
  entry.value = client::mark_text(mark);
  entry.read_only = true;
}

}  // namespace

void watch_fetch(const RequestContext& context, const wire::FetchRequest& request) {
  if (request.topics.empty() ||
      is_internal_client(context.connection, context.client_id_or_empty()))
    return;
  const Services& services = context.services;
  ReadWatch& watch = ReadWatch::of(*services.clients.registry);
  const uint32_t client = client::client_id_hash(context.client_id_or_empty());
  const wire::TimestampMs now_ms = services.clock->wall_ms();
  for (const auto& named : request.topics) {
    const auto topic = named.topic.empty() ? services.image->topic(named.topic_id)
                                           : services.image->topic(named.topic);
    if (topic == nullptr) continue;
    for (const auto& asked : named.partitions) {
      const auto* const partition = topic->partition(asked.partition);
      if (partition == nullptr) continue;
      client::ReadMark& mark = ReadWatch::note(
          watch.fetches,
          {"", topic->id, asked.partition, partition->leader_epoch, context.connection.id},
          {asked.partition, client, asked.fetch_offset, now_ms, now_ms});
      mark.offset = std::min(mark.offset, asked.fetch_offset);
    }
  }
}

void watch_offset_lookup(const Services& services, std::string_view client_id,
                         const wire::OffsetFetchResponse::OffsetFetchResponseGroup& found) {
  if (client_id == kConsoleClientId || found.group_id.size() > ReadWatch::kGroupIdBytesMax) return;
  ReadWatch& watch = ReadWatch::of(*services.clients.registry);
  const uint32_t client = client::client_id_hash(client_id);
  const wire::TimestampMs now_ms = services.clock->wall_ms();
  for (const auto& named : found.topics) {
    const auto topic = services.image->topic(named.name);
    if (topic == nullptr) continue;
    for (const auto& asked : named.partitions) {
      const auto* const partition = topic->partition(asked.partition_index);
      if (partition == nullptr || asked.error_code != wire::ErrorCode::kNone) continue;
      ReadWatch::note(
          watch.lookups,
          {found.group_id, topic->id, asked.partition_index, partition->leader_epoch, client},
          {asked.partition_index, client, asked.committed_offset, now_ms, now_ms});
    }
  }
}

void describe_reads(const Services& services,
                    const wire::DescribeConfigsRequest::DescribeConfigsResource& resource,
                    wire::DescribeConfigsResponse::DescribeConfigsResult& result) {
  using cluster::metadata::ConfigResourceType;
  const auto& keys = resource.configuration_keys;
  const auto& registry = services.clients.registry;
  if (registry == nullptr || !keys || keys->size() != 1 || keys->front() != client::kReadsKey)
    return;
  const ReadWatch& watch = ReadWatch::of(*registry);
  const auto type = static_cast<ConfigResourceType>(resource.resource_type);
  if (type == ConfigResourceType::kGroup) {
    for (auto entry = watch.lookups.lower_bound({.group = resource.resource_name});
         entry != watch.lookups.end() && entry->first.group == resource.resource_name; ++entry)
      add_read_mark(services, entry->first, entry->second, result);
    return;
  }
  const auto topic = services.image->topic(resource.resource_name);
  if (type != ConfigResourceType::kTopic || topic == nullptr) return;
  for (auto entry = watch.fetches.lower_bound({.topic = topic->id});
       entry != watch.fetches.end() && entry->first.topic == topic->id; ++entry) {
    client::ReadMark mark = entry->second;
    mark.is_connected = registry->connections().contains(entry->first.reader);
    add_read_mark(services, entry->first, mark, result);
  }
}

}  // namespace api
