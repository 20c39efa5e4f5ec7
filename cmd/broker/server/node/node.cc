#include "cmd/broker/server/node/node.h"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "cluster/config/config_layers.h"
#include "cluster/config/release_values.h"
#include "cluster/config/validation/overridden_properties.h"
#include "cluster/config/validation/unsupported_values.h"
#include "cluster/groups/group_coordinator.h"
#include "cluster/metadata/notes.h"
#include "cluster/replica/replica_set.h"
#include "cluster/telemetry/client_instances.h"
#include "cluster/telemetry/client_series.h"
#include "cmd/broker/api/access/access_control.h"
#include "cmd/broker/api/client_registry.h"
#include "cmd/broker/api/test_clock.h"
#include "cmd/broker/http/console/routes.h"
#include "cmd/broker/server/listeners/listener_table.h"
#include "cmd/broker/server/node/node_broker.h"
#include "cmd/broker/server/node/node_quorum.h"
#include "cmd/broker/server/node/node_storage.h"
#include "cmd/broker/server/node/readiness.h"
#include "cmd/broker/testing/chaos/chaos.h"
#include "cmd/broker/testing/control/event_routes.h"
#include "cmd/broker/testing/control/intercept_routes.h"
#include "cmd/broker/testing/control/test_control.h"
#include "cmd/broker/testing/intercept/other_release.h"
#include "cmd/broker/testing/seed/seeder.h"
#include "cmd/platform/security/authorizer_options.h"
#include "storage/fs/posix_file_system.h"
#include "storage/manager/log_directories.h"
#include "wire/base/check.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace server {
namespace {

using api::ListenerKind;
using cluster::config::BrokerConfig;

// How long a stop waits for clients to read their responses.
constexpr wire::DurationMs kDrainTimeoutMs = 1'000;
// And before that, for successors to copy the last records.
constexpr wire::DurationMs kSuccessorsTimeoutMs = 10'000;
constexpr wire::DurationMs kSuccessorsCheckMs = 50;

void warn_of_unreachable_address(const api::AddressWatch::UnreachedAddress& address) {
  wire::log::warn(
      "the client \"{}\" ({}) at {} came to {} (listener {}), was told {}, and is not heard of "
      "since: it seems not to reach that. If the port is published under another number, set "
      "advertised.listeners={}://auto:PORT. If the client is on another machine, set "
      "odradek.advertised.host. If it is in a container, let it join the broker's network and "
      "connect to the broker's name. `odradek doctor`, run beside the client, finds the cause",
      wire::log::printable(address.client.id),
      address.software.empty() ? "unknown software" : wire::log::printable(address.software),
      address.client.host, address.dialled, address.listener, address.advertised, address.listener);
}

cluster::quota::ClientQuotas::Options quota_options(const BrokerConfig& config) {
  const auto windows = [&config](const char* count,
                                 const char* seconds) -> cluster::quota::Windows {
    return {.count = config.get_int(count),
            .length_ms = config.get_int(seconds) * wire::DurationMs{1000}};
  };
  return {
      .clients = windows("quota.window.num", "quota.window.size.seconds"),
      .controller = windows("controller.quota.window.num", "controller.quota.window.size.seconds"),
      .remembered_max = static_cast<size_t>(config.get_int("odradek.quota.max.clients"))};
}

bool changes_broker_configs(const cluster::metadata::ImageChanges& changes) {
  return std::any_of(changes.configs.begin(), changes.configs.end(), [](const auto& resource) {
    return resource.type == cluster::metadata::ConfigResourceType::kBroker &&
           !cluster::metadata::is_note(resource);
  });
}

}  // namespace

Node::Node(Machine& machine, BrokerConfig config)
    : machine_(machine),
      timers_(machine.timers()),
      config_(std::move(config)),
      incarnation_id_(wire::Uuid::random(machine.random())),
      threads_(machine, config_.log_dirs()),
      test_clock_(config_.get_bool("odradek.test.control")
                      ? std::make_unique<api::TestClock>(machine.clock())
                      : nullptr),
      address_watch_(machine.clock(), timers_, warn_of_unreachable_address),
      client_quotas_(quota_options(config_),
                     test_clock_ ? test_clock_->timeouts() : machine.clock()),
      conversion_memory_(static_cast<size_t>(config_.get_long("odradek.downconversion.max.bytes"))),
      local_transport_(timers_, config_.node_id()),
      peer_addresses_(config_.inter_broker_listener()),
      network_(machine.make_network(
          {.config = config_,
           .services = services_,
           .local = local_transport_,
           .addresses = peer_addresses_,
           .on_security_changed = [this] { access_.on_security_changed(); },
           .on_peer_lost = [this](cluster::Peer peer,
                                  PeerLoss loss) { quorum_->on_peer_lost(peer, loss); }})),
      access_({config_, services_, *network_, incarnation_id_}),
      image_watch_(timers_, machine.clock(), config_.get_int("broker.session.timeout.ms")),
      storage_(std::make_unique<NodeStorage>(NodeStorage::Ports{
          config_, machine, threads_, services_, test_clock_ ? *test_clock_ : machine.clock()})) {
  fill_services();
}

