#include "storage/manager/log_directories.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include <fmt/core.h>

#include "storage/directory/boot_mark.h"
#include "storage/directory/partition_directory.h"
#include "storage/directory/synced_mark.h"
#include "storage/manager/log_directories_state.h"
#include "wire/base/hash_map.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace storage {

using wire::ErrorCode;

namespace {

// The broker epoch of the clean shutdown, or -1 if the flag has none.  Nothing after a crash.
wire::Result<std::optional<int64_t>> read_clean_shutdown_flag(FileSystem& files,
                                                              const std::string& directory) {
  const std::string flag = join_path(directory, kCleanShutdownFile);
  if (!files.exists(flag)) return std::optional<int64_t>();
  const auto text = read_file(files, flag);
  if (!text) return text.error();
  const auto epoch = parse_clean_shutdown(text->view(), flag);
  return std::optional<int64_t>(epoch ? *epoch : -1);
}

// Somebody has put it there since the start.
wire::Status set_unknown_aside(FileSystem& files, const std::string& path,
                               const std::string& stray) {
  if (!files.exists(path)) return {};
  wire::log::warn(
      "{} is in the way of a new log. It is now {}; delete it if its records are not needed", path,
      stray);
  return files.rename(path, stray);
}

}  // namespace

wire::Error last_directory_failure(const LogDirectory& directory) {
  return {
      directory.failure().code,
      fmt::format(
          "the log directory {} has failed, and no other is left: {}. Make room on it "
          "or repair it, and start the broker again. If reads fail after an error of the device, "
          "mount the disk anew",
          directory.path(), directory.failure().detail)};
}

LogDirectories::LogDirectories(StorageServices& services, Options options)
    : services_(services),
      options_(std::move(options)),
      sync_queue_(std::make_unique<SyncQueue>()) {}

LogDirectories::~LogDirectories() = default;

wire::Result<std::unique_ptr<LogDirectories>> LogDirectories::open(StorageServices& services,
                                                                   Options options) {
  std::unique_ptr<LogDirectories> result(new LogDirectories(services, std::move(options)));
  for (const std::string& path : result->options_.paths) {
    if (auto status = result->open_directory(path); !status) return status.error();
  }
  std::set<wire::Uuid> ids;
  std::set<int64_t> epochs;
  const LogDirectory* online = nullptr;
  for (const auto& state : result->states_) {
    const LogDirectory& directory = *state->directory;
    epochs.insert(directory.online() ? state->broker_epoch : -1);
    if (!directory.online()) continue;
    online = &directory;
    if (!ids.insert(directory.id()).second) {
      return wire::Error{ErrorCode::kKafkaStorageError,
                         fmt::format("{} has the directory.id {} of another log directory: one of "
                                     "them is a copy",
                                     directory.path(), directory.id().to_string())};
    }
  }
  if (online == nullptr) return last_directory_failure(*result->directories_.front());
  result->ignores_case_ = std::ranges::all_of(result->states_, [](const auto& each) {
    return each->ignores_case || !each->directory->online();
  });
  result->previous_broker_epoch_ = epochs.size() == 1 ? *epochs.begin() : -1;
  return result;
}

