#include "storage/sync/journal_replay.h"

#include <algorithm>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "storage/directory/synced_mark.h"
#include "storage/log/journal_format.h"
#include "storage/log/journal_salvage.h"
#include "storage/segment/segment_scanner.h"
#include "wire/base/log.h"

namespace storage {

namespace {

// Four files of each are open meanwhile.
constexpr size_t kReplayedAtOnce = 64;

// An entry whose batches are still in the file, because a journal may be larger than the memory.
struct StoredEntry {
  wire::Uuid topic_id;
  int32_t partition = 0;
  wire::Epoch previous_epoch = wire::kNoEpoch;
  uint64_t chain = 0;
  wire::Offset first_offset = 0;
  int64_t position = 0;
  size_t size = 0;
};

struct FoundJournal {
  bool is_damaged() const { return has_salvaged_entries || lacks_block; }

  std::string path;
  std::shared_ptr<File> file;
  wire::TimestampMs modified_ms = 0;
  std::vector<StoredEntry> entries = {};  // sorted
  bool has_salvaged_entries = false;
  bool lacks_block = false;
};

// By log, then in the order in which they were written.  A chain begins with an empty entry.
bool is_entry_before(const StoredEntry& a, const StoredEntry& b) {
  return std::tie(a.topic_id, a.partition, a.chain, a.first_offset, a.size) <
         std::tie(b.topic_id, b.partition, b.chain, b.first_offset, b.size);
}

wire::Status add_block(const wire::Bytes& block, int64_t position, FoundJournal& journal) {
  const auto entries = parse_journal(block);
  const auto salvaged = entries ? salvage_journal(block) : entries.error();
  if (!salvaged) return file_failure("replay", journal.path, salvaged.error().detail);
  journal.has_salvaged_entries |= !salvaged->empty();
  journal.lacks_block |= has_unreadable_block(block);
  for (const auto* part : {&*entries, &*salvaged}) {
    for (const JournalEntry& entry : *part) {
      journal.entries.push_back({.topic_id = entry.topic_id,
                                 .partition = entry.partition,
                                 .previous_epoch = entry.previous_epoch,
                                 .chain = entry.chain,
                                 .first_offset = entry.first_offset,
                                 .position = position + static_cast<int64_t>(entry.position),
                                 .size = entry.batches.size()});
    }
  }
  return {};
}

wire::Result<FoundJournal> read_journal(FileSystem& files, const std::string& path) {
  const auto info = files.info(path);
  if (!info) return info.error();
  auto file = files.open(path, OpenMode::kRead);
  if (!file) return file.error();
  FoundJournal journal{.path = path, .file = std::move(*file), .modified_ms = info->modified_ms};
  for (int64_t position = 0; position < info->size; position += int64_t{kJournalBlockBytes}) {
    const auto block = read_part(*journal.file, position, kJournalBlockBytes);
    if (!block) return block.error();
    if (auto status = add_block(*block, position, journal); !status) return status.error();
  }
  std::ranges::sort(journal.entries, is_entry_before);
  return journal;
}

// The entries of the last chain of `log`.  REQUIRES: `entries` are sorted.
std::span<const StoredEntry> last_chain(std::span<const StoredEntry> entries, const Log& log) {
  StoredEntry bound{
      .topic_id = log.topic_id(), .partition = log.name().partition, .chain = UINT64_MAX};
  const auto end = std::lower_bound(entries.begin(), entries.end(), bound, is_entry_before);
  if (end == entries.begin()) return {};
  bound.chain = std::prev(end)->chain;
  return {std::lower_bound(entries.begin(), end, bound, is_entry_before), end};
}

// Appends the batches of `entry` that continue `log`.  It may have been truncated since its last entry,
// so the epochs must agree: two logs with the same epoch at an offset are the same up to there.
wire::Status replay_entry(const StoredEntry& entry, wire::Bytes rest, Log& log) {
  const wire::Offset end = log.log_end_offset();
  wire::Offset next = entry.first_offset;
  wire::Epoch epoch = entry.previous_epoch;
  while (!rest.empty()) {
    const auto header = read_log_entry(rest.span(), 0);
    if (!header || !*header || static_cast<size_t>((*header)->size) > rest.size())
      return file_failure("replay", log.path(), "an entry of the journal has no whole batches");
    const LogEntry& batch = **header;
    if (batch.last_offset >= end) break;
    next = batch.last_offset + 1;
    // A batch without an epoch belongs to the one before.
    epoch = std::max(epoch, batch.leader_epoch);
    rest = rest.slice(static_cast<size_t>(batch.size));
  }
  // DeleteRecords may have left an empty log that starts inside a batch.
  const bool continues =
      log.empty() ? next <= end : next == end && log.leader_epochs().epoch_of(end - 1) == epoch;
  if (rest.empty() || !continues) return {};
  const auto appended = log.append_as_follower(std::move(rest));
  return appended ? wire::Status() : appended.error();
}

// A power cut may have set the clock back.  Records without timestamps would then expire early.
wire::Status replay_chain(const FoundJournal& journal, std::span<const StoredEntry> chain,
                          Log& log) {
  const wire::Offset recovered_end = log.log_end_offset();
  const wire::TimestampMs written_ms =
      std::max(journal.modified_ms, log.segments().active().modified_ms());
  // An entry ends where the next one begins, at the latest.  So the log has all before this one.
  auto first = std::ranges::upper_bound(chain, recovered_end, {}, &StoredEntry::first_offset);
  if (first != chain.begin()) --first;
  for (const StoredEntry& entry : std::span(first, chain.end())) {
    const auto batches = read_part(*journal.file, entry.position, entry.size);
    if (!batches) return batches.error();
    if (auto status = replay_entry(entry, *batches, log); !status) return status;
  }
  if (log.log_end_offset() == recovered_end) return {};
  const LogSegments& segments = log.segments();
  for (size_t i = segments.index_of(recovered_end); i < segments.size(); ++i) {
    if (segments[i].modified_ms() >= written_ms) continue;
    if (auto status = segments[i].set_modified(written_ms); !status) return status;
  }
  return {};
}

wire::Status sync_replayed(std::vector<std::pair<Log*, SyncWork>>& syncs, Helpers helpers) {
  do_side_by_side(
      syncs.size(), [&](size_t i) { syncs[i].second.run(); }, helpers);
  wire::Status result;
  for (const auto& [log, work] : std::exchange(syncs, {})) {
    if (auto status = log->syncs().complete_sync(work); !status && result.ok()) result = status;
    if (result.ok()) log->syncs().release_synced_file();
  }
  return result;
}

// Returns how many logs end before a gap in their entries.
wire::Result<size_t> replay_entries(const FoundJournal& journal, std::span<Log* const> logs,
                                    Helpers helpers) {
  size_t extended_logs = 0;
  size_t gaps = 0;
  std::vector<std::pair<Log*, SyncWork>> syncs;
  for (Log* log : logs) {
    const auto chain = last_chain(journal.entries, *log);
    if (chain.empty()) continue;
    const wire::Offset recovered_end = log->log_end_offset();
    if (auto status = replay_chain(journal, chain, *log); !status) return status.error();
    if (log->log_end_offset() != recovered_end) ++extended_logs;
    if (journal.is_damaged() && chain.back().first_offset > log->log_end_offset()) {
      // The log is not marked as suspect.  Syncs overlap, so one power cut can leave such a gap on all replicas.
      ++gaps;
      wire::log::warn("{} ends at offset {}: its later records in the journal lie behind a gap",
                      log->path(), log->log_end_offset());
    }
    // Also if nothing was missing: after a kill the batches may be only in the page cache.
    if (log->syncs().synced_offset() == log->log_end_offset()) continue;
    if (auto work = log->syncs().begin_sync()) syncs.emplace_back(log, std::move(*work));
    if (syncs.size() < kReplayedAtOnce) continue;
    if (auto status = sync_replayed(syncs, helpers); !status) return status.error();
  }
  if (auto status = sync_replayed(syncs, helpers); !status) return status.error();
  if (extended_logs > 0)
    wire::log::info("{}: restored the last records of {} partitions", journal.path, extended_logs);
  return gaps;
}

wire::Status keep_damaged_journal(const LogDirectory& directory) {
  FileSystem& files = directory.services().files;
  const auto status = files.rename(join_path(directory.path(), kJournalFile),
                                   join_path(directory.path(), kDamagedJournalFile));
  return status ? files.sync_directory(directory.path()) : status;
}

}  // namespace

wire::Result<Replayed> replay_journal(LogDirectory& directory, std::span<Log* const> logs,
                                      Helpers helpers) {
  FileSystem& files = directory.services().files;
  const std::string path = join_path(directory.path(), kJournalFile);
  if (!files.exists(path)) return Replayed{};
  auto journal = read_journal(files, path);
  if (!journal) return journal.error();
  const bool is_damaged = journal->is_damaged();
  if (is_damaged) {
    wire::log::warn(
        "{} has a damaged part before whole ones. If a power cut has torn it, its records were not "
        "acknowledged; if the disk has damaged it, they may be lost. It is kept as {}",
        path, kDamagedJournalFile);
  }
  const auto gaps = replay_entries(*journal, logs, helpers);
  journal->file.reset();
  if (!gaps) return gaps.error();
  if (!directory.online()) return directory.failure();
  const bool may_have_lost_records = journal->lacks_block || *gaps > 0;
  // The next start does not read this journal.
  if (may_have_lost_records) {
    if (auto status = remove_synced_mark(files, directory.path()); !status) return status.error();
  }
  const auto status = is_damaged ? keep_damaged_journal(directory) : remove_journal(directory);
  if (!status) return status.error();
  return Replayed{.may_have_lost_records = may_have_lost_records};
}

wire::Status remove_journal(const LogDirectory& directory) {
  FileSystem& files = directory.services().files;
  const std::string path = join_path(directory.path(), kJournalFile);
  if (!files.exists(path)) return {};
  if (auto status = files.remove(path); !status) return status;
  // The chains of the next journal are numbered anew, so its file must be a new one.
  return files.sync_directory(directory.path());
}

}  // namespace storage
