#include "cmd/server/node.h"

#include <algorithm>
#include <utility>

#include "cluster/config/config_layers.h"
#include "cluster/config/lifecycle_options.h"
#include "cluster/config/listeners.h"
#include "cluster/config/replication_throttles.h"
#include "cluster/config/unsupported_values.h"
#include "cluster/coordinator/partition_hash.h"
#include "cmd/security/authorizer_options.h"
#include "cmd/server/advertised_addresses.h"
#include "cmd/server/config_timer.h"
#include "cmd/server/connection_limits.h"
#include "cmd/server/deferred_store.h"
#include "cmd/server/state_directory.h"
#include "storage/fs/memory_file_system.h"
#include "storage/fs/posix_file_system.h"
#include "storage/kv/memory_store.h"
#include "wire/base/log.h"

namespace server {
namespace {

using cluster::config::BrokerConfig;
using cluster::config::Durability;

// The SyncQueue may keep most of them busy; the metadata log must not wait behind it.
constexpr int kDiskThreads = static_cast<int>(storage::SyncQueue::kJobsMax) + 2;
// However many log.cleaner.threads there are.
constexpr int kCleanerThreadsMax = 8;
constexpr int kReadThreads = 4;
constexpr int kValidationThreads = 2;
constexpr int kLoginThreads = 2;
// Whatever num.recovery.threads.per.data.dir says.
constexpr int64_t kRecoveryThreadsMax = 256;
// How long a stop waits for clients to take their responses.
constexpr wire::DurationMs kDrainTimeoutMs = 1'000;

std::unique_ptr<storage::FileSystem> make_files(Durability durability, const wire::Clock& clock) {
  if (durability == Durability::kMemory) return std::make_unique<storage::MemoryFileSystem>(clock);
  return std::make_unique<storage::PosixFileSystem>();
}

// The leader of the `__transaction_state` partition that a transactional id belongs to.
wire::NodeId transaction_coordinator(const cluster::metadata::MetadataImage& image,
                                     const std::string& transactional_id) {
  const auto topic = image.topic(cluster::transactions::kTransactionTopic);
  if (topic == nullptr || topic->partitions.empty()) return wire::kNoNode;
  const auto count = static_cast<int32_t>(topic->partitions.size());
  const auto* partition =
      topic->partition(cluster::coordinator::partition_for_key(transactional_id, count));
  const auto* leader = partition == nullptr ? nullptr : image.broker(partition->leader);
  return leader != nullptr && !leader->fenced ? partition->leader : wire::kNoNode;
}

int32_t replica_fetchers(const BrokerConfig& config,
                         const cluster::metadata::MetadataImage& image) {
  return static_cast<int32_t>(cluster::config::to_long(cluster::config::broker_value(
      "num.replica.fetchers", cluster::config::layers_of(config, image.configs()))));
}

void warn_of_unreachable_address(const api::AddressWatch::UnreachedAddress& address) {
  wire::log::warn(
      "the client \"{}\" ({}) at {} came to {} (listener {}), was told {}, and is not heard of "
      "since: it seems not to reach that. Published under another port: set "
      "advertised.listeners={}://auto:PORT; on another machine than the one that publishes it: "
      "odradek.advertised.host; else advertise auto, or an address that it knows",
      wire::log::printable(address.client.id),
      address.software.empty() ? "unknown software" : wire::log::printable(address.software),
      address.client.host, address.dialled, address.listener, address.advertised, address.listener);
}

cluster::quota::Windows windows(int count, wire::DurationMs seconds) {
  return {.count = count, .length_ms = seconds * 1000};
}

cluster::quota::ClientQuotas::Options quota_options(const BrokerConfig& config) {
  return {.clients = windows(config.get_int("quota.window.num"),
                             config.get_int("quota.window.size.seconds")),
          .controller = windows(config.get_int("controller.quota.window.num"),
                                config.get_int("controller.quota.window.size.seconds")),
          .remembered_max = static_cast<size_t>(config.get_int("odradek.quota.max.clients"))};
}

}  // namespace

Node::Node(Shard& shard, BrokerConfig config)
    : shard_(shard),
      config_(std::move(config)),
      durability_(config_.durability()),
      disk_(shard, "disk", kDiskThreads),
      read_disk_(shard, "disk reads", kReadThreads),
      validation_pool_(shard, "validation", kValidationThreads),
      login_pool_(shard, "logins", kLoginThreads),
      cleaner_disk_(shard, "cleaner", kCleanerThreadsMax, DiskPool::Priority::kLow),
      removal_disk_(shard, "file removal", 1, DiskPool::Priority::kLow),
      files_(make_files(durability_, shard.clock())),
      storage_{*files_, shard.clock(), random_, disk_},
      validator_(config_),
      local_transport_(shard, config_.node_id()),
      peer_addresses_(config_.inter_broker_listener()),
      security_(shard, config_, [this] { on_security_changed(); }),
      transport_(shard, local_transport_, peer_addresses_, random_,
                 {.self = config_.node_id(),
                  .timeouts = peer_timeouts(config_),
                  .channel = peer_channel_options(config_),
                  .security = [this](cluster::PeerRole role) { return security_.towards(role); }}),
      incarnation_id_(wire::Uuid::random(random_)),
      address_watch_(shard.clock(), shard, warn_of_unreachable_address),
      client_quotas_(quota_options(config_), shard.clock()),
      replication_quotas_(
          shard.clock(),
          windows(config_.get_int("replication.quota.window.num"),
                  config_.get_int("replication.quota.window.size.seconds")),
          windows(config_.get_int("alter.log.dirs.replication.quota.window.num"),
                  config_.get_int("alter.log.dirs.replication.quota.window.size.seconds"))),
      image_holder_(*this),
      image_watch_(shard, shard.clock(), config_.get_int("broker.session.timeout.ms")),
      conversion_memory_(static_cast<size_t>(config_.get_long("odradek.downconversion.max.bytes"))),
      listeners_(shard, config_, security_) {
  storage_.idle_disk = &removal_disk_;
  services_.node_id = config_.node_id();
  services_.clock = &shard_.clock();
  services_.timers = &shard_;
  services_.disk = &read_disk_;
  services_.logins = &login_pool_;
  services_.config = &config_;
  services_.image_watch = &image_watch_;
  services_.topic_creator = &topic_creator_;
  services_.config_check = &security_;
  services_.clients.logins_of = [this](const std::string& name) {
    const SecuredListener* const listener = security_.snapshot().find(name);
    return listener == nullptr || listener->security == nullptr ? nullptr
                                                                : listener->security->sasl;
  };
  services_.clients.request_metrics = &request_metrics_;
  services_.clients.address_watch = &address_watch_;
  services_.clients.quotas = &client_quotas_;
  if (auto options = security::authorizer_options(config_)) {
    access_control_ = std::make_unique<api::AccessControl>(*std::move(options), shard_.clock());
    services_.clients.access_control = access_control_.get();
  }
  services_.records.conversion_memory = &conversion_memory_;
  services_.records.fetch_max_bytes = config_.get_int("fetch.max.bytes");
  services_.records.selects_by_rack = config_.find("replica.selector.class").has_value();
}

Node::~Node() {
  local_transport_.serve(nullptr, nullptr);
  local_transport_.serve_brokers(nullptr);
  transport_.close();
  for (const auto* connections : {&connections_, &controller_connections_}) {
    if (*connections != nullptr) (*connections)->close_all();
  }
  // What the disk still owes is dropped with the rest: it may hold answers for clients.
  security_.stop();
  cleaner_disk_.stop();
  removal_disk_.stop();
  read_disk_.stop();
  validation_pool_.stop();
  login_pool_.stop();
  disk_.stop();
  shard_.drop_pending();
}

wire::Status Node::start(wire::Callback<void()> ready, wire::Callback<void(wire::Error)> failed) {
  ready_ = std::move(ready);
  failed_ = std::move(failed);
  if (auto opened = security_.open(); !opened.ok()) return opened;
  if (auto opened = listeners_.open(); !opened.ok()) return opened;
  if (auto opened = open_http(); !opened.ok()) return opened;
  if (auto opened = open_directories(); !opened.ok()) return opened;
  if (config_.is_broker()) open_store();
  if (auto opened = open_quorum(); !opened.ok()) return opened;
  if (config_.is_broker()) make_lifecycle();
  if (auto started = start_quorum(); !started.ok()) return started;
  if (config_.is_broker()) {
    lifecycle_->start();
  } else {
    if (durability_ != Durability::kMemory) watch_directories();
    shard_.post([this] { tell_ready(); });
  }
  return {};
}

void Node::open_store() {
  if (durability_ == Durability::kMemory) {
    store_ = std::make_unique<storage::MemoryStore>();
    return;
  }
  store_ = std::make_unique<DeferredStore>(disk_, state_directory(*files_, config_));
}

void Node::make_lifecycle() {
  cluster::BrokerLifecycleOptions options = cluster::config::lifecycle_options(config_);
  options.cluster_id = services_.cluster_id;
  options.incarnation_id = incarnation_id_;
  options.listeners = listeners_.addresses().registered();
  for (const auto& directory : directories_->all()) {
    if (directory->online()) options.log_dirs.push_back(directory->id());
  }
  options.previous_broker_epoch = directories_->previous_broker_epoch();
  lifecycle_ = std::make_unique<cluster::BrokerLifecycle>(std::move(options), *raft_, *loader_,
                                                          transport_, shard_);
  lifecycle_->on_failure([this](wire::Error error) { fail(std::move(error)); });
  producer_ids_ = std::make_unique<api::ProducerIds>(
      transport_, config_.node_id(), [this] { return controller_->active_controller(); },
      [this] { return lifecycle_->epoch(); });
}

void Node::ImageHolder::on_image(const cluster::metadata::ImageChanges& changes,
                                 const cluster::metadata::ImagePtr&,
                                 const cluster::metadata::ImagePtr& image) {
  node_.services_.image = image;
  if (changes.security) node_.client_quotas_.update(image->client_quotas());
  const auto& cluster = image->cluster();
  for (const std::string& line :
       shared_addresses(cluster, changes.brokers, node_.config_.node_id())) {
    wire::log::warn("{}", line);
  }
  const bool of_brokers =
      std::any_of(changes.configs.begin(), changes.configs.end(), [](const auto& resource) {
        return resource.type == cluster::metadata::ConfigResourceType::kBroker;
      });
  node_.follow_security(changes.security, of_brokers);
  if (of_brokers) node_.apply_dynamic_configs();
  if (node_.lifecycle_ == nullptr) return;
  if (of_brokers || !node_.caught_up_) {
    node_.cordon_directories();
    node_.replication_quotas_.set_limits(cluster::config::replication_limits(
        cluster::config::layers_of(node_.config_, image->configs())));
  }
  if (of_brokers && node_.fetchers_ != nullptr)
    node_.fetchers_->resize(replica_fetchers(node_.config_, *image));
  if (!node_.caught_up_) node_.continue_start();
}

void Node::apply_dynamic_configs() {
  if (controller_connections_ != nullptr)
    controller_connections_->set_limits(limits_of(api::ListenerKind::kController));
  if (connections_ != nullptr) connections_->set_limits(limits_of(api::ListenerKind::kBroker));
  const auto layers = cluster::config::layers_of(config_, services_.image->configs());
  std::string ignored;
  for (const auto* configs : {&layers.broker, &layers.all_brokers}) {
    using cluster::config::Update;
    const Update level = configs == &layers.broker ? Update::kPerBroker : Update::kClusterWide;
    for (const auto& [name, value] : *configs) {
      if (cluster::config::is_ignored_when_dynamic(name, value, level))
        ignored += (ignored.empty() ? "" : ", ") + wire::log::printable(name);
    }
  }
  if (!ignored.empty() && ignored != ignored_dynamic_configs_)
    wire::log::warn("Set dynamically without an effect in this version: {}", ignored);
  ignored_dynamic_configs_ = std::move(ignored);
}

// Both the static and the dynamic value count from here on: the controller is told when the metadata
// has been read.
void Node::cordon_directories() {
  const std::vector<std::string> paths = cluster::config::cordoned_log_dirs(
      cluster::config::layers_of(config_, services_.image->configs()));
  std::vector<wire::Uuid> ids;
  for (const auto& directory : directories_->all()) {
    const bool cordoned = std::find(paths.begin(), paths.end(), directory->path()) != paths.end();
    directory->set_cordoned(cordoned);
    if (cordoned && directory->online()) ids.push_back(directory->id());
  }
  lifecycle_->set_cordoned(std::move(ids));
}

// Goes on when the metadata is read up to this broker's own registration.
void Node::continue_start() {
  if (caught_up_ || stopping_) return;
  const auto* self = services_.image->broker(config_.node_id());
  if (self == nullptr || self->incarnation_id != incarnation_id_) return;
  caught_up_ = true;
  // On a turn of its own: this may be called while an image is published.
  shard_.post([this] {
    if (stopping_) return;
    if (auto loaded = load_logs(); !loaded.ok()) return fail(loaded.error());
    // That may have taken seconds, and the controller counts them from each heartbeat.
    shard_.update_clock();
    start_coordinators();
    security_.before_serving([this] { ask_to_be_unfenced(); });
  });
}

void Node::ask_to_be_unfenced() {
  if (stopping_ || stays_fenced()) return;
  // On a turn of its own: the callback may come while an image is published.
  lifecycle_->ready(
      [this] { shard_.post([this] { startup_topics_.start([this] { serve_clients(); }); }); });
}

wire::Status Node::load_logs() {
  using cluster::metadata::MetadataImage;
  const auto options_of = [this](const std::string& topic, const MetadataImage& image) {
    return cluster::config::partition_options(image.configs().topic(topic),
                                              cluster::config::layers_of(config_, image.configs()));
  };
  wire::Callback<std::shared_ptr<const storage::LogOptions>(const std::string&)> log_options_of =
      [this, options_of](const std::string& topic) {
        return std::make_shared<const storage::LogOptions>(options_of(topic, *services_.image).log);
      };
  // The shard is one of them; the others end with this function.
  const int helping = recovery_threads() - 1;
  DiskPool recovery(shard_, "recovery", helping);
  const storage::Helpers helpers{.disk = &recovery, .count = static_cast<size_t>(helping)};
  if (auto loaded = directories_->load(std::move(log_options_of), helpers); !loaded.ok()) {
    return loaded;
  }
  storage::SyncQueue* const sync_queue =
      durability_ == Durability::kFsync ? &directories_->sync_queue() : nullptr;
  replicas_ = std::make_unique<cluster::replica::ReplicaSet>(
      config_.node_id(), shard_.clock(), shard_, *directories_, sync_queue, options_of);
  replicas_->gather_appends();
  replicas_->validate_on(validation_pool_);
  services_.records.replicas = replicas_.get();
  assignments_ = std::make_unique<cluster::replica::DirectoryAssignments>(
      cluster::replica::DirectoryAssignments::Ports{
          .timers = shard_,
          .transport = transport_,
          .node_id = config_.node_id(),
          .controller = [this] { return controller_->active_controller(); },
          .broker_epoch = [this] { return lifecycle_->epoch(); }});
  replicas_->use(*assignments_);
  start_replication();
  for (const auto& directory : directories_->all()) {
    if (!directory->online()) on_directory_failed(*directory);
  }
  directories_->on_directory_failed(
      [this](storage::LogDirectory& directory) { on_directory_failed(directory); });
  start_verifier();
  return {};
}

void Node::start_replication() {
  const auto controller = [this] { return controller_->active_controller(); };
  const auto broker_epoch = [this] { return lifecycle_->epoch(); };
  replicas_->throttle(replication_quotas_);
  if (services_.records.selects_by_rack) replicas_->tell_high_watermark();
  in_sync_changes_ = std::make_unique<cluster::replica::InSyncChanges>(
      cluster::replica::InSyncChanges::Ports{.timers = shard_,
                                             .transport = transport_,
                                             .node_id = config_.node_id(),
                                             .controller = controller,
                                             .broker_epoch = broker_epoch});
  fetchers_ = std::make_unique<cluster::replica::ReplicaFetchers>(
      cluster::replica::ReplicaFetcher::Ports{.timers = shard_,
                                              .transport = transport_,
                                              .node_id = config_.node_id(),
                                              .broker_epoch = broker_epoch,
                                              .quota = &replication_quotas_.as_follower},
      cluster::replica::ReplicaFetchOptions{
          .fetchers = replica_fetchers(config_, *services_.image),
          .min_bytes = config_.get_int("replica.fetch.min.bytes"),
          .max_wait_ms = config_.get_int("replica.fetch.wait.max.ms"),
          .partition_max_bytes = config_.get_int("replica.fetch.max.bytes"),
          .response_max_bytes = config_.get_int("replica.fetch.response.max.bytes"),
          .backoff_max_ms = config_.get_int("replica.fetch.backoff.ms")});
  replicas_->replicate(*fetchers_, *in_sync_changes_, config_.get_long("replica.lag.time.max.ms"));
}

int Node::recovery_threads() const {
  const int64_t of_each_directory = cluster::config::to_long(cluster::config::broker_value(
      "num.recovery.threads.per.data.dir",
      cluster::config::layers_of(config_, services_.image->configs())));
  const auto directories = static_cast<int64_t>(directories_->all().size());
  return static_cast<int>(std::min(of_each_directory * directories, kRecoveryThreadsMax));
}

void Node::start_verifier() {
  cluster::replica::TransactionVerifier::Options options{
      .retry_backoff_ms = config_.get_int("add.partitions.to.txn.retry.backoff.ms"),
      .retry_for_ms = std::min(config_.get_int("add.partitions.to.txn.retry.backoff.max.ms"),
                               config_.get_int("request.timeout.ms"))};
  transaction_verifier_ = std::make_unique<cluster::replica::TransactionVerifier>(
      options, cluster::replica::TransactionVerifier::Ports{
                   .clock = shard_.clock(),
                   .timers = shard_,
                   .transport = transport_,
                   .coordinator_of = [this](const std::string& transactional_id) {
                     return transaction_coordinator(*services_.image, transactional_id);
                   }});
  services_.records.transaction_verifier = transaction_verifier_.get();
}

void Node::start_coordinators() {
  coordinators_ =
      std::make_unique<Coordinators>(Coordinators::Ports{shard_, random_, *replicas_, *store_,
                                                         *producer_ids_, transport_, read_disk_},
                                     config_);
  services_.coordinators.groups = &coordinators_->groups();
  services_.coordinators.transactions = &coordinators_->transactions();
  local_transport_.serve_brokers(&services_);
  fetch_sessions_ = std::make_unique<cluster::replica::FetchSessionCache>(
      static_cast<size_t>(config_.get_int("max.incremental.fetch.session.cache.slots")),
      shard_.clock(), random_);
  services_.records.fetch_sessions = fetch_sessions_.get();
  // Partitions first, then who lives in them, last who waits to use them.
  loader_->add_listener(coordinators_->cluster_view());
  loader_->add_listener(*replicas_);
  coordinators_->listen(*loader_);
  loader_->add_listener(startup_topics_);
  loader_->add_listener(image_watch_);
}

void Node::serve_clients() {
  if (stopping_) return;
  connections_ = std::make_unique<ClientConnections>(
      shard_, services_, limits_of(api::ListenerKind::kBroker), &listeners_.addresses(),
      static_cast<size_t>(config_.get_int("odradek.shards")));
  auto serving = listeners_.serve(api::ListenerKind::kBroker, *connections_);
  if (!serving.ok()) return fail(serving.error());
  checkpoint_every_second();
  if (durability_ != Durability::kMemory) watch_directories();
  // Who sets a short interval wants no longer wait for the first time.
  const wire::DurationMs interval = config_.get_long("log.retention.check.interval.ms");
  apply_retention_after(std::min(config_.get_long("log.initial.task.delay.ms"), interval));
  start_cleaner();
  tell_ready();
}

void Node::tell_ready() {
  if (ready_ && !stopping_) std::exchange(ready_, nullptr)();
}

void Node::checkpoint_every_second() {
  checkpoint_timer_ = shard_.schedule(storage::kSweepIntervalMs, [this] {
    directories_->checkpoint();
    checkpoint_every_second();
  });
}

void Node::apply_retention_after(wire::DurationMs delay_ms) {
  retention_timer_ = shard_.schedule(delay_ms, [this] {
    directories_->apply_retention();
    apply_retention_after(config_.get_long("log.retention.check.interval.ms"));
  });
}

void Node::start_cleaner() {
  if (!config_.get_bool("log.cleaner.enable")) return;
  directories_->start_cleaner({
      .disk = cleaner_disk_,
      .schedule =
          [this](wire::DurationMs delay_ms, wire::Callback<void()> action) {
            schedule_or_on_config_change(services_, delay_ms, std::move(action));
          },
      .options =
          [this] {
            return cluster::config::cleaner_options(
                cluster::config::layers_of(config_, services_.image->configs()));
          },
  });
}

void Node::fail(wire::Error error) {
  if (failed_) std::exchange(failed_, nullptr)(std::move(error));
}

void Node::stop(wire::Callback<void()> stopped) {
  if (stopping_) return;
  stopping_ = true;
  stopped_ = std::move(stopped);
  listeners_.close(api::ListenerKind::kBroker);
  shard_.cancel(retention_timer_);
  startup_topics_.stop();
  if (lifecycle_ == nullptr) return finish_stop();
  lifecycle_->begin_shutdown([this] {
    // On a turn of its own: this may be called while an image is published.
    shard_.post([this] {
      // The partitions have new leaders, or none are to be had: whoever waits for this one is told.
      if (replicas_ != nullptr) replicas_->shut_down();
      if (connections_ == nullptr) return finish_stop();
      drain_timer_ = shard_.schedule(kDrainTimeoutMs, [this] { finish_stop(); });
    });
    if (connections_ != nullptr) connections_->drain([this] { finish_stop(); });
  });
}

void Node::finish_stop() {
  if (!stopped_ || finishing_) return;
  finishing_ = true;
  close_http();
  shard_.cancel(drain_timer_);
  shard_.cancel(checkpoint_timer_);
  shard_.cancel(watch_timer_);
  if (connections_ != nullptr) connections_->close_all();
  if (coordinators_ != nullptr) coordinators_->resign();
  if (replicas_ != nullptr) {
    cleaner_disk_.stop();
    directories_->stop_cleaner();
    replicas_->release_logs();
    // Syncs under way would write the same files as the closing of their logs.
    disk_.finish_jobs();
    const auto closed = directories_->shut_down(lifecycle_->epoch());
    if (!closed.ok())
      wire::log::error("the logs could not be closed cleanly: {}", closed.error().detail);
  }
  if (raft_ == nullptr) return shard_.post(std::exchange(stopped_, nullptr));
  raft_->shut_down([this] {
    shard_.post([this] {
      listeners_.close(api::ListenerKind::kController);
      if (controller_connections_ != nullptr) controller_connections_->close_all();
      std::exchange(stopped_, nullptr)();
    });
  });
}

}  // namespace server
