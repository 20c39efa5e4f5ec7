// Caches credentials that expire, OAuth tokens and Kerberos tickets, and renews them in time.
//
// The first login fetches a credential and waits for it.  From then on a thread renews it, and logins do not depend on
// its issuer: if a renewal fails, the old credential stays in use until it expires.  Thread-safe.
#pragma once

#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "cmd/platform/os/event.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace security {

struct Credential {
  std::string secret;
  wire::TimestampMs issued_ms = 0;
  wire::TimestampMs expires_ms = 0;
};

// sasl.login.refresh.*, or sasl.kerberos.ticket.renew.*.
struct RenewalRules {
  double window_factor = 0.8;
  double window_jitter = 0.05;
  wire::DurationMs min_period_ms = 60'000;
  wire::DurationMs buffer_ms = 300'000;
};

// When to renew a credential that was fetched at `now_ms`, as Kafka's ExpiringCredentialRefreshingLogin computes it.
// `random` is in [0, 1).
wire::TimestampMs renewal_time(const Credential& credential, const RenewalRules& rules,
                               wire::TimestampMs now_ms, double random);

wire::TimestampMs system_wall_ms();

class CredentialCache {
 public:
  // May block.  It gives up when the file descriptor `cancelled` becomes readable.
  using Fetch = std::function<wire::Result<Credential>(const std::string& key, int cancelled)>;
  using Now = std::function<wire::TimestampMs()>;

  // `what` names the credential in messages: "OAuth token".
  CredentialCache(std::string what, Fetch fetch, const RenewalRules& rules,
                  Now now = system_wall_ms);
  // Cancels a renewal in progress.
  ~CredentialCache();
  CredentialCache(const CredentialCache&) = delete;
  CredentialCache& operator=(const CredentialCache&) = delete;

  // The secret of a valid credential.  Blocks only if there is none; concurrent callers share one fetch.  `key`: the host
  // that a ticket is for, or empty.
  wire::Result<std::string> get(const std::string& key);
  // A server has rejected the credential.  It may be revoked, or the server may have new keys, so it is renewed early.
  void note_rejection(const std::string& key);

 private:
  struct Entry {
    std::optional<Credential> credential;
    std::optional<wire::Error> failure;  // of the last fetch
    wire::TimestampMs fetched_ms = 0;    // when the last fetch ended
    wire::TimestampMs renew_ms = 0;
    bool is_fetching = false;
  };

  // Releases the lock while it waits.
  void fetch(std::unique_lock<std::mutex>& lock, const std::string& key, Entry& entry);
  void renew(std::unique_lock<std::mutex>& lock, const std::string& key, Entry& entry);
  void renew_until_closed();

  const std::string what_;
  const Fetch fetch_;
  const RenewalRules rules_;
  const Now now_;
  os::Event cancelled_;

  std::mutex mutex_;
  std::condition_variable changed_;
  std::map<std::string, Entry> entries_;  // never erased: references outlast the lock
  bool is_closing_ = false;
  std::thread renewer_;  // starts with the first credential
};

}  // namespace security
