#include "cmd/broker/server/node/node_quorum.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "cluster/controller/activation.h"
#include "cluster/controller/controller.h"
#include "cluster/membership/controller_registration.h"
#include "cluster/metadata/bootstrap_checkpoint.h"
#include "cluster/options/controller_options.h"
#include "cluster/options/node_settings.h"
#include "cluster/security/first_users.h"
#include "cmd/broker/api/forwarding.h"
#include "cmd/broker/server/node/initial_voters.h"
#include "cmd/broker/server/peers/local_transport.h"
#include "cmd/broker/server/peers/peer_addresses.h"
#include "cmd/broker/server/peers/peer_transport.h"
#include "cmd/broker/server/peers/peer_watch.h"
#include "storage/manager/log_directories.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace server {
namespace {

using api::ListenerKind;
using cluster::config::BrokerConfig;

// Apache numbers the bootstrap servers downwards from here.
constexpr wire::NodeId kFirstBootstrapNode = -2;

void set_quorum_times(const BrokerConfig& config, cluster::raft::Config& quorum) {
  quorum.election_timeout_ms = config.get_int("controller.quorum.election.timeout.ms");
  quorum.fetch_timeout_ms = config.get_int("controller.quorum.fetch.timeout.ms");
  // An idle leader must respond before its follower gives it up.
  quorum.fetch_max_wait_ms =
      std::min(quorum.fetch_max_wait_ms, static_cast<int32_t>(quorum.fetch_timeout_ms / 2));
  quorum.election_backoff_max_ms = config.get_int("controller.quorum.election.backoff.max.ms");
  quorum.request_timeout_ms = config.get_int("controller.quorum.request.timeout.ms");
  quorum.retry_backoff_ms = config.get_int("controller.quorum.retry.backoff.ms");
  quorum.fetch_max_bytes = config.get_int("controller.quorum.fetch.max.bytes");
  quorum.snapshot_chunk_bytes = config.get_int("controller.quorum.fetch.snapshot.max.bytes");
}

// By default, a metadata log in memory must leave nearly all of the files' share to the records.
int64_t metadata_bytes(const cluster::config::BrokerConfig& config, const std::string& name) {
  const int64_t bytes = config.get_long(name);
  return config.given().contains(name) ? bytes
                                       : std::min(bytes, config.memory().file_bytes_max() / 2);
}

}  // namespace

NodeQuorum::NodeQuorum(Ports ports)
    : ports_(std::move(ports)),
      config_(ports_.config),
      timers_(ports_.machine.timers()),
      transport_(ports_.network.transport()),
      validator_(config_) {}

NodeQuorum::~NodeQuorum() {
  ports_.local_transport.serve(nullptr, nullptr);
  ports_.services.quorum = {};
}

wire::NodeId NodeQuorum::active_controller() const {
  return controller_->active_controller();
}

QuorumContact NodeQuorum::contact() const {
  const cluster::raft::State& state = raft_->core().state();
  const wire::NodeId leader = raft_->leader().leader_id;
  return {.leader = leader,
          .is_leader = leader == config_.node_id(),
          .has_caught_up = raft_->has_caught_up(),
          .last_fetch_ms =
              state.last_followed ? std::optional(state.last_followed->last_fetch) : std::nullopt,
          .fetch_timeout_ms = state.config.fetch_timeout_ms};
}

// Who votes until the log or its snapshot says so, and whom to ask (KIP-853).
void NodeQuorum::name_voters(cluster::raft::Config& quorum) {
  std::vector<cluster::raft::Voter> voters;
  for (const auto& voter : config_.quorum_voters()) {
    auto& added = voters.emplace_back();
    added.key.id = voter.id;
    added.endpoints.push_back({.name = quorum.listener, .host = voter.host, .port = voter.port});
  }
  if (voters.empty() && votes_alone(ports_.machine.files(), config_)) {
    auto& self = voters.emplace_back();
    self.key.id = config_.node_id();
    self.endpoints = quorum.endpoints;
  }
  if (voters.empty()) {
    wire::NodeId next = kFirstBootstrapNode;
    for (const std::string& server : config_.get_list("controller.quorum.bootstrap.servers")) {
      auto address = cluster::config::parse_host_and_port(server);
      if (!address) continue;
      ports_.addresses.learn_controller(next, std::move(*address));
      quorum.bootstrap_nodes.push_back(next--);
    }
  }
  quorum.static_voters = cluster::raft::VoterSet(std::move(voters));
}

