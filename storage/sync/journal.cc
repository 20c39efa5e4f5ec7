#include "storage/sync/journal.h"

#include <algorithm>
#include <span>

#include "storage/log/journal_format.h"
#include "wire/base/log.h"

namespace storage {

namespace {

// A sync of a file that has grown also writes its size and its new blocks, and takes twice as long.
constexpr size_t kJournalGrowthBytes = 64 << 10;
static_assert(kJournalBlockBytes % kJournalGrowthBytes == 0);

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
  const size_t size = kJournalEntryHeaderBytes + batch_bytes;
  if (!open() || !make_room(size)) return false;
  const auto count =
      log.syncs().read_unjournaled(next_entry(size).subspan(kJournalEntryHeaderBytes));
  if (!count && directory_.online() && !std::exchange(has_logged_read_error_, true))
    wire::log::warn("{}. The segment is synced without the journal", count.error().detail);
  if (!count || *count != batch_bytes) return directory_.online();
  const JournalEntry entry = log.syncs().note_copied(chains_ + 1);
  finish_entry(entry, size);
  blocks_.back().ends[&log] = log.log_end_offset();
  added_.push_back({&log, entry.chain, log.log_end_offset()});
  return true;
}

// A replay compares epochs, but a log that was emptied has none.
void Journal::end_old_chains(Log& log) {
  if (frame_.empty() || !log.syncs().may_begin_chain() || !make_room(kJournalEntryHeaderBytes))
    return;
  finish_entry(log.syncs().begin_chain(chains_ + 1), kJournalEntryHeaderBytes);
  added_.push_back({nullptr, chains_, 0});
}

std::span<uint8_t> Journal::next_entry(size_t size) {
  return std::span(frame_).subspan(std::max(frame_size_, kJournalFrameHeaderBytes), size);
}

void Journal::finish_entry(const JournalEntry& entry, size_t size) {
  write_journal_entry_header(entry, next_entry(size));
  chains_ = std::max(chains_, entry.chain);
  frame_size_ = std::max(frame_size_, kJournalFrameHeaderBytes) + size;
}

bool Journal::open() {
  if (!directory_.online()) return false;
  if (!frame_.empty()) return true;
  for (Sync& sync : syncs_) {
    auto file = directory_.open(join_path(directory_.path(), kJournalFile), OpenMode::kCreate);
    if (const auto status = file ? (*file)->keep_open() : file.error(); !status) {
      directory_.fail(status.error());
      return false;
    }
    sync.file = std::move(*file);
  }
  salt_ = directory_.services().random.next();
  frame_.resize(kJournalBlockBytes);
  ++name_changes_;
  return true;
}

bool Journal::make_room(size_t entry_bytes) {
  const size_t end = position_ + std::max(frame_size_, kJournalFrameHeaderBytes) + entry_bytes;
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
  return true;
}

bool Journal::write_frame() {
  if (frame_size_ == 0) return true;
  const size_t size = std::exchange(frame_size_, 0);
  const auto pages = std::span(frame_).first(round_up_to_journal_page(size));
  std::ranges::fill(pages.subspan(size), uint8_t{0});
  seal_journal_frame(salt_, pages.first(size));
  const size_t position = blocks_.back().index * kJournalBlockBytes + position_;
  position_ += pages.size();
  if (!write(position, pages)) return false;
  if (position + pages.size() <= file_size_) return true;
  // A page at a time: the kernel keeps a larger write in one large page, and of two syncs with frames
  // in the same page the second waits for the first.
  const auto zeros = pages.first(kJournalPageBytes);
  std::ranges::fill(zeros, uint8_t{0});
  for (file_size_ = position + pages.size(); file_size_ % kJournalGrowthBytes != 0;
       file_size_ += zeros.size()) {
    if (!write(file_size_, zeros)) return false;
  }
  return true;
}

bool Journal::write(size_t position, std::span<const uint8_t> pages) {
  // The next frame takes this memory before a queued write is made.
  const auto bytes =
      directory_.is_queuing() ? wire::Bytes::copy(pages) : wire::Bytes::unowned(pages);
  const auto status = syncs_.front().file->write(static_cast<int64_t>(position), bytes);
  if (!status) directory_.fail(status.error());
  return status.ok();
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
