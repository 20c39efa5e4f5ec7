#include "storage/manager/log_directories.h"

#include <algorithm>

#include "storage/sync/journal_replay.h"

namespace storage {

using wire::ErrorCode;

namespace {

// Four files of each are open meanwhile.  Descriptors may be short until closed logs give theirs back.
constexpr size_t kClosedAtOnceMin = 16;
constexpr size_t kClosedAtOnceMax = 64;

// Not before the checkpoints are written: by an older recovery point, a truncated log has lost its end.
wire::Status remove_truncation_markers(const std::vector<Log*>& closed) {
  for (const Log* const log : closed) {
    const TruncationMarker* const marker = log->markers().truncation();
    if (marker == nullptr) continue;
    if (auto status = log->directory().remove(log->folder().path_of(marker->file_name())); !status)
      return status;
  }
  return {};
}

}  // namespace

LogDirectories::LogDirectories(StorageServices& services, Options options)
    : services_(services), options_(std::move(options)) {}

// The logs refer to their directories, so they go first.
LogDirectories::~LogDirectories() {
  table_ = {};
}

wire::Result<std::unique_ptr<LogDirectories>> LogDirectories::open(StorageServices& services,
                                                                   Options options) {
  const MetaProperties owner{
      .cluster_id = options.cluster_id, .node_id = options.node_id, .directory_id = {}};
  std::unique_ptr<LogDirectories> result(new LogDirectories(services, std::move(options)));
  LogDirectories& self = *result;
  for (const std::string& path : self.options_.paths) {
    const auto added = self.directories_.add(path, owner);
    if (!added) return added.error();
    LogDirectory& directory = **added;
    directory.on_failure([&self](LogDirectory& failed) {
      if (self.failure_listener_) self.failure_listener_(failed);
    });
    directory.on_write_checkpoints([&self, &directory](CheckpointWriter::Done done) {
      self.promotions_.write_checkpoints(directory, std::move(done));
    });
    // The marks stay until load(): a start that ends before it has changed no log.
    self.stop_marks_.read(directory);
  }
  if (auto status = self.directories_.check_usable(); !status) return status.error();
  self.ignores_case_ = std::ranges::all_of(self.all(), [&self](const auto& each) {
    return self.directories_.ignores_case(*each) || !each->online();
  });
  return result;
}

wire::Status LogDirectories::load(OptionsOf options_of, Helpers helpers) {
  DirectoryLoader loader(services_.files, directories_, stop_marks_, table_, remover_,
                         {.metadata_directory = options_.metadata_directory,
                          .unsynced_logs_max = options_.unsynced_logs_max,
                          .doubts_page_cache = options_.doubts_page_cache,
                          .options_of = std::move(options_of),
                          .helpers = helpers});
  auto damage = loader.load();
  if (!damage) return damage.error();
  damage_ = std::move(*damage);
  if (is_damaged() || !directories_.are_all_online()) stop_marks_.forget_broker_epoch();
  for (const auto& directory : all()) directory->start_queuing();
  return directories_.check_usable();
}

void LogDirectories::on_directory_failed(wire::Callback<void(LogDirectory&)> listener) {
  failure_listener_ = std::move(listener);
}

wire::Status LogDirectories::remove(const TopicPartition& name) {
  // The future log goes first: a start would adopt it if it were alone.
  futures_.discard(name);
  auto found = table_.current.extract(name);
  if (!found) {
    return wire::Error{ErrorCode::kUnknownTopicOrPartition, name.to_string() + " has no log here"};
  }
  const bool is_online = (*found)->directory().online();
  const wire::DurationMs delay_ms = (*found)->options().file_delete_delay_ms;
  const wire::Status deleted = remover_.delete_log(std::move(*found), delay_ms);
  if (delay_ms == 0) remover_.remove_due();
  return is_online ? deleted : wire::Status();
}

void LogDirectories::start_cleaner(LogCleaner::Ports ports) {
  cleanup_.start_cleaner(std::make_unique<LogCleaner>(services_, *this, std::move(ports)));
}

void LogDirectories::stop_cleaner() {
  if (LogCleaner* const started = cleanup_.cleaner()) started->stop();
}

void LogDirectories::checkpoint() {
  begin_checkpoint();
  continue_checkpoint(SIZE_MAX);
}

bool LogDirectories::continue_checkpoint(size_t logs_max) {
  if (sweeper_.continue_round(logs_max)) return true;
  promotions_.rename_due();
  remover_.remove_due();
  return false;
}

void LogDirectories::rewrite_damaged_checkpoints() {
  for (const auto& directory : all()) {
    if (damage_.damaged_checkpoints.contains(directory.get()))
      directories_.checkpoints(*directory).write_if_changed();
  }
}

bool LogDirectories::write_long_queues() {
  bool is_long = false;
  for (const auto& directory : all()) is_long |= directory->write_if_long();
  return is_long;
}

void LogDirectories::watch() {
  for (const auto& directory : all()) {
    directory->watch();
    directory->check_in_place();
  }
}

// Each waits for the disk several times, and file systems commit for many who wait together.
wire::Status LogDirectories::close_logs(std::span<Log*> logs) {
  wire::Status result;
  std::vector<std::pair<Log*, SyncWork>> closing;
  for (Log* log : logs) {
    // A round of syncs may still be under way.
    sync_queue_.forget(*log);
    if (auto work = log->syncs().begin_close()) {
      closing.emplace_back(log, std::move(*work));
    } else if (result.ok()) {
      result = work.error();
    }
  }
  do_side_by_side(closing.size(), [&](size_t i) { closing[i].second.run(); },
                  {.disk = &services_.disk, .count = SyncQueue::kJobsMax});
  for (const auto& [log, work] : closing) {
    if (auto status = log->syncs().complete_close(work); !status && result.ok()) result = status;
  }
  return result;
}

wire::Status LogDirectories::shut_down(int64_t broker_epoch) {
  wire::Status result;
  sync_queue_.report_failed_jobs();
  for (const auto& directory : all()) directory->stop_queuing();
  std::vector<Log*> open = table_.open_logs();
  for (size_t from = 0, count = 0; from < open.size(); from += count) {
    count = std::min(std::clamp(from / 4, kClosedAtOnceMin, kClosedAtOnceMax), open.size() - from);
    const auto closed = close_logs(std::span(open).subspan(from, count));
    if (!closed && result.ok()) result = closed;
  }
  promotions_.finish();
  for (const auto& directory : all()) {
    if (!directory->online()) continue;
    auto status = directories_.checkpoints(*directory).close();
    if (status) status = remove_truncation_markers(table_.open_logs(directory.get()));
    if (status) status = remove_journal(*directory);
    if (status) status = stop_marks_.mark_clean(*directory, broker_epoch);
    if (!status && result.ok()) result = status;
  }
  table_ = {};
  return result;
}

}  // namespace storage
