// Who the person is, how to connect, and who is connected.
#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "cluster/metadata/image.h"
#include "cmd/broker/api/client_registry.h"
#include "cmd/broker/api/request_context.h"
#include "cmd/broker/api/security/login.h"
#include "cmd/broker/http/console/api/facts.h"
#include "cmd/broker/http/console/api/group_facts.h"
#include "cmd/broker/http/console/api/handlers.h"
#include "cmd/broker/http/console/api/schemas.h"
#include "cmd/broker/http/console/router.h"
#include "cmd/client/admin/groups.h"
#include "cmd/client/missing_topic.h"
#include "cmd/platform/os/ip_address.h"
#include "cmd/platform/version/version.h"
#include "wire/base/clock.h"

namespace console {
namespace {

using MissingTopic = api::ClientRegistry::MissingTopic;

// The shard looks at so many connections, the newest.
constexpr size_t kConnectionsShownMax = 2'000;
constexpr size_t kMissingShownMax = 20;
constexpr size_t kSoftwareBytesMax = 100;

// The connections that are alike in all but their time.
struct ConnectedClient {
  std::string id, host, software, version, principal, listener;
  wire::TimestampMs since = 0;
  size_t connections = 0;
  std::vector<std::string> groups = {};
};
// By host, id and the rest, each with a line break behind it.
using ConnectedClients = std::map<std::string, ConnectedClient>;

http::ServerResponse stopping_response() {
  return error_response(503, "BROKER_NOT_AVAILABLE", "this broker is stopping");
}

bool is_application(const api::ConnectionInfo& info) {
  const bool is_node =
      info.client_software_name == "odradek" && info.client_software_version == "0";
  return !is_node && info.first_client_id != api::kConsoleClientId &&
         (info.login == nullptr || info.login->is_done());
}

ConnectedClients connected_clients(const api::ClientRegistry& registry) {
  ConnectedClients clients;
  size_t left = kConnectionsShownMax;
  const auto& all = registry.connections();
  for (auto entry = all.rbegin(); entry != all.rend() && left > 0; ++entry, --left) {
    const api::ConnectionInfo& info = *entry->second.info;
    if (!is_application(info)) continue;
    ConnectedClient one{info.first_client_id,
                        info.client_host,
                        info.client_software_name.substr(0, kSoftwareBytesMax),
                        info.client_software_version.substr(0, kSoftwareBytesMax),
                        info.principal,
                        info.view->listener};
    std::string key;
    for (const auto* part :
         {&one.host, &one.id, &one.software, &one.version, &one.principal, &one.listener})
      key.append(*part) += '\n';
    ConnectedClient& client = clients.try_emplace(key, std::move(one)).first->second;
    client.since = entry->second.since_ms;
    ++client.connections;
  }
  return clients;
}

// A member is known by its client id and its host, so clients that share both share their groups.
void add_groups(client::Client& client, ConnectedClients& clients) {
  for (const client::GroupDescription& group : groups_with_members(client)) {
    for (const client::GroupMember& member : group.members) {
      const std::string start = member_host(member) + '\n' + member.client_id + '\n';
      for (auto entry = clients.lower_bound(start);
           entry != clients.end() && entry->first.starts_with(start); ++entry) {
        std::vector<std::string>& groups = entry->second.groups;
        if (groups.empty() || groups.back() != group.id) groups.push_back(group.id);
      }
    }
  }
}

// Leaves out the topics that exist by now, unless they look like a slip that the broker has created.
wire::Status write_missing(client::Client& client, const std::vector<MissingTopic>& asked,
                           JsonWriter& json) {
  std::vector<std::string> names;
  for (const MissingTopic& missing : asked) names.push_back(missing.topic);
  const auto topics = client::describe_topics(client, names);
  if (!topics.ok()) return topics.error();
  Partitions partitions;
  for (const client::TopicDescription& topic : *topics) add_partitions(topic, partitions);
  auto extents = extents_of(client, partitions);
  if (!extents.ok()) return extents.error();
  if (!asked.empty()) names = client::topic_names(client);
  size_t left = kMissingShownMax;
  for (size_t i = asked.size(); i-- > 0 && left > 0;) {
    const MissingTopic& missing = asked[i];
    const client::TopicDescription& topic = (*topics)[i];
    const bool exists = topic.error == wire::ErrorCode::kNone;
    if (exists ? !missing.may_be_created : topic.error != wire::ErrorCode::kUnknownTopicOrPartition)
      continue;
    --left;
    const std::string similar = client::similar_topic(missing.topic, names);
    if (similar.empty() && has_had_records(topic, *extents)) continue;
    json.object().field("topic", missing.topic).field("client_id", missing.client_id);
    json.field("host", missing.host).field("count", missing.count).field("last", missing.last_ms);
    json.field("created", exists).known("similar", similar).end();
  }
  return {};
}

}  // namespace

http::ServerResponse get_session(Call& call, History&) {
  JsonWriter json;
  json.object().known("user", call.user).field("needs_login", !call.user.empty());
  json.field("version", version::number());
  json.field("commit", version::commit());
  const bool has_run = call.on_shard([&](api::Services& services) {
    json.field("node_id", services.node_id).field("cluster_id", services.cluster_id);
    json.field("now", services.clock->wall_ms())
        .field("has_schemas", has_schema_registry(services));
  });
  return has_run ? json_response(json.take()) : stopping_response();
}

http::ServerResponse get_connect(Call& call, History&) {
  std::vector<http_ports::OfferedListener> offers;
  JsonWriter json;
  const bool has_run = call.on_shard([&](api::Services& services) {
    write_registry_address(services, call.request, json.object());
    offers = call.router.host().offers(call.request);
    for (http_ports::OfferedListener& offer : offers) {
      for (const auto& [id, broker] : services.image->cluster().brokers) {
        for (const auto& endpoint : broker->endpoints) {
          if (id != services.node_id && endpoint.name == offer.name)
            offer.address += ',' + os::host_and_port(endpoint.host, endpoint.port);
        }
      }
    }
  });
  if (!has_run) return stopping_response();
  json.array("listeners");
  for (const bool is_sure : {true, false}) {
    for (const http_ports::OfferedListener& offer : offers) {
      if (offer.note.empty() != is_sure) continue;
      json.object().field("name", offer.name).field("protocol", offer.protocol);
      json.field("mechanisms", offer.mechanisms).field("bootstrap", offer.address);
      json.known("ca_file", offer.ca_file).known("note", offer.note).end();
    }
  }
  return json_response(json.take());
}

http::ServerResponse get_clients(Call& call, History&) {
  ConnectedClients clients;
  std::vector<MissingTopic> missing;
  JsonWriter json;
  const bool has_run = call.on_shard([&](api::Services& services) {
    clients = connected_clients(*services.clients.registry);
    missing = services.clients.registry->missing();
    json.object().field("node_id", services.node_id);
  });
  if (!has_run) return stopping_response();
  if (!clients.empty()) add_groups(call.client, clients);
  json.field("total", clients.size()).array("clients");
  for (const auto& [key, client] : clients) {
    json.object().field("client_id", client.id).field("host", client.host);
    json.field("software", client.software).field("version", client.version);
    json.field("principal", client.principal).field("listener", client.listener);
    json.field("connections", client.connections).field("since", client.since);
    json.field("groups", client.groups).end();
  }
  const wire::Status written =
      write_missing(call.client, missing, json.end().array("missing_topics"));
  return written.ok() ? json_response(json.take()) : error_response(written.error());
}

}  // namespace console
