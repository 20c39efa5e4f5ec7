#include "cmd/broker/server/net/host_name_wait.h"

#include "cmd/platform/os/resolve.h"
#include "wire/base/log.h"

namespace server {
namespace {

constexpr int64_t kLimitNs = 3'000'000'000;
constexpr wire::DurationMs kPauseMs = 100;

}  // namespace

int wait_for_host_name(const std::string& what, HostNameWait wait) {
  const int64_t end_ns = wait.clock.precise_ns() + kLimitNs;
  int error = wait.look_up();
  if (error == 0) return 0;
  wire::log::info("{} does not resolve ({}); trying again for {} s", what,
                  os::resolve_error_text(error), kLimitNs / 1'000'000'000);
  while (error != 0 && wait.clock.precise_ns() < end_ns) {
    wait.sleep(kPauseMs);
    error = wait.look_up();
  }
  return error;
}

}  // namespace server
