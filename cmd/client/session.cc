#include "cmd/client/session.h"

#include <algorithm>

#include <fmt/core.h>
#include <fmt/format.h>

#include "cmd/client/response_error.h"
#include "wire/api/sasl_authenticate.h"
#include "wire/api/sasl_handshake.h"
#include "wire/base/text.h"

namespace client {
namespace {

using Connection = wire::Result<std::unique_ptr<BrokerConnection>>;

// A broker refuses more than one re-authentication a second.
constexpr wire::DurationMs kRenewalPauseMs = 1'020;
// Longer sessions would overflow the clock.
constexpr wire::DurationMs kLifetimeMsMax = wire::DurationMs{365} * 24 * 3'600'000;

}  // namespace

ClientSession& ClientSession::attach(BrokerConnection& connection,
                                     const security::ClientLoginPtr& login,
                                     const std::string& host) {
  connection.session_ = std::make_unique<ClientSession>(connection, login, host);
  return *connection.session_;
}

Connection ClientSession::open(const Dial& dial, const std::string& host,
                               const security::ClientSecurity& security) {
  security::ClientLoginPtr login = security.login;
  if (security.candidates != nullptr) {
    const security::ClientLogin* const accepted = security.candidates->accepted;
    if (accepted == nullptr) return negotiate(dial, host, security);
    login = security::ClientLoginPtr(security.candidates, accepted);
  }
  auto connection = dial();
  if (!connection.ok()) return connection;
  if (auto logged_in = attach(**connection, login, host).log_in(); !logged_in.ok())
    return logged_in.error();
  return connection;
}

// The response to a handshake lists the broker's mechanisms, whether or not it takes the proposed one.  A handshake
// carries no credentials.
Connection ClientSession::negotiate(const Dial& dial, const std::string& host,
                                    const security::ClientSecurity& security) {
  auto connection = dial();
  if (!connection.ok()) return connection;
  ClientSession* session = &attach(**connection, security.login, host);
  const wire::Status proposed = session->shake_hands();
  std::vector<std::string> offered = session->offered_;
  if (proposed.ok()) offered.push_back(security.login->mechanism());
  wire::Status outcome = proposed;
  std::vector<std::string> tried;
  for (const security::ClientLoginPtr& login : security.candidates->logins) {
    if (std::find(offered.begin(), offered.end(), login->mechanism()) == offered.end()) continue;
    if (tried.empty() && login == security.login && proposed.ok()) {
      const auto client = login->begin(host);
      outcome = client.ok() ? session->authenticate(**client) : wire::Status(client.error());
    } else {
      // Closed first: the broker may limit the connections of one address.
      connection->reset();
      connection = dial();
      if (!connection.ok()) return connection;
      session = &attach(**connection, login, host);
      outcome = session->log_in();
    }
    if (outcome.ok()) {
      security.candidates->accepted = login.get();
      return connection;
    }
    // A server that fails SCRAM's proof must not get the password by PLAIN.
    if (!session->was_rejected_) return outcome.error();
    tried.push_back(login->mechanism());
  }
  wire::Error error = outcome.error();
  if (tried.size() > 1) error.detail += fmt::format(" (tried {})", wire::join(tried, ", "));
  if (std::ranges::count(offered, "PLAIN") > 0 && std::ranges::count(tried, "PLAIN") == 0) {
    error.detail +=
        ". PLAIN was not tried, because without TLS it sends the password unencrypted. To use it, "
        "set sasl.mechanism=PLAIN or ODRADEK_SASL_MECHANISM=PLAIN";
  }
  return error;
}

wire::Status ClientSession::log_in() {
  const auto client = login_->begin(host_);
  if (!client.ok()) return client.error();
  if (auto agreed = shake_hands(); !agreed.ok()) return agreed;
  return authenticate(**client);
}

wire::Status ClientSession::shake_hands() {
  wire::SaslHandshakeRequest request;
  request.mechanism = login_->mechanism();
  const auto response = connection_.call<wire::SaslHandshakeResponse>(request);
  if (!response.ok()) return response.error();
  offered_ = response->mechanisms;
  if (response->error_code == wire::ErrorCode::kNone) return {};
  if (response->error_code == wire::ErrorCode::kIllegalSaslState) {
    return wire::Error{response->error_code,
                       fmt::format("{} expects no login: set security.protocol to PLAINTEXT or SSL",
                                   connection_.peer())};
  }
  return wire::Error{
      response->error_code,
      fmt::format("{} does not take the mechanism {}; it takes {}", connection_.peer(),
                  request.mechanism, wire::join(offered_, ", "))};
}

wire::Status ClientSession::authenticate(security::SaslClient& client) {
  renew_at_ms_.reset();
  for (std::string message = client.first_message(); !message.empty();) {
    wire::SaslAuthenticateRequest request;
    request.auth_bytes = wire::Bytes::adopt(std::move(message));
    const wire::DurationMs sent_at_ms = now_ms();
    const auto response = connection_.call<wire::SaslAuthenticateResponse>(request);
    if (!response.ok()) return response.error();
    if (response->error_code != wire::ErrorCode::kNone) {
      was_rejected_ = true;
      login_->note_rejection(host_);
      return error_in(*response);
    }
    auto next = client.respond(response->auth_bytes.view());
    if (!next.ok()) return next.error();
    message = *std::move(next);
    if (response->session_lifetime_ms <= 0) continue;
    const wire::DurationMs lifetime_ms = std::min(response->session_lifetime_ms, kLifetimeMsMax);
    ends_at_ms_ = sent_at_ms + lifetime_ms;
    renew_at_ms_ = sent_at_ms + lifetime_ms * 4 / 5;
  }
  return {};
}

wire::Status ClientSession::renew_if_due() {
  if (!renew_at_ms_ || now_ms() < *renew_at_ms_) return {};
  if (const wire::DurationMs early_ms = renewable_at_ms_ - now_ms(); early_ms > 0)
    connection_.caller_.time().sleep(early_ms);
  const auto client = login_->begin(host_);
  if (!client.ok()) {
    // The token endpoint or the KDC may be back before the session ends.
    const wire::DurationMs left_ms = ends_at_ms_ - now_ms();
    if (left_ms < kRenewalPauseMs) return client.error();
    renew_at_ms_ = ends_at_ms_ - left_ms / 2;
    return {};
  }
  if (auto agreed = shake_hands(); !agreed.ok()) return agreed;
  renewable_at_ms_ = now_ms() + kRenewalPauseMs;
  return authenticate(**client);
}

}  // namespace client
