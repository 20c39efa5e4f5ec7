#include "storage/recovery/producer_recovery.h"

#include <utility>

#include "wire/base/log.h"

namespace storage {
namespace {

// A replay across lost markers would leave their transactions open for ever.  So this rebuilds the indexes up
// to the last loss one by one, and returns where the replay begins.
wire::Result<wire::Offset> rebuild_aborted_before_losses(const LoadingLog& log,
                                                         wire::Offset first_marker) {
  const size_t first = log.segments.index_of(first_marker);
  size_t end = log.segments.size();
  while (end > first && !log.segments[end - 1].loss()) --end;
  if (end == first) return first_marker;
  for (size_t i = first; i < end; ++i) {
    if (log.segments[i].transaction_index().is_damaged()) continue;
    if (const auto rebuilt = log.aborts.rebuild(i); !rebuilt) return rebuilt.error();
  }
  return log.segments[end].base_offset();
}

}  // namespace

wire::Status rebuild_transaction_indexes(LoadingLog& log, const FoundManifest& manifest) {
  for (size_t i = 0; i < log.segments.size(); ++i) {
    Segment& segment = log.segments[i];
    const auto is_damaged = segment.is_transaction_index_damaged();
    if (!is_damaged) return is_damaged.error();
    if (!(*is_damaged || manifest.is_lost()) || segment.loss()) continue;
    const auto rebuilt = log.aborts.rebuild(i);
    if (!rebuilt) return rebuilt.error();
    if (!*is_damaged) continue;
    const std::string path = segment.path(kTransactionIndexSuffix);
    const bool may_be_torn =
        !log.known.is_clean && i >= log.segments.index_of(log.known.recovery_point);
    if (!*rebuilt) {
      wire::log::error(
          "{} and its segment are damaged: read_committed consumers cannot read there. Restore the "
          "segment from a backup, unless another replica has it",
          path);
    } else if (!may_be_torn) {
      wire::log::warn("{} is damaged, and is rebuilt from its segment", path);
    }
  }
  return {};
}

wire::Status recover_producers(LoadingLog& log, std::optional<wire::Offset> first_marker) {
  const auto from = first_marker ? rebuild_aborted_before_losses(log, *first_marker) : INT64_MAX;
  if (!from) return from.error();
  const auto damage = log.producers.recover(log.known.recovery_point, *from);
  if (!damage) return damage.error();
  wire::Status status = *damage == wire::kNoOffset ? wire::Status() : log.mark_wrong_state(*damage);
  if (!status || !first_marker) return status;
  // The aborted transactions that this has found again belong into the files of sealed segments now:
  // checkpoints write the active one's, and the next recovery may begin after them.
  for (size_t i = 0; i + 1 < log.segments.size(); ++i) {
    auto written = log.segments[i].write_indexes();
    if (!written) return written.error();
    if (!written->empty()) log.folder.unsynced().names = true;
    log.folder.unsynced().add_files(std::move(*written));
  }
  return {};
}

}  // namespace storage
