#include "cmd/broker/api/security/login.h"

#include <algorithm>
#include <atomic>
#include <utility>

#include <fmt/core.h>

#include "cluster/metadata/image.h"
#include "cluster/timers.h"
#include "cmd/broker/api/api_dispatch.h"
#include "cmd/broker/api/security/delegation_tokens.h"
#include "cmd/broker/api/security/repeated_refusals.h"
#include "storage/disk_executor.h"
#include "wire/api/api_versions.h"
#include "wire/api/metadata.h"
#include "wire/api/sasl_authenticate.h"
#include "wire/api/sasl_handshake.h"
#include "wire/base/log.h"
#include "wire/base/reply.h"

namespace api {
namespace {

using wire::ApiKey;
using wire::ErrorCode;

// After Kafka's delay, which slows down guessing.
template <typename Response>
void refuse_later(RequestContext& context, wire::DurationMs delay_ms, std::string reason,
                  Response response) {
  context.slot.set_login_step(LoginStep::kFailed, std::move(reason));
  wire::Reply<Response> reply([delivery = delivery_to(context)](std::optional<Response>&& refusal) {
    refusal ? delivery.deliver(*refusal) : delivery.fail();
  });
  context.services.timers->schedule(
      delay_ms, [reply = std::move(reply), response = std::move(response)]() mutable {
        reply(std::move(response));
      });
}

// What Apache Kafka's clients and others send next if they think that they have logged in.
wire::SaslHandshakeResponse out_of_turn(const wire::SaslHandshakeRequest& /*request*/) {
  wire::SaslHandshakeResponse response;
  response.error_code = ErrorCode::kIllegalSaslState;
  return response;
}
wire::ApiVersionsResponse out_of_turn(const wire::ApiVersionsRequest& /*request*/) {
  wire::ApiVersionsResponse response;
  response.error_code = ErrorCode::kIllegalSaslState;
  return response;
}
wire::MetadataResponse out_of_turn(const wire::MetadataRequest& request) {
  wire::MetadataResponse response;
  if (!request.topics) return response;
  for (const auto& asked : *request.topics) {
    auto& topic = response.topics.emplace_back();
    topic.name = asked.name.value_or("");
    topic.topic_id = asked.topic_id;
    topic.error_code = ErrorCode::kIllegalSaslState;
  }
  return response;
}

template <typename Request>
void refuse_out_of_turn(RequestContext& context, wire::Reader& reader, wire::DurationMs delay_ms) {
  Request request;
  request.decode(reader, context.api_version);
  if (!reader.ok()) return context.slot.fail("its body does not parse");
  refuse_later(
      context, delay_ms,
      fmt::format("it sent {} in the middle of its login", wire::api_name(context.api_key)),
      out_of_turn(request));
}

// A message that waits for a login thread.  Clients that disconnect leave theirs behind, so the limits of connections do
// not bound this queue.
class QueuedStep {
 public:
  static bool has_room() { return queued_bytes_ < kQueuedBytesMax; }

  explicit QueuedStep(std::string_view bytes) : message(bytes) { queued_bytes_ += weight(); }
  ~QueuedStep() { queued_bytes_ -= weight(); }
  QueuedStep(const QueuedStep&) = delete;
  QueuedStep& operator=(const QueuedStep&) = delete;

  const std::string message;
  security::SaslServer::Answer answer;

 private:
  // 4,096 small messages.
  static constexpr size_t kQueuedBytesMax = 32 * 1024 * 1024;
  static constexpr size_t kWeightMin = 8 * 1024;

  size_t weight() const { return std::max(message.size(), kWeightMin); }

