// A machine of the simulated cluster, and the process that may run on it: the node of the program
// (cmd/broker/server/node/node.h) with real broker properties, on a simulated disk, clock and network.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "cluster/config/broker_config.h"
#include "sim/cluster/sim_loop.h"
#include "sim/cluster/sim_store.h"
#include "sim/cluster/world.h"
#include "tests/sim/node/plain_network.h"
#include "tests/unit/storage/faulty/faulty_file_system.h"

namespace server {
class Node;
}

namespace sim {

class SimPeers;
using server::Caller;

class SimNode {
 public:
  static constexpr uint16_t kBrokerPort = 9092;      // listener PLAINTEXT
  static constexpr uint16_t kControllerPort = 9093;  // listener CONTROLLER

  // `id`: its node.id, which another machine may have, too.
  // REQUIRES: world outlives this, and gets it as its next node.
  SimNode(SimWorld& world, wire::NodeId id, bool is_controller, bool is_broker);
  ~SimNode();
  SimNode(const SimNode&) = delete;
  SimNode& operator=(const SimNode&) = delete;

  wire::NodeId id() const { return id_; }
  bool is_controller() const { return is_controller_; }
  bool is_broker() const { return is_broker_; }

  // --- The machine

  // Its number in SimNetwork and SimWorld::node().
  wire::NodeId address() const { return address_; }
  std::string advertised_host() const { return "node-" + std::to_string(address_); }
  // The name that resolves to this machine: at first the advertised one.
  const std::string& host() const { return host_; }
  void set_host(std::string host) { host_ = std::move(host); }
  // Over the defaults (sim_properties.h); read at each start.
  cluster::config::Properties& properties() { return properties_; }
  const cluster::config::Properties& properties() const { return properties_; }
  // Another one after Stop::kNewDisk.
  storage::FaultyFileSystem& files() { return *files_; }
  // By an operator, not by the process.
  wire::Result<std::vector<storage::DirectoryEntry>> list_files(const std::string& directory);
  SimStore& store() { return store_; }
  SimLoop& loop() { return loop_; }
  const SimClock& clock() const { return clock_; }
  bool has_power() const { return has_power_; }

  // The flags of `storage format` for a dynamic quorum.  The initial controllers are all that the world has.
  enum class Format : uint8_t { kPlain, kInitialControllers, kStandalone };
  // As `storage format --ignore-formatted`.  start() does it for a new disk, if nobody has.
  wire::Status format(Format how);
  // Zero if it is not formatted.
  wire::Uuid metadata_directory_id();

  void jump_clock(wire::DurationMs by) { clock_.jump(by); }
  void set_disk_ms(uint64_t most) { loop_.set_disk_ms(most); }
  // The `call`th change of the disk from now on fails.
  void fail_disk(int64_t call);
  void heal_disk() { files_->plan(storage::Fault::kNone, 0); }

  // --- Its process

  enum class Stop : uint8_t {
    kKill,      // the process alone: what it wrote is there
    kPowerCut,  // what was not synced may be gone, or half there
    kNewDisk,   // nothing is there
  };
  void start();
  void stop(Stop how);
  // As SIGTERM does; the process ends when it may.
  void shut_down();
  void pause() { loop_.pause(); }
  void resume() { loop_.resume(); }
  // Called when the process has ended by itself; `why` is null after a clean stop.  If this is empty, the
  // process starts again, and an error that fail_disk() does not explain fails the history.
  std::function<void(SimNode&, const wire::Error* why)> on_exit;

  bool is_up() const { return process_ != nullptr && !is_ending_; }
  bool is_paused() const { return loop_.paused(); }
  // Its listener for clients serves.
  bool is_running() const;
  // The last process ended while it opened its metadata log or loaded its partitions.
  bool has_exited_in_recovery() const { return has_exited_in_recovery_; }
  // Its disk is a new one, and the controller may still count on the last one.
  bool hides_new_disk() const { return hides_new_disk_; }
  uint64_t incarnation() const { return incarnation_; }
  uint64_t turns() const { return loop_.turns(); }
  // Whether a sync would now block the shard of a node that has opened and loaded its logs.
  bool is_shard_sync_a_fault() const;
  // Fails the history if a state machine of the process is broken.  REQUIRES: between two turns.
  void check_invariants();

  // Something arrives over the network: it happens now, or when the process is no longer paused.
  void arrive(wire::Callback<void()> action) { loop_.arrive(std::move(action)); }
  // Other nodes see closed connections, and refused ones for a moment.  The process lives on.
  void reset_connections();
  void scrape_metrics();

  // REQUIRES of these: is_up().
  server::Node& node();
  api::Services& services();
  SimPeers& peers();
  // Through api::dispatch, with ACLs, quotas and forwarding.  Call it inside arrive().  `done` gets
  // nothing if the listener does not serve, or closes the connection.
  template <typename Response, typename Request>
  void request(const Caller& caller, const Request& message, int16_t version,
               wire::Callback<void(std::optional<Response>)> done) {
    network().request<Response>(caller, message, version, std::move(done));
  }

 private:
  struct Process;

  wire::Result<cluster::config::BrokerConfig> load_config() const;
  wire::Status start_process();
  server::PlainNetwork& network();
  void on_ready();
  void on_stopped();
  // The process does nothing more from now on, and is destroyed when it is off the stack.
  void exit(std::optional<wire::Error> why);
  void restart_after_exit(const wire::Error* why);
  void end_process();
  void insert_disk();

  SimWorld& world_;
  const wire::NodeId id_;
  const wire::NodeId address_;
  const bool is_controller_;
  const bool is_broker_;
  std::string host_;
  cluster::config::Properties properties_;
  SimClock clock_;
  RandomStream& disk_random_;
  SimLoop loop_;
  std::optional<storage::FaultyFileSystem> files_;  // never empty
  SimStore store_;
  bool has_power_ = true;
  bool is_formatted_ = false;
  bool hides_new_disk_ = false;
  bool may_fail_ = false;  // its disk was made to

  uint64_t incarnation_ = 0;
  bool is_starting_ = false;  // inside Node::start()
  bool is_ending_ = false;
  bool has_exited_in_recovery_ = false;
  bool is_inspected_ = false;
  std::unique_ptr<Process> process_;
};

}  // namespace sim
