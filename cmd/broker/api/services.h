// What the request handlers work with: the parts of this node, wired together in cmd/broker/server/node/.
//
// One object per shard, outliving every request on it.  A handler that responds later keeps a
// reference to the Services, never to its RequestContext.  Pointers, because a test of one handler
// fills in only what that handler uses.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "cmd/broker/api/discovery/api_versions_cache.h"
#include "cmd/broker/api/race_windows.h"
#include "cmd/broker/api/request_hook.h"
#include "wire/base/types.h"

namespace wire {
class Clock;
}  // namespace wire
namespace storage {
class DiskExecutor;
class KeyValueStore;
class LogDirectories;
}  // namespace storage
namespace security {
struct SaslSettings;
}  // namespace security
namespace cluster {
class Backlog;
class Timers;
class Transport;
namespace config {
class BrokerConfig;
}
namespace controller {
class Controller;
}
namespace groups {
class GroupCoordinator;
}
namespace metadata {
class MetadataImage;
}
namespace quota {
class ClientQuotas;
}
namespace raft {
class Driver;
}
namespace replica {
class FetchSessionCache;
class ReplicaSet;
class TransactionVerifier;
}  // namespace replica
namespace share {
class ShareSessions;
}
namespace share_state {
class Persister;
class ShareCoordinator;
}  // namespace share_state
namespace telemetry {
class ClientInstances;
class ClientSeries;
}  // namespace telemetry
namespace transactions {
class TransactionCoordinator;
}
}  // namespace cluster

namespace http_ports {
class RegistryPort;
class RestPort;
}  // namespace http_ports

namespace api {

class AccessControl;
class AddressWatch;
class BrokerConfigCheck;
class ClientRecorder;
class ClientRegistry;
class ConversionMemory;
class Faults;
class Forwarding;
class ImageWatch;
class Interceptor;
class MemberWatch;
class ProduceMemory;
class ProducerIdWatch;
class RefusalLog;
class RequestMetrics;
class TestClock;
class TopicCreator;
class TopicRaces;

struct Services {
  // What reads and writes records: of the role `broker`.
  struct Records {
    cluster::replica::ReplicaSet* replicas = nullptr;
    storage::LogDirectories* log_directories = nullptr;
    cluster::replica::TransactionVerifier* transaction_verifier = nullptr;
    std::shared_ptr<ProduceMemory> produce_memory;  // made by the first produce
    cluster::replica::FetchSessionCache* fetch_sessions = nullptr;
    cluster::share::ShareSessions* share_sessions = nullptr;
    int32_t fetch_max_bytes = 57671680;             // fetch.max.bytes
    bool selects_by_rack = false;                   // replica.selector.class
    ConversionMemory* conversion_memory = nullptr;  // of Fetch v0-v3
    std::shared_ptr<RefusalLog> refusal_log;        // null: refused records are not logged
  };

  // The coordinators of groups and transactions: of the role `broker`.
  struct Coordinators {
    const storage::KeyValueStore* store = nullptr;  // It has their rows.
    cluster::groups::GroupCoordinator* groups = nullptr;
    // Null unless the console, hints or the removal of disconnected members are on.
    std::shared_ptr<MemberWatch> member_watch;
    cluster::transactions::TransactionCoordinator* transactions = nullptr;
    cluster::share_state::ShareCoordinator* share = nullptr;
    // To the share coordinator of any broker.
    cluster::share_state::Persister* share_persister = nullptr;
    cluster::Transport* transport =
        nullptr;  // to the leaders of partitions, for a share group's lag
    // This broker's session has run out, so others may have taken over what it coordinates.
    std::function<bool()> may_be_replaced = [] { return false; };
  };

  // The metadata quorum and what decides about the cluster: of the role `controller`.
  struct Quorum {
    // This node's replica of the metadata log.  A node without the role has one too, as observer.
    cluster::raft::Driver* raft = nullptr;
    cluster::controller::Controller* controller = nullptr;
    // To the active controller, if that is another node; null: there is none but this one.
    Forwarding* forwarding = nullptr;
  };

  // What looks at clients, their connections and requests.
  struct Clients {
    RequestMetrics* request_metrics = nullptr;       // null: requests are not counted
    cluster::quota::ClientQuotas* quotas = nullptr;  // null: no client has a quota
    AddressWatch* address_watch = nullptr;           // finds those that cannot reach this node
    ProducerIdWatch* producer_ids = nullptr;
    AccessControl* access_control = nullptr;  // null: everybody may do everything
    std::shared_ptr<cluster::telemetry::ClientInstances> telemetry;  // KIP-714
    // What clients have pushed.  Null without an HTTP port: then ApiVersions omits KIP-714's APIs.
    std::shared_ptr<cluster::telemetry::ClientSeries> telemetry_series;
    std::shared_ptr<ClientRegistry> registry;             // null without the console
    http_ports::RegistryPort* schema_registry = nullptr;  // null if it is off
    http_ports::RestPort* rest_proxy = nullptr;           // the same
    // The logins that a listener has now; null if it is gone.  Empty: they never change.
    std::function<std::shared_ptr<const security::SaslSettings>(const std::string& listener)>
        logins_of;
    // Changed by set_interceptor() (cmd/broker/testing/intercept/interceptor.h).
    RequestHook hook = nullptr;
    Interceptor* interceptors[5] = {};
    std::shared_ptr<Interceptor> other_release;  // null without odradek.as.version
    Faults* faults = nullptr;                    // null without an HTTP port
    ClientRecorder* recorder = nullptr;          // null while recording is off
  };

  wire::NodeId node_id = wire::kNoNode;
  uint16_t http_port = 0;  // 0: there is none
  std::string cluster_id;
  const cluster::config::BrokerConfig* config = nullptr;

  const wire::Clock* clock = nullptr;
  TestClock* test_clock = nullptr;  // null without odradek.test.control
  cluster::Timers* timers = nullptr;
  // Long responses are made one after the other, so that one at a time takes memory.  Null: at once.
  cluster::Backlog* listings = nullptr;
  // The same for what tools ask (cmd/broker/api/description.h): it may take seconds, and Metadata must not wait.
  cluster::Backlog* descriptions = nullptr;
  storage::DiskExecutor* disk = nullptr;    // for reads that may block
  storage::DiskExecutor* logins = nullptr;  // for steps of a login that may block

  // The newest published image: replaced as a whole, so hold the pointer while iterating across
  // calls.
  std::shared_ptr<const cluster::metadata::MetadataImage> image;
  // For logins while the node starts, until `image` has caught up with it (cluster/metadata/local_image.h).
  std::shared_ptr<const cluster::metadata::MetadataImage> local_image;
  // Tells when an image that has something (a topic just created) is published.
  ImageWatch* image_watch = nullptr;
  TopicCreator* topic_creator = nullptr;
  // Tries a change of this node's dynamic configs before it is stored; null: values alone are checked.
  BrokerConfigCheck* config_check = nullptr;
  ApiVersionsCache api_versions_cache;
  // All 0 unless a release is emulated, or chaos widens one for a request.
  RaceWindows race_windows;
  std::shared_ptr<TopicRaces> topic_races;  // null until a request opens a topic's window

  Records records;
  Coordinators coordinators;
  Quorum quorum;
  Clients clients;
};

}  // namespace api
