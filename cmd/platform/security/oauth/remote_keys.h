// The keys that sign tokens, as an HTTP address has them (sasl.oauthbearer.jwks.endpoint.url).
//
// A thread fetches them again and again, as KeySchedule says.  While the address is away or sends nonsense,
// the old ones count.  All methods may be called on any thread.
#pragma once

#include <condition_variable>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>

#include "cmd/platform/http/client.h"
#include "cmd/platform/os/event.h"
#include "cmd/platform/security/oauth/key_schedule.h"
#include "cmd/platform/security/oauth/token_keys.h"
#include "cmd/platform/tls/tls_context.h"
#include "wire/base/result.h"

namespace security {

class RemoteKeys {
 public:
  RemoteKeys(http::Url url, std::shared_ptr<const tls::TlsContext> tls,
             const KeySchedule::Options& options);
  // Ends a fetch that is under way.
  ~RemoteKeys();
  RemoteKeys(const RemoteKeys&) = delete;
  RemoteKeys& operator=(const RemoteKeys&) = delete;

  // The first fetch, for which the caller waits; again for as long as the longest pause if nobody is
  // there yet.  Then the thread begins.  Called once.
  wire::Status open();
  // From the next fetch on.
  void trust(std::shared_ptr<const tls::TlsContext> tls);

  std::shared_ptr<const TokenKeys> newest() const;
  // A token is signed by a key of this name, which newest() does not have.
  void ask_for(std::string_view key_id);

 private:
  wire::Status fetch();
  void fetch_again_and_again();

  const http::Url url_;
  const wire::DurationMs first_wait_ms_;
  os::Event cancelled_;

  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::shared_ptr<const tls::TlsContext> tls_;
  std::shared_ptr<const TokenKeys> keys_;
  KeySchedule schedule_;
  bool is_closing_ = false;

  std::thread thread_;
};

}  // namespace security
