#include "cmd/broker/http/rest_port.h"

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <utility>

#include <fmt/core.h>

#include "cluster/config/broker_config.h"
#include "cmd/broker/http/registry_port.h"
#include "cmd/services/rest/proxy.h"
#include "cmd/services/rest/v2/routes.h"
#include "wire/base/text.h"

namespace http_ports {
namespace {

using HttpReply = wire::Reply<http::ServerResponse>;

// Longer than the election of a leader, and shorter than the timeouts of most HTTP clients.
constexpr ClientPool::Purpose kForProxy{"REST proxy", api::kRestProxyClientId, 20'000, 15'000,
                                        RestPort::kThreads};

rest::Instances::Limits instance_limits(const cluster::config::BrokerConfig& config,
                                        size_t descriptors) {
  constexpr const char* kCountConfig = "odradek.rest.proxy.max.consumers";
  // A consumer has a thread and two connections, and both ends of these may be in this process.
  constexpr size_t kDescriptorsOfInstance = 4;
  constexpr size_t kBytesOfInstance = size_t{128} << 10;
  rest::Instances::Limits limits{.count_max = static_cast<size_t>(config.get_int(kCountConfig)),
                                 .idle_limit = std::chrono::milliseconds(
                                     config.get_int("odradek.rest.proxy.consumer.timeout.ms"))};
  if (config.given().contains(kCountConfig)) return limits;
  const auto lower_to = [&limits](size_t count, std::string_view way_to_more) {
    if (count >= limits.count_max) return;
    limits.count_max = count;
    limits.way_to_more = way_to_more;
  };
  lower_to(descriptors / kDescriptorsOfInstance,
           "give the broker more file descriptors (ulimit -n)");
  lower_to(static_cast<size_t>(config.memory().total) / 16 / kBytesOfInstance,
           "give the broker more memory");
  return limits;
}

// Whether a page may use the browser's stored login, with credentials: 'include', or must send its own.
enum class Logins : bool { kOfPage, kOfBrowser };

// Lets a page of this origin read the response (CORS).
HttpReply with_origin(const std::string& origin, Logins logins, HttpReply reply) {
  return HttpReply([origin, logins, reply = std::move(reply)](
                       std::optional<http::ServerResponse> response) mutable {
    if (!response) return;
    response->headers.emplace_back("Access-Control-Allow-Origin", origin);
    if (logins == Logins::kOfBrowser)
      response->headers.emplace_back("Access-Control-Allow-Credentials", "true");
    response->headers.emplace_back("Vary", "Origin");
    reply(*std::move(response));
  });
}

http::ServerResponse preflight_response() {
  return {.status = 204,
          .headers = {{"Access-Control-Allow-Methods", "GET, POST, PUT, PATCH, DELETE"},
                      {"Access-Control-Allow-Headers",
                       "Accept, Authorization, Content-Type, X-Requested-With, *"},
                      {"Access-Control-Max-Age", "600"}}};
}

// A response that one thread waits for, and another one gives.
class AwaitedResponse : public std::enable_shared_from_this<AwaitedResponse> {
 public:
  HttpReply reply() {
    return HttpReply([self = shared_from_this()](std::optional<http::ServerResponse> response) {
      const std::lock_guard lock(self->mutex_);
      self->response_ = std::move(response);
      self->has_ended_ = true;
      self->ended_.notify_one();
    });
  }

  wire::Result<http::Response> wait(const std::atomic<bool>& is_stopping) {
    std::unique_lock lock(mutex_);
    while (!has_ended_ && !is_stopping)
      ended_.wait_for(lock, std::chrono::milliseconds(client::kWaitSliceMs));
    if (response_) return http::Response{response_->status, wire::join(response_->body, "")};
    return wire::Error{wire::ErrorCode::kNetworkException, "this broker is stopping"};
  }