void Node::fill_services() {
  services_.node_id = config_.node_id();
  services_.config = &config_;
  services_.clock = &machine_.clock();
  services_.test_clock = test_clock_.get();
  services_.timers = &timers_;
  services_.listings = &listings_;
  services_.descriptions = &descriptions_;
  // They make the large responses whose size is not known in advance.
  for (cluster::Backlog* const backlog : {&listings_, &descriptions_})
    backlog->pause_while([this] { return network_->is_response_memory_full(); });
  services_.disk = threads_.reads.get();
  services_.logins = threads_.logins.get();
  services_.image_watch = &image_watch_;
  services_.topic_creator = &topic_creator_;
  services_.clients.request_metrics = &request_metrics_;
  services_.clients.address_watch = &address_watch_;
  services_.clients.producer_ids = &producer_id_watch_;
  services_.clients.quotas = &client_quotas_;
  if (auto options = security::authorizer_options(config_)) {
    access_control_ = std::make_unique<api::AccessControl>(*std::move(options), machine_.clock());
    services_.clients.access_control = access_control_.get();
  }
  services_.clients.telemetry = std::make_shared<cluster::telemetry::ClientInstances>(
      cluster::telemetry::InstanceLimits{.push_bytes_max = config_.get_int("telemetry.max.bytes")},
      machine_.clock(), timers_, machine_.random());
  const auto series_max = static_cast<size_t>(config_.get_int("odradek.telemetry.max.series"));
  if (series_max > 0 && !config_.get_string("odradek.http.listener").empty()) {
    services_.clients.telemetry_series =
        std::make_shared<cluster::telemetry::ClientSeries>(series_max, machine_.clock(), timers_);
  }
  if (config_.get_bool("odradek.http.console"))
    services_.clients.registry = std::make_shared<api::ClientRegistry>();
  services_.records.conversion_memory = &conversion_memory_;
  services_.records.fetch_max_bytes = config_.get_int("fetch.max.bytes");
  services_.records.selects_by_rack = config_.find("replica.selector.class").has_value();
  api::emulate_release(services_);
}

// A task that never ran may own a part of a request, whose destructor uses the node.  So the tasks are
// dropped before each part goes, also those that the part before has just left.
Node::~Node() {
  failed_ = nullptr;
  local_transport_.close();
  network_->close();
  routes_.reset();
  chaos_.reset();
  storage_->end_loading();
  threads_.stop();
  listings_.clear();
  descriptions_.clear();
  machine_.drop_pending();
  broker_.reset();
  machine_.drop_pending();
  // Produce requests may wait in it, and their replies need the network.
  services_.records.produce_memory.reset();
  quorum_.reset();
  machine_.drop_pending();
  storage_.reset();
  machine_.drop_pending();
}

void Node::next_turn(void (Node::*step)()) {
  timers_.schedule(0, [this, step, state = state_] {
    if (state_ == state) (this->*step)();
  });
}

void Node::fail(wire::Error error) {
  if (failed_) std::exchange(failed_, nullptr)(std::move(error));
}

// --- Start ---------------------------------------------------------------------------------------

wire::Status Node::start(wire::Callback<void()> ready, wire::Callback<void(wire::Error)> failed) {
  ready_ = std::move(ready);
  failed_ = std::move(failed);
  if (auto opened = network_->open(); !opened.ok()) return opened;
  if (auto opened = open_http(); !opened.ok()) return opened;
  if (auto started = start_chaos(); !started.ok()) return started;
  if (auto opened = storage_->open(); !opened.ok()) return opened;
  services_.cluster_id = storage_->identity().cluster_id;
  if (auto opened = open_quorum(); !opened.ok()) return opened;
  if (config_.is_broker()) make_broker();
  return join_cluster();
}

