// One node: its parts, and the order in which they start and stop.
//
// The program, the tests and the simulation all run this class.  They differ only in the Machine.
//
//   node_storage.h   log directories, checkpoints, retention, cleaner
//   node_quorum.h    metadata log, images, controller
//   node_broker.h    registration, replicas, coordinators; only with the role `broker`
//   node_access.h    ACLs, credentials and listener security from the metadata
//   network.h        listeners, connections to other nodes, HTTP
//
//   start() -> kReadingMetadata -> kLoadingLogs -> kFenced -> kServing
//                     |                               |          |
//   stop()            +-------------------------------+----------+
//                     v
//                  kLeaving -> kDraining -> kResigning -> kStopped -- close() --> kClosed
//
// A node without the role `broker` goes from start() to kServing, and from stop() to kResigning.
//
// While the event loop runs, every part exists and every log is open.  So a timer, an image, a disk job
// or a response that comes late in a stop finds what it uses.  close() and the destructor require that
// the loop has ended, and drop what it has not run.  Lives on shard 0.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "cluster/backlog.h"
#include "cluster/config/broker_config.h"
#include "cluster/metadata/image.h"
#include "cluster/quota/client_quotas.h"
#include "cmd/broker/api/address_watch.h"
#include "cmd/broker/api/hints/producer_id_watch.h"
#include "cmd/broker/api/records/fetch_conversion.h"
#include "cmd/broker/api/request_metrics.h"
#include "cmd/broker/api/services.h"
#include "cmd/broker/api/topics/image_watch.h"
#include "cmd/broker/api/topics/startup_topics.h"
#include "cmd/broker/api/topics/topic_creator.h"
#include "cmd/broker/metrics/leader_elections.h"
#include "cmd/broker/server/node/machine.h"
#include "cmd/broker/server/node/node_access.h"
#include "cmd/broker/server/node/node_threads.h"
#include "cmd/broker/server/peers/local_transport.h"
#include "cmd/broker/server/peers/peer_addresses.h"

namespace api::chaos {
class Chaos;
}
namespace console {
enum class Readiness : uint8_t;
}

namespace server {

class NodeBroker;
class NodeQuorum;
class NodeStorage;

class Node final : private cluster::metadata::ImageListener {
 public:
  enum class State : uint8_t {
    kReadingMetadata,  // up to its own registration; the controller's listeners serve
    kLoadingLogs,      // on other threads; back to kReadingMetadata if it is not registered yet
    kFenced,           // until it is unfenced, and has tried its first topics once
    kServing,
    kLeaving,    // until the controller has moved its leaders away
    kDraining,   // until clients have their responses
    kResigning,  // until another voter leads the quorum
    kStopped,
    kClosed,
  };

  // REQUIRES: machine outlives this.
  Node(Machine& machine, cluster::config::BrokerConfig config);
  // Without close() before, the disks are left as by kill -9.
  ~Node() override;
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  // Blocks while it opens the directories.  `ready` is called when clients are served, and any seed is
  // loaded.  A later failure goes to `failed`, once.  The process should then end without stop(), which
  // needs the disk that has failed.  After an error from here, only the destructor may be called.
  wire::Status start(wire::Callback<void()> ready, wire::Callback<void(wire::Error)> failed);
  // Calls `stopped` in kStopped, on a later turn.  Further calls do nothing.  REQUIRES: start().
  void stop(wire::Callback<void()> stopped);
  // Syncs and closes the logs, and writes the clean-shutdown files.  Blocks.
  // REQUIRES: kStopped; the event loop does not run any more.
  void close();

  State state() const { return state_; }
  const cluster::config::BrokerConfig& config() const { return config_; }
  api::Services& services() { return services_; }
  const api::Services& services() const { return services_; }
  const Network& network() const { return *network_; }
  const NodeStorage& storage() const { return *storage_; }
  NodeQuorum& quorum() { return *quorum_; }
  // Null without the role `broker`.
  NodeBroker* broker() { return broker_.get(); }
  const NodeBroker* broker() const { return broker_.get(); }

 private:
  void fill_services();
  wire::Status open_http();
  wire::Status start_chaos();
  wire::Status open_quorum();
  void make_broker();
  wire::Status join_cluster();
  void load_logs();
  void on_logs_loaded();
  void start_replicas();
  void serve();

  void await_successors(wire::DurationMs left_ms);
  void drain_clients();
  void resign();
  void close_listeners();

  // The first of the image listeners that handlers depend on.
  void on_image(const cluster::metadata::ImageChanges& changes,
                const cluster::metadata::ImagePtr& previous,
                const cluster::metadata::ImagePtr& image) override;
  void warn_of_ignored_configs();
  void on_metadata_fault(const wire::Error& why);
  void fail(wire::Error error);
  std::string why_not_ready(console::Readiness wanted) const;
  // Calls `step` on a turn of its own, unless the state has changed by then.  The parts call back in the
  // middle of their work, for example while an image is published.
  void next_turn(void (Node::*step)());

  Machine& machine_;
  cluster::Timers& timers_;
  const cluster::config::BrokerConfig config_;
  const wire::Uuid incarnation_id_;
  const NodeThreads threads_;
  const std::unique_ptr<api::TestClock> test_clock_;  // null without odradek.test.control

  // What connections and handlers use.
  api::Services services_;
  api::RequestMetrics request_metrics_;
  api::AddressWatch address_watch_;
  api::ProducerIdWatch producer_id_watch_;
  std::unique_ptr<api::AccessControl> access_control_;  // null: there are no ACLs
  cluster::quota::ClientQuotas client_quotas_;
  api::ConversionMemory conversion_memory_;
  LocalTransport local_transport_;
  PeerAddresses peer_addresses_;
  const std::unique_ptr<Network> network_;
  NodeAccess access_;
  metrics::LeaderElections elections_;
  api::TopicCreator topic_creator_{services_};
  api::StartupTopics startup_topics_{services_};
  api::ImageWatch image_watch_;
  cluster::Backlog listings_{timers_, "listing metadata"};
  cluster::Backlog descriptions_{timers_, "describing groups, configs or transactions"};

  // In the order of the start; destroyed in reverse.
  std::unique_ptr<NodeStorage> storage_;
  std::unique_ptr<NodeQuorum> quorum_;
  std::unique_ptr<NodeBroker> broker_;
  std::unique_ptr<console::Routes> routes_;
  std::unique_ptr<api::chaos::Chaos> chaos_;  // It is null outside of `odradek run --chaos`.

  State state_ = State::kReadingMetadata;
  bool has_served_ = false;
  std::string ignored_dynamic_configs_;  // as last logged
  wire::Callback<void()> ready_;
  wire::Callback<void(wire::Error)> failed_;
  wire::Callback<void()> stopped_;
};

}  // namespace server