wire::Status LogDirectories::open_directory(const std::string& path) {
  wire::Uuid id;
  std::shared_ptr<const DirectoryLock> lock;
  wire::Status usable = lock_directory(path, id, lock);
  // What cannot be read or written is one directory's trouble; one that is not ours stops the start.
  if (!usable && usable.error().code != ErrorCode::kKafkaStorageError) return usable;
  directories_.push_back(std::make_unique<LogDirectory>(services_, path, id));
  LogDirectory& directory = *directories_.back();
  directory.use(std::move(lock));
  auto state = std::make_unique<State>(
      directory, [this, &directory] { return open_logs(&directory); },
      [this, &directory](const TopicPartition& name) {
        return find_for_retention(name, directory);
      });
  directory.on_failure([this](LogDirectory& failed) {
    if (failure_listener_) failure_listener_(failed);
  });
  directory.on_write_checkpoints([this, raw = state.get()](CheckpointWriter::Done done) {
    for (const auto& [name, promotion] : promotions_) {
      if (promotion->renamed || &promotion->log->directory() != raw->directory) continue;
      return promotion->checkpoint_requests.push_back(std::move(done));
    }
    raw->checkpoints.write(std::move(done));
  });
  if (usable) {
    state->ignores_case =
        services_.files.exists(join_path(path, wire::to_upper(kMetaPropertiesFile)));
    // The flag stays until load(): a start that ends before it has changed no log.
    if (const auto epoch = read_clean_shutdown_flag(services_.files, path)) {
      state->clean = epoch->has_value();
      state->has_crash_mark = services_.files.exists(join_path(path, kCrashMarkFile));
      state->broker_epoch = state->clean ? **epoch : read_synced_mark(services_.files, path);
    } else {
      usable = epoch.error();
    }
  }
  state->nothing_lost = usable && nothing_lost(services_.files, path);
  if (!usable) directory.fail(usable.error());
  states_.push_back(std::move(state));
  return {};
}

wire::Status LogDirectories::lock_directory(const std::string& path, wire::Uuid& directory_id,
                                            std::shared_ptr<const DirectoryLock>& lock) {
  if (auto status = make_durable_directory(services_.files, path); !status) return status;
  auto taken = DirectoryLock::take(services_.files, path);
  if (!taken) return taken.error();
  lock = std::move(*taken);
  return check_meta_properties(path, directory_id);
}

wire::Status LogDirectories::check_meta_properties(const std::string& path,
                                                   wire::Uuid& directory_id) {
  auto properties = read_meta_properties(services_.files, path);
  if (!properties) return properties.error();
  MetaProperties wanted{
      .cluster_id = options_.cluster_id, .node_id = options_.node_id, .directory_id = {}};
  const std::string file = join_path(path, kMetaPropertiesFile);
  if (*properties) {
    const MetaProperties& found = **properties;
    if (found.cluster_id != wanted.cluster_id) {
      return wire::Error{ErrorCode::kInconsistentClusterId,
                         fmt::format("{} says cluster.id={}, this broker belongs to {}", file,
                                     found.cluster_id, wanted.cluster_id)};
    }
    if (found.node_id != wanted.node_id) {
      return wire::Error{ErrorCode::kInvalidConfig,
                         fmt::format("{} says node.id={}, this broker is {}", file, found.node_id,
                                     wanted.node_id)};
    }
    wanted.directory_id = found.directory_id;
  }
  const bool complete = wanted.directory_id.has_value();
  if (!complete) wanted.directory_id = wire::Uuid::random(services_.random);
  directory_id = *wanted.directory_id;
  return complete ? wire::Status() : write_meta_properties(services_.files, path, wanted);
}

// Gone from the disk before any log changes: the next start must not believe them.
wire::Status LogDirectories::remove_marks_of_last_process(const State& state) {
  const std::string& path = state.directory->path();
  bool has_removed = false;
  for (const std::string_view name : {kSyncedMarkFile, kCleanShutdownFile, kCrashMarkFile}) {
    const std::string mark = join_path(path, name);
    if (!services_.files.exists(mark)) continue;
    if (auto status = services_.files.remove(mark); !status) return status;
    has_removed = true;
  }
  return has_removed ? services_.files.sync_directory(path) : wire::Status();
}

bool LogDirectories::has_crashed() const {
  return std::ranges::any_of(states_,
                             [](const auto& each) { return !each->clean || each->has_crash_mark; });
}

void LogDirectories::remember_crash() {
  for (const auto& directory : directories_) {
    if (!directory->online()) continue;
    const auto status =
        directory->change([path = join_path(directory->path(), kCrashMarkFile)](FileSystem& files) {
          return replace_file(files, path, {});
        });
    if (!status) directory->fail(status.error());
  }
}

