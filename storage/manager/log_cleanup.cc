#include "storage/manager/log_cleanup.h"

#include <utility>

#include "wire/base/log.h"

namespace storage {

void LogCleanup::start_cleaner(std::unique_ptr<LogCleaner> cleaner) {
  cleaner_ = std::move(cleaner);
  cleaner_->start();
}

bool LogCleanup::apply_retention() {
  bool is_done = true;
  for (const auto& each : directories_.all()) {
    LogDirectory& directory = *each;
    const auto find = [this, &directory](const TopicPartition& name) {
      return find_for_retention(name, directory);
    };
    auto& pass = passes_[&directory];
    if (!pass) pass = std::make_unique<RetentionPass>(directory, find);
    if (!pass->is_running()) pass->begin(table_.open_logs(&directory));
    is_done &= !pass->is_running();
  }
  return is_done;
}

Log* LogCleanup::find_for_retention(const TopicPartition& name,
                                    const LogDirectory& directory) const {
  for (Log* log : {table_.find(name), table_.future(name)}) {
    if (log == nullptr || &log->directory() != &directory) continue;
    return cleaner_ && cleaner_->is_compacting(*log) ? nullptr : log;
  }
  return nullptr;
}

void LogCleanup::on_time_skipped() {
  has_skipped_time_ = false;
  for (Log* log : table_.current_logs()) {
    if (!log->directory().online()) continue;
    const auto rolled = log->on_time_skipped();
    if (rolled) continue;
    if (is_being_read(rolled.error())) {
      has_skipped_time_ = true;
    } else {
      wire::log::error("new segment of {}: {}", log->name().to_string(), rolled.error().detail);
    }
  }
}

bool LogCleanup::catch_up() {
  if (has_skipped_time_) on_time_skipped();
  if (has_skipped_time_ || !apply_retention()) return false;
  if (cleaner_ == nullptr) return true;
  // First, because the cleaner may close a segment.
  bool is_done = cleaner_->look_now();
  for (Log* log : table_.current_logs()) {
    if (!log->options().compact || !log->directory().online() ||
        !compaction_needs_checkpoint(*log)) {
      continue;
    }
    sync_queue_.checkpoint(*log);
    is_done = false;
  }
  return is_done;
}

}  // namespace storage
