// The client's side of one SASL exchange.  ClientLogin (client_login.h) begins it.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "cluster/security/scram.h"
#include "wire/base/result.h"

namespace security {

// One thread at a time.  Never a shard: SCRAM hashes for milliseconds, and GSSAPI calls another process.
class SaslClient {
 public:
  virtual ~SaslClient() = default;

  virtual std::string first_message() = 0;
  // The next message, or an empty one when the exchange is over.  SASL_AUTHENTICATION_FAILED if the server cannot be
  // trusted.
  virtual wire::Result<std::string> respond(std::string_view challenge) = 0;
};

inline wire::Error login_failure(std::string why) {
  return {wire::ErrorCode::kSaslAuthenticationFailed, std::move(why)};
}

std::unique_ptr<SaslClient> make_plain_client(const std::string& user, const std::string& password);
// `is_token`: user and password are the id and the HMAC of a delegation token.
std::unique_ptr<SaslClient> make_scram_client(cluster::security::ScramMechanism mechanism,
                                              const std::string& user, std::string password,
                                              bool is_token);
// `extensions`: each key=value with a trailing \x01 (RFC 7628).
std::unique_ptr<SaslClient> make_oauth_client(std::string_view token, std::string_view extensions);

}  // namespace security
