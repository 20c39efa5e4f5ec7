// A controller as a child process.  It ends with its parent, however that ends.
#pragma once

#include <functional>
#include <memory>

#include <sys/types.h>

#include "cluster/config/sources/properties.h"
#include "wire/base/result.h"

namespace cli::shims::zookeeper {

class ControllerProcess {
 public:
  // Blocks until the controller serves.  The child first calls `in_child`, to close the parent's sockets.
  // REQUIRES: this process has one thread.
  static wire::Result<std::unique_ptr<ControllerProcess>> start(
      const cluster::config::Properties& properties, const std::function<void()>& in_child);

  explicit ControllerProcess(pid_t pid) : pid_(pid) {}
  // Stops the controller and waits for it.  Its own watchdog limits that time.
  ~ControllerProcess();
  ControllerProcess(const ControllerProcess&) = delete;
  ControllerProcess& operator=(const ControllerProcess&) = delete;

  // Whether it has ended other than by a clean stop.
  bool has_failed();
  bool is_running() const { return pid_ > 0; }

 private:
  pid_t pid_;  // 0 when it has ended
};

}  // namespace cli::shims::zookeeper
