#include "cmd/broker/server/node/node_storage.h"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "cluster/config/config_layers.h"
#include "cluster/membership/stored_features.h"
#include "cluster/options/replica_options.h"
#include "cmd/broker/server/node/config_timer.h"
#include "cmd/broker/server/node/memory_disk.h"
#include "cmd/broker/server/node/state_directory.h"
#include "cmd/broker/server/runtime/descriptors.h"
#include "storage/manager/log_directories.h"

namespace server {
namespace {

// Without fsync, records are acknowledged for so long after their directory has vanished.
constexpr wire::DurationMs kWatchIntervalMs = 250;
constexpr size_t kLogsPerSlice = 500;
// The upper limit of num.recovery.threads.per.data.dir, for all directories together.
constexpr int kRecoveryThreadsMax = 256;

}  // namespace

NodeStorage::NodeStorage(Ports ports)
    : ports_(ports),
      config_(ports.config),
      timers_(ports.machine.timers()),
      storage_{.files = ports.machine.files(),
               .clock = ports.clock,
               .random = ports.machine.random(),
               .disk = *ports.threads.disk} {
  using cluster::config::Durability;
  storage_.threads_of = [this](const std::string& directory) {
    return ports_.threads.of(directory);
  };
  storage_.tail_cache.limit_bytes = config_.memory().tail_cache;
  storage_.producers.limit_bytes = config_.memory().producer_ids;
  storage_.has_lasting_files = config_.durability() != Durability::kMemory;
  storage_.checks_on_threads = config_.durability() != Durability::kMemory;
  if (config_.durability() == Durability::kMemory) return;
  storage_.queues_calls = true;
  storage_.queued_bytes_max = static_cast<size_t>(config_.memory().queued_bytes_max());
  storage_.read_bytes_max = static_cast<size_t>(config_.memory().disk_reads);
  // With one disk and no sync to wait for, a write on the shard is quicker, and nothing else is to be served.
  storage_.writes_on_shard =
      config_.durability() == Durability::kRelaxed && config_.log_dirs().size() == 1;
  if (config_.durability() == Durability::kFsync) storage_.freeing = storage::Freeing::kInSteps;
  storage_.lag_time_max_ms = config_.get_long("replica.lag.time.max.ms");
}

NodeStorage::~NodeStorage() {
  ports_.services.records.log_directories = nullptr;
}

cluster::config::Layers NodeStorage::layers() const {
  return cluster::config::layers_of(config_, ports_.services.image->configs());
}

// --- Start and stop ------------------------------------------------------------------------------

wire::Status NodeStorage::open() {
  if (auto checked = cluster::check_stored_features(storage_.files, config_); !checked.ok())
    return metadata_open_failure(config_, checked.error());
  auto identity = read_or_format(storage_.files, config_, storage_.random);
  if (!identity.ok()) return identity.error();
  identity_ = *std::move(identity);
  if (!config_.is_broker()) return lock_metadata_directory();
  if (auto opened = open_log_directories(); !opened.ok()) return opened;
  store_ = ports_.machine.open_store(
      storage_.disk, state_directory(config_),
      storage_.queues_calls ? storage::StoreWrites::kBuffered : storage::StoreWrites::kDirect);
  return {};
}

wire::Status NodeStorage::open_log_directories() {
  storage::LogDirectories::Options options;
  options.paths = config_.log_dirs();
  options.cluster_id = identity_.cluster_id;
  options.node_id = config_.node_id();
  options.metadata_directory = config_.metadata_log_dir();
  options.unsynced_logs_max = unsynced_logs_max();
  options.doubts_page_cache = config_.durability() == cluster::config::Durability::kFsync;
  auto opened = storage::LogDirectories::open(storage_, std::move(options));
  if (!opened.ok()) return opened.error();
  directories_ = std::move(*opened);
  ports_.services.records.log_directories = directories_.get();
  const storage::LogDirectory* shared = directories_->find_path(config_.metadata_log_dir());
  if (shared == nullptr) return lock_metadata_directory();
  metadata_lock_ = shared->lock();
  if (!shared->online()) return metadata_log_failure(config_, shared->failure());
  return {};
}

wire::Status NodeStorage::lock_metadata_directory() {
  auto locked = storage::DirectoryLock::take(storage_.files, config_.metadata_log_dir());
  if (!locked.ok()) return metadata_open_failure(config_, locked.error());
  metadata_lock_ = std::move(*locked);
  return {};
}

int NodeStorage::recovery_threads() const {
  const int64_t of_each_directory = cluster::config::to_long(
      cluster::config::broker_value("num.recovery.threads.per.data.dir", layers()));
  const auto count = static_cast<int64_t>(directories_->all().size());
  return static_cast<int>(std::min<int64_t>(of_each_directory * count, kRecoveryThreadsMax));
}

void NodeStorage::load_logs(wire::Callback<void(wire::Status)> done) {
  const int helping = recovery_threads() - 1;
  // A thread starts only when it is needed, and syncs take more of them than reads.
  recovery_ =
      ports_.machine.make_pool("recovery", kRecoveryThreadsMax, ThreadPool::Priority::kNormal);
  loading_ = ports_.machine.make_pool("loading", 1, ThreadPool::Priority::kNormal);
  ports_.services.records.log_directories = nullptr;
  auto options_of = [image = ports_.services.image, &config = config_](const std::string& topic) {
    const auto& configs = image->configs();
    const auto layers = cluster::config::layers_of(config, configs);
    return std::make_shared<const storage::LogOptions>(
        cluster::options::partition_options(configs.topic(topic), layers).log);
  };
  const storage::Helpers helpers{.disk = recovery_.get(), .count = static_cast<size_t>(helping)};
  const auto loaded = std::make_shared<wire::Status>();
  loading_->run([this, loaded, options_of = std::move(options_of),
                 helpers] { *loaded = directories_->load(options_of, helpers); },
                [this, loaded, done = std::move(done)]() mutable {
                  // On a turn of its own: this is called by one of the pools.
                  timers_.schedule(0, [this, loaded, done = std::move(done)]() mutable {
                    end_loading();
                    ports_.services.records.log_directories = directories_.get();
                    has_logs_ = loaded->ok();
                    if (has_logs_) directories_->rewrite_damaged_checkpoints();
                    done(std::move(*loaded));
                  });
                });
}

void NodeStorage::end_loading() {
  if (loading_ == nullptr) return;
  loading_->stop();
  recovery_->stop();
  loading_.reset();
  recovery_.reset();
}

wire::Status NodeStorage::close_logs(int64_t broker_epoch) {
  ports_.services.records.log_directories = nullptr;
  return directories_->shut_down(broker_epoch);
}

// --- Periodic work -------------------------------------------------------------------------------

void NodeStorage::start_tasks(wire::Callback<void(bool)> watch_metadata_log) {
  watch_metadata_log_ = std::move(watch_metadata_log);
  if (config_.durability() != cluster::config::Durability::kMemory) schedule_watch();
  if (directories_ == nullptr) return;
  if (config_.durability() == cluster::config::Durability::kMemory) {
    memory_disk_ = std::make_unique<MemoryDisk>(*directories_, timers_, ports_.machine.clock());
    storage_.admit_records = [this](int64_t bytes) { return memory_disk_->admit(bytes); };
  }
  schedule_checkpoint();
  // A short interval also shortens the first delay.
  schedule_retention(std::min(config_.get_long("log.initial.task.delay.ms"),
                              config_.get_long("log.retention.check.interval.ms")));
  if (config_.get_bool("log.cleaner.enable")) start_cleaner();
}

void NodeStorage::schedule_watch() {
  watch_timer_.set(timers_, kWatchIntervalMs, [this] {
    if (directories_ != nullptr) directories_->watch();
    watch_metadata_log_(directories_ == nullptr ||
                        directories_->find_path(config_.metadata_log_dir()) == nullptr);
    schedule_watch();
  });
}

void NodeStorage::schedule_checkpoint() {
  checkpoint_timer_.set(timers_, storage::kSweepIntervalMs, [this] {
    timers_.note_work("checkpoints");
    directories_->begin_checkpoint();
    continue_checkpoint();
  });
}

void NodeStorage::continue_checkpoint() {
  if (!directories_->continue_checkpoint(timers_.slice_size(kLogsPerSlice)))
    return schedule_checkpoint();
  checkpoint_timer_.defer(timers_, "checkpoints", [this] { continue_checkpoint(); });
}

void NodeStorage::schedule_retention(wire::DurationMs delay_ms) {
  retention_timer_.set(timers_, delay_ms, [this] {
    timers_.note_work("retention");
    directories_->apply_retention();
    schedule_retention(config_.get_long("log.retention.check.interval.ms"));
  });
}

void NodeStorage::stop_retention() {
  retention_timer_.cancel();
}

void NodeStorage::start_cleaner() {
  directories_->start_cleaner({
      .disk = *ports_.threads.cleaner,
      .schedule =
          [this](wire::DurationMs delay_ms, wire::Callback<void()> action) {
            schedule_or_on_config_change(ports_.services, delay_ms, std::move(action));
          },
      .options = [this] { return cluster::options::cleaner_options(layers()); },
  });
}

void NodeStorage::stop_cleaner() {
  directories_->stop_cleaner();
}

// --- Cordoned and failed directories -------------------------------------------------------------

std::vector<wire::Uuid> NodeStorage::cordon_directories() {
  const std::vector<std::string> paths = cluster::config::cordoned_log_dirs(layers());
  std::vector<wire::Uuid> ids;
  for (const auto& directory : directories_->all()) {
    const bool cordoned = std::find(paths.begin(), paths.end(), directory->path()) != paths.end();
    directory->set_cordoned(cordoned);
    if (cordoned && directory->online()) ids.push_back(directory->id());
  }
  return ids;
}

// As Apache Kafka, a broker ends without any log directory or without its metadata log, so that its
// supervisor starts it again.
std::optional<wire::Error> NodeStorage::fatal_error_for(
    const storage::LogDirectory& directory) const {
  if (directory.path() == config_.metadata_log_dir())
    return metadata_log_failure(config_, directory.failure());
  const auto& all = directories_->all();
  if (std::any_of(all.begin(), all.end(), [](const auto& each) { return each->online(); }))
    return std::nullopt;
  return storage::last_directory_failure(directory);
}

wire::Error metadata_log_failure(const cluster::config::BrokerConfig& config,
                                 const wire::Error& why) {
  return {why.code,
          fmt::format("the log directory {} has failed, which holds the metadata log: {}. Make "
                      "room on it or repair it, and start the node again",
                      config.metadata_log_dir(), why.detail)};
}

wire::Error metadata_open_failure(const cluster::config::BrokerConfig& config,
                                  const wire::Error& why) {
  return why.code == wire::ErrorCode::kKafkaStorageError ? metadata_log_failure(config, why) : why;
}

}  // namespace server
