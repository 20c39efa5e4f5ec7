#include "storage/log/checked_scanner.h"

namespace storage {

bool has_expected_epoch(const LogEntry& entry, const LeaderEpochs& epochs) {
  return entry.magic < 2 ||
         epochs.epoch_of(entry.last_offset).value_or(entry.leader_epoch) == entry.leader_epoch;
}

wire::Result<bool> CheckedScanner::next() {
  if (!is_scanner_ahead_) {
    auto more = scanner_.next();
    damage_ = scanner_.why();
    if (!more || !*more) return more;
  }
  const LogEntry entry = scanner_.entry();
  const auto bytes = scanner_.bytes();
  if (!bytes && bytes.error().code != wire::ErrorCode::kCorruptMessage) return bytes.error();
  if (!bytes || !has_valid_crc(entry, *bytes)) {
    damage_ = bytes ? "the checksum does not match" : "the file ends within a batch";
    return false;
  }
  const auto has_following = scanner_.next();
  if (!has_following) return has_following.error();
  is_scanner_ahead_ = *has_following;
  damage_ = find_fault(entry, *has_following ? &scanner_.entry() : nullptr);
  if (!damage_.empty()) return false;
  const auto has_moved = indexed_.has_moved(
      file_, entry, next_offset_, *has_following ? scanner_.entry().base_offset : end_offset_);
  if (!has_moved) return has_moved.error();
  if (*has_moved) {
    damage_ = "the index has the batch at another offset";
    return false;
  }
  entry_ = entry;
  position_ = entry.end();
  next_offset_ = entry.last_offset + 1;
  return true;
}

std::string_view CheckedScanner::find_fault(const LogEntry& entry,
                                            const LogEntry* following) const {
  // A base offset that is too high looks like the gap of a compaction, until the next batch.
  const bool is_too_high = entry.base_offset > next_offset_ && following != nullptr &&
                           following->base_offset <= entry.last_offset;
  if (entry.base_offset < next_offset_ || entry.last_offset >= end_offset_ || is_too_high)
    return "the offsets are out of order";
  if (has_expected_epoch(entry, epochs_)) return {};
  // The table alone is no proof: other versions have left epochs out.  A neighbour would show that.
  const auto shares_it = [&](const LogEntry* other) {
    return other != nullptr && other->size > 0 && other->leader_epoch == entry.leader_epoch &&
           !has_expected_epoch(*other, epochs_);
  };
  return shares_it(&entry_) || shares_it(following) ? "" : "the leader epoch is wrong";
}

}  // namespace storage
