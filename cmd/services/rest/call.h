// A request on its way through a route of the REST proxy, and what the route may use.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/client/admin/topics.h"
#include "cmd/client/client.h"
#include "cmd/client/records/topic_writer.h"
#include "cmd/platform/http/router.h"
#include "cmd/platform/http/server.h"
#include "cmd/services/registry/reading/registry_client.h"
#include "cmd/services/rest/problem.h"
#include "cmd/services/rest/wait_slots.h"
#include "wire/json/tree/json.h"

namespace rest {

class Instances;
class SchemaCache;

// The cluster, with the rights of the user who has sent the request.
struct Access {
  std::string cluster_id;
  std::string user;  // empty if the broker has no logins
  client::Client& client;
  client::TopicWriters& writers;                     // of that client
  std::optional<registry::RegistryClient> registry;  // nothing if there is none
  bool creates_topics = true;                        // auto.create.topics.enable
  wire::Offset metadata_offset = -1;                 // of the broker, when the request came
  bool has_own_registry = false;                     // `registry` is that of this broker
  bool reads_committed = false;                      // odradek.rest.proxy.consumer.isolation.level
};

struct Call {
  const http::ServerRequest& request;
  http::Segments arguments;  // the parts of the path that the route's pattern leaves open
  Access& access;
  Instances& instances;
  WaitSlots& wait_slots;
  SchemaCache& schemas;

  // REQUIRES: the pattern has # there.
  int32_t number(size_t argument) const;
};

Problem no_route(const http::ServerRequest& request, const http::NoRoute& missed);

// "http://HOST:PORT", as the client has called the proxy.
std::string base_url(const http::ServerRequest& request);

// No body is an empty object.
Result<wire::Json> parse_object(const http::ServerRequest& request);
Result<> check_members(const wire::Json& body, std::initializer_list<std::string_view> names);
Result<client::Apply> read_validate_only(const wire::Json& body);
// A parameter of the query.  Nothing if it is missing, or not above 0.
Result<std::optional<int64_t>> limit_of(const http::ServerRequest& request, const char* name);
// Also of a string.  Nothing if it is no whole number from `min` to `max`.
std::optional<int64_t> integer_in(const wire::Json& json, int64_t min, int64_t max);

Problem no_topic(const std::string& name, Code code);
// With `missing` as the code for a topic that does not exist.
Result<client::TopicDescription> find_topic(client::Client& client, const std::string& name,
                                            Code missing);
Result<client::PartitionState> find_partition(client::Client& client, const std::string& topic,
                                              wire::PartitionIndex index, Code missing_topic);

struct OffsetRange {
  wire::Offset start = 0;
  wire::Offset end = 0;
};
Result<OffsetRange> find_offsets(client::Client& client, const client::TopicPartition& partition);

}  // namespace rest
