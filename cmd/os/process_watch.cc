#include "cmd/os/process_watch.h"

#include <cerrno>
#include <csignal>
#include <fstream>
#include <iterator>
#include <sstream>
#include <utility>
#include <vector>

#include <fmt/core.h>

namespace os {
namespace {

constexpr wire::DurationMs kLookMs = 250;

}  // namespace

std::optional<std::string> process_start(pid_t process) {
  std::ifstream file(fmt::format("/proc/{}/stat", process));
  const std::string stat((std::istreambuf_iterator<char>(file)), {});
  // The name in parentheses may hold anything.
  const size_t name_end = stat.rfind(')');
  if (name_end == std::string::npos) {
    // No /proc for this process.
    const bool exists = ::kill(process, 0) == 0 || errno == EPERM;
    return exists ? std::optional<std::string>("") : std::nullopt;
  }
  std::istringstream fields(stat.substr(name_end + 1));
  const std::vector<std::string> values((std::istream_iterator<std::string>(fields)), {});
  constexpr size_t kState = 0;
  constexpr size_t kStartTime = 19;
  if (values.size() <= kStartTime || values[kState] == "Z" || values[kState] == "X")
    return std::nullopt;
  return values[kStartTime];
}

ProcessWatch::ProcessWatch(cluster::Timers& timers, pid_t process, wire::Callback<void()> on_end)
    : timers_(timers),
      process_(process),
      started_(process_start(process)),
      on_end_(std::move(on_end)) {
  look(0);
}

ProcessWatch::~ProcessWatch() {
  timers_.cancel(timer_);
}

void ProcessWatch::look(wire::DurationMs delay_ms) {
  timer_ = timers_.schedule(delay_ms, [this] {
    timer_ = cluster::kNoTimer;
    if (started_ && process_start(process_) == started_) return look(kLookMs);
    std::exchange(on_end_, nullptr)();
  });
}

}  // namespace os
