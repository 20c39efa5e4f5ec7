// The disks of all machines. Each directory below the root is a disk of its own, which can break or
// hang. Also checks that no shard waits for a disk, except for the writes of `relaxed` with one directory.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/world.h"
#include "wire/base/result.h"

namespace sim {

// In the error of a failed read, and of nothing else.
inline constexpr char kUnreadableSector[] = "Input/output error (unreadable sector)";

struct DiskFault {
  enum class Kind : uint8_t {
    kReadOnly,    // all changes fail
    kDead,        // all calls fail
    kFull,        // what needs room fails
    kUnreadable,  // reads of segments fail
    kHanging,     // all calls of threads take until `until_ms`
  };
  static constexpr wire::DurationMs kNever = 1'000'000'000;

  Kind kind = Kind::kReadOnly;
  std::string directory;
  // The fault begins with the next call of this operation; empty: at once.
  std::string trigger = {};
  wire::DurationMs until_ms = kNever;
  // Otherwise the operator repairs the disk before the process starts again.
  bool survives_restart = false;
  bool spares_metadata_log = false;
};

class SimDisks {
 public:
  // While it lives, the simulation itself uses the disks, and no fault applies.
  class Inspection {
   public:
    explicit Inspection(SimDisks& disks) : disks_(disks) { ++disks_.inspections_; }
    ~Inspection() { --disks_.inspections_; }
    Inspection(const Inspection&) = delete;
    Inspection& operator=(const Inspection&) = delete;

   private:
    SimDisks& disks_;
  };

  // REQUIRES: world outlives this.
  explicit SimDisks(SimWorld& world) : world_(world) {}

  const std::vector<std::string>& log_directories() const { return log_directories_; }
  const std::string& metadata_directory() const { return metadata_directory_; }
  // Before the first start of the node.
  void configure(SimNode& node);
  // Before each start.
  void attach(SimNode& node);

  void add(const SimNode& node, DiskFault fault);
  void repair(const SimNode& node);
  // Runs `action` just before the `call`th change from now on that a thread makes outside the metadata
  // log. Null: nothing runs.
  void interrupt_start(const SimNode& node, int64_t call, std::function<void()> action);
  // As a crash does between the broker's registration and the mark of its epoch. REQUIRES: it is down.
  void remove_epoch(SimNode& node);
  // Whether a fault is in force or waits for its trigger.
  bool has_fault(const SimNode& node) const;
  // The partition of each read that has failed, in order.
  const std::vector<std::string>& failed_reads(const SimNode& node);

 private:
  struct Machine {
    std::vector<DiskFault> faults;
    wire::DurationMs job_hangs_until_ms = 0;
    std::vector<std::string> failed_reads;
    int64_t calls_to_interruption = 0;
    std::function<void()> interruption;
  };

  wire::Status on_call(SimNode& node, Machine& machine, std::string_view operation,
                       const std::string& path);

  SimWorld& world_;
  std::vector<std::string> log_directories_;
  std::string metadata_directory_;
  std::map<wire::NodeId, Machine> machines_;
  int inspections_ = 0;
  uint64_t& lacked_descriptors_ = world_.coverage.situation("the system has no descriptor left");
};

}  // namespace sim
