#include "cmd/platform/os/signal_queue.h"

#include <sys/signalfd.h>
#include <unistd.h>

namespace os {

int open_signal_queue(const sigset_t& signals) {
  return ::signalfd(-1, &signals, SFD_CLOEXEC | SFD_NONBLOCK);
}

std::optional<int> next_signal(int queue) {
  signalfd_siginfo signal{};
  if (::read(queue, &signal, sizeof(signal)) != sizeof(signal)) return std::nullopt;
  return static_cast<int>(signal.ssi_signo);
}

}  // namespace os
