#include "cmd/platform/security/kerberos/gssapi_server.h"

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include <fmt/core.h>

#include "cluster/config/config_def.h"
#include "cmd/platform/security/kerberos/kerberos_rules.h"

namespace security {

using kerberos::Operation;
using kerberos::Outcome;

namespace {

// A bit for each security layer, here "none" alone, and the size of the messages that they would sign.  That means
// nothing without a layer; it is what Java's server says.
constexpr std::string_view kLayers("\x01\x01\x00\x00", 4);
constexpr char kNoLayer = 1;

SaslServer::Answer closed(std::string reason) {
  return {SaslServer::Answer::State::kDone, {}, std::move(reason)};
}

SaslServer::Answer failure(KerberosProcess::Response response) {
  if (response.outcome == Outcome::kFailedForNow) return closed(std::move(response.bytes));
  return {SaslServer::Answer::State::kFailed, {}, std::move(response.bytes)};
}

// By principal and keytab.  Listeners with the same key share a process, because its replay cache must know what was sent to
// the others; it stays when the listeners are read again.
struct Acceptors {
  std::mutex mutex;
  std::map<std::pair<std::string, std::string>, std::unique_ptr<KerberosProcess>> processes;
};

wire::Result<KerberosProcess*> acceptor_of(const LoginModule& login) {
  static Acceptors acceptors;
  constexpr wire::DurationMs kPatienceMs = 2'000;
  const std::string& principal = login.options.at("principal");
  const std::string& keytab = login.options.at("keyTab");
  const std::lock_guard lock(acceptors.mutex);
  auto& process = acceptors.processes[{principal, keytab}];
  if (process == nullptr) {
    auto started = KerberosProcess::start({"accept", principal, keytab}, kPatienceMs);
    if (!started.ok()) return started.error();
    process = *std::move(started);
  }
  return process.get();
}

wire::Result<KerberosRules> rules_of(const LoginModule& login, const KerberosProcess& process) {
  const std::string* const rules = login.option(GssapiServer::kRules);
  return KerberosRules::parse(cluster::config::split_list(rules == nullptr ? "DEFAULT" : *rules),
                              process.default_realm());
}

}  // namespace

wire::Status GssapiServer::prepare(const LoginModule& login) {
  const auto process = acceptor_of(login);
  if (!process.ok()) return process.error();
  const auto rules = rules_of(login, **process);
  if (!rules.ok()) return rules.error();
  return {};
}

GssapiServer::~GssapiServer() {
  if (process_ != nullptr) process_->forget(context_);
}

SaslServer::Answer GssapiServer::respond(std::string_view message) {
  if (process_ == nullptr) {
    process_ = *acceptor_of(login_);
    context_ = process_->new_context();
  }
  switch (step_) {
    case Step::kTokens:
      return take_token(message);
    case Step::kOffer:
      return message.empty() ? offer_layers() : failed("it sent a token too many");
    case Step::kChoice:
      break;
  }
  return take_choice(message);
}

SaslServer::Answer GssapiServer::take_token(std::string_view token) {
  auto response = process_->call(context_, Operation::kStep, token);
  if (response.outcome == Outcome::kContinues)
    return {Answer::State::kContinues, std::move(response.bytes), {}};
  if (response.outcome != Outcome::kDone) return failure(std::move(response));
  // A client that wants no proof of the broker gets no token, and waits for the layers.
  if (response.bytes.empty()) return offer_layers();
  step_ = Step::kOffer;
  return {Answer::State::kContinues, std::move(response.bytes), {}};
}

SaslServer::Answer GssapiServer::offer_layers() {
  auto response = process_->call(context_, Operation::kWrap, kLayers);
  if (response.outcome != Outcome::kDone) return failure(std::move(response));
  step_ = Step::kChoice;
  return {Answer::State::kContinues, std::move(response.bytes), {}};
}

SaslServer::Answer GssapiServer::take_choice(std::string_view message) {
  auto choice = process_->call(context_, Operation::kUnwrap, message);
  if (choice.outcome != Outcome::kDone) return failure(std::move(choice));
  // Behind the layer and its size may be another name.  Kafka reads it and takes the one that was proven.
  if (choice.bytes.size() < kLayers.size() || choice.bytes.front() != kNoLayer)
    return failed("it wants a security layer, and there is none");
  auto peer = process_->call(context_, Operation::kPeer, {});
  if (peer.outcome != Outcome::kDone) return failure(std::move(peer));
  const auto rules = rules_of(login_, *process_);
  auto user = rules.ok() ? rules->apply(peer.bytes) : std::nullopt;
  if (!user) {
    return closed(fmt::format(
        "no rule of sasl.kerberos.principal.to.local.rules makes a user of {}", peer.bytes));
  }
  user_ = *std::move(user);
  return {Answer::State::kDone, {}, {}};
}

}  // namespace security