void LogDirectories::mark_synced(int64_t broker_epoch, wire::Callback<void()> done) {
  for (const auto& directory : directories_) {
    if (!directory->online()) continue;
    // In the queue, so that the mark of an older epoch is not written later.  An error fails the directory.
    const auto status =
        directory->change([path = directory->path(), broker_epoch](FileSystem& files) {
          return write_synced_mark(files, path, broker_epoch);
        });
    if (!status) directory->fail(status.error());
  }
  struct Waiter {
    size_t directories;
    wire::Callback<void()> done;
  };
  const auto waiter = std::make_shared<Waiter>(Waiter{directories_.size(), std::move(done)});
  for (const auto& directory : directories_) {
    directory->after_writes([waiter](const wire::Status&) {
      if (--waiter->directories == 0) waiter->done();
    });
  }
}

void LogDirectories::start_cleaner(LogCleaner::Ports ports) {
  cleaner_ = std::make_unique<LogCleaner>(services_, *this, std::move(ports));
  cleaner_->start();
}

void LogDirectories::stop_cleaner() {
  if (cleaner_) cleaner_->stop();
}

LogDirectory* LogDirectories::find(wire::Uuid directory_id) const {
  for (const auto& directory : directories_) {
    if (directory->id() == directory_id) return directory.get();
  }
  return nullptr;
}

LogDirectory* LogDirectories::find_path(std::string_view path) const {
  for (const auto& directory : directories_) {
    if (directory->path() == path) return directory.get();
  }
  return nullptr;
}

void LogDirectories::on_directory_failed(wire::Callback<void(LogDirectory&)> listener) {
  failure_listener_ = std::move(listener);
}

wire::Status LogDirectories::check_name_is_free(const LogDirectory& directory,
                                                const TopicPartition& name) const {
  if (!state_of(directory).ignores_case) return {};
  const auto taken_by = [&](std::string_view other) {
    return wire::Error{
        ErrorCode::kInvalidTopicException,
        fmt::format("the disk of {} ignores case, so {} would share the folder of {}. Use another "
                    "topic name, or move one of the replicas to another disk or broker",
                    directory.path(), name.to_string(), other)};
  };
  if (wire::equals_ignore_case(name.to_string(), kMetadataLogDirectory))
    return taken_by(kMetadataLogDirectory);
  // A future log counts, because its promotion takes the name.
  for (const Log* const log : open_logs(&directory)) {
    const TopicPartition& other = log->name();
    if (other.partition == name.partition && other.topic != name.topic &&
        wire::equals_ignore_case(other.topic, name.topic))
      return taken_by(other.to_string());
  }
  return {};
}

LogDirectory* LogDirectories::emptiest(const TopicPartition& name) const {
  wire::HashMap<const LogDirectory*, size_t> counts;
  for (const auto& [each, log] : logs_) ++counts[&log->directory()];
  const auto rank = [&counts](const LogDirectory* each) {
    return std::pair(each->health() != Health::kWorking, counts[each]);
  };
  LogDirectory* best = nullptr;
  LogDirectory* first = nullptr;
  for (const auto& each : directories_) {
    if (!each->online() || !check_name_is_free(*each, name)) continue;
    if (first == nullptr) first = each.get();
    if (each->cordoned()) continue;
    if (best == nullptr || rank(each.get()) < rank(best)) best = each.get();
  }
  // The controller may have placed the partition before it heard that all are cordoned.
  return best != nullptr ? best : first;
}

wire::Result<Log*> LogDirectories::create(const TopicPartition& name, wire::Uuid topic_id,
                                          std::shared_ptr<const LogOptions> options,
                                          LogDirectory* directory) {
  if (logs_.contains(name)) {
    return wire::Error{ErrorCode::kKafkaStorageError, name.to_string() + " is there already"};
  }
  wire::Error error{ErrorCode::kKafkaStorageError, "no log directory is online"};
  if (directory == nullptr || !directory->online() || !check_name_is_free(*directory, name))
    directory = emptiest(name);
  // Each failure takes one directory offline.
  for (; directory != nullptr; directory = emptiest(name)) {
    auto log = create_in(*directory, {.name = name,
                                      .path = join_path(directory->path(), name.to_string()),
                                      .options = options,
                                      .topic_id = topic_id});
    if (log) return (logs_[name] = std::move(*log)).get();
    error = log.error();
  }
  for (const auto& each : directories_) {
    if (!each->online()) continue;
    if (auto status = check_name_is_free(*each, name); !status) return status.error();
  }
  return error;
}