 private:
  std::mutex mutex_;
  std::condition_variable ended_;
  bool has_ended_ = false;
  std::optional<http::ServerResponse> response_;
};

}  // namespace

RestPort::RestPort(api::Services& services, std::unique_ptr<Host> host, const RestRoom& room)
    : services_(services),
      host_(std::move(host)),
      allowed_origins_(services.config->get_list("odradek.rest.proxy.allowed.origins")),
      creates_topics_(services.config->get_bool("auto.create.topics.enable")),
      has_own_registry_(services.clients.schema_registry != nullptr),
      reads_committed_(services.config->get_string("odradek.rest.proxy.consumer.isolation.level") ==
                       "read_committed"),
      clients_(*is_stopping_, kForProxy),
      proxy_(std::make_unique<rest::Proxy>(kThreads, room.request_bytes,
                                           instance_limits(*services.config, room.descriptors),
                                           rest::ReadMemory(room.responses), *is_stopping_)) {}

wire::Result<std::unique_ptr<RestPort>> RestPort::open(api::Services& services,
                                                       std::unique_ptr<Host> host,
                                                       const RestRoom& room) {
  constexpr const char* kUrlConfig = "odradek.rest.proxy.schema.registry.url";
  std::unique_ptr<RestPort> port(new RestPort(services, std::move(host), room));
  const std::string url = services.config->find(kUrlConfig).value_or("");
  if (url.empty()) return port;
  auto registry = registry::RegistryClient::at({.url = url, .timeout_ms = 10'000});
  if (!registry.ok()) {
    return wire::Error{wire::ErrorCode::kInvalidConfig,
                       fmt::format("{}: {}", kUrlConfig, registry.error().detail)};
  }
  port->other_registry_ = *std::move(registry);
  return port;
}

RestPort::~RestPort() {
  *is_stopping_ = true;
  host_->stop();
}

void RestPort::abandon_consumers() {
  proxy_->abandon_consumers();
}

http::ServerResponse RestPort::body_too_large(size_t bytes_max) {
  return rest::response_to(
      {}, rest::Problem{rest::Code::kTooLarge,
                        fmt::format("a body has at most {} bytes. Send fewer records at once, or "
                                    "raise odradek.rest.proxy.max.body.bytes",
                                    bytes_max)});
}

// The data are in the body, in the serialized records and in their batches.
size_t RestPort::memory_for_body(size_t bytes, std::string_view body) {
  constexpr size_t kRecordBytesMin = std::string_view(R"({"value":1},)").size();
  constexpr size_t kMemoryForRecord = 400;  // with its part of the response
  size_t objects = body.empty() ? bytes : 0;
  // This is several times as fast as std::count, which looks at one byte at a time.
  for (size_t at = body.find('{'); at != std::string_view::npos; at = body.find('{', at + 1))
    ++objects;
  return 3 * bytes +
         std::min({objects, bytes / kRecordBytesMin, rest::v2::kRecordsMax}) * kMemoryForRecord;
}

bool RestPort::lists_origin(std::string_view origin) const {
  return std::ranges::any_of(allowed_origins_, [origin](const std::string& allowed) {
    return wire::equals_ignore_case(wire::trim(allowed, "/"), origin);
  });
}

void RestPort::serve(http::ServerRequest request, const OwnNames& names, HttpReply reply) {
  const bool is_listed = !request.origin.empty() && lists_origin(request.origin);
  const bool is_allowed_page = is_listed || (!request.origin.empty() && lists_origin("*"));
  // Under *, any site could otherwise act with the password that the browser has stored.
  const Logins logins = is_listed ? Logins::kOfBrowser : Logins::kOfPage;
  if (is_allowed_page) reply = with_origin(request.origin, logins, std::move(reply));
  std::string refusal = names.host_refusal(request);
  if (refusal.empty() && !is_allowed_page && is_of_foreign_page(request)) {
    refusal =
        "web pages of other sites may not use this, unless odradek.rest.proxy.allowed.origins "
        "names them";
  }
  if (!refusal.empty())
    return reply(rest::response_to(request, rest::Problem{rest::Code::kUnauthorized, refusal}));
  if (request.method == "OPTIONS" && is_allowed_page) return reply(preflight_response());
  auto admitted = admit(request, *host_, services_, kRestProxyTlsConfig);
  if (!admitted.ok()) return reply(rest::response_to(request, admitted.error()));
  host_->run([this, request = std::move(request), admission = *std::move(admitted),
              metadata_offset = services_.image->provenance().last_offset,
              reply = std::move(reply)]() mutable {
    run(request, admission, metadata_offset, std::move(reply));
  });
}

void RestPort::run(const http::ServerRequest& request, const Admission& admission,
                   wire::Offset metadata_offset, HttpReply reply) {
  if (*is_stopping_) return;
  auto lease = clients_.take(services_.node_id, admission.listener, admission.person);
  if (!lease.ok()) return reply(rest::response_to(request, lease.error()));
  if (auto checked = check_no_acl_has_host(admission.acls.get(), admission.person); !checked.ok())
    return reply(rest::response_to(request, checked.error()));
  rest::Access access{services_.cluster_id, admission.person.user, *lease->client, lease->writers,
                      other_registry_,      creates_topics_,       metadata_offset};
  access.has_own_registry = !access.registry && has_own_registry_;
  if (access.has_own_registry) access.registry = own_registry(request);
  access.reads_committed = reads_committed_;
  if (proxy_->serve(request, access, std::move(reply))) clients_.give_back(*std::move(lease));
}

registry::RegistryClient RestPort::own_registry(const http::ServerRequest& request) {
  http::ServerRequest login;
  login.authorization = request.authorization;
  login.has_tls = request.has_tls;
  login.peer_ip = request.peer_ip;
  login.local_ip = request.local_ip;
  return registry::RegistryClient([this, login](const registry::RegistryClient::Request& sent) {
    http::ServerRequest inner = login;
    inner.method = sent.method;
    inner.set_target(sent.target);
    inner.content_type = "application/json";
    inner.body = sent.body;
    const auto awaited = std::make_shared<AwaitedResponse>();
    host_->post([&services = services_, is_stopping = is_stopping_, inner = std::move(inner),
                 reply = awaited->reply()]() mutable {
      if (!*is_stopping) services.clients.schema_registry->serve(inner, std::move(reply));
    });
    return awaited->wait(*is_stopping_);
  });
}

}  // namespace http_ports
