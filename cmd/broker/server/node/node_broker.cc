#include "cmd/broker/server/node/node_broker.h"

#include <algorithm>
#include <utility>

#include "cluster/config/config_layers.h"
#include "cluster/coordinator/partition_hash.h"
#include "cluster/options/coordinator_options.h"
#include "cluster/options/lifecycle_options.h"
#include "cluster/options/replica_options.h"
#include "cluster/replica/directories/directory_assignments.h"
#include "cluster/replica/fetch/fetch_session.h"
#include "cluster/replica/follower/replica_fetchers.h"
#include "cluster/replica/leader/in_sync_changes.h"
#include "cluster/replica/produce/transaction_verifier.h"
#include "cluster/replica/repair/scrub.h"
#include "cluster/replica/replica_set.h"
#include "cluster/share/dead_letter_writer.h"
#include "cluster/share/share_sessions.h"
#include "cmd/broker/api/hints/member_watch.h"
#include "cmd/broker/api/hints/refusal_log.h"
#include "cmd/broker/api/test_clock.h"
#include "cmd/broker/api/topics/topic_creator.h"
#include "cmd/broker/api/transactions/producer_ids.h"
#include "cmd/broker/server/node/coordinators.h"
#include "cmd/broker/server/peers/local_transport.h"
#include "storage/directory/boot_mark.h"
#include "storage/directory/synced_mark.h"
#include "storage/manager/log_directories.h"
#include "wire/base/limited_log.h"

