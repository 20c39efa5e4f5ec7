// Private to LogDirectories: its state for each directory, and for each promotion.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "storage/manager/checkpoint_writer.h"
#include "storage/manager/log_directories.h"
#include "storage/manager/retention_pass.h"

namespace storage {

struct LogDirectories::State {
  State(LogDirectory& of, CheckpointWriter::Logs logs, RetentionPass::Find find)
      : directory(&of), checkpoints(of, std::move(logs)), retention(of, std::move(find)) {}

  LogDirectory* directory;
  CheckpointWriter checkpoints;
  RetentionPass retention;
  bool clean = false;  // the last stop was orderly
  bool ignores_case = false;
  bool has_crash_mark = false;
  std::vector<TopicPartition> resting = {};  // whose look of this minute is still to come
  std::optional<size_t> unswept = {};        // of the active logs, while a checkpoint goes on
  bool has_damaged_checkpoint = false;
  bool has_kept_manifests = false;  // the last program that used it
  bool nothing_lost = false;        // or only the process died: see boot_mark.h
  int64_t broker_epoch = -1;        // of a process that has left all its records on the disk
  Checkpoints loaded;               // as read at the start; empty once the logs are loaded
};

// A future log that serves already, and does not durably have the partition's name yet.
struct LogDirectories::Promotion {
  Log* log = nullptr;
  wire::DurationMs began_ms = 0;
  size_t pending_syncs = 0;  // of the directories that may have held the old log
  bool renamed = false;
  // Until then a power cut may bring the old log back, and with it the old log start offset.
  std::vector<CheckpointWriter::Done> checkpoint_requests;

  void write_checkpoints() {
    for (auto& done : std::exchange(checkpoint_requests, {})) {
      log->directory().write_checkpoints(std::move(done));
    }
  }
};

}  // namespace storage
