// LogDirectories: future logs, and their promotion.
//
// A promotion stops neither the shard nor the appends.  It holds back the syncs of the promoted
// log, so that no record counts as durable while a power cut could bring the old log back.
//
//   step                            old directory      new directory      the next start
//   the future log has synced all   tweets-0           tweets-0.*-future  resumes the move
//     that the old log has synced
//   the old log is renamed, and     tweets-0.*-delete  tweets-0.*-future  adopts the future log
//     the future log serves
//   the old directory is synced,    tweets-0.*-delete  tweets-0           deletes the old log
//     the future log is renamed
//   the new directory is synced, and the log's syncs go on
#include <utility>

#include "storage/directory/partition_directory.h"
#include "storage/manager/log_directories.h"
#include "storage/manager/log_directories_state.h"
#include "storage/manager/move_marker.h"
#include "wire/base/check.h"
#include "wire/base/log.h"

namespace storage {

namespace {

// A replica is often moved because its disk is dying.  If the old log comes back after this wait,
// open_log() sets it aside.
constexpr wire::DurationMs kOldDirectoryWaitMs = 5'000;

// A future log deletes only what its source has deleted.
std::shared_ptr<const LogOptions> future_options(const Log& source) {
  auto options = std::make_shared<LogOptions>(source.options());
  options->delete_by_retention = false;
  return options;
}

}  // namespace

wire::Result<Log*> LogDirectories::create_future(const TopicPartition& name,
                                                 LogDirectory& directory) {
  const Log* const log = find(name);
  CHECK(log != nullptr);
  CHECK(&log->directory() != &directory);
  CHECK(!futures_.contains(name));
  if (auto status = check_name_is_free(directory, name); !status) {
    wire::log::warn("{} does not move: {}", name.to_string(), status.error().detail);
    return status.error();
  }
  discard_future(name);
  const std::string entry =
      renamed_partition_directory(name, kFutureDirectorySuffix, services_.random);
  auto created = create_in(directory, {.name = name,
                                       .path = join_path(directory.path(), entry),
                                       .options = future_options(*log),
                                       .topic_id = log->topic_id()});
  if (!created) return created.error();
  return add_future(std::move(*created));
}

Log* LogDirectories::add_future(std::unique_ptr<Log> future) {
  const TopicPartition name = future->name();
  // The move syncs the future log's names before the controller hears of it.  It also notices a
  // directory that has failed.
  const wire::Uuid source = find(name)->directory().id();
  const auto marked =
      future->directory().change([path = future->path(), source](FileSystem& files) {
        return write_move_marker(files, path, source);
      });
  if (!marked) future->directory().fail(marked.error());
  if (cleaner_) cleaner_->interrupt(*find(name));
  return (futures_[name] = {.log = std::move(future), .source = source}).log.get();
}

Log* LogDirectories::resume_future(const TopicPartition& name) {
  const Log* const log = find(name);
  const auto found = found_.find(name);
  if (log == nullptr || found == found_.end() || !log->directory().online()) return nullptr;
  FoundLog future = std::move(found->second.front());
  found_.erase(found);
  CHECK(future.is_future);
  CHECK(future.log->topic_id() == log->topic_id());
  LogDirectory& directory = future.log->directory();
  // The cleaner may have removed tombstones from the log while the future log was offline.  A future
  // log without checkpoints may be from a release that did not truncate it.
  const bool may_be_compacted = log->options().compact || log->swaps().compacted_offset.has_value();
  if (directory.online() && future.is_checkpointed && !may_be_compacted &&
      check_name_is_free(directory, name)) {
    future.log->set_options(future_options(*log));
    return add_future(std::move(future.log));
  }
  // Either failure is logged with the directory.
  (void)delete_log(std::move(future.log), 0);
  const auto created = create_future(name, directory);
  return created ? *created : nullptr;
}

Log* LogDirectories::future(const TopicPartition& name) const {
  const auto found = futures_.find(name);
  return found == futures_.end() ? nullptr : found->second.log.get();
}

void LogDirectories::suspend_future(const TopicPartition& name) {
  auto future = futures_.extract(name);
  if (!future) return;
  found_[name].push_back(
      {.log = std::move(future.mapped().log), .is_future = true, .source = future.mapped().source});
}

void LogDirectories::discard_future(const TopicPartition& name) {
  suspend_future(name);
  auto found = found_.extract(name);
  if (!found) return;
  // A failure is logged with its directory.
  for (FoundLog& each : found.mapped()) (void)delete_log(std::move(each.log), 0);
}

void LogDirectories::sync_future(const TopicPartition& name,
                                 wire::Callback<void(wire::Status)> done) {
  Log* const log = future(name);
  CHECK(log != nullptr);
  sync_queue_->sync_all(
      *log, [this, name, log, done = std::move(done)](wire::Status synced) mutable {
        if (!synced || future(name) != log) return done(synced);
        if (futures_.at(name).synced_log_start == log->log_start_offset()) return done({});
        // A new future log may get this one's address meanwhile, but not its path.
        log->directory().write_checkpoints([this, name, path = log->path(),
                                            start = log->log_start_offset(),
                                            done = std::move(done)](wire::Status written) mutable {
          const auto found = futures_.find(name);
          if (written && found != futures_.end() && found->second.log->path() == path) {
            found->second.synced_log_start = start;
          }
          done(written);
        });
      });
}

bool LogDirectories::may_promote(const TopicPartition& name) const {
  const Log* const log = find(name);
  const auto found = futures_.find(name);
  if (log == nullptr || found == futures_.end() || is_promoting(name)) return false;
  const Log& future = *found->second.log;
  return log->directory().online() && future.directory().online() &&
         future.log_end_offset() == log->log_end_offset() &&
         future.syncs().flushed_offset() >= log->syncs().flushed_offset() &&
         future.log_start_offset() == log->log_start_offset() &&
         found->second.synced_log_start == log->log_start_offset() &&
         !future.syncs().sync_in_progress() &&
         // A recovery cannot find the epochs that begin in a gap of compaction.
         !future.folder().unsynced().epochs;
}

wire::Result<Log*> LogDirectories::promote_future(const TopicPartition& name) {
  CHECK(may_promote(name));
  Log& old = *find(name);
  LogDirectory& old_directory = old.directory();
  std::string deleted =
      join_path(old_directory.path(),
                renamed_partition_directory(name, kDeleteDirectorySuffix, services_.random));
  // Until the future log is written, a kill must find the old one.
  const auto writes = future(name)->directory().write_queue();
  const auto status = old_directory.change(
      [writes, last = writes->last(), path = old.path(), deleted](FileSystem& files) {
        return writes->finish(last) ? files.rename(path, deleted) : wire::Status();
      });
  if (!status) return old_directory.fail(status.error());
  remove_later(old_directory, std::move(deleted), old.options().file_delete_delay_ms);

  const std::unique_ptr<Log> replaced =
      std::exchange(logs_[name], std::move(futures_.extract(name).mapped().log));
  Log& log = *find(name);
  log.set_options(std::make_shared<const LogOptions>(old.options()));
  log.note_high_watermark(old.noted_high_watermark());
  log.inherit_verifications(old);
  log.set_incomplete(old.markers().is_incomplete());
  if (const auto compacted = old.swaps().compacted_offset)
    log.swaps().compacted_offset = *compacted;
  // First, so that the old log's pending syncs do not begin in the new one.
  begin_promotion(log, {&old_directory});
  hold_writes(promotions_.at(name), old_directory);
  old.writes().hand_over(log.writes());
  sync_queue_->transfer(old, log);
  forget(old);
  return &log;
}

// A start would take the old log as long as that has its name, and this one has not.
void LogDirectories::hold_writes(const std::shared_ptr<Promotion>& promotion,
                                 LogDirectory& old_directory) {
  promotion->log->writes().hold();
  old_directory.after_writes([weak = std::weak_ptr(promotion)](const wire::Status& renamed) {
    if (const auto waiting = weak.lock(); waiting && renamed) waiting->log->writes().release();
  });
}

void LogDirectories::begin_promotion(Log& log, const std::vector<LogDirectory*>& old_directories) {
  sync_queue_->hold(log);
  const auto unmarked = log.directory().change(
      [path = log.path()](FileSystem& files) { return remove_move_marker(files, path); });
  if (!unmarked) log.directory().fail(unmarked.error());
  const auto promotion = std::make_shared<Promotion>();
  promotion->log = &log;
  promotion->began_ms = services_.clock.monotonic_ms();
  promotions_[log.name()] = promotion;
  promotion->pending_syncs = old_directories.size();
  for (LogDirectory* directory : old_directories) {
    sync_directory(*directory, [this, weak = std::weak_ptr(promotion)] {
      const auto waiting = weak.lock();
      if (waiting && --waiting->pending_syncs == 0) rename_promoted(waiting);
    });
  }
  if (old_directories.empty()) rename_promoted(promotion);
}

void LogDirectories::rename_promoted(const std::shared_ptr<Promotion>& promotion) {
  Log& log = *promotion->log;
  // A sync that began before the hold uses the old path.  continue_promotions() tries again.
  if (promotion->renamed || log.syncs().sync_in_progress()) return;
  promotion->renamed = true;
  LogDirectory& directory = log.directory();
  // A failure takes the directory offline, and the log's waiters get it after the release.
  if (directory.online()) {
    (void)log.rename_directory(join_path(directory.path(), log.name().to_string()));
  }
  promotion->write_checkpoints();
  sync_directory(directory, [this, weak = std::weak_ptr(promotion)] {
    const auto ended = weak.lock();
    if (!ended) return;
    promotions_.erase(ended->log->name());
    ended->log->writes().release();
    sync_queue_->release(*ended->log);
  });
}

void LogDirectories::continue_promotions() {
  std::vector<std::shared_ptr<Promotion>> due;
  for (const auto& [name, promotion] : promotions_) {
    const bool is_overdue =
        services_.clock.monotonic_ms() - promotion->began_ms >= kOldDirectoryWaitMs;
    if (promotion->renamed || (promotion->pending_syncs > 0 && !is_overdue)) continue;
    due.push_back(promotion);
  }
  for (const auto& promotion : due) {
    if (promotion->pending_syncs > 0) {
      wire::log::warn(
          "the log directory that {} has left is not synced after {} ms; its move to {} "
          "ends without that",
          promotion->log->name().to_string(), kOldDirectoryWaitMs,
          promotion->log->directory().path());
    }
    rename_promoted(promotion);
  }
}

// The logs are closed.  Blocks.
void LogDirectories::finish_promotions() {
  if (promotions_.empty()) return;
  for (const auto& directory : directories_) {
    if (!directory->online()) continue;
    if (auto status = services_.files.sync_directory(directory->path()); !status) {
      directory->fail(status.error());
    }
  }
  for (const auto& [name, promotion] : std::exchange(promotions_, {})) {
    Log& log = *promotion->log;
    if (promotion->renamed || !log.directory().online()) continue;
    // A failure takes the directory offline.  The next start adopts the log.
    (void)log.rename_directory(join_path(log.directory().path(), name.to_string()));
  }
}

void LogDirectories::sync_directory(LogDirectory& directory, wire::Callback<void()> done) {
  const auto status = std::make_shared<wire::Status>();
  directory.jobs(LogDirectory::Job::kBackground)
      .run(
          [status, &files = services_.files, path = directory.path(),
           is_online = directory.online()] {
            if (is_online) *status = files.sync_directory(path);
          },
          [status, &directory, done = std::move(done), alive = std::weak_ptr(alive_)]() mutable {
            if (alive.expired()) return;
            if (!*status) directory.fail(status->error());
            done();
          });
}

}  // namespace storage
