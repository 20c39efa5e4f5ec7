// How a client of this program, a node or a tool, secures its connections and logs in.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "cmd/platform/security/jaas.h"
#include "cmd/platform/security/sasl/sasl_client.h"
#include "cmd/platform/tls/tls_context.h"
#include "cmd/platform/tls/tls_settings.h"
#include "wire/base/result.h"

namespace security {

class ClientLogin;
using ClientLoginPtr = std::shared_ptr<const ClientLogin>;

// One mechanism with its credentials.  All connections of a client share it, and with it the cached tokens and tickets.
// Thread-safe.
class ClientLogin {
 public:
  // Reads every property that applies through `find`, and keeps neither `find` nor `read_file`.  No network I/O.
  // One of them, sasl.oauthbearer.header.urlencode, has no row in the table of broker properties.
  // INVALID_CONFIG says why the login can never work.
  //
  // Equal settings give the same object while it is in use, so a reload of the configuration keeps tokens and tickets.
  static wire::Result<ClientLoginPtr> make(const std::string& mechanism, const LoginModule& module,
                                           const tls::FindProperty& find,
                                           const tls::TlsContext::ReadFile& read_file);
  virtual ~ClientLogin() = default;
  ClientLogin(const ClientLogin&) = delete;
  ClientLogin& operator=(const ClientLogin&) = delete;

  const std::string& mechanism() const { return mechanism_; }
  // Begins an exchange with the broker at `host`.  May wait for a token endpoint or a KDC, so never call it on a shard.
  virtual wire::Result<std::unique_ptr<SaslClient>> begin(const std::string& host) const = 0;
  // Whether it shows OAuth tokens that nobody has signed.
  virtual bool is_unsigned() const { return false; }
  // The broker at `host` has rejected the credentials.  Does not block.
  virtual void note_rejection(const std::string& /*host*/) const {}

 protected:
  explicit ClientLogin(std::string mechanism) : mechanism_(std::move(mechanism)) {}

 private:
  const std::string mechanism_;
};

// The logins of a tool that has a user and a password, but no sasl.mechanism.
struct LoginCandidates {
  std::vector<ClientLoginPtr> logins;                  // in the order of preference
  std::atomic<const ClientLogin*> accepted = nullptr;  // by a broker; later connections use it
};

struct ClientSecurity {
  std::shared_ptr<const tls::TlsContext> tls = nullptr;  // null: no TLS
  ClientLoginPtr login = nullptr;                        // null: no SASL
  // If not null, the broker's mechanisms decide among these, and `login` is only the first to be proposed.
  std::shared_ptr<LoginCandidates> candidates = nullptr;
  std::string http_login = {};  // "user:password", for a broker's HTTP port; empty: it has none
};

}  // namespace security
