// odradek-kerberos, which makes the calls of MIT Kerberos for this process (cmd/platform/kerberos/main.cc).
//
// Calls block: an acceptor reads its keytab, and an initiator may wait for a KDC.  Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include <sys/types.h>

#include "cmd/platform/kerberos/message.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace security {

class KerberosProcess {
 public:
  // INVALID_CONFIG names the package that is missing, or says why there is no credential.  Every wait ends early when the
  // file descriptor `cancelled` becomes readable.
  static wire::Result<std::unique_ptr<KerberosProcess>> start(std::vector<std::string> arguments,
                                                              wire::DurationMs timeout_ms,
                                                              int cancelled = -1);
  ~KerberosProcess() { stop(); }
  KerberosProcess(const KerberosProcess&) = delete;
  KerberosProcess& operator=(const KerberosProcess&) = delete;

  // A number for the messages of one exchange.
  uint64_t new_context() { return ++last_context_; }
  struct Response {
    kerberos::Outcome outcome = kerberos::Outcome::kFailed;
    std::string bytes;
  };
  // Starts the process again if it has ended; what had begun in the old one fails.
  Response call(uint64_t context, kerberos::Operation operation, std::string_view bytes);
  // Does not block: the process is told with the next call.
  void forget(uint64_t context);

  // Of principals that are written without one; empty if krb5.conf names none.
  const std::string& default_realm() const { return default_realm_; }

 private:
  KerberosProcess(std::vector<std::string> arguments, wire::DurationMs timeout_ms, int cancelled)
      : arguments_(std::move(arguments)), timeout_ms_(timeout_ms), cancelled_(cancelled) {}
  // Returns the default realm.
  wire::Result<std::string> run();
  // False after the timeout, or if it is cancelled.
  bool await_response() const;
  wire::Error failure_to_start();
  int stop();  // the status that waitpid() gives

  const std::vector<std::string> arguments_;
  const wire::DurationMs timeout_ms_;  // for one response
  const int cancelled_;
  std::string default_realm_;  // constant after start()
  std::atomic<uint64_t> last_context_ = 0;

  std::mutex mutex_;  // held during a call; guards the socket and the pid
  int socket_ = -1;
  pid_t pid_ = 0;

  std::mutex forgotten_mutex_;
  std::vector<uint64_t> forgotten_;
};

}  // namespace security
