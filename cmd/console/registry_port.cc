#include "cmd/console/registry_port.h"

#include <utility>

#include "cluster/config/broker_config.h"
#include "cluster/metadata/image.h"
#include "cmd/console/router.h"
#include "cmd/security/authorizer_options.h"
#include "wire/base/log.h"

namespace console {
namespace {

using registry::Code;
using registry::Refusal;
using registry::Registry;

constexpr wire::DurationMs kLoadCheckMs = 20;

std::string_view topic_of(std::string_view subject) {
  for (const std::string_view suffix : {"-key", "-value"}) {
    if (subject.ends_with(suffix)) return subject.substr(0, subject.size() - suffix.size());
  }
  return subject;
}

Registry::Time now() {
  return std::chrono::steady_clock::now();
}

}  // namespace

RegistryPort::RegistryPort(api::Services& services, std::unique_ptr<Host> readers,
                           std::unique_ptr<Host> writer)
    : services_(services), readers_(std::move(readers)), writer_(std::move(writer)) {
  if (auto options = security::authorizer_options(*services.config))
    authorizer_.emplace(*std::move(options));
  load_when_serving();
}

RegistryPort::~RegistryPort() {
  cancel();
  services_.timers->cancel(load_timer_);
  readers_->stop();
  writer_->stop();
}

wire::Status RegistryPort::refresh() {
  auto listener = readers_->listener_for_brokers();
  if (!listener.ok()) return listener.error();
  if (!registry_) {
    registry_.emplace(
        services_.cluster_id, [this](Registry::Work work) { return with_own_client(work); },
        *is_stopping_);
  }
  const std::lock_guard lock(mutex_);
  own_listener_ = *std::move(listener);
  image_ = services_.image;
  return {};
}

void RegistryPort::load_when_serving() {
  load_timer_ = services_.timers->schedule(kLoadCheckMs, [this] {
    if (!refresh().ok()) return load_when_serving();
    readers_->run([this] {
      // The next request tries again.
      const wire::Status loaded = registry_->load();
      if (!loaded.ok() && !wire::is_retriable(loaded.error().code) && !*is_stopping_)
        wire::log::warn("the schema registry cannot read _schemas: {}", loaded.error().detail);
    });
  });
}

wire::Status RegistryPort::with_own_client(Registry::Work work) {
  std::unique_lock lock(mutex_);
  const OwnListener listener = own_listener_;
  lock.unlock();
  auto lease = own_clients_.take(services_.node_id, listener, std::nullopt);
  if (!lease.ok()) return lease.error();
  wire::Status status = work(*lease->client);
  // A client that has lost a broker may have given up on it for good.
  if (status.ok()) own_clients_.give_back(*std::move(lease));
  return status;
}

registry::Rights RegistryPort::rights_of(const std::string& user, const std::string& host) {
  using cluster::security::Operation;
  if (!authorizer_) return [](registry::Right, const registry::Subject&) { return true; };
  {
    const std::unique_lock exclusive(authorizer_mutex_);
    std::unique_lock lock(mutex_);
    const auto image = image_;
    lock.unlock();
    authorizer_->update(image->acls());
  }
  return [this, principal = "User:" + (user.empty() ? "ANONYMOUS" : user), host](
             registry::Right right, const registry::Subject& subject) {
    const std::shared_lock lock(authorizer_mutex_);
    const auto allows = [&](Operation operation, std::string_view topic) {
      return authorizer_->allows({principal, host}, operation,
                                 cluster::security::ResourceType::kTopic, topic);
    };
    const bool reads = right == registry::Right::kRead;
    // Whoever registers must read what the schema refers to.
    if (allows(Operation::kWrite, registry::kSchemasTopic) ||
        (reads && allows(Operation::kRead, registry::kSchemasTopic)))
      return true;
    return right != registry::Right::kAdminister && !subject.name.empty() &&
           allows(reads ? Operation::kDescribe : Operation::kWrite, topic_of(subject.name));
  };
}

std::optional<Refusal> RegistryPort::check_login(const OwnListener& listener,
                                                 const Credentials& person) {
  auto lease = logins_.take(services_.node_id, listener, person);
  if (lease.ok()) {
    logins_.give_back(*std::move(lease));
    return std::nullopt;
  }
  if (lease.error().code == wire::ErrorCode::kSaslAuthenticationFailed)
    return Refusal{Code::kUnauthorized, "Unauthorized: the user or the password is wrong"};
  return Refusal{Code::kUnavailable, "the login cannot be checked: " + lease.error().detail};
}

void RegistryPort::serve(const http::ServerRequest& request,
                         wire::Reply<http::ServerResponse> reply) {
  const auto refuse = [&](Code code, std::string why) {
    reply(registry::response_to(request, {code, std::move(why)}));
  };
  if (request.fetch_site == "cross-site" || request.fetch_site == "same-site")
    return refuse(Code::kForbidden, "web pages of other sites may not use this");
  if (auto serving = refresh(); !serving.ok())
    return refuse(Code::kUnavailable, serving.error().detail);
  Credentials person;
  std::optional<OwnListener> for_login;
  if (readers_->has_logins()) {
    auto listener = readers_->listener_for_people();
    if (!listener.ok()) return refuse(Code::kForbidden, listener.error().detail);
    if (!may_send_password(request, *services_.config)) {
      return refuse(Code::kForbidden,
                    "this port has no TLS, so it takes passwords only from the broker's own "
                    "machine. Set odradek.schema.registry.tls.listener, or behind a proxy with TLS "
                    "odradek.http.remote.logins=true");
    }
    const auto given = parse_basic(request.authorization);
    if (!given) {
      return refuse(Code::kUnauthorized,
                    "Unauthorized: send the user and the password of a Kafka client, as Basic");
    }
    person = *given;
    for_login = *std::move(listener);
  }
  readers_->run([this, request = request, person, for_login, arrival = now(),
                 reply = std::move(reply)]() mutable {
    auto refusal = for_login ? check_login(*for_login, person) : std::nullopt;
    if (*is_stopping_) refusal = {Code::kUnavailable, "this broker is stopping"};
    if (refusal) return reply(registry::response_to(request, *refusal));
    registry::Rights rights = rights_of(person.user, request.peer_ip);
    if (auto response = registry_->read(request, rights, arrival))
      return reply(*std::move(response));
    // Writes may wait for an election, and must not take the threads of the readers.
    readers_->post([this, is_stopping = is_stopping_, request = std::move(request),
                    rights = std::move(rights), deadline = arrival + Registry::kWritePatience,
                    reply = std::move(reply)]() mutable {
      if (*is_stopping) return;
      writer_->run([this, request = std::move(request), rights = std::move(rights), deadline,
                    reply = std::move(reply)]() mutable {
        reply(registry_->write(request, rights, deadline));
      });
    });
  });
}

wire::Result<registry::RegistryClient> RegistryPort::client_for(const std::string& user,
                                                                const std::string& host) {
  if (auto serving = refresh(); !serving.ok()) return serving.error();
  return registry::RegistryClient([this, user, host](const registry::RegistryClient::Request& sent)
                                      -> wire::Result<http::Response> {
    const size_t mark = std::min(sent.target.find('?'), sent.target.size());
    http::ServerRequest request;
    request.path = sent.target.substr(0, mark);
    request.query = http::parse_query(sent.target.substr(std::min(mark + 1, sent.target.size())));
    auto response = registry_->read(request, rights_of(user, host), now()).value();
    return http::Response{response.status, std::move(response.body.front())};
  });
}

void RegistryPort::make_empty(wire::Callback<void(wire::Status)> done) {
  if (auto serving = refresh(); !serving.ok()) return done(serving);
  writer_->run(
      [this, deadline = now() + Registry::kWritePatience, done = std::move(done)]() mutable {
        const registry::Outcome<> emptied = registry_->make_empty(deadline);
        wire::Status status;
        if (!emptied)
          status = wire::Error{wire::ErrorCode::kRequestTimedOut, emptied.refusal().message};
        writer_->post([is_stopping = is_stopping_, status, done = std::move(done)]() mutable {
          if (!*is_stopping) done(status);
        });
      });
}

}  // namespace console
