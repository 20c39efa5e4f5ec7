#include "cmd/broker/server/runtime/signals.h"

#include <utility>

#include <unistd.h>

#include "wire/base/check.h"

namespace server {
namespace {

// A wrapper passes on what a terminal has sent to all of its processes: the same signal again so soon means nothing.
constexpr uint64_t kImpatienceMs = 1'000;

}  // namespace

void ignore_closed_pipes() {
  ::signal(SIGPIPE, SIG_IGN);
}

bool stops_on_hangup() {
  struct sigaction action {};
  return ::sigaction(SIGHUP, nullptr, &action) == 0 && action.sa_handler != SIG_IGN;
}

Signals::Signals(Shard& shard, wire::Callback<void(int)> on_stop) : on_stop_(std::move(on_stop)) {
  ignore_closed_pipes();
  for (const int signal : {SIGTERM, SIGINT, SIGHUP}) {
    if (signal == SIGHUP && !stops_on_hangup()) continue;
    uv_signal_t* const added = handles_.emplace_back(new uv_signal_t);
    added->data = this;
    CHECK(uv_signal_init(shard.loop(), added) == 0);
    uv_signal_start(
        added,
        [](uv_signal_t* handle, int number) {
          static_cast<Signals*>(handle->data)->receive(number);
        },
        signal);
  }
}

Signals::~Signals() {
  for (uv_signal_t* handle : handles_) {
    uv_close(reinterpret_cast<uv_handle_t*>(handle),
             [](uv_handle_t* closed) { delete reinterpret_cast<uv_signal_t*>(closed); });
  }
}

void Signals::receive(int signal) {
  const uint64_t now_ms = uv_now(handles_[0]->loop);
  if (on_stop_) {
    stopping_since_ms_ = now_ms;
    return std::exchange(on_stop_, nullptr)(signal);
  }
  if (signal == SIGINT && now_ms - stopping_since_ms_ >= kImpatienceMs) _exit(128 + signal);
}

}  // namespace server
