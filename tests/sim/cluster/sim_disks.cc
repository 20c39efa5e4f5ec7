#include "sim/cluster/sim_disks.h"

#include <algorithm>
#include <utility>

#include <fmt/ranges.h>

#include "cmd/broker/server/node/node.h"
#include "sim/cluster/sim_node.h"
#include "storage/directory/boot_mark.h"
#include "storage/directory/partition_directory.h"
#include "storage/directory/synced_mark.h"
#include "wire/base/text.h"

namespace sim {
namespace {

bool is_sync(std::string_view operation) {
  return operation == "fdatasync" || operation == "fsync";
}

bool only_reads(std::string_view operation) {
  return operation == "open" || operation == "read" || operation == "stat" || operation == "list";
}

bool needs_descriptor(std::string_view operation) {
  return operation == "open" || operation == "create" || operation == "fsync";
}

bool is_forbidden_on_shard(SimNode& node, std::string_view operation, const std::string& path) {
  if (is_sync(operation)) return true;
  const cluster::config::BrokerConfig& config = node.node().config();
  const bool may_wait = operation == "write" &&
                        config.durability() != cluster::config::Durability::kFsync &&
                        config.log_dirs().size() == 1;
  const bool is_last_act = path.ends_with(storage::kBootMarkFile) || path.ends_with(".committed");
  return !may_wait && !is_last_act && !node.files().is_reading_cached();
}

bool is_of_metadata_log(const std::string& path) {
  return path.find(storage::kMetadataLogDirectory) != std::string::npos;
}

std::string folder_name_of(std::string_view file) {
  const std::string folder = storage::parent_path(file);
  return folder.substr(folder.rfind('/') + 1);
}

}  // namespace

void SimDisks::configure(SimNode& node) {
  log_directories_.clear();
  for (int i = 0; i < world_.settings.log_directories; ++i)
    log_directories_.push_back(fmt::format("/d{}", i));
  metadata_directory_ = world_.settings.shares_metadata_directory ? "/d0" : "/metadata";
  node.properties()["log.dirs"] =
      node.is_broker() ? wire::join(log_directories_, ",") : metadata_directory_;
  node.properties()["metadata.log.dir"] = metadata_directory_;
}

void SimDisks::attach(SimNode& node) {
  Machine& machine = machines_[node.address()];
  std::erase_if(machine.faults, [](const DiskFault& fault) { return !fault.survives_restart; });
  node.files().intercept(
      [this, &node, &machine](std::string_view operation, const std::string& path) {
        return inspections_ > 0 ? wire::Status() : on_call(node, machine, operation, path);
      });
  node.files().observe_closes_of_removed([this, &node](const std::string& path) {
    if (inspections_ == 0 && node.is_shard_sync_a_fault())
      world_.history.fail("the shard of node {} closes the removed file {}", node.id(), path);
  });
  node.loop().after_disk_work = [this, &machine] {
    const wire::DurationMs until_ms = std::exchange(machine.job_hangs_until_ms, 0);
    return std::max<wire::DurationMs>(0, until_ms - world_.scheduler.now());
  };
}

void SimDisks::add(const SimNode& node, DiskFault fault) {
  machines_[node.address()].faults.push_back(std::move(fault));
}

void SimDisks::repair(const SimNode& node) {
  machines_[node.address()].faults.clear();
}

void SimDisks::interrupt_start(const SimNode& node, int64_t call, std::function<void()> action) {
  Machine& machine = machines_[node.address()];
  machine.calls_to_interruption = call;
  machine.interruption = std::move(action);
}

void SimDisks::remove_epoch(SimNode& node) {
  if (!node.is_broker()) return;
  const Inspection inspection(*this);
  for (const std::string& directory : log_directories_)
    CHECK(storage::remove_synced_mark(node.files(), directory).ok());
}

bool SimDisks::has_fault(const SimNode& node) const {
  const auto found = machines_.find(node.address());
  return found != machines_.end() &&
         std::ranges::any_of(found->second.faults, [this](const DiskFault& fault) {
           return fault.until_ms > world_.scheduler.now();
         });
}

const std::vector<std::string>& SimDisks::failed_reads(const SimNode& node) {
  return machines_[node.address()].failed_reads;
}

wire::Status SimDisks::on_call(SimNode& node, Machine& machine, std::string_view operation,
                               const std::string& path) {
  // SimNode records a write, with its bytes.
  if (operation != "write") world_.record(node.address(), operation, path);
  if (node.is_shard_sync_a_fault() && is_forbidden_on_shard(node, operation, path))
    world_.history.fail("the shard of node {} waits for the disk: {} of {}", node.id(), operation,
                        path);
  if (machine.interruption && !only_reads(operation) && !is_of_metadata_log(path) && node.is_up() &&
      node.loop().is_in_disk_work() && --machine.calls_to_interruption <= 0)
    std::exchange(machine.interruption, nullptr)();
  if (needs_descriptor(operation) && node.is_up() &&
      node.files().open_files() >= world_.settings.descriptors) {
    ++lacked_descriptors_;
    return storage::file_failure(
        operation, path, fmt::format("Too many open files{}", storage::kNoDescriptorAdvice));
  }
  for (DiskFault& fault : machine.faults) {
    if (!path.starts_with(fault.directory) || world_.scheduler.now() >= fault.until_ms) continue;
    if (fault.spares_metadata_log && is_of_metadata_log(path)) continue;
    if (operation == fault.trigger) fault.trigger.clear();
    if (!fault.trigger.empty()) continue;
    switch (fault.kind) {
      case DiskFault::Kind::kReadOnly:
        if (only_reads(operation)) break;
        return storage::file_failure(operation, path, "Read-only file system");
      case DiskFault::Kind::kDead:
        return storage::file_failure(operation, path, "Input/output error");
      case DiskFault::Kind::kFull:
        if (operation != "write" && operation != "create" && operation != "mkdir") break;
        return storage::file_failure(operation, path, "No space left on device");
      case DiskFault::Kind::kUnreadable:
        if (operation != "read" || !path.ends_with(".log")) break;
        // A read ahead may fail without a word: the shard reads again.
        if (!node.loop().is_in_disk_work()) machine.failed_reads.push_back(folder_name_of(path));
        return storage::file_failure(operation, path, kUnreadableSector);
      case DiskFault::Kind::kHanging:
        if (node.loop().is_in_disk_work())
          machine.job_hangs_until_ms = std::max(machine.job_hangs_until_ms, fault.until_ms);
        break;
    }
  }
  return {};
}

}  // namespace sim
