// LogSyncs: what the journal of the directory takes of the log, and gives back.
#include <algorithm>
#include <utility>

#include "storage/log/log_syncs.h"

namespace storage {

// An entry has nothing but batches, and they must lead to the same log when they are appended again.
bool LogSyncs::may_be_journaled() const {
  if (folder_.is_closed() || folder_.unsynced().any() || syncs_more_than_batches_) return false;
  if (epochs_.source() || folder_.topic_id().is_zero()) return false;
  if (unjournaled_bytes() > segments_.active().size()) return false;
  // A replay needs the epoch of each record behind which it may go on.
  const wire::Offset last = std::max<wire::Offset>(first_unjournaled_offset() - 1, 0);
  return epochs_.table().epoch_of(last).has_value();
}

wire::Result<std::optional<LogSyncs::Unjournaled>> LogSyncs::find_unjournaled() {
  Segment& active = segments_.active();
  const auto file = active.file();
  if (!file) return folder_.fail(file.error());
  const int64_t position = active.size() - unjournaled_bytes();
  FileWrites writes{*file, (*file)->last_write(), Caching::kKeep};
  if (auto pending = (*file)->share_pending(position, unjournaled_bytes()))
    return std::optional(Unjournaled{std::move(*pending), std::move(writes)});

  // Some are written already, as for a producer with acks=1.
  const auto size = static_cast<size_t>(unjournaled_bytes());
  const auto copy = std::make_shared_for_overwrite<uint8_t[]>(size);
  const auto count = (*file)->read_cached(position, {copy.get(), size});
  if (count && *count == size)
    return std::optional(Unjournaled{{wire::Bytes(copy, copy.get(), size)}, std::move(writes)});
  folder_.unsynced().files.push_back(*file);
  if (!count) return count.error();
  return std::optional<Unjournaled>();
}

JournalEntry LogSyncs::note_copied(uint64_t new_chain) {
  if (journaled_.chain == 0) journaled_.chain = new_chain;
  const wire::Offset first = first_unjournaled_offset();
  journaled_.copied_offset = segments_.end_offset;
  journaled_.covered_bytes = appended_bytes_;
  return {.topic_id = folder_.topic_id(),
          .partition = folder_.name().partition,
          .chain = journaled_.chain,
          .first_offset = first,
          .previous_epoch = epochs_.table().epoch_of(first - 1).value_or(wire::kNoEpoch)};
}

bool LogSyncs::may_begin_chain() const {
  const Unsynced& unsynced = folder_.unsynced();
  return journaled_.chain == 0 && !sync_in_progress_ && !unsynced.truncation && !unsynced.parent;
}

JournalEntry LogSyncs::begin_chain(uint64_t chain) {
  journaled_.chain = chain;
  return {.topic_id = folder_.topic_id(), .partition = folder_.name().partition, .chain = chain};
}

void LogSyncs::note_journaled(uint64_t chain, wire::Offset end) {
  if (chain != journaled_.chain) return;
  flushed_offset_ = std::max(flushed_offset_, end);
  writes_.note_written(end);
}

}  // namespace storage