wire::Result<std::unique_ptr<Log>> LogDirectories::create_in(LogDirectory& directory, LogOpen how) {
  if (!directory.online()) return directory.failure();
  // Another directory may have taken its place.
  wire::Status status =
      directory.change([lock = directory.lock()](FileSystem&) { return lock->check_in_place(); });
  if (status && directory.is_queuing()) {
    const std::string stray =
        renamed_partition_directory(how.name, kStrayDirectorySuffix, services_.random);
    status =
        directory.change([path = how.path, stray = join_path(directory.path(), stray)](
                             FileSystem& files) { return set_unknown_aside(files, path, stray); });
  }
  if (status) status = state_of(directory).checkpoints.prepare_new_log(how.name, how.path);
  if (!status) return directory.fail(status.error());
  how.keeps_manifest = true;
  auto log = Log::open(directory, std::move(how));
  if (!log) return directory.fail(log.error());
  return log;
}

Log* LogDirectories::find(const TopicPartition& name) const {
  const auto found = logs_.find(name);
  return found == logs_.end() ? nullptr : found->second.get();
}

std::vector<Log*> LogDirectories::logs() const {
  std::vector<Log*> logs;
  logs.reserve(logs_.size());
  for (const auto& [name, log] : logs_) logs.push_back(log.get());
  return logs;
}

std::vector<Log*> LogDirectories::open_logs(const LogDirectory* directory) const {
  std::vector<Log*> logs;
  const auto add = [&](const std::unique_ptr<Log>& log) {
    if (directory == nullptr || &log->directory() == directory) logs.push_back(log.get());
  };
  for (const auto& [name, log] : logs_) add(log);
  for (const auto& [name, future] : futures_) add(future.log);
  for (const auto& [name, found] : found_) {
    for (const FoundLog& each : found) add(each.log);
  }
  return logs;
}

void LogDirectories::forget(Log& log) {
  state_of(log.directory()).checkpoints.mark_stale(log.name());
  const auto promotion = promotions_.find(log.name());
  if (promotion != promotions_.end() && promotion->second->log == &log) {
    promotions_.extract(promotion).mapped()->write_checkpoints();
  }
  if (cleaner_) cleaner_->forget(log);
  sync_queue_->forget(log);
  log.writes().fail_waiters();
}

wire::Result<std::string> LogDirectories::rename_away(std::unique_ptr<Log> log,
                                                      std::string_view suffix) {
  forget(*log);
  LogDirectory& directory = log->directory();
  if (!directory.online()) return directory.failure();
  std::string path = join_path(directory.path(),
                               renamed_partition_directory(log->name(), suffix, services_.random));
  if (auto status = directory.rename(log->path(), path); !status) {
    return directory.fail(status.error());
  }
  return path;
}

wire::Status LogDirectories::delete_log(std::unique_ptr<Log> log, wire::DurationMs delay_ms) {
  LogDirectory& directory = log->directory();
  auto path = rename_away(std::move(log), kDeleteDirectorySuffix);
  if (!path) return path.error();
  remove_later(directory, std::move(*path), delay_ms);
  return {};
}

void LogDirectories::remove_later(LogDirectory& directory, std::string path,
                                  wire::DurationMs delay_ms) {
  const wire::DurationMs now = services_.clock.monotonic_ms();
  removals_.push_back({&directory, std::move(path), now + std::min(delay_ms, INT64_MAX - now)});
}

wire::Status LogDirectories::remove(const TopicPartition& name) {
  // The future log goes first: a start would adopt it if it were alone.
  discard_future(name);
  auto found = logs_.extract(name);
  if (!found) {
    return wire::Error{ErrorCode::kUnknownTopicOrPartition, name.to_string() + " has no log here"};
  }
  const bool is_online = (*found)->directory().online();
  const wire::DurationMs delay_ms = (*found)->options().file_delete_delay_ms;
  const wire::Status deleted = delete_log(std::move(*found), delay_ms);
  return is_online ? deleted : wire::Status();
}

}  // namespace storage