wire::Status Node::open_http() {
  metrics::MetricsOptions metrics;
  metrics.series_max = static_cast<size_t>(config_.get_int("odradek.http.metrics.max.series"));
  metrics.network = [this] { return network_->facts(); };
  metrics.replication = [this] {
    metrics::ReplicationFacts facts{.elections = elections_.all(),
                                    .unclean_elections = elections_.unclean(),
                                    .replicas = std::nullopt};
    if (broker_ != nullptr) broker_->add_facts(facts);
    return facts;
  };
  routes_ = std::make_unique<console::Routes>(
      services_, std::move(metrics),
      [this](console::Readiness wanted) { return why_not_ready(wanted); });
  if (auto added = console::add_intercept_routes(*routes_, services_); !added.ok()) return added;
  console::add_test_control(*routes_, services_, [this] { return network_->seeder(); });
  console::add_event_routes(*routes_);
  return network_->open_http(*routes_);
}

wire::Status Node::start_chaos() {
  storage::PosixFileSystem files;  // The node's own may be in memory.
  auto chaos = api::chaos::Chaos::start_if_planned(services_, files);
  if (!chaos.ok()) return chaos.error();
  chaos_ = *std::move(chaos);
  return {};
}

wire::Status Node::open_quorum() {
  quorum_ = std::make_unique<NodeQuorum>(NodeQuorum::Ports{
      .config = config_,
      .machine = machine_,
      .services = services_,
      .network = *network_,
      .local_transport = local_transport_,
      .addresses = peer_addresses_,
      .storage = *storage_,
      .incarnation_id = incarnation_id_,
      .on_failure = [this](wire::Error error) { fail(std::move(error)); },
      .on_caught_up = [this] { access_.update(false, false); },
      .on_metadata_fault = [this](const wire::Error& why) { on_metadata_fault(why); }});
  return quorum_->open();
}

void Node::make_broker() {
  broker_ = std::make_unique<NodeBroker>(
      NodeBroker::Ports{.config = config_,
                        .machine = machine_,
                        .threads = threads_,
                        .services = services_,
                        .network = *network_,
                        .local_transport = local_transport_,
                        .storage = *storage_,
                        .quorum = *quorum_,
                        .incarnation_id = incarnation_id_,
                        .on_failure = [this](wire::Error error) { fail(std::move(error)); }});
}

wire::Status Node::join_cluster() {
  cluster::metadata::ImageLoader& loader = quorum_->loader();
  loader.add_listener(peer_addresses_);
  loader.add_listener(network_->transport_listener());
  loader.add_listener(*this);
  loader.add_listener(elections_);
  if (broker_ != nullptr) loader.add_listener(broker_->lifecycle());
  quorum_->read_metadata();
  if (auto started = access_.start(quorum_->bootstrap_records()); !started.ok()) return started;
  if (auto started = quorum_->start(); !started.ok()) return started;
  if (broker_ != nullptr) {
    broker_->lifecycle().start();
  } else {
    next_turn(&Node::serve);
  }
  return {};
}

void Node::load_logs() {
  if (storage_->has_logs()) return;
  state_ = State::kLoadingLogs;
  broker_->lifecycle().begin_loading();
  storage_->load_logs([this](const wire::Status& loaded) {
    loaded.ok() ? on_logs_loaded() : fail(loaded.error());
  });
}

void Node::on_logs_loaded() {
  state_ = State::kReadingMetadata;
  broker_->apply_dynamic_configs();
  // Only the load tells whether the logs still have all records of the last process.
  broker_->lifecycle().end_loading(storage_->directories().previous_broker_epoch());
  if (stopped_) return stop(std::exchange(stopped_, nullptr));
  if (broker_->is_registered()) start_replicas();
}

void Node::start_replicas() {
  broker_->start_replicas();
  // These wait to use partitions, so they get each image after the replicas.
  quorum_->loader().add_listener(startup_topics_);
  quorum_->loader().add_listener(image_watch_);
  state_ = State::kFenced;
  access_.when_clients_can_connect([this] {
    services_.records.replicas->when_suspects_are_reported([this] {
      if (state_ != State::kFenced) return;
      broker_->lifecycle().ready(
          [this] { timers_.schedule(0, [this] { startup_topics_.start([this] { serve(); }); }); });
    });
  });
}

