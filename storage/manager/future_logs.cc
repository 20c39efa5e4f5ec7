#include "storage/manager/future_logs.h"

#include <string>
#include <utility>

#include "storage/directory/partition_directory.h"
#include "storage/manager/move_marker.h"
#include "wire/base/check.h"
#include "wire/base/log.h"

namespace storage {

namespace {

// A future log deletes only what its source has deleted.
std::shared_ptr<const LogOptions> future_options(const Log& source) {
  auto options = std::make_shared<LogOptions>(source.options());
  options->delete_by_retention = false;
  return options;
}

}  // namespace

wire::Result<Log*> FutureLogs::create(const TopicPartition& name, LogDirectory& directory) {
  const Log* const log = table_.find(name);
  CHECK(log != nullptr);
  CHECK(&log->directory() != &directory);
  CHECK(!table_.futures.contains(name));
  if (auto status = creator_.check_name_is_free(directory, name); !status) {
    wire::log::warn("{} does not move: {}", name.to_string(), status.error().detail);
    return status.error();
  }
  discard(name);
  const std::string entry =
      renamed_partition_directory(name, kFutureDirectorySuffix, directory.services().random);
  auto created = creator_.create_in(directory, {.name = name,
                                                .path = join_path(directory.path(), entry),
                                                .options = future_options(*log),
                                                .topic_id = log->topic_id()});
  if (!created) return created.error();
  return add(std::move(*created));
}

Log* FutureLogs::add(std::unique_ptr<Log> future) {
  const TopicPartition name = future->name();
  // The move syncs the future log's names before the controller hears of it.  It also notices a
  // directory that has failed.
  const wire::Uuid source = table_.find(name)->directory().id();
  const auto marked =
      future->directory().change([path = future->path(), source](FileSystem& files) {
        return write_move_marker(files, path, source);
      });
  if (!marked) future->directory().fail(marked.error());
  if (LogCleaner* const cleaner = cleanup_.cleaner()) cleaner->interrupt(*table_.find(name));
  return (table_.futures[name] = {.log = std::move(future), .source = source}).log.get();
}

bool FutureLogs::may_resume(const TopicPartition& name) const {
  const Log* const log = table_.find(name);
  return log != nullptr && log->directory().online() && table_.unclaimed.contains(name);
}

Log* FutureLogs::resume(const TopicPartition& name) {
  if (!may_resume(name)) return nullptr;
  const Log* const log = table_.find(name);
  Unclaimed future = std::move(table_.unclaimed.extract(name).mapped().front());
  CHECK(future.is_future);
  CHECK(future.log->topic_id() == log->topic_id());
  LogDirectory& directory = future.log->directory();
  // The cleaner may have removed tombstones from the log while the future log was offline.  A future
  // log without checkpoints may be from a release that did not truncate it.
  const bool may_be_compacted = log->options().compact || log->swaps().compacted_offset.has_value();
  if (directory.online() && future.is_checkpointed && !may_be_compacted &&
      !future.log->suspect_mark() && creator_.check_name_is_free(directory, name)) {
    future.log->set_options(future_options(*log));
    return add(std::move(future.log));
  }
  // Either failure is logged with the directory.
  (void)remover_.delete_log(std::move(future.log), 0);
  const auto created = create(name, directory);
  return created ? *created : nullptr;
}

void FutureLogs::suspend(const TopicPartition& name) {
  auto future = table_.futures.extract(name);
  if (!future) return;
  table_.unclaimed[name].push_back(
      {.log = std::move(future.mapped().log), .is_future = true, .source = future.mapped().source});
}

void FutureLogs::discard(const TopicPartition& name) {
  suspend(name);
  auto found = table_.unclaimed.extract(name);
  if (!found) return;
  // A failure is logged with its directory.
  for (Unclaimed& each : found.mapped()) (void)remover_.delete_log(std::move(each.log), 0);
}

void FutureLogs::sync(const TopicPartition& name, wire::Callback<void(wire::Status)> done) {
  Log* const log = table_.future(name);
  CHECK(log != nullptr);
  sync_queue_.sync_all(
      *log, [this, name, log, done = std::move(done)](wire::Status synced) mutable {
        if (!synced || table_.future(name) != log) return done(synced);
        if (table_.futures.at(name).synced_log_start == log->log_start_offset()) return done({});
        // A new future log may get this one's address meanwhile, but not its path.
        log->directory().write_checkpoints([this, name, path = log->path(),
                                            start = log->log_start_offset(),
                                            done = std::move(done)](wire::Status written) mutable {
          const auto found = table_.futures.find(name);
          if (written && found != table_.futures.end() && found->second.log->path() == path) {
            found->second.synced_log_start = start;
          }
          done(written);
        });
      });
}

bool FutureLogs::may_promote(const TopicPartition& name) const {
  const Log* const log = table_.find(name);
  const auto found = table_.futures.find(name);
  if (log == nullptr || found == table_.futures.end() || promotions_.contains(name)) return false;
  const Log& future = *found->second.log;
  if (log->suspect_mark() || future.suspect_mark()) return false;
  return log->directory().online() && future.directory().online() &&
         future.log_end_offset() == log->log_end_offset() &&
         future.syncs().flushed_offset() >= log->syncs().flushed_offset() &&
         future.log_start_offset() == log->log_start_offset() &&
         found->second.synced_log_start == log->log_start_offset() &&
         !future.syncs().sync_in_progress() &&
         // A recovery cannot find the epochs that begin in a gap of compaction.
         !future.folder().unsynced().epochs;
}

wire::Result<Log*> FutureLogs::promote(const TopicPartition& name) {
  CHECK(may_promote(name));
  Log& old = *table_.find(name);
  LogDirectory& old_directory = old.directory();
  std::string deleted = join_path(
      old_directory.path(),
      renamed_partition_directory(name, kDeleteDirectorySuffix, old_directory.services().random));
  // Until the future log is written, a kill must find the old one.
  const auto writes = table_.future(name)->directory().write_queue();
  const auto status = old_directory.change(
      [writes, last = writes->last(), path = old.path(), deleted](FileSystem& files) {
        return writes->finish(last) ? files.rename(path, deleted) : wire::Status();
      });
  if (!status) return old_directory.fail(status.error());
  remover_.remove_later(old_directory, std::move(deleted), old.options().file_delete_delay_ms);

  const std::unique_ptr<Log> replaced =
      std::exchange(table_.current[name], std::move(table_.futures.extract(name).mapped().log));
  Log& log = *table_.find(name);
  log.set_options(std::make_shared<const LogOptions>(old.options()));
  log.note_high_watermark(old.noted_high_watermark());
  log.inherit_verifications(old);
  if (const auto compacted = old.swaps().compacted_offset)
    log.swaps().compacted_offset = *compacted;
  // First, so that the old log's pending syncs do not begin in the new one.
  promotions_.begin(log, {&old_directory});
  promotions_.hold_writes(log, old_directory);
  old.writes().hand_over(log.writes());
  sync_queue_.transfer(old, log);
  remover_.forget(old);
  return &log;
}

}  // namespace storage
