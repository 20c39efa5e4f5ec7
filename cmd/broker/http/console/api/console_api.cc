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
  // It is the same for all methods of a path. With kLogin the ACLs of the handler's own requests decide.
  Need need = Need::kLogin;
};

constexpr ConsoleRoute kConsoleRoutes[] = {
    {"GET", "/api/v1/session", get_session},
    {"GET", "/api/v1/connect", get_connect},
    {"GET", "/api/v1/clients", get_clients, Need::kDescribeCluster},
    {"GET", "/api/v1/topics", get_topics},
    {"POST", "/api/v1/topics", post_topic},
    {"GET", "/api/v1/topic", get_topic},
    {"DELETE", "/api/v1/topic", remove_topic},
    {"POST", "/api/v1/topic/config", change_topic_config},
    {"DELETE", "/api/v1/topic/config", change_topic_config},
    {"GET", "/api/v1/records", get_records},
    {"POST", "/api/v1/records", get_records},
    {"POST", "/api/v1/records/delete", remove_records},
    {"GET", "/api/v1/record", get_record},
    {"POST", "/api/v1/produce", post_record},
    {"GET", "/api/v1/groups", get_groups},
    {"GET", "/api/v1/group", get_group},
    {"DELETE", "/api/v1/group", remove_group},
    {"DELETE", "/api/v1/group/member", remove_group_member},
    {"POST", "/api/v1/group/reset", post_reset},
    {"GET", "/api/v1/group/wait", get_group_wait},
    {"GET", "/api/v1/summary", get_summary},
    {"GET", "/api/v1/transactions", get_transactions},
    {"POST", "/api/v1/transactions/abort", post_abort},
    {"GET", "/api/v1/schemas", get_subjects},
    {"GET", "/api/v1/schema", get_subject},
    {"GET", "/api/v1/cluster", get_cluster},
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
  }
}

}  // namespace console
