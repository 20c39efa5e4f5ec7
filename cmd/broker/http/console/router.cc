#include "cmd/broker/http/console/router.h"

#include <algorithm>
#include <chrono>
#include <exception>
#include <utility>

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include "cluster/config/broker_config.h"
#include "cluster/metadata/image.h"
#include "cmd/broker/http/admission.h"
#include "cmd/broker/http/console/json.h"
#include "wire/api/describe_cluster.h"

namespace console {
namespace {

// Kafka's numbers of ACL operations.
constexpr int kAlterOperation = 7;
constexpr int kDescribeOperation = 8;

// A foreign page can make a browser send a GET, or a POST of a form, without asking this server first.
std::optional<http::ServerResponse> refuse_foreign(const http::ServerRequest& request) {
  if (request.fetch_site == "cross-site" || request.fetch_site == "same-site")
    return error_response(403, "FOREIGN_PAGE", "web pages of other sites may not use this");
  if (request.method != "POST" && request.body.empty()) return std::nullopt;
  if (http::media_type(request.content_type) == "application/json") return std::nullopt;
  return error_response(415, "UNSUPPORTED_MEDIA_TYPE", "send Content-Type: application/json");
}

std::string_view name_of(Need need) {
  if (need == Need::kNothing) return "nothing";
  if (need == Need::kLogin) return "login";
  return need == Need::kDescribeCluster ? "Describe on the cluster" : "Alter on the cluster";
}

void serve_on_shard(const Route& route, const http::ServerRequest& request,
                    wire::Reply<http::ServerResponse> reply) {
  // The handler's Reply is dropped if it throws, and then this one is still there.
  const auto kept =
      std::make_shared<std::optional<wire::Reply<http::ServerResponse>>>(std::move(reply));
  const auto respond = [kept](std::optional<http::ServerResponse> response) {
    if (response && *kept) (*std::exchange(*kept, std::nullopt))(*std::move(response));
  };
  try {
    route.on_shard(request, wire::Reply<http::ServerResponse>(respond));
  } catch (const nlohmann::ordered_json::exception& error) {
    respond(error_response(400, "INVALID_REQUEST", error.what()));
  }
}

}  // namespace

wire::Status check_cluster_right(client::Client& client, Need need) {
  wire::DescribeClusterRequest request;
  request.include_cluster_authorized_operations = true;
  const auto response = client.call<wire::DescribeClusterResponse>(request);
  if (!response.ok()) return response.error();
  const bool alters = need == Need::kAlterCluster;
  if ((response->cluster_authorized_operations &
       (1 << (alters ? kAlterOperation : kDescribeOperation))) != 0) {
    return {};
  }
  return wire::Error{
      wire::ErrorCode::kClusterAuthorizationFailed,
      fmt::format("this needs the operation {} on the cluster", alters ? "Alter" : "Describe")};
}

Router::~Router() {
  {
    const std::lock_guard lock(mutex_);
    *is_stopping_ = true;
  }
  shard_done_.notify_all();
  if (host_ != nullptr) host_->stop();
}

void Router::add(Route route) {
  std::string pattern = fmt::format("{}/...", route.path);
  Mount mount{.pattern = std::move(pattern), .route = std::move(route)};
  const auto shorter = std::ranges::find_if(
      mounts_, [&](const Mount& other) { return other.pattern.size() < mount.pattern.size(); });
  mounts_.insert(shorter, std::move(mount));
}

void Router::describe(const Usage& usage) {
  usages_.push_back(usage);
}

std::string Router::usages_json() const {
  JsonWriter json;
  json.object().array("routes");
  for (const Usage& usage : usages_) {
    const auto match = http::find_route(mounts_, {}, http::literal_segments(usage.pattern));
    const Route& route = match->route->route;
    std::string path(usage.pattern);
    std::erase(path, '*');
    json.object().field("method", usage.method).field("path", path);
    json.field("parameters", usage.parameters).field("response", usage.response);
    json.field("property", route.config).field("needs", name_of(route.need)).end();
  }
  return json.take();
}

void Router::open(std::unique_ptr<http_ports::Host> host) {
  host_ = std::move(host);
  record_memory_ = std::make_shared<http::MemoryShare>(
      static_cast<size_t>(services_.config->memory().http_responses));
}

void Router::serve(const http::ServerRequest& request, wire::Reply<http::ServerResponse> reply) {
  if (auto refusal = refuse_foreign(request)) return reply(*std::move(refusal));
  const auto match = http::find_route(mounts_, {}, http::literal_segments(request.path));
  if (!match || host_ == nullptr) return reply(no_route({}, ""));
  const Route* const route = &match->route->route;
  if (!route->config.empty() && !services_.config->get_bool(route->config)) {
    return reply(error_response(403, "TURNED_OFF",
                                fmt::format("{} is off: start the broker with {}, or with {}=true",
                                            route->path, route->option, route->config)));
  }
  const bool has_logins = host_->has_logins();
  const bool is_guarded = has_logins || services_.clients.access_control != nullptr;
  if (route->on_shard && (route->need == Need::kNothing || !is_guarded))
    return serve_on_shard(*route, request, std::move(reply));
  auto admitted = http_ports::admit(request, *host_, services_, "odradek.http.tls.listener");
  if (!admitted.ok()) {
    const wire::Error& error = admitted.error();
    if (error.code == wire::ErrorCode::kSaslAuthenticationFailed) {
      return reply(error_response(401, "LOGIN_REQUIRED",
                                  "log in with the user and the password of a Kafka client"));
    }
    const bool is_remote = host_->listener_for_people().ok();
    return reply(is_remote ? error_response(403, "REMOTE_LOGIN", error.detail)
                           : error_response(error));
  }
  run([this, route, request = request, admission = *std::move(admitted),
       reply = std::move(reply)]() mutable {
    if (auto response =
            work(*route, request, admission.listener, admission.person, admission.acls.get()))
      return reply(*std::move(response));
    host_->post([is_stopping = is_stopping_, route, request = std::move(request),
                 reply = std::move(reply)]() mutable {
      if (!*is_stopping) serve_on_shard(*route, request, std::move(reply));
    });
  });
}

std::optional<http::ServerResponse> Router::work(const Route& route,
                                                 const http::ServerRequest& request,
                                                 const http_ports::OwnListener& listener,
                                                 const http_ports::Credentials& person,
                                                 const cluster::metadata::MetadataImage* acls) {
  if (*is_stopping_) return error_response(503, "BROKER_NOT_AVAILABLE", "this broker is stopping");
  auto lease = clients_.take(services_.node_id, listener, person);
  if (!lease.ok()) return error_response(lease.error());
  std::optional<http::ServerResponse> response;
  const wire::Status allowed =
      route.need > Need::kLogin ? check_cluster_right(*lease->client, route.need) : wire::Status();
  if (const wire::Status decidable = http_ports::check_no_acl_has_host(acls, person);
      !decidable.ok()) {
    response = error_response(403, "ACL_WITH_HOST", decidable.error().detail);
  } else if (!allowed.ok()) {
    response = error_response(allowed.error());
  } else if (route.on_worker) {
    try {
      const auto body = parse_body(request);
      if (!body.ok()) return error_response(body.error());
      Call call{*this, request, *body, *lease->client, person.user};
      response = route.on_worker(call);
    } catch (const nlohmann::ordered_json::exception& error) {
      response = error_response(400, "INVALID_REQUEST", error.what());
    } catch (const std::exception& error) {
      // A mistake of the console must not end the broker.
      response = error_response(500, "UNKNOWN_SERVER_ERROR", error.what());
    }
  }
  // A client that has lost a broker may have given up on it for good.
  if (!response || response->status < 500) clients_.give_back(*std::move(lease));
  return response;
}

void Router::run_as_broker(std::function<void(client::Client*)> work) {
  auto listener = host_->listener_for_brokers();
  if (!listener.ok()) return work(nullptr);
  run([this, listener = *std::move(listener), work = std::move(work)] {
    if (*is_stopping_) return;
    auto lease = clients_.take(services_.node_id, listener, std::nullopt);
    work(lease.ok() ? lease->client.get() : nullptr);
    if (lease.ok()) clients_.give_back(*std::move(lease));
  });
}

void Router::run(wire::Callback<void()> job) {
  const auto idle_ms = std::chrono::milliseconds(2 * http_ports::ClientPool::kLifetime).count();
  expiry_timer_.set(*services_.timers, idle_ms, [this] { clients_.expire(); });
  host_->run(std::move(job));
}

// The destructor runs on the shard, too: so a task has run before it, or it never runs.
bool Router::wait_for_shard(const std::function<void(api::Services&)>& task) {
  bool is_done = false;
  host_->post([this, is_stopping = is_stopping_, &task, &is_done] {
    if (*is_stopping) return;
    task(services_);
    const std::lock_guard lock(mutex_);
    is_done = true;
    shard_done_.notify_all();
  });
  std::unique_lock lock(mutex_);
  shard_done_.wait(lock, [&] { return is_done || *is_stopping_; });
  return is_done;
}

}  // namespace console