void Node::serve() {
  if (broker_ != nullptr) {
    if (auto serving = network_->serve(ListenerKind::kBroker); !serving.ok())
      return fail(serving.error());
    services_.records.replicas->apply_in_slices([this](bool is_behind) {
      broker_->lifecycle().set_behind(is_behind);
      image_watch_.hold(is_behind);
    });
    // Only at the start: whoever changes a dynamic config later means to override the property.
    const auto layers = cluster::config::layers_of(config_, services_.image->configs());
    const auto origin = services_.image->configs().min_isr_origin(
        {cluster::metadata::ConfigResourceType::kBroker, ""});
    for (const std::string& warning :
         cluster::config::describe_overridden_properties(layers, origin))
      wire::log::warn("{}", warning);
  }
  state_ = State::kServing;
  has_served_ = true;
  storage_->start_tasks([this](bool has_own_disk) { quorum_->raft().watch(has_own_disk); });
  seeding::Seeder* const seeder = network_->seeder();
  if (seeder == nullptr) return std::exchange(ready_, nullptr)();
  seeder->load(seeding::Seeder::Occasion::kStart, [this](const wire::Status& loaded) {
    loaded.ok() ? std::exchange(ready_, nullptr)() : fail(loaded.error());
  });
}

// --- Metadata ------------------------------------------------------------------------------------

void Node::on_image(const cluster::metadata::ImageChanges& changes,
                    const cluster::metadata::ImagePtr& previous,
                    const cluster::metadata::ImagePtr& image) {
  services_.image = image;
  if (&image->client_quotas() != &previous->client_quotas())
    client_quotas_.update(image->client_quotas());
  for (const auto& resource : changes.configs) {
    if (resource.type != cluster::metadata::ConfigResourceType::kClientMetrics) continue;
    services_.clients.telemetry->subscriptions().update(resource.name,
                                                        image->configs().find(resource));
  }
  for (const std::string& line :
       shared_addresses(image->cluster(), changes.brokers, config_.node_id())) {
    wire::log::warn("{}", line);
  }
  const bool configs_changed = changes_broker_configs(changes);
  access_.update(changes.security, configs_changed);
  if (configs_changed) {
    network_->update_limits();
    warn_of_ignored_configs();
  }
  if (broker_ == nullptr || state_ == State::kLoadingLogs) return;
  const bool is_starting = state_ == State::kReadingMetadata;
  // The static values count, too, so this does not wait for a change.
  if (configs_changed || is_starting) broker_->apply_dynamic_configs();
  if (!is_starting) return;
  if (broker_->is_registered() || broker_->lifecycle().holds_registration())
    next_turn(storage_->has_logs() ? &Node::start_replicas : &Node::load_logs);
}

void Node::warn_of_ignored_configs() {
  using cluster::config::Update;
  const auto layers = cluster::config::layers_of(config_, services_.image->configs());
  std::vector<std::string> names;
  for (const auto* configs : {&layers.broker, &layers.all_brokers}) {
    const Update level = configs == &layers.broker ? Update::kPerBroker : Update::kClusterWide;
    for (const auto& [name, value] : *configs) {
      const auto* const row = find_config(cluster::config::Scope::kBroker, name);
      const bool is_refused =
          row != nullptr && !parse_value_in(config_.release(), *row, value).ok();
      if (is_refused ||
          cluster::config::is_ignored_when_dynamic(name, value, level, config_.release()))
        names.push_back(wire::log::printable(name));
    }
  }
  std::string ignored = wire::join(names, ", ");
  if (!ignored.empty() && ignored != ignored_dynamic_configs_)
    wire::log::warn("Set dynamically without an effect in this version: {}", ignored);
  ignored_dynamic_configs_ = std::move(ignored);
}

// As in Apache Kafka, only a broker that has caught up goes on, until its next start.
void Node::on_metadata_fault(const wire::Error& why) {
  if (state_ > State::kLoadingLogs && !config_.is_controller()) return;
  fail({why.code, fmt::format("the metadata log in {} cannot be read: {}. Start the release that "
                              "wrote it, or set log.dirs to another directory",
                              config_.metadata_log_dir(), why.detail)});
}

