#include "cmd/broker/server/node/host_machine.h"

#include <utility>

#include "cmd/broker/server/node/deferred_store.h"
#include "cmd/broker/server/runtime/descriptors.h"
#include "cmd/broker/server/runtime/disk_pool.h"
#include "storage/fs/descriptor_cache.h"
#include "storage/fs/direct_buffer.h"
#include "storage/fs/memory_file_system.h"
#include "storage/fs/posix_file_system.h"
#include "storage/kv/memory_store.h"
#include "wire/records/compression.h"

namespace server {

HostMachine::HostMachine(Shard& shard, const cluster::config::BrokerConfig& config)
    : shard_(shard),
      is_in_memory_(config.durability() == cluster::config::Durability::kMemory),
      store_bytes_(static_cast<size_t>(config.memory().coordinators)) {
  wire::set_held_inflation_max(static_cast<size_t>(config.memory().decompression));
  storage::DirectBuffer::set_bytes_max(static_cast<size_t>(config.memory().direct_writes));
  if (is_in_memory_) {
    files_ = std::make_unique<storage::MemoryFileSystem>(shard.clock(), config.memory().files);
  } else {
    files_ = std::make_unique<storage::DescriptorCache>(
        std::make_shared<storage::PosixFileSystem>(), descriptors_for_logs());
  }
}

std::unique_ptr<ThreadPool> HostMachine::make_pool(const char* name, int threads,
                                                   ThreadPool::Priority priority) {
  return std::make_unique<DiskPool>(shard_, name, threads, priority);
}

std::unique_ptr<storage::KeyValueStore> HostMachine::open_store(storage::DiskExecutor& disk,
                                                                const std::string& directory,
                                                                storage::StoreWrites writes) {
  if (is_in_memory_) return std::make_unique<storage::MemoryStore>();
  return std::make_unique<DeferredStore>(disk, directory, writes, store_bytes_);
}

std::unique_ptr<Network> HostMachine::make_network(Network::Ports ports) {
  auto network = std::make_unique<SocketNetwork>(shard_, random_, std::move(ports));
  network_ = network.get();
  return network;
}

}  // namespace server
