// The machine of the program: a libuv loop, POSIX files and threads, RocksDB and sockets.
#pragma once

#include <memory>
#include <string>

#include "cluster/config/broker_config.h"
#include "cmd/broker/server/node/machine.h"
#include "cmd/broker/server/node/socket_network.h"
#include "cmd/broker/server/runtime/shard.h"
#include "cmd/platform/os/system_random.h"

namespace server {

class HostMachine final : public Machine {
 public:
  // REQUIRES: shard outlives this.  With Durability::kMemory nothing is written to a disk.
  HostMachine(Shard& shard, const cluster::config::BrokerConfig& config);

  cluster::Timers& timers() override { return shard_; }
  void drop_pending() override { shard_.drop_pending(); }
  const wire::Clock& clock() const override { return shard_.clock(); }
  wire::Random& random() override { return random_; }
  storage::FileSystem& files() override { return *files_; }

  std::unique_ptr<ThreadPool> make_pool(const char* name, int threads,
                                        ThreadPool::Priority priority) override;
  std::unique_ptr<storage::KeyValueStore> open_store(storage::DiskExecutor& disk,
                                                     const std::string& directory,
                                                     storage::StoreWrites writes) override;
  std::unique_ptr<Network> make_network(Network::Ports ports) override;

  // REQUIRES: a node exists on this machine.
  const SocketNetwork& network() const { return *network_; }

 private:
  Shard& shard_;
  const bool is_in_memory_;
  const size_t store_bytes_;
  os::SystemRandom random_;
  std::unique_ptr<storage::FileSystem> files_;
  SocketNetwork* network_ = nullptr;  // the node owns it
};

}  // namespace server