std::string Node::why_not_ready(console::Readiness wanted) const {
  if (state_ > State::kServing) return "stopping";
  const QuorumContact quorum = quorum_->contact();
  if (broker_ == nullptr) return why_not_in_quorum(quorum, machine_.clock().monotonic_ms());
  if (const auto closed = network_->security().closed_listener())
    return "listener " + *closed + " accepts no clients";
  if (state_ == State::kReadingMetadata)
    return quorum.leader == wire::kNoNode ? "no active controller" : "reading metadata";
  if (state_ == State::kLoadingLogs) return "loading the logs";
  if (state_ != State::kServing)
    return "waiting to be unfenced, and for the topics of odradek.create.topics";
  if (const auto* seeder = network_->seeder(); seeder != nullptr && seeder->is_loading())
    return "loading the seed";
  std::string why_not = broker_->why_not_active();
  if (!why_not.empty() || wanted == console::Readiness::kServing) return why_not;
  // The image has this process's registration, before which the controller took the last process
  // out of every ISR.  So no ISR in it is from before the restart.
  return why_not_in_sync(services_.image->topics(), config_.node_id());
}

// --- Stop ----------------------------------------------------------------------------------------

void Node::stop(wire::Callback<void()> stopped) {
  if (state_ > State::kServing) return;
  if (!stopped_) stopped_ = std::move(stopped);
  if (state_ == State::kLoadingLogs) return wire::log::info("the stop waits for the logs to load");
  state_ = State::kLeaving;
  // Successors may have to connect for the last records.
  if (broker_ == nullptr || !has_served_) network_->stop_accepting(ListenerKind::kBroker);
  storage_->stop_retention();
  startup_topics_.stop();
  if (seeding::Seeder* const seeder = network_->seeder()) seeder->cancel();
  access_.stop_waiting();
  if (broker_ == nullptr) return resign();
  if (services_.coordinators.groups != nullptr) services_.coordinators.groups->finish_deletions();
  quorum_->on_quorum_ended([this] { broker_->lifecycle().on_quorum_ended(); });
  broker_->lifecycle().begin_shutdown([this] {
    broker_->expect_successors();
    await_successors(kSuccessorsTimeoutMs);
  });
}

void Node::await_successors(wire::DurationMs left_ms) {
  if (state_ != State::kLeaving) return;
  if (!broker_->is_handing_over()) return drain_clients();
  if (left_ms <= 0) {
    wire::log::warn(
        "the stop waits no longer than {} ms for new leaders to copy the last records. Those "
        "acknowledged with acks=1 may be lost",
        kSuccessorsTimeoutMs);
    return drain_clients();
  }
  timers_.schedule(kSuccessorsCheckMs,
                   [this, left_ms] { await_successors(left_ms - kSuccessorsCheckMs); });
}

// Reading ends at once, because no request may be served from an image that lacks this broker.
void Node::drain_clients() {
  state_ = State::kDraining;
  if (has_served_) network_->stop_accepting(ListenerKind::kBroker);
  timers_.schedule(0, [this] { broker_->stop_replicas(); });
  if (!has_served_) return next_turn(&Node::resign);
  network_->drain_clients([this] { next_turn(&Node::resign); });
  timers_.schedule(kDrainTimeoutMs, [this] { resign(); });
}

void Node::resign() {
  if (state_ >= State::kResigning) return;
  state_ = State::kResigning;
  network_->close_http();
  routes_.reset();
  network_->close_connections(ListenerKind::kBroker);
  if (broker_ != nullptr) broker_->stop_coordinators();
  quorum_->resign([this] { next_turn(&Node::close_listeners); });
}

void Node::close_listeners() {
  network_->stop_accepting(ListenerKind::kController);
  network_->close_connections(ListenerKind::kController);
  state_ = State::kStopped;
  std::exchange(stopped_, nullptr)();
}

void Node::close() {
  CHECK(state_ == State::kStopped);
  state_ = State::kClosed;
  // The network has no clients any more.  The destructor closes it, which may wait for a key file.
  local_transport_.close();
  if (!storage_->has_logs()) return;
  // A sync under way would write the same files as the closing of its log.
  threads_.finish_log_jobs();
  storage_->stop_cleaner();
  if (broker_->has_unproven_logs()) storage_->directories().remember_crash();
  if (broker_->has_replicas()) broker_->release_logs();
  threads_.finish_log_jobs();
  const int64_t epoch = broker_->lifecycle().epoch();
  const auto closed =
      storage_->close_logs(epoch >= 0 ? epoch : storage_->directories().previous_broker_epoch());
  if (!closed.ok())
    wire::log::error("the logs could not be closed cleanly: {}", closed.error().detail);
}

}  // namespace server
