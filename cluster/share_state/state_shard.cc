#include "cluster/share_state/state_shard.h"

#include <optional>
#include <utility>

#include "cluster/share_state/state_batches.h"

namespace cluster::share_state {

using coordinator::Record;
using wire::ErrorCode;

namespace {

wire::Error plain_error(ErrorCode code) {
  return {code, std::string(wire::error_message(code))};
}

}  // namespace

StateShard::StateShard(const StateOptions& options, Ports ports, wire::PartitionIndex partition,
                       wire::Epoch leader_epoch)
    : options_(options),
      ports_(ports),
      runtime_(ports.runtime,
               {.commit_timeout_ms = options.write_timeout_ms,
                .load_bytes = options.load_buffer_size,
                .compression = options.compression,
                .fold = fold_state_records},
               coordinator::CoordinatorKind::kShare, partition, leader_epoch, inspect_state_record),
      timers_(ports.runtime.clock, ports.runtime.timers) {}

void StateShard::load() {
  runtime_.load(
      [this] {
        // Topics may have been deleted while the partition had no leader.
        on_topics_deleted();
        sweep_later(options_.cold_snapshot_interval_ms, {Sweep::Job::kFindWarm});
        sweep_later(options_.prune_interval_ms, {Sweep::Job::kPrune});
      },
      [this] { timers_.cancel_all(); });
}

void StateShard::close() {
  const coordinator::Outbox::Turn turn(ports_.outbox);
  timers_.cancel_all();
  runtime_.close();
}

void StateShard::on_high_watermark(wire::Offset high_watermark) {
  const coordinator::Outbox::Turn turn(ports_.outbox);
  runtime_.on_high_watermark(high_watermark);
}

bool StateShard::exists(const ShareKey& key) const {
  const metadata::TopicPtr topic = ports_.image->topic(key.topic_id);
  return topic != nullptr && topic->partition(key.partition) != nullptr;
}

void StateShard::handle(Operation operation, const ShareKey& key, const ShareState& request,
                        StateCallback done) {
  std::optional<StateRow> stored;
  if (runtime_.availability() == ErrorCode::kNone) {
    if (const auto bytes = runtime_.state().get(coordinator::View::kLatest, row_key(key)))
      stored = parse_row(*bytes);
  }
  const StateRow* const row = stored ? &*stored : nullptr;
  std::vector<Record> records;
  wire::Error refusal = check(operation, key, request, row);
  StateResult result = refusal.code == ErrorCode::kNone
                           ? StateResult(decide(operation, key, request, row, records))
                           : StateResult(std::move(refusal));
  // Fails if the partition is loading, or if the read has found the rows damaged.
  runtime_.write(std::move(records), [&outbox = ports_.outbox, result = std::move(result),
                                      done = std::move(done)](ErrorCode error) mutable {
    if (error != ErrorCode::kNone) result = plain_error(error);
    const coordinator::Outbox::Turn turn(outbox);
    outbox.post([result = std::move(result), done = std::move(done)]() mutable {
      done(std::move(result));
    });
  });
}

wire::Error StateShard::check(Operation operation, const ShareKey& key, const ShareState& request,
                              const StateRow* row) const {
  if (key.partition < 0)
    return {ErrorCode::kInvalidRequest, "The partition id cannot be a negative number."};
  const bool is_write = operation == Operation::kWrite;
  const bool has_leader_epoch = is_write || operation == Operation::kRead;
  const bool has_state_epoch = is_write || operation == Operation::kInitialize;
  if (has_leader_epoch && request.leader_epoch < 0)
    return {ErrorCode::kInvalidRequest, "The leader epoch cannot be a negative number."};
  if (has_state_epoch && request.state_epoch < 0)
    return {ErrorCode::kInvalidRequest, "The state epoch cannot be a negative number."};
  if (has_leader_epoch) {
    if (row == nullptr) {
      return {ErrorCode::kInvalidRequest,
              std::string(is_write ? "Write" : "Read") +
                  " operation on uninitialized share partition not allowed."};
    }
    if (request.leader_epoch < row->highest_leader_epoch)
      return plain_error(ErrorCode::kFencedLeaderEpoch);
  }
  if (has_state_epoch && row != nullptr && request.state_epoch < row->highest_state_epoch) {
    return plain_error(ErrorCode::kFencedStateEpoch);
  }
  if (!exists(key)) return plain_error(ErrorCode::kUnknownTopicOrPartition);
  return {ErrorCode::kNone, {}};
}

ShareState StateShard::decide(Operation operation, const ShareKey& key, const ShareState& request,
                              const StateRow* row, std::vector<Record>& records) const {
  switch (operation) {
    case Operation::kInitialize: {
      StateRow fresh;
      fresh.state.state_epoch = request.state_epoch;
      fresh.state.start_offset = request.start_offset;
      fresh.state.delivery_complete_count = request.start_offset == wire::kNoOffset ? -1 : 0;
      fresh.snapshot_epoch = row == nullptr ? 0 : row->snapshot_epoch + 1;
      fresh.create_timestamp = fresh.write_timestamp = ports_.runtime.clock.wall_ms();
      records.push_back(snapshot_record(key, fresh));
      break;
    }
    case Operation::kRead:
      if (request.leader_epoch > row->highest_leader_epoch) {
        StateRow led = *row;
        led.state.leader_epoch = request.leader_epoch;
        records.push_back(write_record(key, std::move(led), {}));
      }
      return row->state;
    case Operation::kWrite:
      records.push_back(write_record(key, *row, request));
      break;
    case Operation::kDelete:
      if (row != nullptr) records.push_back(state_tombstone(key));
      break;
    case Operation::kSummarize:
      if (row == nullptr) break;
      return {row->state.state_epoch, row->state.leader_epoch, row->state.start_offset,
              row->state.delivery_complete_count};
  }
  return {};
}

Record StateShard::write_record(const ShareKey& key, StateRow row, const ShareState& write) const {
  const bool is_snapshot = row.updates_since_snapshot >= options_.updates_per_snapshot;
  if (!is_snapshot) row.state.batches.clear();
  add_write(row.state, write);
  if (!is_snapshot) return update_record(key, row.snapshot_epoch, row.state);
  ++row.snapshot_epoch;
  row.create_timestamp = row.write_timestamp = ports_.runtime.clock.wall_ms();
  return snapshot_record(key, row);
}

}  // namespace cluster::share_state
