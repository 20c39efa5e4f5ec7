#include "cmd/broker/api/hints/read_watch.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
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

  // The fetches of one connection.
  struct Session {
    wire::TimestampMs full_fetch_ms = 0;
    wire::TimestampMs last_fetch_ms = 0;
  };

  static ReadWatch& of(ClientRegistry& registry) {
    if (registry.read_watch == nullptr) registry.read_watch = std::make_shared<ReadWatch>();
    return *registry.read_watch;
  }

  // Returns the value of the key, which is `initial` if the key is new.
  template <typename Map>
  static typename Map::mapped_type& entry(Map& map, typename Map::key_type key,
                                          const typename Map::mapped_type& initial = {}) {
    if (map.size() >= kMarksMax && !map.contains(key)) map.clear();
    return map.try_emplace(std::move(key), initial).first->second;
  }

  // Returns the mark of the key, which is `now` if it is new.
  static client::ReadMark& note(Marks& marks, Key key, const client::ReadMark& now) {
    client::ReadMark& mark = entry(marks, std::move(key), now);
    mark.last_ms = now.last_ms;
    mark.is_connected = now.is_connected;
    return mark;
  }

  Marks lookups;
  Marks fetches;
  std::map<uint64_t, Session> sessions;                  // by connection
  std::map<std::string, wire::TimestampMs> assigned_ms;  // the last time, by group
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

template <typename Response, typename Predicate>
void note_assignment(const Services& services, const std::string& group_id,
                     wire::Reply<Response>& reply, Predicate assigns) {
  if (group_id.size() > ReadWatch::kGroupIdBytesMax) return;
  reply = wire::Reply<Response>(
      [registry = services.clients.registry, clock = services.clock, group_id, assigns,
       inner = std::move(reply)](std::optional<Response> response) mutable {
        if (!response) return;
        if (response->error_code == wire::ErrorCode::kNone && assigns(*response))
          ReadWatch::entry(ReadWatch::of(*registry).assigned_ms, group_id) = clock->wall_ms();
        inner(*std::move(response));
      });
}

// Calls `action` with the key of a partition that a fetch names, if the partition exists.
template <typename NamedTopic, typename Action>
void with_fetch_key(const RequestContext& context, const NamedTopic& named,
                    wire::PartitionIndex index, Action action) {
  const auto& image = *context.services.image;
  const auto topic = named.topic.empty() ? image.topic(named.topic_id) : image.topic(named.topic);
  const auto* const partition = topic == nullptr ? nullptr : topic->partition(index);
  if (partition != nullptr)
    action(ReadWatch::Key{"", topic->id, index, partition->leader_epoch, context.connection.id});
}

}  // namespace

void watch_fetch(const RequestContext& context, const wire::FetchRequest& request) {
  if (is_internal_client(context.connection, context.client_id_or_empty())) return;
  const Services& services = context.services;
  ReadWatch& watch = ReadWatch::of(*services.clients.registry);
  const uint32_t client = client::client_id_hash(context.client_id_or_empty());
  const wire::TimestampMs now_ms = services.clock->wall_ms();
  ReadWatch::Session& session = ReadWatch::entry(watch.sessions, context.connection.id);
  session.last_fetch_ms = now_ms;
  if (request.session_epoch <= 0) session.full_fetch_ms = now_ms;
  for (const auto& named : request.topics) {
    for (const auto& asked : named.partitions) {
      with_fetch_key(context, named, asked.partition, [&](ReadWatch::Key key) {
        client::ReadMark& mark =
            ReadWatch::note(watch.fetches, std::move(key),
                            {asked.partition, client, asked.fetch_offset, now_ms, now_ms, true});
        mark.offset = std::min(mark.offset, asked.fetch_offset);
      });
    }
  }
  for (const auto& named : request.forgotten_topics_data) {
    for (const wire::PartitionIndex index : named.partitions) {
      with_fetch_key(context, named, index, [&](const ReadWatch::Key& key) {
        if (const auto mark = watch.fetches.find(key); mark != watch.fetches.end())
          mark->second.is_connected = false;
      });
    }
  }
}

void watch_assignment(const Services& services, const std::string& group_id,
                      wire::Reply<wire::JoinGroupResponse>& reply) {
  note_assignment(services, group_id, reply, [](const auto&) { return true; });
}

void watch_assignment(const Services& services, const std::string& group_id,
                      wire::Reply<wire::ConsumerGroupHeartbeatResponse>& reply) {
  note_assignment(services, group_id, reply,
                  [](const auto& response) { return response.assignment.has_value(); });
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
    const auto assigned = watch.assigned_ms.find(resource.resource_name);
    for (auto entry = watch.lookups.lower_bound({.group = resource.resource_name});
         entry != watch.lookups.end() && entry->first.group == resource.resource_name; ++entry) {
      client::ReadMark mark = entry->second;
      // After a rebalance a consumer may choose its position anew, so earlier fetches prove nothing.
      if (assigned != watch.assigned_ms.end())
        mark.last_ms = std::max(mark.last_ms, assigned->second);
      add_read_mark(services, entry->first, mark, result);
    }
    return;
  }
  const auto topic = services.image->topic(resource.resource_name);
  if (type != ConfigResourceType::kTopic || topic == nullptr) return;
  for (auto entry = watch.fetches.lower_bound({.topic = topic->id});
       entry != watch.fetches.end() && entry->first.topic == topic->id; ++entry) {
    client::ReadMark mark = entry->second;
    // An incremental fetch (KIP-227) also reads the partitions of its session that it does not name.
    const auto session = watch.sessions.find(entry->first.reader);
    if (mark.is_connected && session != watch.sessions.end() &&
        mark.last_ms >= session->second.full_fetch_ms)
      mark.last_ms = session->second.last_fetch_ms;
    mark.is_connected = mark.is_connected && registry->connections().contains(entry->first.reader);
    add_read_mark(services, entry->first, mark, result);
  }
}

}  // namespace api
