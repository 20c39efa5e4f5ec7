// A path of the JSON API, and what its handler gets.
//
// Before a handler is called, the request has passed the checks against foreign web pages, and the person
// has logged in and has the rights that the route needs (router.h).
#pragma once

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

#include "cmd/platform/http/server.h"
#include "wire/base/reply.h"
#include "wire/base/result.h"

namespace api {
struct Services;
}
namespace client {
class Client;
}

namespace console {

class Router;

// A request on a worker thread.  Its handler may block for some seconds.
struct Call {
  Router& router;
  const http::ServerRequest& request;
  const nlohmann::ordered_json& body;  // an object
  client::Client& client;              // logged in as the person, so the broker's ACLs decide
  std::string user;                    // empty: nobody logs in
  wire::Status status = {};            // the first parameter that was missing or wrong

  // Runs `task` on shard 0 and waits for it.  False if it has not run, because the node stops.
  bool on_shard(const std::function<void(api::Services&)>& task) const;

  // A member of the body, or else a parameter of the query.
  std::optional<std::string> find(const char* name);
  std::string required(const char* name);
  int64_t integer(const char* name, int64_t absent, int64_t min, int64_t max);
  bool boolean(const char* name, bool absent);
  // For what cannot be undone: a misspelt or empty parameter must not stand for "all".
  void allow_only(std::initializer_list<std::string_view> names);
  // Sets `status` unless it has an error.
  void reject(std::string why);
};

enum class Need : uint8_t {
  kNothing,
  kLogin,  // if a listener asks who a client is
  kDescribeCluster,
  kAlterCluster,
};

// What GET /api/v1/routes says of one request. The manual's page of routes is made from that.
struct Usage {
  std::string_view method;
  std::string_view pattern;
  std::string_view parameters;  // with their defaults in parentheses
  std::string_view response;
};

struct Route {
  std::string_view path;         // also of all below it; the longest that matches is taken
  std::string_view config = {};  // the boolean that turns it on; empty: it is always on
  std::string_view option = {};  // what sets that: "`odradek dev --test`"
  Need need = Need::kAlterCluster;
  // One of these two.
  std::function<void(const http::ServerRequest&, wire::Reply<http::ServerResponse>)> on_shard = {};
  std::function<http::ServerResponse(Call&)> on_worker = {};
};

}  // namespace console
