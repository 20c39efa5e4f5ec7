#include "cmd/broker/server/peers/peer_transport.h"

#include <algorithm>
#include <type_traits>
#include <utility>

#include <fmt/core.h>

#include "cluster/config/config_def.h"
#include "cmd/broker/server/peers/peer_shard.h"

namespace server {

using cluster::PeerRole;

wire::DurationMs timeout_of(const cluster::PeerRequest& request, PeerRole role,
                            const PeerTimeouts& timeouts) {
  return std::visit(
      [&]<typename Request>(const Request& message) {
        if constexpr (std::is_same_v<Request, wire::FetchRequest>) {
          const auto wait_ms = static_cast<wire::DurationMs>(std::max(message.max_wait_ms, 0));
          return wait_ms +
                 (role == PeerRole::kController ? timeouts.quorum_ms : timeouts.replica_ms);
        } else if constexpr (std::is_same_v<Request, wire::BrokerHeartbeatRequest>) {
          return timeouts.heartbeat_ms;
        } else if constexpr (std::is_same_v<Request, wire::BrokerRegistrationRequest> ||
                             std::is_same_v<Request, wire::ControllerRegistrationRequest> ||
                             std::is_same_v<Request, wire::AllocateProducerIdsRequest> ||
                             std::is_same_v<Request, wire::AlterPartitionRequest> ||
                             std::is_same_v<Request, wire::AssignReplicasToDirsRequest> ||
                             std::is_same_v<Request, wire::CreateTopicsRequest> ||
                             std::is_same_v<Request, wire::EnvelopeRequest>) {
          return timeouts.controller_ms;
        } else if constexpr (std::is_same_v<Request, wire::ListOffsetsRequest>) {
          return timeouts.replica_ms;
        } else {
          return role == PeerRole::kController ? timeouts.quorum_ms : timeouts.request_ms;
        }
      },
      request);
}

PeerTimeouts peer_timeouts(const cluster::config::BrokerConfig& config) {
  return {.quorum_ms = config.get_int("controller.quorum.request.timeout.ms"),
          .heartbeat_ms = config.get_int("broker.session.timeout.ms") / 2,
          .controller_ms = config.get_int("controller.socket.timeout.ms"),
          .replica_ms = config.get_int("replica.socket.timeout.ms"),
          .request_ms = config.get_int("request.timeout.ms")};
}

PeerChannelOptions peer_channel_options(const cluster::config::BrokerConfig& config) {
  PeerChannelOptions options;
  options.connection.client_id = fmt::format("odradek-{}", config.node_id());
  options.guesses_broker_addresses = !config.is_broker() &&
                                     !config.given().contains("inter.broker.listener.name") &&
                                     !config.given().contains("security.inter.broker.protocol");
  const wire::DurationMs idle_ms_max = config.get_long("connections.max.idle.ms");
  if (idle_ms_max > 0) options.idle_ms_max = std::min(options.idle_ms_max, idle_ms_max / 2);
  // Kafka's defaults of these would slow down failover and replication, so only a value that is set counts.
  const auto positive_if_set = [&](const char* name) -> int64_t {
    const int64_t value = cluster::config::to_long(config.find(name).value_or("0"));
    return config.given().contains(name) ? std::clamp<int64_t>(value, 0, INT32_MAX) : 0;
  };
  PeerConnection::Options& connection = options.connection;
  connection.setup_timeout_max_ms = positive_if_set("socket.connection.setup.timeout.max.ms");
  if (const auto timeout_ms = positive_if_set("socket.connection.setup.timeout.ms");
      timeout_ms > 0) {
    connection.connect_timeout_ms = connection.handshake_timeout_ms = timeout_ms;
    if (connection.setup_timeout_max_ms == 0)
      connection.setup_timeout_max_ms = std::max<wire::DurationMs>(timeout_ms, 30'000);
  }
  options.replica_receive_buffer_bytes =
      static_cast<int>(positive_if_set("replica.socket.receive.buffer.bytes"));
  return options;
}

PeerTransport::PeerTransport(Shard& shard, LocalTransport& local, const PeerAddresses& addresses,
                             wire::Random& random, Options options)
    : shard_(shard),
      local_(local),
      addresses_(addresses),
      options_(std::move(options)),
      channels_(shard, addresses, random, options_.channel, options_.security,
                [this](cluster::Peer peer, PeerLoss loss) { on_peer_lost(peer, loss); }) {}

PeerTransport::~PeerTransport() = default;

void PeerTransport::close() {
  channels_.close();
  shard_by_broker_.clear();
  shards_.clear();
}

void PeerTransport::on_peer_lost(cluster::Peer peer, PeerLoss loss) {
  if (on_lost_) on_lost_(peer, loss);
}

PeerShard* PeerTransport::shard_of(cluster::Peer peer) {
  if (peer.role == PeerRole::kController || options_.shards == 0) return nullptr;
  if (const auto found = shard_by_broker_.find(peer.node); found != shard_by_broker_.end())
    return found->second;
  if (shards_.size() < options_.shards) {
    if (auto thread = ShardThread::start(shard_, fmt::format("peers {}", shards_.size() + 1))) {
      shards_.push_back(std::make_unique<PeerShard>(
          shard_, std::move(thread), options_.channel,
          [this](cluster::Peer lost, PeerLoss loss) { on_peer_lost(lost, loss); }));
    }
  }
  PeerShard* const shard =
      shards_.empty() ? nullptr : shards_[shard_by_broker_.size() % shards_.size()].get();
  shard_by_broker_.emplace(peer.node, shard);
  return shard;
}

void PeerTransport::send(cluster::Peer peer, cluster::PeerRequest request,
                         wire::Callback<void(wire::Result<cluster::PeerResponse>)> done) {
  if (peer.node == options_.self) return local_.send(peer, std::move(request), std::move(done));
  auto address = addresses_.find(peer);
  if (!address) {
    return shard_.post([done = std::move(done), node = peer.node]() mutable {
      done(wire::Error{wire::ErrorCode::kNetworkException,
                       fmt::format("the address of node {} is not known", node)});
    });
  }
  const wire::DurationMs timeout_ms = timeout_of(request, peer.role, options_.timeouts);
  PeerShard* const shard = shard_of(peer);
  if (shard == nullptr)
    return channels_.send(peer, std::move(request), timeout_ms, std::move(done));
  shard->send({peer, *std::move(address), options_.security(peer.role)}, std::move(request),
              timeout_ms, std::move(done));
}

void PeerTransport::with_channel(cluster::Peer peer, wire::Callback<void(PeerChannel&)> action) {
  if (PeerChannel* const channel = channels_.find(peer)) return action(*channel);
  const auto found = shard_by_broker_.find(peer.node);
  if (found != shard_by_broker_.end() && found->second != nullptr)
    found->second->with_channel(peer, std::move(action));
}

void PeerTransport::on_image(const cluster::metadata::ImageChanges& changes,
                             const cluster::metadata::ImagePtr& previous,
                             const cluster::metadata::ImagePtr& image) {
  for (const wire::NodeId id : changes.brokers) {
    const auto* const before = previous->broker(id);
    const auto* const now = image->broker(id);
    const bool was_unfenced = before != nullptr && !before->fenced;
    const bool is_unfenced = now != nullptr && !now->fenced;
    if (was_unfenced && !is_unfenced) give_up(cluster::broker_peer(id), "it is fenced");
    if (!was_unfenced && is_unfenced)
      with_channel(cluster::broker_peer(id), &PeerChannel::connect_at_once);
  }
}

void PeerTransport::on_leader_change(cluster::metadata::LeaderAndEpoch leader) {
  if (leader.leader_id == wire::kNoNode || leader.leader_id == controller_) return;
  give_up(cluster::controller_peer(std::exchange(controller_, leader.leader_id)),
          "another controller is active");
}

void PeerTransport::give_up(cluster::Peer peer, const char* why) {
  with_channel(peer, [why](PeerChannel& channel) { channel.give_up(why); });
}

}  // namespace server
