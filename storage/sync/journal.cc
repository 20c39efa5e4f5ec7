#include "storage/sync/journal.h"

#include <algorithm>
#include <utility>

#include "storage/log/journal_format.h"
#include "wire/base/log.h"

namespace storage {

namespace {

// A sync of a file that has grown also writes its size and its new blocks, and takes twice as long.
constexpr size_t kJournalGrowthBytes = 64 << 10;
static_assert(kJournalBlockBytes % kJournalGrowthBytes == 0);
// A start after a power cut reads the whole file, and appends up to all of it to the segments.
constexpr size_t kJournalGrowthMax = 4;
constexpr int64_t kFreeBytesForGrowth = int64_t{4} << 30;

bool is_in_segments(const Log& log, wire::Offset end) {
  // A truncation may have taken the records away.
  return log.syncs().synced_offset() >= std::min(end, log.log_end_offset());
}

}  // namespace

bool Journal::suits(const Log& log) {
  return log.syncs().may_be_journaled() && log.syncs().unjournaled_bytes() <= kEntryBytesMax;
}

bool Journal::add(Log& log) {
  const auto batch_bytes = static_cast<size_t>(log.syncs().unjournaled_bytes());
  if (batch_bytes == 0) return true;
  if (!open() || !make_room(kJournalEntryHeaderBytes + batch_bytes)) return false;
  auto found = log.syncs().find_unjournaled();
  if (!found && directory_.online() && !std::exchange(has_logged_read_error_, true))
    wire::log::warn("{}. The segment is synced without the journal", found.error().detail);
  if (!found || !*found) return directory_.online();
  const JournalEntry entry = log.syncs().note_copied(chains_ + 1);
  add_entry(entry, std::move((*found)->batches));
  segment_writes_.push_back(std::move((*found)->writes));
  blocks_.back().ends[&log] = log.log_end_offset();
  added_.push_back({&log, entry.chain, log.log_end_offset()});
  return true;
}

// A replay compares epochs, but a log that was emptied has none.
void Journal::end_old_chains(Log& log) {
  if (file() == nullptr || !log.syncs().may_begin_chain() || !make_room(kJournalEntryHeaderBytes))
    return;
  add_entry(log.syncs().begin_chain(chains_ + 1));
  added_.push_back({nullptr, chains_, 0});
}

void Journal::add_entry(const JournalEntry& entry, std::vector<wire::Bytes> batches) {
  frame_.add(entry, std::move(batches));
  chains_ = std::max(chains_, entry.chain);
}

bool Journal::open() {
  if (!directory_.online()) return false;
  if (file() != nullptr) return true;
  for (Sync& sync : syncs_) {
    auto opened = directory_.open(join_path(directory_.path(), kJournalFile), OpenMode::kCreate);
    if (const auto status = opened ? (*opened)->keep_open() : opened.error(); !status) {
      directory_.fail(status.error());
      return false;
    }
    sync.file = std::move(*opened);
  }
  salt_ = directory_.services().random.next();
  ++name_changes_;
  return true;
}

bool Journal::make_room(size_t entry_bytes) {
  const size_t end = position_ + frame_.size() + entry_bytes;
  if (!blocks_.empty() && end <= kJournalBlockBytes) return true;
  return write_frame() && begin_block();
}

bool Journal::is_free(const Block& block) {
  return std::ranges::all_of(block.ends.in_any_order(), [](const auto& each) {
    return is_in_segments(*each.first, each.second);
  });
}

// A block that is used again is written in place, so its syncs need no commit of the file system.
bool Journal::begin_block() {
  if (!blocks_.empty() && name_changes_synced_ == name_changes_ && is_free(blocks_.front())) {
    std::rotate(blocks_.begin(), blocks_.begin() + 1, blocks_.end());
    blocks_.back().ends.clear();
    blocks_.back().was_overdue = false;
  } else if (blocks_.size() < blocks_max()) {
    blocks_.push_back({.index = blocks_.size()});
  } else {
    return false;
  }
  position_ = 0;
  ++salt_;
  follow_rate();
  return true;
}

// Each time that half of the blocks are filled, all their segments are synced.  With room for the
// records of a second, those syncs stay few and large.  The file never shrinks.
void Journal::follow_rate() {
  const wire::TimestampMs now_ms = directory_.services().clock.monotonic_ms();
  if (now_ms - second_began_ms_ >= 1'000) {
    second_began_ms_ = now_ms;
    blocks_this_second_ = 0;
  }
  if (++blocks_this_second_ <= blocks_max() ||
      blocks_max() >= kJournalGrowthMax * directory_.services().journal_blocks_max)
    return;
  const auto space = directory_.space();
  if (space && space->free_bytes >= kFreeBytesForGrowth) ++extra_blocks_;
}

bool Journal::write_frame() {
  if (frame_.empty()) return true;
  const size_t position = blocks_.back().index * kJournalBlockBytes + position_;
  const size_t size = round_up_to_journal_page(frame_.size());
  position_ += size;
  const auto at = static_cast<int64_t>(position);
  wire::Status status = directory_.may_defer_writes()
                            ? file()->defer_write(at, frame_.seal(salt_), Caching::kBypass)
                            : file()->write(at, frame_.seal(salt_));
  if (status && size < kJournalGrowthBytes && position + size > file_size_)
    status = grow_file(position + size);
  file_size_ = std::max(file_size_, position + size);
  if (!status) directory_.fail(status.error());
  return status.ok();
}

// A page at a time: the kernel keeps a larger write in one large page, and of two syncs with frames
// in the same page the second waits for the first.
wire::Status Journal::grow_file(size_t frame_end) {
  static constexpr std::array<uint8_t, kJournalPageBytes> kZeros = {};
  for (file_size_ = frame_end; file_size_ % kJournalGrowthBytes != 0; file_size_ += kZeros.size()) {
    if (auto status = file()->write(static_cast<int64_t>(file_size_), wire::Bytes::unowned(kZeros));
        !status)
      return status;
  }
  return {};
}

void Journal::forget(const Log& log) {
  bool had_entries = false;
  for (Block& block : blocks_) had_entries |= block.ends.erase(&log) != 0;
  // A power cut may bring the log back until its directory's new name is on the disk.
  if (had_entries && log.syncs().synced_offset() < log.syncs().flushed_offset()) ++name_changes_;
  const auto forget_in = [&log](std::vector<Added>& all) {
    for (Added& added : all) {
      if (added.log == &log) added.log = nullptr;
    }
  };
  forget_in(added_);
  for (Sync& sync : syncs_) forget_in(sync.added);
}

std::shared_ptr<SyncWork> Journal::begin_sync() {
  if (added_.empty() && name_changes_syncing_ == name_changes_) return nullptr;
  if (!directory_.online() || !write_frame()) return nullptr;
  Sync& sync = *std::ranges::find_if(syncs_, [](const Sync& each) { return each.work == nullptr; });
  sync.work = std::make_shared<SyncWork>(directory_.services().files, directory_.lock());
  // The segments come first, so that after a kill they have all that was acknowledged.
  sync.work->write_ = std::exchange(segment_writes_, {});
  sync.work->write_.push_back({file(), file()->last_write(), Caching::kBypass});
  sync.work->sync_.push_back(sync.file);
  if (name_changes_synced_ != name_changes_) sync.work->directories_.push_back(directory_.path());
  sync.name_changes = name_changes_syncing_ = name_changes_;
  sync.added.swap(added_);
  ++syncs_in_progress_;
  return sync.work;
}

// A sync covers the frames of earlier ones, too, so they may end in any order.
void Journal::complete_sync(const SyncWork& work) {
  Sync& sync =
      *std::ranges::find_if(syncs_, [&work](const Sync& each) { return each.work.get() == &work; });
  if (!work.result()) directory_.fail(work.result().error());
  if (directory_.online()) {
    name_changes_synced_ = std::max(name_changes_synced_, sync.name_changes);
    for (const Added& added : sync.added) {
      if (added.log != nullptr) added.log->syncs().note_journaled(added.chain, added.end);
    }
  }
  sync.added.clear();
  sync.work = nullptr;
  --syncs_in_progress_;
}

bool Journal::is_nearly_full() const {
  const size_t used_max = blocks_max() * 3 / 4;
  return blocks_.size() > used_max && !is_free(blocks_[blocks_.size() - used_max - 1]);
}

std::vector<Log*> Journal::take_overdue_logs() {
  std::vector<Log*> logs;
  for (size_t i = 0; i + blocks_max() / 2 < blocks_.size(); ++i) {
    if (std::exchange(blocks_[i].was_overdue, true)) continue;
    for (const auto& [log, end] : blocks_[i].ends.in_any_order()) {
      if (!is_in_segments(*log, end)) logs.push_back(log);
    }
  }
  // Not in the order of their addresses: a simulation must run the same each time.
  std::sort(logs.begin(), logs.end(),
            [](const Log* a, const Log* b) { return a->name() < b->name(); });
  return logs;
}

}  // namespace storage