cluster::raft::DriverOptions NodeQuorum::driver_options() {
  cluster::raft::DriverOptions options;
  options.directory = config_.metadata_log_dir();
  options.lock = ports_.storage.metadata_lock();
  options.sync = config_.durability() != cluster::config::Durability::kMemory;
  const auto internal_segment_bytes = config_.find("internal.metadata.log.segment.bytes");
  options.log_segment_bytes = internal_segment_bytes
                                  ? cluster::config::to_long(*internal_segment_bytes)
                                  : config_.get_int("metadata.log.segment.bytes");
  options.file_delete_delay_ms = config_.get_long("internal.metadata.delete.delay.millis");
  options.log_segment_ms = config_.get_long("metadata.log.segment.ms");
  options.retention_bytes = metadata_bytes(config_, "metadata.max.retention.bytes");
  options.retention_ms = config_.get_long("metadata.max.retention.ms");
  options.on_failure = [this](const wire::Error& why) {
    ports_.on_failure(metadata_log_failure(config_, why));
  };
  options.on_diverged = [this](const wire::Error& why) { ports_.on_failure(why); };
  options.on_caught_up = [this] {
    loader_->latest();  // publishes what the loader has gathered
    ports_.on_caught_up();
  };
  options.on_endpoint = [this](const cluster::raft::KnownEndpoint& endpoint) {
    ports_.addresses.learn_controller(endpoint.node, {endpoint.host, endpoint.port});
  };
  cluster::raft::Config& quorum = options.quorum;
  quorum.node_id = config_.node_id();
  quorum.directory_id = ports_.storage.identity().metadata_directory_id;
  quorum.cluster_id = ports_.storage.identity().cluster_id;
  quorum.can_be_voter = config_.is_controller();
  quorum.listener = wire::to_upper(config_.get_list("controller.listener.names").front());
  quorum.auto_join = config_.get_bool("controller.quorum.auto.join.enable");
  for (const auto& endpoint : ports_.network.endpoints(ListenerKind::kController)) {
    quorum.endpoints.push_back(
        {.name = endpoint.name, .host = endpoint.host, .port = endpoint.port});
  }
  set_quorum_times(config_, quorum);
  quorum.seed = ports_.machine.random().next();
  name_voters(quorum);
  return options;
}

wire::Status NodeQuorum::open() {
  auto opened =
      cluster::raft::Driver::open(ports_.storage.services(), transport_, timers_, driver_options());
  if (!opened.ok()) return metadata_open_failure(config_, opened.error());
  raft_ = std::move(*opened);
  ports_.services.quorum.raft = raft_.get();
  make_loader();
  if (auto read = read_bootstrap_records(); !read.ok()) return read;
  make_controller();
  ports_.local_transport.serve(raft_.get(), controller_.get());
  return {};
}

void NodeQuorum::make_loader() {
  cluster::metadata::ImageLoaderOptions options;
  options.max_bytes_between_snapshots =
      metadata_bytes(config_, "metadata.log.max.record.bytes.between.snapshots");
  options.max_snapshot_interval_ms = config_.get_long("metadata.log.max.snapshot.interval.ms");
  loader_ = std::make_unique<cluster::metadata::ImageLoader>(options, *raft_,
                                                             ports_.machine.clock(), timers_);
  loader_->on_fault(std::move(ports_.on_metadata_fault));
  // Of an empty log: controllers get requests before the first record is read.
  ports_.services.image = loader_->image();
}

// What `storage format` has left, or what a new cluster of this release starts with.
wire::Status NodeQuorum::read_bootstrap_records() {
  storage::FileSystem& files = ports_.machine.files();
  // Only since Apache Kafka 4.4 does the snapshot have records.
  for (const std::string& path :
       {bootstrap_snapshot_path(config_),
        storage::join_path(config_.metadata_log_dir(),
                           cluster::metadata::kBootstrapCheckpointFile)}) {
    if (!bootstrap_records_.empty() || !files.exists(path)) continue;
    const auto file = storage::read_file(files, path);
    if (!file.ok()) return file.error();
    auto formatted = cluster::metadata::decode_bootstrap_checkpoint(*file);
    if (!formatted.ok()) {
      return wire::Error{formatted.error().code,
                         path + ": " + formatted.error().detail +
                             ". If the file is damaged, restore it from a backup"};
    }
    bootstrap_records_ = *std::move(formatted);
  }
  if (bootstrap_records_.empty()) {
    bootstrap_records_ = cluster::controller::bootstrap_records(
        cluster::controller::default_feature_levels(cluster::metadata::kLatestMetadataVersion));
  }
  auto users = cluster::security::parse_first_users(config_.get_string("odradek.scram.users"),
                                                    ports_.machine.random());
  if (!users.ok()) return users.error();
  std::move(users->begin(), users->end(), std::back_inserter(bootstrap_records_));
  return {};
}

