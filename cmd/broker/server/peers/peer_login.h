// This node's side of one login at another node.
//
// Each step runs on its own thread, because it may wait for a token endpoint or a KDC, or hash a password.  Nobody joins
// these threads, as with NameLookup: a connection that closes does not wait for them.
#pragma once

#include <memory>
#include <string>

#include "cmd/broker/server/runtime/shard.h"
#include "cmd/platform/security/client_login.h"
#include "wire/base/callback.h"
#include "wire/base/result.h"

namespace server {

class PeerLogin {
 public:
  // The next message for the other node.  Empty: the exchange is over.
  using Message = wire::Result<std::string>;
  // Called on the shard.  May destroy the PeerLogin.
  using Done = wire::Callback<void(Message)>;

  // REQUIRES: shard outlives this.
  explicit PeerLogin(Shard& shard);
  // A pending `done` is not called any more.
  ~PeerLogin();
  PeerLogin(const PeerLogin&) = delete;
  PeerLogin& operator=(const PeerLogin&) = delete;

  void begin(security::ClientLoginPtr login, std::string host, Done done);
  // REQUIRES: the step before is done and has succeeded.
  void respond(std::string challenge, Done done);

 private:
  struct Shared;

  void run(wire::Callback<Message(Shared&)> step, Done done);

  const std::shared_ptr<Shared> shared_;
};

}  // namespace server
