// The configuration of this process: what the file and the command line say, over the defaults.
//
// Immutable once loaded, shared by all shards.  Components never see it: cluster/options builds
// their option structs from it.  Properties that may change while the broker runs are resolved with
// the image's dynamic configs by config_layers.h.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/config/config_def.h"
#include "cluster/config/first_topics.h"
#include "cluster/config/listeners.h"
#include "cluster/config/memory_budget.h"
#include "cluster/config/sources/properties.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace cluster::config {

struct Release;

enum class Durability : uint8_t { kFsync, kRelaxed, kMemory };

class BrokerConfig {
 public:
  // `given`: what was set, later sources having replaced earlier ones.  Each unknown name adds a
  // line to `warnings`.  An error says what Kafka would say and means that the process must not
  // start.  Only who runs the node needs to say how much memory its machine or container has.
  static wire::Result<BrokerConfig> load(Properties given, std::vector<std::string>& warnings,
                                         int64_t machine_bytes = int64_t{16} << 30);

  // Values by name, as in the table.  REQUIRES: the name is a broker property of that type, and not
  // null.
  bool get_bool(std::string_view name) const;
  int32_t get_int(std::string_view name) const;
  int64_t get_long(std::string_view name) const;
  std::string get_string(std::string_view name) const;
  std::vector<std::string> get_list(std::string_view name) const;
  // The canonical text, nothing if it is null.
  std::optional<std::string> find(std::string_view name) const;

  // What was set, in canonical form, unknown names included.
  const Properties& given() const { return given_; }

  // The release of Apache Kafka that odradek.as.version names; null if it is not set.
  const Release* release() const { return release_; }

  wire::NodeId node_id() const { return get_int("node.id"); }
  bool is_broker() const { return is_broker_; }
  bool is_controller() const { return is_controller_; }

  // All sockets to open, and those for other controllers among them.
  const std::vector<Endpoint>& listeners() const { return listeners_; }
  // Where clients and brokers are sent.  Never the controller's.
  const std::vector<Endpoint>& advertised_listeners() const { return advertised_; }
  // Where other controllers are sent, in the order of controller.listener.names; none without that
  // role.  An empty host stands for this machine's name, port 0 for the one that is bound.
  const std::vector<Endpoint>& advertised_controller_listeners() const {
    return advertised_controllers_;
  }
  bool is_controller_listener(std::string_view listener) const;
  const std::string& inter_broker_listener() const { return inter_broker_listener_; }
  // Of any listener, also of one that only other nodes have.
  SecurityProtocol protocol_of(std::string_view listener) const;
  const std::vector<QuorumVoter>& quorum_voters() const { return voters_; }

  std::vector<std::string> log_dirs() const;
  std::string metadata_log_dir() const;
  // odradek.create.topics.
  const std::vector<FirstTopic>& first_topics() const { return first_topics_; }
  Durability durability() const;
  const MemoryBudget& memory() const { return memory_; }

 private:
  BrokerConfig() = default;

  wire::Status take(Properties given, std::vector<std::string>& warnings);
  wire::Status read_roles();
  wire::Status read_listeners();
  wire::Status read_first_topics();
  wire::Status check_roles() const;
  wire::Status check_listeners() const;
  wire::Status check_numbers() const;

  Properties given_;
  const Release* release_ = nullptr;
  bool is_broker_ = false;
  bool is_controller_ = false;
  ProtocolMap protocols_;
  std::vector<Endpoint> listeners_;
  std::vector<Endpoint> advertised_;
  std::vector<Endpoint> advertised_controllers_;
  std::vector<std::string> controller_listeners_;
  std::string inter_broker_listener_;
  std::vector<QuorumVoter> voters_;
  std::vector<FirstTopic> first_topics_;
  MemoryBudget memory_;
};

}  // namespace cluster::config