  static inline std::atomic<size_t> queued_bytes_ = 0;
};

}  // namespace

bool Login::awaits_token(const wire::Bytes& frame) const {
  // What FrameReader lets through to a login, and is no request.
  constexpr uint8_t kFirstOfKerberos = 0x60;
  return step_ == Step::kTokens ||
         (step_ == Step::kStart && frame[0] == kFirstOfKerberos && settings_->find("GSSAPI"));
}

void Login::take_request(RequestContext& context, wire::Reader& reader) {
  if (context.api_key == ApiKey::kSaslHandshake && step_ != Step::kAuthenticate)
    return shake_hands(context, reader);
  if (context.api_key == ApiKey::kSaslAuthenticate && step_ == Step::kAuthenticate)
    return authenticate(context, reader);
  if (step_ == Step::kAuthenticate) {
    const wire::DurationMs delay_ms = settings_->failure_delay_ms;
    switch (context.api_key) {
      case ApiKey::kSaslHandshake:
        return refuse_out_of_turn<wire::SaslHandshakeRequest>(context, reader, delay_ms);
      case ApiKey::kApiVersions:
        return refuse_out_of_turn<wire::ApiVersionsRequest>(context, reader, delay_ms);
      case ApiKey::kMetadata:
        return refuse_out_of_turn<wire::MetadataRequest>(context, reader, delay_ms);
      default:
        break;
    }
  }
  context.slot.fail(fmt::format(
      "it sent {} where its login is due: this listener speaks SASL (set security.protocol and "
      "sasl.mechanism in the client)",
      wire::api_name(context.api_key)));
}

void Login::shake_hands(RequestContext& context, wire::Reader& reader) {
  wire::SaslHandshakeRequest request;
  request.decode(reader, context.api_version);
  if (!reader.ok()) return context.slot.fail("its body does not parse");
  if (has_logged_in_) {
    // As on Apache Kafka, at most once a second.
    constexpr wire::DurationMs kPauseMs = 1'000;
    const wire::DurationMs now_ms = context.services.clock->monotonic_ms();
    if (now_ms < renewable_at_ms_) {
      auto refusal = out_of_turn(request);
      return delivery_to(context).deliver(refusal);
    }
    renewable_at_ms_ = now_ms + kPauseMs;
  }
  // Users and keys may have changed since the connection was made, and re-authentication must show that.
  const auto& logins_of = context.services.clients.logins_of;
  auto settings = logins_of ? logins_of(context.connection.view->listener) : nullptr;
  if (settings == nullptr) settings = settings_;
  wire::SaslHandshakeResponse response;
  for (const auto& mechanism : settings->mechanisms) response.mechanisms.push_back(mechanism.name);
  const auto* const mechanism = settings->find(request.mechanism);
  if (mechanism == nullptr || (has_logged_in_ && mechanism->name != mechanism_->name)) {
    response.error_code = ErrorCode::kUnsupportedSaslMechanism;
    return refuse_later(
        context, settings_->failure_delay_ms,
        fmt::format("it wants the SASL mechanism {}, which {}",
                    wire::log::printable(request.mechanism),
                    has_logged_in_ ? "is not the one that it has logged in with"
                                   : "this listener does not offer (sasl.enabled.mechanisms)"),
        std::move(response));
  }
  begin(*mechanism, context.services);
  settings_ = std::move(settings);
  step_ = context.api_version == 0 ? Step::kTokens : Step::kAuthenticate;
  if (step_ == Step::kTokens) context.slot.set_login_step(LoginStep::kTokensFollow);
  delivery_to(context).deliver(response);
}

void Login::begin(const security::SaslMechanism& mechanism, const Services& services) {
  mechanism_ = &mechanism;
  server_ = security::SaslServer::make(
      mechanism,
      {.clock = *services.clock,
       .find_credential =
           [&services](cluster::security::ScramMechanism scram,
                       const std::string& user) -> const cluster::metadata::ScramCredentialImage* {
         const auto& all = (services.local_image ? services.local_image : services.image)->scram();
         return all.find(cluster::metadata::ScramKey{static_cast<int8_t>(scram), user});
       },
       .find_token =
           [&services](const std::string& token_id) {
             return find_token_login(services, token_id);
           }});
}

wire::Result<wire::DurationMs> Login::admit(Services& services, ConnectionInfo& connection) {
  std::string principal = "User:" + server_->user();
  if (has_logged_in_ && principal != connection.principal) {
    return wire::Error{ErrorCode::kSaslAuthenticationFailed,
                       fmt::format("Cannot change principals during re-authentication from {}: {}",
                                   connection.principal, principal)};
  }
  connection.principal = std::move(principal);
  has_logged_in_ = true;
  step_ = Step::kDone;
  std::optional<wire::DurationMs> session_ms;
  if (mechanism_->session_ms_max > 0) session_ms = mechanism_->session_ms_max;
  if (const auto expires_ms = server_->expires_ms()) {
    const wire::DurationMs left_ms =
        std::max<wire::DurationMs>(*expires_ms - services.clock->wall_ms(), 0);
    session_ms = std::min(session_ms.value_or(left_ms), left_ms);
  }
  is_by_token_ = server_->is_by_token();
  server_.reset();
  expires_at_ms_.reset();
  if (session_ms) expires_at_ms_ = services.clock->monotonic_ms() + *session_ms;
  return session_ms.value_or(0);
}

// A client that is told of its mistake in the middle of an exchange may never come back.
void Login::note_refusal(const Services& services, const ConnectionInfo& connection,
                         const Answer& answer) const {
  if (answer.state != Answer::State::kContinues || answer.reason.empty()) return;
  // Of the shard: each retry has a new Login.
  thread_local RepeatedRefusals refusals;
  const std::string line = fmt::format("refused the login of {} by {}: {}", connection.client_host,
                                       mechanism_->name, answer.reason);
  if (const auto repeats = refusals.note(line, services.clock->monotonic_ms()))
    wire::log::warn("{}{}", line, *repeats);
}

// What the client hears of a failure: Kafka does not say whether there is such a user.
std::string Login::words_of(const Answer& answer) const {
  if (!answer.message.empty()) return answer.message;
  return fmt::format(
      "Authentication failed during {} due to invalid credentials with SASL mechanism {}",
      has_logged_in_ ? "re-authentication" : "authentication", mechanism_->name);
}

// GssapiServer: Kafka closes the connection instead of a response, and the client may try again.
bool Login::is_nobody(const Answer& answer) const {
  return answer.state == Answer::State::kDone && server_->user().empty();
}

// RequestOrder holds back the connection's next request until the slot is filled, so nothing else uses server_ meanwhile.
void Login::run_step(const Services& services, ResponseSlot& slot, std::string_view message,
                     wire::Callback<void(Answer)> then) {
  auto connection = connection_.lock();
  if (!server_->may_block() || services.logins == nullptr || connection == nullptr)
    return then(server_->respond(message));
  if (!QueuedStep::has_room())
    return fail_later(services, slot,
                      fmt::format("too many logins by {} are pending", mechanism_->name));
  wire::Reply<Answer> reply([&slot, connection = std::move(connection),
                             then = std::move(then)](std::optional<Answer>&& answer) mutable {
    answer ? then(*std::move(answer)) : slot.fail("the broker stops");
  });
  const auto step = std::make_shared<QueuedStep>(message);
  services.logins->run(
      [step, server = server_.get()] { step->answer = server->respond(step->message); },
      [step, reply = std::move(reply)]() mutable { reply(std::move(step->answer)); });
}

void Login::authenticate(RequestContext& context, wire::Reader& reader) {
  wire::SaslAuthenticateRequest request;
  request.decode(reader, context.api_version);
  if (!reader.ok()) return context.slot.fail("its body does not parse");
  run_step(
      context.services, context.slot, request.auth_bytes.view(),
      [this, context](Answer answer) mutable { finish_authenticate(context, std::move(answer)); });
}

void Login::finish_authenticate(RequestContext& context, Answer answer) {
  note_refusal(context.services, context.connection, answer);
  if (is_nobody(answer)) {
    return fail_later(context.services, context.slot,
                      fmt::format("its login by {} failed: {}", mechanism_->name, answer.reason));
  }
  wire::SaslAuthenticateResponse response;
  if (answer.state == Answer::State::kDone) {
    const auto session_ms = admit(context.services, context.connection);
    if (session_ms.ok()) {
      response.session_lifetime_ms = *session_ms;
      context.slot.set_login_step(LoginStep::kLoggedIn);
    } else {
      answer = {Answer::State::kFailed, session_ms.error().detail, session_ms.error().detail};
    }
  }
  if (answer.state == Answer::State::kFailed) {
    response.error_code = ErrorCode::kSaslAuthenticationFailed;
    response.error_message = words_of(answer);
    return refuse_later(context, settings_->failure_delay_ms,
                        fmt::format("its login by {} failed: {}", mechanism_->name, answer.reason),
                        std::move(response));
  }
  response.auth_bytes = wire::Bytes::adopt(std::move(answer.message));
  delivery_to(context).deliver(response);
}

// There is no response that could say why: the client sees the connection closed.
void Login::fail_later(const Services& services, ResponseSlot& slot, std::string reason) const {
  wire::Reply<std::string> reply([&slot](const std::optional<std::string>& why) {
    slot.fail(why ? std::string_view(*why) : "the broker stops");
  });
  services.timers->schedule(settings_->failure_delay_ms,
                            [reply = std::move(reply), reason = std::move(reason)]() mutable {
                              reply(std::move(reason));
                            });
}

void Login::take_token(Services& services, ConnectionInfo& connection, const wire::Bytes& token,
                       ResponseSlot& slot) {
  if (step_ == Step::kStart) {
    begin(*settings_->find("GSSAPI"), services);
    step_ = Step::kTokens;
    slot.set_login_step(LoginStep::kTokensFollow);
  }
  run_step(services, slot, token.view(),
           [this, &services, &connection, &slot](const Answer& answer) {
             finish_token(services, connection, slot, answer);
           });
}

void Login::finish_token(Services& services, ConnectionInfo& connection, ResponseSlot& slot,
                         const Answer& answer) {
  note_refusal(services, connection, answer);
  const bool has_failed = answer.state == Answer::State::kFailed || is_nobody(answer);
  std::string reason = has_failed ? answer.reason : std::string();
  if (answer.state == Answer::State::kDone && !has_failed) {
    const auto session_ms = admit(services, connection);
    if (!session_ms.ok()) reason = session_ms.error().detail;
    slot.set_login_step(LoginStep::kLoggedIn);
  }
  if (!reason.empty()) {
    return fail_later(services, slot,
                      fmt::format("its login by {} failed: {}", mechanism_->name, reason));
  }
  slot.response().write_raw(answer.message);
  // Kerberos ends with the client's message: what came then would be taken for the first response.
  if (mechanism_->name != "GSSAPI") slot.send_if_empty();
  slot.fill();
}

}  // namespace api
