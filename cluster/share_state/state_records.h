// Apache's records in `__share_group_state`, and the rows that are made of them.
//
// A ShareSnapshot has the whole state of a share partition, a ShareUpdate a change to it.  So the
// newest value of each record key is not the state.  All records of a share partition are folded into
// one row.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "cluster/coordinator/log_replay.h"
#include "cluster/coordinator/materialized_state.h"
#include "cluster/coordinator/record.h"
#include "cluster/share_state/persister.h"

namespace cluster::share_state {

struct StateRow {
  ShareState state;
  int32_t snapshot_epoch = 0;
  // They differ after a snapshot of a cold partition.
  wire::TimestampMs create_timestamp = 0;
  wire::TimestampMs write_timestamp = 0;
  // The rest is in no record.  The log is needed from the newest snapshot on.
  wire::Offset snapshot_offset = 0;
  int32_t updates_since_snapshot = 0;
  // Requests with lower epochs are fenced.  An initialization lowers those of `state`, not these.
  wire::Epoch highest_leader_epoch = wire::kNoEpoch;
  int32_t highest_state_epoch = -1;
};

coordinator::Record snapshot_record(const ShareKey& key, const StateRow& row);
coordinator::Record update_record(const ShareKey& key, int32_t snapshot_epoch,
                                  const ShareState& change);
coordinator::Record state_tombstone(const ShareKey& key);

std::string row_key(const ShareKey& key);
// Nothing if the bytes are no row's.
std::optional<ShareKey> parse_row_key(std::string_view key);
std::optional<StateRow> parse_row(std::string_view value);

coordinator::LogReplay::Verdict inspect_state_record(coordinator::Record& record);
// A coordinator::Fold.  REQUIRES: inspect_state_record() takes each record.
void fold_state_records(const coordinator::MaterializedState& rows,
                        std::span<coordinator::AppendedRecord> records);

}  // namespace cluster::share_state
