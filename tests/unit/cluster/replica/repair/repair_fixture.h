// The real controller, and three brokers with a replica each of a protected partition.
//
// Broker 1 leads.  Each batch has one record, and the segments begin at the offsets 0, 3, 6 and 9.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "tests/unit/cluster/controller/harness.h"
#include "tests/unit/cluster/replica/repair/broker_process.h"
#include "tests/unit/storage/faulty/faulty_file_system.h"

namespace cluster::replica {

class RepairTest : public ::testing::Test, private metadata::ImageListener {
 protected:
  using Brokers = std::vector<wire::NodeId>;
  using Cause = storage::SuspectMark::Cause;
  using Batches = std::map<wire::Offset, std::string>;  // from their checksums on
  using Files = std::map<std::string, std::string>;     // by name
  static constexpr wire::Offset kEnd = 12;
  static constexpr int64_t kMagicAt = 16;
  static constexpr int64_t kRecordAt = 65;

  explicit RepairTest(
      controller::ControllerOptions options = controller::Cluster::default_options())
      : cluster_(std::move(options)) {}
  void SetUp() override;
  void TearDown() override;

  const metadata::PartitionImage& image() const { return cluster_.partition("tweets"); }
  BrokerProcess& broker(wire::NodeId id) { return *running_.at(id); }
  Partition& partition(wire::NodeId id) { return *broker(id).partition(); }
  storage::Log& log(wire::NodeId id) { return *partition(id).log(); }
  storage::FaultyFileSystem& disk(wire::NodeId id) {
    return disks_.try_emplace(id, cluster_.clock).first->second;
  }
  ReplicaReport report(wire::NodeId id) {
    return broker(id).replicas.report_of(broker(id).partition());
  }
  const RepairCounts& counts(wire::NodeId id) { return broker(id).replicas.repair_counts(); }
  // All lines of all brokers so far.
  const std::string& logged();

  // --- Time.  Each step delivers the pending requests.

  void run(wire::DurationMs duration_ms = 1'000, wire::DurationMs step_ms = 20);
  // Shows that no timeout ends a wait.
  void run_for_minutes() { run(180'000, 1'000); }
  bool run_until(const std::function<bool()>& condition);

  // --- Processes.  The controller fences stopped and killed brokers in this order, so the last two stay eligible.

  void launch(wire::NodeId id);
  // Also lets a second pass.
  void start(const Brokers& ids);
  void stop(const Brokers& ids);
  void kill(const Brokers& ids);
  // Of all brokers at once, so that all stay eligible.
  void cut_power();

  // --- Clients and the operator.

  // Nothing if the response is pending.
  std::optional<wire::ErrorCode> produce(int16_t acks = -1);
  wire::FetchResponse::PartitionData fetch(wire::NodeId id, wire::Offset offset);
  // Up to the first error.
  Batches consume(wire::NodeId id);
  void set_min_insync_replicas(int32_t count);
  void allow_unclean_elections();
  void elect_uncleanly();
  wire::Status accept(wire::NodeId id);

  // --- Damage.

  static std::string path(const std::string& name) { return "/data/tweets-0/" + name; }
  static std::string segment(wire::Offset base);
  void remove(wire::NodeId id, const std::string& file);
  // Changes one byte of the batch that was last produced at this offset.
  void damage(wire::NodeId id, wire::Offset offset, int64_t position = kRecordAt);
  // Ends the batch's segment before it.
  void cut_segment(wire::NodeId id, wire::Offset offset);
  void mark(wire::NodeId id, Cause cause, wire::Offset offset);

  // --- Results.

  // The partition's files that are not empty.
  Files files(wire::NodeId id, std::string_view suffix = "");
  // The committed offsets whose batches are in some file of these brokers.
  std::set<wire::Offset> stored(const Brokers& ids = {1, 2, 3});
  void give_up(wire::Offset first, wire::Offset end);
  // All running replicas get in sync, and serve the same batches, among them all committed ones.
  ::testing::AssertionResult heals();
  // For minutes, no broker leads and no segment changes.
  ::testing::AssertionResult stays_stopped();

  controller::Cluster cluster_;
  PartitionOptions options_;
  Brokers assignment_ = {1, 2, 3};
  bool syncs_ = true;
  bool queues_calls_ = false;
  wire::NodeId older_broker_ = wire::kNoNode;  // registers as 0.2.0 does
  std::set<wire::NodeId> cut_;                 // off from the other brokers
  std::set<wire::NodeId> torn_;  // register without their last epoch, as after a torn journal
  bool drops_assignments_ = false;
  // The error with which a broker responds to a fetch, if any.
  std::function<wire::ErrorCode(wire::NodeId, const wire::FetchRequest&)> fetch_error_;
  Batches committed_;

 private:
  void on_image(const metadata::ImageChanges& changes, const metadata::ImagePtr& previous,
                const metadata::ImagePtr& image) override;
  wire::Result<PeerResponse> respond(wire::NodeId sender, Peer peer, const PeerRequest& request);
  void configure(const std::string& name, const std::string& value);
  std::pair<std::shared_ptr<storage::File>, int64_t> locate(wire::NodeId id, wire::Offset offset);
  std::string describe();

  Batches produced_;
  uint64_t serial_ = 0;  // of batches and incarnations
  std::string logged_;
  std::map<wire::NodeId, storage::FaultyFileSystem> disks_;
  std::map<wire::NodeId, std::unique_ptr<BrokerProcess>> running_;
};

}  // namespace cluster::replica
