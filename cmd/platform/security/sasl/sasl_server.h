// The server's side of a SASL exchange: who is it, and can he prove it?
//
// PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 and OAUTHBEARER, message by message as Apache Kafka has them.
// Without I/O: the bytes come from a SaslAuthenticate request, or bare from a client of old.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/metadata/security.h"
#include "cluster/security/scram.h"
#include "cmd/platform/security/jaas.h"
#include "cmd/platform/security/oauth/token_keys.h"
#include "wire/base/clock.h"
#include "wire/base/types.h"

namespace security {

// What a listener says of one mechanism.
struct SaslMechanism {
  std::string name;   // "SCRAM-SHA-256"
  LoginModule login;  // its options: PLAIN's users, what a token must have
  TokenRules tokens;  // of OAUTHBEARER
  // How long a session lives before the client must authenticate again; 0: for ever.
  wire::DurationMs session_ms_max = 0;
};

// Whether this program has it.
bool is_sasl_mechanism(std::string_view name);

class SaslServer {
 public:
  struct Answer {
    enum class State { kContinues, kDone, kFailed };
    State state = State::kContinues;
    // To the client.  If it failed and this is empty, it is told no more than that.
    std::string message;
    // Of a failure, for the log; without secrets.  Also if the client must still answer to one.
    std::string reason;
  };
  // The credential of a user; null: there is none.
  using FindCredential = std::function<const cluster::metadata::ScramCredentialImage*(
      cluster::security::ScramMechanism mechanism, const std::string& user)>;
  // A delegation token, which its holder logs in with by SCRAM.
  struct Token {
    std::string owner;  // who the client is then
    std::string password;
    wire::TimestampMs expires_ms = 0;
  };
  using FindToken = std::function<std::optional<Token>(const std::string& token_id)>;
  struct Ports {
    const wire::Clock& clock;
    // Called within respond() only.
    FindCredential find_credential;
    FindToken find_token;
  };

  // REQUIRES: is_sasl_mechanism(mechanism.name); mechanism and the clock outlive this.
  static std::unique_ptr<SaslServer> make(const SaslMechanism& mechanism, Ports ports);
  virtual ~SaslServer() = default;

  // Whether respond() may wait for I/O.  If so, it uses none of the Ports and may run on any thread.
  virtual bool may_block() const { return false; }
  // Takes the client's next message.  Not called again when the exchange is done or has failed.
  virtual Answer respond(std::string_view message) = 0;

  // REQUIRES: done.
  const std::string& user() const { return user_; }
  // When the client's credentials expire, by the wall clock.
  std::optional<wire::TimestampMs> expires_ms() const { return expires_ms_; }
  // The client has shown a delegation token, not the user's own credentials.
  bool is_by_token() const { return is_by_token_; }

 protected:
  static Answer failed(std::string reason, std::string message = {}) {
    return {Answer::State::kFailed, std::move(message), std::move(reason)};
  }
  // Where Kafka tells the client why.
  static Answer failed_openly(std::string message) {
    return {Answer::State::kFailed, message, message};
  }

  std::string user_;
  std::optional<wire::TimestampMs> expires_ms_;
  bool is_by_token_ = false;
};

}  // namespace security
