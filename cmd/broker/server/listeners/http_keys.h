// The keys of a listener, for an HTTP port that shares them.  They change with the listener's.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "cmd/broker/server/listeners/security_reader.h"

namespace server {

class HttpKeys {
 public:
  explicit HttpKeys(std::string listener) : listener_(std::move(listener)) {}

  // On the shard.
  void update(const SecuritySnapshot& snapshot) {
    const SecuredListener* const found = snapshot.find(listener_);
    const bool is_secured = found != nullptr && !found->is_closed && found->security != nullptr;
    const std::lock_guard lock(mutex_);
    keys_ = is_secured ? found->security->tls : nullptr;
  }
  // On any thread.  Null if the listener is gone, or has no TLS.
  std::shared_ptr<const tls::TlsContext> get() const {
    const std::lock_guard lock(mutex_);
    return keys_;
  }

 private:
  const std::string listener_;
  mutable std::mutex mutex_;
  std::shared_ptr<const tls::TlsContext> keys_;
};

}  // namespace server