namespace server {
namespace {

namespace replica = cluster::replica;
using cluster::config::BrokerConfig;
using cluster::metadata::MetadataImage;

// Between a response and the next fetch.
constexpr wire::DurationMs kFollowerPauseMaxMs = 1'000;

cluster::quota::Windows windows(const BrokerConfig& config, const char* count,
                                const char* seconds) {
  return {.count = config.get_int(count),
          .length_ms = config.get_int(seconds) * wire::DurationMs{1000}};
}

cluster::BrokerLifecycleOptions lifecycle_options(const NodeBroker::Ports& ports) {
  cluster::BrokerLifecycleOptions options = cluster::options::lifecycle_options(ports.config);
  const storage::LogDirectories& directories = ports.storage.directories();
  options.cluster_id = ports.storage.identity().cluster_id;
  options.incarnation_id = ports.incarnation_id;
  options.listeners = ports.network.endpoints(api::ListenerKind::kBroker);
  for (const auto& directory : directories.all()) {
    if (directory->online()) options.log_dirs.push_back(directory->id());
  }
  options.syncs = ports.config.durability() == cluster::config::Durability::kFsync;
  options.holds_registration = directories.previous_broker_epoch() >= 0;
  return options;
}

// Nothing waits for these marks: each directory writes its mark before the records of that epoch.
void mark_written(storage::LogDirectories& directories, int64_t broker_epoch) {
  for (const auto& directory : directories.all()) {
    if (!directory->online()) continue;
    const auto status =
        directory->change([path = directory->path(), broker_epoch](storage::FileSystem& files) {
          return storage::write_unsynced_mark(files, path, broker_epoch);
        });
    if (!status) directory->fail(status.error());
  }
}

// The leader of the `__transaction_state` partition that a transactional id belongs to.
wire::NodeId transaction_coordinator(const MetadataImage& image,
                                     const std::string& transactional_id) {
  const auto topic = image.topic(cluster::transactions::kTransactionTopic);
  if (topic == nullptr || topic->partitions.empty()) return wire::kNoNode;
  const auto count = static_cast<int32_t>(topic->partitions.size());
  const auto* partition =
      topic->partition(cluster::coordinator::partition_for_key(transactional_id, count));
  const auto* leader = partition == nullptr ? nullptr : image.broker(partition->leader);
  return leader != nullptr && !leader->fenced ? partition->leader : wire::kNoNode;
}

// Whether a partition of this leader has another replica that can take it over.
bool has_followers(const cluster::metadata::TopicsImage& topics, wire::NodeId leader) {
  for (const auto& [id, topic] : topics.by_id()) {
    for (size_t index = 0; index < topic->partitions.size(); ++index) {
      const auto& partition = *topic->partitions[index];
      if (partition.leader == leader && partition.isr.size() > 1) return true;
    }
  }
  return false;
}

void add_hints(api::Services& services) {
  const auto& config = *services.config;
  const api::MemberWatch::Options options{
      .logs_waits = config.get_bool("odradek.log.hints"),
      .removes_disconnected = config.get_bool("odradek.group.remove.disconnected.members")};
  wire::log::set_hints(options.logs_waits);
  services.records.refusal_log = std::make_shared<api::RefusalLog>(services);
  if (options.logs_waits || options.removes_disconnected ||
      config.get_bool("odradek.http.console")) {
    services.coordinators.member_watch = std::make_shared<api::MemberWatch>(
        *services.clock, *services.timers, *services.coordinators.groups, options);
  }
}

}  // namespace

NodeBroker::NodeBroker(Ports ports)
    : ports_(std::move(ports)),
      config_(ports_.config),
      services_(ports_.services),
      clock_(ports_.storage.services().clock),
      timers_(ports_.machine.timers()),
      transport_(ports_.network.transport()),
      quotas_(std::make_unique<replica::ReplicationQuotas>(
          clock_,
          windows(config_, "replication.quota.window.num", "replication.quota.window.size.seconds"),
          windows(config_, "alter.log.dirs.replication.quota.window.num",
                  "alter.log.dirs.replication.quota.window.size.seconds"))),
      session_({.session_timeout_ms = config_.get_int("broker.session.timeout.ms"),
                .heartbeat_interval_ms = config_.get_int("broker.heartbeat.interval.ms")}),
      lifecycle_(lifecycle_options(ports_), ports_.quorum.raft(), ports_.quorum.loader(),
                 transport_, timers_),
      producer_ids_(std::make_unique<api::ProducerIds>(
          transport_, config_.node_id(), [this] { return ports_.quorum.active_controller(); },
          [this] { return lifecycle_.epoch(); },
          [this] { return ports_.quorum.loader().image()->producer_ids().next_producer_id; })) {
  lifecycle_.on_failure([this](wire::Error error) { ports_.on_failure(std::move(error)); });
  lifecycle_.on_heartbeat_accepted([this](const wire::BrokerHeartbeatResponse& response) {
    session_.on_heartbeat({.at_ms = ports_.machine.clock().monotonic_ms(),
                           .is_fenced = response.is_fenced,
                           .is_local = ports_.quorum.contact().is_leader});
  });
  // A broker that is in sync without the mark would not be an eligible leader after a power cut.
  if (config_.durability() == cluster::config::Durability::kFsync) {
    lifecycle_.mark_epochs_with([this](int64_t epoch, wire::Callback<void()> done) {
      ports_.storage.directories().mark_synced(epoch, std::move(done));
    });
  } else if (config_.durability() == cluster::config::Durability::kRelaxed) {
    lifecycle_.mark_epochs_with([this](int64_t epoch, wire::Callback<void()> done) {
      mark_written(ports_.storage.directories(), epoch);
      done();
    });
  }
}

NodeBroker::~NodeBroker() {
  ports_.local_transport.serve_brokers(nullptr);
  ports_.storage.directories().on_directory_failed([](storage::LogDirectory&) {});
  services_.coordinators = {};
  services_.records.refusal_log = nullptr;
  services_.records.replicas = nullptr;
  services_.records.transaction_verifier = nullptr;
  services_.records.fetch_sessions = nullptr;
  services_.records.share_sessions = nullptr;
}

bool NodeBroker::is_registered() const {
  const auto* const self = services_.image->broker(config_.node_id());
  return self != nullptr && self->incarnation_id == ports_.incarnation_id;
}

std::string NodeBroker::why_not_active() const {
  if (!is_registered()) return "not registered with the controller";
  if (services_.image->broker(config_.node_id())->fenced) return "fenced by the controller";
  return session_.why_not_active(ports_.quorum.contact(), ports_.machine.clock().monotonic_ms());
}

std::string NodeBroker::why_cut_off_from_all() const {
  const wire::DurationMs now_ms = ports_.machine.clock().monotonic_ms();
  std::string why = session_.why_cut_off(ports_.quorum.contact(), now_ms);
  if (why.empty()) return {};
  // While followers fetch, only the controllers are down, and this broker still leads.
  const wire::DurationMs silence_ms =
      clock_.monotonic_ms() - fetch_sessions_->last_follower_fetch_ms();
  if (silence_ms <= kFollowerPauseMaxMs) return {};
  return has_followers(services_.image->topics(), config_.node_id()) ? why : "";
}

int32_t NodeBroker::fetcher_count() const {
  return static_cast<int32_t>(cluster::config::to_long(cluster::config::broker_value(
      "num.replica.fetchers", cluster::config::layers_of(config_, services_.image->configs()))));
}

void NodeBroker::apply_dynamic_configs() {
  lifecycle_.set_cordoned(ports_.storage.cordon_directories());
  const auto layers = cluster::config::layers_of(config_, services_.image->configs());
  quotas_->set_limits(cluster::options::replication_limits(layers));
  for (const auto& scrub : scrubs_) scrub->set_options(cluster::options::scrub_options(layers));
  if (fetchers_ != nullptr) fetchers_->resize(fetcher_count());
}

// --- Start ---------------------------------------------------------------------------------------

void NodeBroker::start_replicas() {
  make_replica_set();
  connect_replicas();
  watch_directories();
  start_scrubs();
  make_transaction_verifier();
  make_coordinators();
  add_hints(services_);
  make_share_sessions();
  fetch_sessions_ = std::make_unique<replica::FetchSessionCache>(
      static_cast<size_t>(config_.get_int("max.incremental.fetch.session.cache.slots")), clock_,
      ports_.machine.random());
  services_.records.fetch_sessions = fetch_sessions_.get();
  cut_off_watch_.emplace(
      CutOffWatch::Ports{.timers = timers_,
                         .heartbeat_interval_ms = config_.get_int("broker.heartbeat.interval.ms"),
                         .why_cut_off = [this] { return why_cut_off_from_all(); },
                         .disconnect_clients = [this] { ports_.network.disconnect_clients(); }});
  ports_.local_transport.serve_brokers(&services_);
  // The replicas get each image before the coordinators that live in them.
  cluster::metadata::ImageLoader& loader = ports_.quorum.loader();
  loader.add_listener(coordinators_->cluster_view());
  loader.add_listener(coordinators_->share());
  loader.add_listener(*replicas_);
  coordinators_->listen(loader);
  loader.add_listener(*share_sessions_);
}

void NodeBroker::make_replica_set() {
  storage::LogDirectories& directories = ports_.storage.directories();
  const bool syncs = config_.durability() == cluster::config::Durability::kFsync;
  if (syncs) directories.sync_queue().use_journals();
  replicas_ = std::make_unique<replica::ReplicaSet>(
      config_.node_id(), clock_, timers_, directories, syncs ? &directories.sync_queue() : nullptr,
      [this](const std::string& topic, const MetadataImage& image) {
        return cluster::options::partition_options(
            image.configs().topic(topic), cluster::config::layers_of(config_, image.configs()));
      });
  replicas_->gather_appends();
  replicas_->validate_on(*ports_.threads.validation);
  replicas_->throttle(*quotas_);
  if (services_.records.selects_by_rack) replicas_->tell_high_watermark();
  services_.records.replicas = replicas_.get();
}

// With the controller, and with the other brokers.
void NodeBroker::connect_replicas() {
  const auto controller = [this] { return ports_.quorum.active_controller(); };
  const auto broker_epoch = [this] { return lifecycle_.epoch(); };
  assignments_ = std::make_unique<replica::DirectoryAssignments>(
      replica::DirectoryAssignments::Ports{.timers = timers_,
                                           .transport = transport_,
                                           .node_id = config_.node_id(),
                                           .controller = controller,
                                           .broker_epoch = broker_epoch});
  in_sync_changes_ = std::make_unique<replica::InSyncChanges>(
      replica::InSyncChanges::Ports{.timers = timers_,
                                    .transport = transport_,
                                    .node_id = config_.node_id(),
                                    .controller = controller,
                                    .broker_epoch = broker_epoch});
  fetchers_ = std::make_unique<replica::ReplicaFetchers>(
      replica::ReplicaFetcher::Ports{.clock = clock_,
                                     .timers = timers_,
                                     .transport = transport_,
                                     .node_id = config_.node_id(),
                                     .broker_epoch = broker_epoch,
                                     .quota = &quotas_->as_follower,
                                     .sync_queue = &ports_.storage.directories().sync_queue()},
      replica::ReplicaFetchOptions{
          .fetchers = fetcher_count(),
          .min_bytes = config_.get_int("replica.fetch.min.bytes"),
          .max_wait_ms = config_.get_int("replica.fetch.wait.max.ms"),
          .partition_max_bytes = config_.get_int("replica.fetch.max.bytes"),
          .response_max_bytes = config_.get_int("replica.fetch.response.max.bytes"),
          .backoff_max_ms = config_.get_int("replica.fetch.backoff.ms")});
  replicas_->use(*assignments_);
  replicas_->replicate(*fetchers_, *in_sync_changes_, config_.get_long("replica.lag.time.max.ms"));
}

void NodeBroker::watch_directories() {
  storage::LogDirectories& directories = ports_.storage.directories();
  for (const auto& directory : directories.all()) {
    if (!directory->online()) on_directory_failed(*directory);
  }
  directories.on_directory_failed(
      [this](storage::LogDirectory& directory) { on_directory_failed(directory); });
}

void NodeBroker::on_directory_failed(storage::LogDirectory& directory) {
  if (auto fatal = ports_.storage.fatal_error_for(directory)) {
    // The process may end before the directory's own job does this.
    storage::unmark(ports_.storage.services().files, directory.path());
    return ports_.on_failure(*std::move(fatal));
  }
  replicas_->on_directory_failed(directory);
  // One that could not be read at the start is not registered.
  if (directory.id() != wire::kZeroUuid) lifecycle_.report_offline(directory.id());
}

void NodeBroker::start_scrubs() {
  scrubbed_replicas_ = replica::scrubbed_replicas(*replicas_);
  const replica::ScrubOptions options = cluster::options::scrub_options(
      cluster::config::layers_of(config_, services_.image->configs()));
  for (const auto& directory : ports_.storage.directories().all()) {
    scrubs_.push_back(std::make_unique<replica::Scrub>(
        replica::Scrub::Ports{.clock = ports_.machine.clock(),
                              .timers = timers_,
                              .replicas = *scrubbed_replicas_,
                              .directory = *directory,
                              .thread = ports_.threads.scrub_of(directory->path())},
        options));
  }
}

void NodeBroker::make_transaction_verifier() {
  const replica::TransactionVerifier::Options options{
      .retry_backoff_ms = config_.get_int("add.partitions.to.txn.retry.backoff.ms"),
      .retry_for_ms = std::min(config_.get_int("add.partitions.to.txn.retry.backoff.max.ms"),
                               config_.get_int("request.timeout.ms"))};
  transaction_verifier_ = std::make_unique<replica::TransactionVerifier>(
      options, replica::TransactionVerifier::Ports{
                   .clock = clock_,
                   .timers = timers_,
                   .transport = transport_,
                   .coordinator_of = [this](const std::string& transactional_id) {
                     ensure_transaction_topic();
                     return transaction_coordinator(*services_.image, transactional_id);
                   }});
  services_.records.transaction_verifier = transaction_verifier_.get();
}

// FindCoordinator creates it.  But Java's producer does not ask again after a reset.
void NodeBroker::ensure_transaction_topic() {
  const std::string name(cluster::transactions::kTransactionTopic);
  if (services_.image->topic(name) != nullptr ||
      !cluster::options::transaction_options(config_).adopts_producers)
    return;
  services_.topic_creator->create_internal(name, [](const api::TopicCreator::Failures&) {});
}

void NodeBroker::make_coordinators() {
  const auto create_share_state_topic = [this](wire::Callback<void()> done) {
    services_.topic_creator->create_internal(
        std::string(cluster::share_state::kStateTopic),
        [done = std::move(done)](const api::TopicCreator::Failures&) mutable { done(); });
  };
  coordinators_ = std::make_unique<Coordinators>(
      Coordinators::Ports{.clock = clock_,
                          .timers = timers_,
                          .random = ports_.machine.random(),
                          .replicas = *replicas_,
                          .store = ports_.storage.store(),
                          .producer_ids = *producer_ids_,
                          .transport = transport_,
                          .background = *ports_.threads.groups,
                          .create_share_state_topic = create_share_state_topic},
      config_);
  services_.coordinators.store = &ports_.storage.store();
  services_.coordinators.groups = &coordinators_->groups();
  services_.coordinators.transactions = &coordinators_->transactions();
  services_.coordinators.may_be_replaced = [this] { return !why_not_active().empty(); };
  services_.coordinators.share = &coordinators_->share();
  services_.coordinators.share_persister = &coordinators_->persister();
  services_.coordinators.transport = &transport_;
}

void NodeBroker::make_share_sessions() {
  const cluster::groups::GroupCoordinator& groups = coordinators_->groups();
  const auto create_topic = [this](const std::string& name,
                                   wire::Callback<void(wire::Error)> done) {
    api::TopicCreator::Topic topic;
    topic.name = name;
    // The controller's defaults.
    topic.num_partitions = topic.replication_factor = -1;
    topic.configs = {{std::string(cluster::share::kAcceptsDeadLetters), "true"},
                     {"message.timestamp.type", "CreateTime"}};
    services_.topic_creator->create_as_broker(std::move(topic), [done = std::move(done)](
                                                                    const api::TopicCreator::
                                                                        Failures&
                                                                            failures) mutable {
      done(failures.empty() ? wire::Error{wire::ErrorCode::kNone, {}} : failures.begin()->second);
    });
  };
  dead_letters_ = std::make_unique<cluster::share::DeadLetterWriter>(
      cluster::share::DeadLetterWriter::Ports{.clock = clock_,
                                              .timers = timers_,
                                              .transport = transport_,
                                              .disk = *ports_.threads.reads,
                                              .replicas = *replicas_,
                                              .metadata = groups.metadata(),
                                              .config = config_,
                                              .create_topic = create_topic});
  share_sessions_ = std::make_unique<cluster::share::ShareSessions>(
      cluster::share::SharePorts{services_.test_clock ? services_.test_clock->timeouts() : clock_,
                                 timers_, coordinators_->persister(), *dead_letters_},
      static_cast<size_t>(groups.options().share_max_share_sessions), groups.metadata());
  services_.records.share_sessions = share_sessions_.get();
}

// --- Stop ----------------------------------------------------------------------------------------

void NodeBroker::expect_successors() {
  if (has_replicas()) replicas_->expect_successors();
}

bool NodeBroker::is_handing_over() const {
  return has_replicas() && replicas_->is_handing_over();
}

void NodeBroker::stop_replicas() {
  cut_off_watch_.reset();
  scrubs_.clear();
  if (has_replicas()) replicas_->shut_down();
}

void NodeBroker::stop_coordinators() {
  if (has_replicas()) coordinators_->resign();
}

bool NodeBroker::has_unproven_logs() const {
  const storage::LogDirectories& directories = ports_.storage.directories();
  return has_replicas() ? replicas_->has_unproven_logs()
                        : directories.has_crashed() || directories.is_damaged();
}

void NodeBroker::release_logs() {
  if (has_replicas()) replicas_->release_logs();
}

void NodeBroker::add_facts(metrics::ReplicationFacts& facts) const {
  if (!has_replicas()) return;
  const auto& in_sync = in_sync_changes_->counts();
  facts.replicas = {.in_sync_shrinks = in_sync.shrinks,
                    .in_sync_expands = in_sync.expands,
                    .in_sync_failures = in_sync.failures,
                    .lag_max = fetchers_->lag_max()};
  for (const auto& scrub : scrubs_) facts.scrubs.push_back(scrub->progress());
}

}  // namespace server
