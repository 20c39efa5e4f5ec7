// What a node runs on: an event loop, clocks, disks, threads and a network.
//
// These are all that differs between the program (host_machine.h), the tests and the simulation.  The
// node (node.h) reaches the outside through nothing else.
#pragma once

#include <memory>
#include <string>

#include "cluster/timers.h"
#include "cmd/broker/server/node/network.h"
#include "cmd/broker/server/runtime/thread_pool.h"
#include "storage/fs/file_system.h"
#include "storage/kv/key_value_store.h"
#include "wire/base/clock.h"
#include "wire/base/random.h"

namespace server {

class Machine {
 public:
  virtual ~Machine() = default;

  // Of the event loop that runs the node.
  virtual cluster::Timers& timers() = 0;
  // Destroys the timers and posted tasks of that loop without running them.
  virtual void drop_pending() = 0;

  virtual const wire::Clock& clock() const = 0;
  virtual wire::Random& random() = 0;
  virtual storage::FileSystem& files() = 0;

  // `name` has at most 15 characters.
  virtual std::unique_ptr<ThreadPool> make_pool(const char* name, int threads,
                                                ThreadPool::Priority priority) = 0;
  // The coordinators' database in `directory`.  REQUIRES: disk outlives it.
  virtual std::unique_ptr<storage::KeyValueStore> open_store(storage::DiskExecutor& disk,
                                                             const std::string& directory,
                                                             storage::StoreWrites writes) = 0;
  virtual std::unique_ptr<Network> make_network(Network::Ports ports) = 0;
};

}  // namespace server
