#include "cmd/broker/http/console/api/console_api.h"

#include <memory>

#include "cluster/config/broker_config.h"
#include "cmd/broker/http/console/api/handlers.h"
#include "cmd/broker/http/console/api/lag_sampler.h"
#include "cmd/broker/http/console/router.h"

namespace console {
namespace {

struct ConsoleRoute {
  std::string_view method;
  std::string_view pattern;
  Handler* handler;
  std::string_view parameters;
  std::string_view response;
  // It is the same for all methods of a path. With kLogin the ACLs of the handler's own requests decide.
  Need need = Need::kLogin;
};

http::ServerResponse get_routes(Call& call, History&) {
  return json_response(call.router.usages_json());
}

constexpr ConsoleRoute kConsoleRoutes[] = {
    {"GET", "/api/v1/routes", get_routes, "", "this list"},
    {"GET", "/api/v1/session", get_session, "",
     "the user, the version and commit, the node and its time"},
    {"GET", "/api/v1/connect", get_connect, "",
     "each listener with its bootstrap address for a client on the caller's machine, and a `note` "
     "if that address may not work; `schema_registry` is `null` or has the `url` of the broker's "
     "registry"},
    {"GET", "/api/v1/clients", get_clients, "",
     "this broker's `clients` with library, version and groups; `missing_topics` that clients have "
     "asked for, with a `similar` name",
     Need::kDescribeCluster},
    {"GET", "/api/v1/topics", get_topics, "`filter`, `offset`, `limit` (100), `internal`",
     "records, bytes and rates of each topic"},
    {"POST", "/api/v1/topics", post_topic,
     "`name`, `partitions`, `replication_factor`, `cleanup_policy`", "creates a topic"},
    {"GET", "/api/v1/topic", get_topic, "`name`",
     "the topic's records, bytes, rates, partitions, configs and `problems`, the brokers that are "
     "`down`, and the `groups` that read it. Without `has_all_groups`, there may be more groups"},
    {"DELETE", "/api/v1/topic", remove_topic, "`name`, `topic_id`",
     "deletes the topic, unless it is internal"},
    {"POST", "/api/v1/topic/config", change_topic_config, "`topic`, `topic_id`, `name`, `value`",
     "sets a config of a topic that is not internal"},
    {"DELETE", "/api/v1/topic/config", change_topic_config, "`topic`, `topic_id`, `name`",
     "resets such a config to its default"},
    {"GET", "/api/v1/records", get_records,
     "`topic`, `partition`, `from`, `before`, `after`, `wait_ms`, `key`, `text`, `field`, "
     "`field_value`, `limit` (50), `value_bytes` (4096), `whole`, `partial`, `isolation`, `decode`",
     "one page of a topic's records"},
    {"POST", "/api/v1/records", get_records, "those of `GET records`", "the same page"},
    {"POST", "/api/v1/records/delete", remove_records,
     "`topic`, `topic_id`, `partition` (all), `before` (the end)",
     "deletes records, and returns the new start of each partition"},
    {"GET", "/api/v1/record", get_record,
     "`topic`, `partition`, `offset`, `part` (`value`, `key` or `header` with `index`), `decode`",
     "the complete bytes of that part"},
    {"POST", "/api/v1/produce", post_record,
     "`topic`, `create_topic`, `key`, `value`, `headers`, `timestamp`, `partition`, `partitioner`, "
     "and those for base64 and schemas",
     "writes one record"},
    {"GET", "/api/v1/groups", get_groups, "`filter`, `offset`, `limit` (100)",
     "groups of all types with their state and lag; `incomplete` says why the list may lack "
     "groups"},
    {"GET", "/api/v1/group", get_group, "`id`",
     "members, lag by partition, its `history`, and `findings`"},
    {"DELETE", "/api/v1/group", remove_group, "`id`", "deletes the group"},
    {"DELETE", "/api/v1/group/member", remove_group_member, "`id`, `member` (its id)",
     "removes the member from the group"},
    {"POST", "/api/v1/group/reset", post_reset,
     "`id`, `to` (a position), `topic`, `partition`, `offsets`, `partial`, `dry_run` (`true`)",
     "the old and new offsets; 409 if `dry_run` is `false` and the group has members. With "
     "`partial`, offline partitions are `left_out`"},
    {"GET", "/api/v1/group/wait", get_group_wait,
     "`id`, `until` (`assigned` or `caught_up`), `members` (1)",
     "`{}` if the group is that far. Otherwise it responds at once with the error `NOT_YET` and "
     "the reason: 409, or 503 while a broker is away"},
    {"GET", "/api/v1/summary", get_summary, "`topic`, `group`",
     "the text that a failed test shows"},
    {"GET", "/api/v1/transactions", get_transactions, "",
     "the open transactions; a transaction is `hanging` if no coordinator knows of it; "
     "`incomplete` says why the list may lack transactions, and names the brokers that do not "
     "respond"},
    {"POST", "/api/v1/transactions/abort", post_abort,
     "`transactional_id`, `start`; or `topic`, `partition`, `producer_id`",
     "aborts the id's open transaction and fences its producer, or aborts a partition's hanging "
     "transaction. With the `start` of the list, a later transaction gets 409"},
    {"GET", "/api/v1/schemas", get_subjects, "`filter`, `offset`",
     "100 subjects of the schema registry, each with its latest version"},
    {"GET", "/api/v1/schema", get_subject, "`name`, `version` (the latest)",
     "the versions of a subject, with the requested version in `shown` and the version before it "
     "in `previous`; the `messages` of a Protobuf schema"},
    {"GET", "/api/v1/cluster", get_cluster, "",
     "the `problems` and `notes` of `odradek cluster health`, the brokers and those that are "
     "`down`, the `unhealthy` partitions, the quorum"},
};

http::ServerResponse serve_console(Call& call, History& history) {
  const std::string& method = call.request.method;
  const auto match =
      http::find_route(kConsoleRoutes, method, http::literal_segments(call.request.path));
  if (!match) return no_route(match.error(), "this path does not take " + method);
  return match->route->handler(call, history);
}

}  // namespace

void add_console_api(Router& router) {
  const auto sampler = std::make_shared<LagSampler>(router);
  if (router.services().config->get_bool(kConsoleConfig)) sampler->start();
  for (const ConsoleRoute& row : kConsoleRoutes) {
    router.add(
        {.path = row.pattern,
         .config = kConsoleConfig,
         .option = "`odradek dev`",
         .need = row.need,
         .on_worker = [sampler](Call& call) { return serve_console(call, sampler->history()); }});
    router.describe({row.method, row.pattern, row.parameters, row.response});
  }
}

}  // namespace console
