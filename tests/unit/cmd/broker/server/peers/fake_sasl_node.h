// A node with SASL, for one client that uses one connection at a time.  It answers Vote and Metadata within a session,
// and closes the connection otherwise, as a broker does.
#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "cmd/platform/security/sasl/sasl_server.h"
#include "tests/unit/cmd/broker/server/peers/fake_node.h"
#include "wire/api/metadata.h"
#include "wire/api/sasl_authenticate.h"
#include "wire/api/sasl_handshake.h"
#include "wire/api/vote.h"

namespace server {

class FakeSaslNode {
 public:
  struct Options {
    std::vector<std::string> offered = {"PLAIN"};
    std::string mechanism_of_anna = "PLAIN";  // her password is "secret"
    wire::DurationMs session_ms = 0;
    // Advances the client's clock.  If it is set, each response takes longer than a session.
    std::function<void(wire::DurationMs)> take_time = nullptr;
  };

  explicit FakeSaslNode(Options options) : options_(std::move(options)) {}

  uint16_t port() const { return node_.port(); }
  int connections() const { return node_.connections(); }
  // The mechanism of each exchange in which the client has sent credentials.
  std::vector<std::string> attempts() {
    const std::lock_guard lock(mutex_);
    return attempts_;
  }

 private:
  using Frames = std::optional<std::vector<wire::Bytes>>;

  Frames respond(const wire::RequestHeader& header, wire::Reader& reader) {
    const std::lock_guard lock(mutex_);
    const auto key = static_cast<wire::ApiKey>(header.request_api_key);
    if (key == wire::ApiKey::kSaslHandshake) return shake_hands(header, reader);
    if (key == wire::ApiKey::kSaslAuthenticate) return authenticate(header, reader);
    if (key == wire::ApiKey::kApiVersions) {
      wire::ApiVersionsResponse response;
      for (const wire::ApiKey served :
           {wire::ApiKey::kSaslHandshake, wire::ApiKey::kSaslAuthenticate, wire::ApiKey::kVote,
            wire::ApiKey::kMetadata}) {
        response.api_keys.push_back(
            {.api_key = static_cast<int16_t>(served), .min_version = 0, .max_version = 2});
      }
      return FakeNode::frame(header, response);
    }
    if (!has_session_) return std::nullopt;
    if (options_.take_time) {
      options_.take_time(options_.session_ms + 2);
      has_session_ = false;
    }
    return key == wire::ApiKey::kVote ? FakeNode::frame(header, wire::VoteResponse())
                                      : FakeNode::frame(header, wire::MetadataResponse());
  }

  Frames shake_hands(const wire::RequestHeader& header, wire::Reader& reader) {
    wire::SaslHandshakeRequest request;
    request.decode(reader, header.request_api_version);
    wire::SaslHandshakeResponse response;
    response.mechanisms = options_.offered;
    if (std::count(options_.offered.begin(), options_.offered.end(), request.mechanism) == 0)
      response.error_code = wire::ErrorCode::kUnsupportedSaslMechanism;
    mechanism_.name = request.mechanism;
    server_.reset();
    return FakeNode::frame(header, response);
  }

  void begin() {
    attempts_.push_back(mechanism_.name);
    const std::string password = mechanism_.name == options_.mechanism_of_anna ? "secret" : "other";
    mechanism_.login.options = {{"user_anna", password}};
    if (const auto scram = cluster::security::scram_by_name(mechanism_.name)) {
      credential_ = cluster::security::scram_credential(
          *scram, "salt", cluster::security::scram_salted_password(*scram, password, "salt", 4096),
          4096);
    }
    server_ = security::SaslServer::make(
        mechanism_, {.clock = clock_,
                     .find_credential = [this](auto, const std::string&) { return &credential_; },
                     .find_token = nullptr});
  }

  Frames authenticate(const wire::RequestHeader& header, wire::Reader& reader) {
    using State = security::SaslServer::Answer::State;
    wire::SaslAuthenticateRequest request;
    request.decode(reader, header.request_api_version);
    if (server_ == nullptr) begin();
    auto answer = server_->respond(request.auth_bytes.view());
    has_session_ = answer.state == State::kDone;
    wire::SaslAuthenticateResponse response;
    if (has_session_) response.session_lifetime_ms = options_.session_ms;
    if (answer.state == State::kFailed) {
      response.error_code = wire::ErrorCode::kSaslAuthenticationFailed;
      response.error_message = "invalid credentials";
    }
    response.auth_bytes = wire::Bytes::adopt(std::move(answer.message));
    return FakeNode::frame(header, response);
  }

  const Options options_;
  const wire::ManualClock clock_;
  std::mutex mutex_;
  security::SaslMechanism mechanism_;
  cluster::metadata::ScramCredentialImage credential_;
  std::unique_ptr<security::SaslServer> server_;
  bool has_session_ = false;
  std::vector<std::string> attempts_;
  FakeNode node_{[this](const auto& header, auto& reader) { return respond(header, reader); }};
};

}  // namespace server
