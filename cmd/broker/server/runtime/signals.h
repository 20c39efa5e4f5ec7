// SIGTERM, SIGINT and SIGHUP as calls on the shard; SIGPIPE is ignored, a lost client is seen by the
// write that fails.
#pragma once

#include <memory>
#include <vector>

#include <signal.h>

#include "cmd/broker/server/runtime/shard.h"

namespace server {

// From now on, output that nobody reads is dropped, and does not end the process.  Call it before the
// first line of a broker.
void ignore_closed_pipes();
// As the JVM: SIGHUP is a request to stop, unless nohup has told the process to ignore it.
bool stops_on_hangup();

class Signals {
 public:
  // `on_stop` is called once, with the signal.  A second Ctrl-C, a second or more later, ends the process at once: someone
  // does not want to wait.
  Signals(Shard& shard, wire::Callback<void(int signal)> on_stop);
  ~Signals();
  Signals(const Signals&) = delete;
  Signals& operator=(const Signals&) = delete;

 private:
  void receive(int signal);

  wire::Callback<void(int)> on_stop_;
  uint64_t stopping_since_ms_ = 0;
  std::vector<uv_signal_t*> handles_;  // live until libuv has closed them
};

}  // namespace server
