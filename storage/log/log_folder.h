// The directory of one log: its place and its options, what of it the disk still lacks, and its deleted
// files.  The other parts of a Log share it.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/directory/log_directory.h"
#include "storage/log/expiry_clock.h"
#include "storage/log_options.h"
#include "storage/segment/file_edit.h"
#include "storage/topic_partition.h"

namespace storage {

// What must reach the disk, beside the active segment's data, before the synced offset moves.
struct Unsynced {
  std::vector<std::shared_ptr<File>> files;
  bool epochs = false;  // leader-epoch-checkpoint has epochs that the log no longer has
  bool names = false;   // files were created, renamed or removed
  bool parent = false;  // the log's directory was created
  // partition.metadata, as a process wrote it that did not come to its sync.
  bool topic_id = false;
  bool suspect_mark = false;                // is among `names`, and must not wait long
  bool truncation = false;                  // its marker; `edits` must wait for that
  std::vector<FileEdit> edits;              // cut the segments that were truncated
  std::optional<wire::Offset> swap;         // the segment that loses .swap after the sync
  wire::Offset first_snapshot = INT64_MAX;  // It is the lowest producer snapshot among `files`.

  bool any() const { return names || epochs || parent || topic_id || !files.empty(); }
  void add_files(std::vector<std::shared_ptr<File>> more) {
    for (auto& file : more) files.push_back(std::move(file));
  }
};

class LogFolder {
 public:
  // REQUIRES: `directory` outlives this.
  LogFolder(LogDirectory& directory, Log& log, TopicPartition name, std::string path,
            std::shared_ptr<const LogOptions> options)
      : directory_(directory),
        activity_(directory.active_logs(), log),
        name_(std::move(name)),
        path_(std::move(path)),
        options_(std::move(options)) {}

  LogDirectory& directory() const { return directory_; }
  const TopicPartition& name() const { return name_; }
  const std::string& path() const { return path_; }
  std::string path_of(std::string_view file) const { return join_path(path_, file); }
  std::string path_of(wire::Offset offset, std::string_view suffix) const;
  // Kept in partition.metadata; zero if there is none.
  wire::Uuid topic_id() const { return topic_id_; }
  void set_topic_id(wire::Uuid id) { topic_id_ = id; }
  const LogOptions& options() const { return *options_; }
  void set_options(std::shared_ptr<const LogOptions> options) { options_ = std::move(options); }
  const wire::Clock& clock() const { return directory_.services().clock; }
  ExpiryClock& expiry() { return expiry_; }
  const ExpiryClock& expiry() const { return expiry_; }
  // Taken by whatever may change or open anything.
  ActiveLogs::Place& activity() const { return activity_; }

  wire::Status check_online() const {
    activity_.take();
    if (directory_.online()) return {};
    return directory_.failure();
  }
  wire::Status check_appendable() const {
    if (is_closed_) return wire::Error{wire::ErrorCode::kKafkaStorageError, path_ + " is closed"};
    return check_online();
  }
  // Takes the directory offline and passes the error on.
  wire::Error fail(wire::Error why) const { return directory_.fail(std::move(why)); }
  bool is_closed() const { return is_closed_; }
  void note_closed() { is_closed_ = true; }

  Unsynced& unsynced() { return unsynced_; }
  const Unsynced& unsynced() const { return unsynced_; }
  // But for data, what the sync under way is to write: a close does not wait for it.
  Unsynced& syncing() { return syncing_; }
  const Unsynced& syncing() const { return syncing_; }

  // The next sync puts the new name on the disk.
  wire::Status rename(std::string path);
  // An empty file.
  wire::Status create_marker(const std::string& path);

  // See LogManifest.
  enum class ManifestState : uint8_t { kNotKept, kAbsent, kEmpty, kWritten };
  ManifestState manifest_state() const { return manifest_; }
  void set_manifest_state(ManifestState state) { manifest_ = state; }
  void write_manifest(wire::Bytes text, bool names_loss);
  wire::Status clear_manifest();

  // After file.delete.delay.ms.  A path without a file is passed over.
  void remove_later(std::vector<std::string> paths);
  // Starts a job for the files whose time has come.
  void remove_due(wire::TimestampMs now_ms);
  bool has_removals() const { return !removals_.empty(); }

 private:
  struct Removal {
    wire::TimestampMs due_ms = 0;  // monotonic
    std::vector<std::string> paths;
  };

  LogDirectory& directory_;
  mutable ActiveLogs::Place activity_;
  const TopicPartition name_;
  std::string path_;
  wire::Uuid topic_id_;
  std::shared_ptr<const LogOptions> options_;
  ExpiryClock expiry_{clock()};
  bool is_closed_ = false;
  ManifestState manifest_ = ManifestState::kNotKept;
  Unsynced unsynced_;
  Unsynced syncing_;
  std::vector<Removal> removals_;
};

}  // namespace storage
