// The way of one client from its connection to a name, at a listener with SASL.
//
//   ApiVersions (as it likes) -> SaslHandshake: the mechanism -> SaslAuthenticate, until both are
//   content -> all other requests
//
// Clients from before Kafka 1.0 send their tokens bare, each with its size in front, behind a
// SaslHandshake of version 0; those of Kafka 0.9, which know GSSAPI only, without one.  A client may
// log in again, and must if its session ends (KIP-368).
// Belongs to its connection; on the broker's shard.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "cmd/broker/api/request_context.h"
#include "cmd/platform/security/listener_security.h"
#include "cmd/platform/security/sasl/sasl_server.h"
#include "wire/base/bytes.h"
#include "wire/base/callback.h"

namespace api {

class Login {
 public:
  // `connection` owns this.  A step that runs on Services::logins keeps it alive, because the client may disconnect
  // meanwhile.  Without it, all steps run on the caller's thread.
  explicit Login(std::shared_ptr<const security::SaslSettings> settings,
                 std::weak_ptr<ConnectionInfo> connection = {})
      : settings_(std::move(settings)), connection_(std::move(connection)) {}

  // Whether this frame is a bare token.
  bool awaits_token(const wire::Bytes& frame) const;
  // Whether a request of this API is for the login, and not for its handler.  Only a session that ends can be
  // renewed.
  bool takes(wire::ApiKey key) const {
    return step_ != Step::kDone ? key != wire::ApiKey::kApiVersions || step_ == Step::kAuthenticate
                                : key == wire::ApiKey::kSaslHandshake && expires_at_ms_.has_value();
  }
  bool has_begun() const { return step_ != Step::kStart; }
  bool is_done() const { return step_ == Step::kDone; }
  // The client has to log in again, and has not.
  bool has_expired(const wire::Clock& clock) const {
    return expires_at_ms_ && clock.monotonic_ms() >= *expires_at_ms_;
  }
  // Its last login was by a delegation token.
  bool is_by_token() const { return is_by_token_; }

  // REQUIRES: takes() the API; `reader` is at the body.
  void take_request(RequestContext& context, wire::Reader& reader);
  // REQUIRES: awaits_token().
  void take_token(Services& services, ConnectionInfo& connection, const wire::Bytes& token,
                  ResponseSlot& slot);

 private:
  enum class Step : uint8_t { kStart, kTokens, kAuthenticate, kDone };
  using Answer = security::SaslServer::Answer;

  void begin(const security::SaslMechanism& mechanism, const Services& services);
  void shake_hands(RequestContext& context, wire::Reader& reader);
  // Gives the client's message to the mechanism, off the shard if that may block.  Calls `then` on the shard, or fails
  // the slot.
  void run_step(const Services& services, ResponseSlot& slot, std::string_view message,
                wire::Callback<void(Answer)> then);
  void authenticate(RequestContext& context, wire::Reader& reader);
  void finish_authenticate(RequestContext& context, Answer answer);
  void finish_token(Services& services, ConnectionInfo& connection, ResponseSlot& slot,
                    const Answer& answer);
  // The client is who it says.  Returns for how long, 0: for ever; or why it may not change its name.
  wire::Result<wire::DurationMs> admit(Services& services, ConnectionInfo& connection);
  bool is_nobody(const Answer& answer) const;
  std::string words_of(const Answer& answer) const;
  void note_refusal(const Services& services, const ConnectionInfo& connection,
                    const Answer& answer) const;
  void fail_later(const Services& services, ResponseSlot& slot, std::string reason) const;

  std::shared_ptr<const security::SaslSettings> settings_;  // has mechanism_
  const std::weak_ptr<ConnectionInfo> connection_;
  Step step_ = Step::kStart;
  const security::SaslMechanism* mechanism_ = nullptr;
  std::unique_ptr<security::SaslServer> server_;
  bool has_logged_in_ = false;
  bool is_by_token_ = false;
  std::optional<wire::DurationMs> expires_at_ms_;  // monotonic
  wire::DurationMs renewable_at_ms_ = 0;
};

}  // namespace api