void NodeQuorum::make_controller() {
  const wire::Clock& clock = ports_.machine.clock();
  auto options = cluster::options::controller_options(config_);
  options.cluster_id = ports_.storage.identity().cluster_id;
  options.local_incarnation_id = ports_.incarnation_id;
  options.controller_listeners = ports_.network.endpoints(ListenerKind::kController);
  options.disks_ignore_case = config_.is_broker() && ports_.storage.directories().ignores_case();
  options.bootstrap_records = bootstrap_records_;
  // Producers outlive a restart that forgets their ids.  No cluster gives out a block a millisecond.
  if (config_.durability() == cluster::config::Durability::kMemory)
    options.producer_id_min = clock.wall_ms() * cluster::metadata::kProducerIdBlockSize;
  controller_ = std::make_unique<cluster::controller::Controller>(
      std::move(options), *raft_, *loader_, validator_, clock, timers_, ports_.machine.random());
  controller_->set_delegation_tokens(
      {.secret_key = config_.find("delegation.token.secret.key").value_or(""),
       .max_lifetime_ms = config_.get_long("delegation.token.max.lifetime.ms"),
       .expiry_time_ms = config_.get_long("delegation.token.expiry.time.ms"),
       .expiry_check_interval_ms = config_.get_long("delegation.token.expiry.check.interval.ms")});
  controller_->follow_up([this]() -> std::optional<cluster::controller::LastContact> {
    const auto& followed = raft_->core().state().last_followed;
    if (!followed) return std::nullopt;
    return cluster::controller::LastContact{followed->leader, followed->last_fetch};
  });
  ports_.services.quorum.controller = controller_.get();
  forwarding_ = std::make_unique<api::Forwarding>(
      api::Forwarding::Ports{.clock = clock,
                             .timers = timers_,
                             .transport = transport_,
                             .controller = [this] { return active_controller(); },
                             .is_alone = [this] { return raft_->core().state().is_only_voter(); },
                             .timeout_ms = config_.get_int("request.timeout.ms")});
  ports_.services.quorum.forwarding = forwarding_.get();
}

wire::Status NodeQuorum::start() {
  if (config_.is_controller()) {
    registration_ = std::make_unique<cluster::ControllerRegistration>(
        cluster::ControllerRegistration::Options{
            .node_id = config_.node_id(),
            .incarnation_id = ports_.incarnation_id,
            .listeners = ports_.network.endpoints(ListenerKind::kController),
            .settings = cluster::options::controller_settings(config_)},
        *raft_, *loader_, transport_, timers_);
    loader_->add_listener(*registration_);
    watch_brokers();
    raft_->subscribe(*controller_);
    if (auto serving = ports_.network.serve(ListenerKind::kController); !serving.ok())
      return serving;
  }
  raft_->start();
  return {};
}

// Controllers fence a broker as soon as its process has ended.
void NodeQuorum::watch_brokers() {
  // Apache's controllers never connect to brokers, so their files often lack the login.
  if (const wire::Status login = ports_.network.security().check_broker_login();
      !login.ok() && !config_.is_broker()) {
    return wire::log::info(
        "this controller notices a dead broker only after broker.session.timeout.ms, because it "
        "cannot connect to brokers: {}",
        login.error().detail);
  }
  peer_watch_ = std::make_unique<PeerWatch>(
      PeerWatch::Options{.self = config_.node_id(),
                         .use_interval_ms = peer_channel_options(config_).idle_ms_max / 4},
      transport_, timers_,
      PeerWatch::Findings{
          .ended = [this](wire::NodeId broker) { controller_->on_broker_ended(broker); },
          .refused = [this](wire::NodeId broker) { controller_->on_broker_refused(broker); },
          .lost = [this](wire::NodeId broker) { controller_->on_broker_disconnected(broker); }});
  loader_->add_listener(*peer_watch_);
}

void NodeQuorum::on_peer_lost(cluster::Peer peer, PeerLoss loss) {
  if (peer.role == cluster::PeerRole::kBroker) {
    if (peer_watch_ != nullptr) peer_watch_->on_lost(peer.node, loss);
  } else if (loss == PeerLoss::kRefused) {
    on_controller_ended(peer.node);
  }
}

// A controller that refuses connections has ended, because its listener serves first and closes last.
void NodeQuorum::on_controller_ended(wire::NodeId controller) {
  raft_->process_ended(controller);
  if (!on_quorum_ended_) return;
  ended_controllers_.insert(controller);
  size_t ended = 0;
  for (const auto& voter : raft_->voters()) ended += ended_controllers_.count(voter.key.id);
  const size_t majority = raft_->voters().size() / 2 + 1;
  if (raft_->voters().size() - ended < majority) on_quorum_ended_();
}

}  // namespace server
