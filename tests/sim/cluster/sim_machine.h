// What one process of a simulated machine runs on: the server::Machine of the simulation.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "cmd/broker/server/node/machine.h"
#include "storage/fs/descriptor_cache.h"
#include "wire/base/random.h"

namespace sim {

class SimNode;
class SimPeers;
struct SimWorld;

class SimMachine final : public server::Machine {
 public:
  // REQUIRES: world and node outlive this.
  SimMachine(SimWorld& world, SimNode& node);

  cluster::Timers& timers() override;
  void drop_pending() override;
  const wire::Clock& clock() const override;
  wire::Random& random() override { return random_; }
  storage::FileSystem& files() override;
  std::unique_ptr<server::ThreadPool> make_pool(const char* name, int threads,
                                                server::ThreadPool::Priority priority) override;
  std::unique_ptr<storage::KeyValueStore> open_store(storage::DiskExecutor& disk,
                                                     const std::string& directory,
                                                     storage::StoreWrites writes) override;
  std::unique_ptr<server::Network> make_network(server::Network::Ports ports) override;

  // REQUIRES: a node exists on this machine.
  SimPeers& peers() { return *peers_; }

 private:
  SimWorld& world_;
  SimNode& node_;
  wire::SeededRandom random_;
  std::optional<storage::DescriptorCache> cache_;  // only where descriptors are short
  SimPeers* peers_ = nullptr;                      // the node owns it
};

}  // namespace sim
