// InFlightRecords under random requests, failed writes and restarts, beside a model with one entry for
// each offset: no record has two owners, no accepted record is delivered again, and none is skipped.
#include <algorithm>
#include <deque>
#include <vector>

#include <gtest/gtest.h>

#include "cluster/share/in_flight_records.h"
#include "cluster/share/record_selection.h"
#include "wire/base/random.h"

namespace cluster::share {
namespace {

using wire::Offset;

class InFlightModel {
 public:
  explicit InFlightModel(uint64_t seed) : random_(seed) {
    config_.share_record_lock_duration_ms = 100;
    config_.share_delivery_count_limit = static_cast<int32_t>(2 + below(5));
    config_.share_partition_max_record_locks = static_cast<int32_t>(10 + below(40));
    for (Offset first = 0; first < 120;) {
      if (below(6) == 0) first += below(5);  // compacted
      const auto& batch = log_.emplace_back(
          storage::BatchExtent{first, first + below(8), 1, /*is_aborted=*/below(7) == 0});
      first = batch.last_offset + 1;
      model_.resize(static_cast<size_t>(first));
      for (Offset offset = batch.first_offset; offset < first; ++offset) {
        at(offset).is_aborted = batch.is_aborted;
        at(offset).exists = !batch.is_aborted;
      }
    }
  }

  void step() {
    const Owner owner = 1 + random_.below(3);
    const int64_t choice = below(100);
    if (choice < 30) return fetch(owner);
    if (choice < 60) return acknowledge(owner);
    if (choice < 88) return complete_write(below(5) != 0);
    if (choice < 94) return pass_time(below(70));
    if (choice < 97) return close_session(owner);
    if (choice < 99) return restart();
    delete_records();
  }

  // Accepts all that is left.
  void drain() {
    while (!writes_.empty()) complete_write(true);
    pass_time(100);
    for (int round = 0; round < 1'000 && records_.start_offset() < end(); ++round) {
      fetch(1);
      for (Offset offset = records_.start_offset(); offset < end(); ++offset) {
        if (at(offset).owner == 1) send(1, {offset, offset, {1}});
      }
      while (!writes_.empty()) complete_write(true);
    }
    ASSERT_EQ(records_.start_offset(), end());
    for (Offset offset = log_start_; offset < end(); ++offset)
      ASSERT_TRUE(!at(offset).exists || at(offset).is_done) << "skipped " << offset;
  }

 private:
  struct Record {
    bool exists = false;
    bool is_aborted = false;
    bool is_done = false;  // accepted, rejected, or out of deliveries
    Owner owner = 0;
    wire::DurationMs deadline_ms = 0;
    WriteId write = kNoWrite;
    int8_t type = 0;  // of that write
    int deliveries = 0;
    share_state::StateBatch stored = {};  // delivery_count 0: nothing
  };

  int64_t below(uint64_t bound) { return static_cast<int64_t>(random_.below(bound)); }
  Offset end() const { return static_cast<Offset>(model_.size()); }
  Record& at(Offset offset) { return model_.at(static_cast<size_t>(offset)); }

  void fetch(Owner owner) {
    const Offset next = records_.next_offset(config_);
    if (next == wire::kNoOffset || next >= end()) return;
    std::span<const storage::BatchExtent> batches = log_;
    while (batches.front().last_offset < next) batches = batches.subspan(1);
    if (batches.front().is_aborted) return records_.skip_to(batches.front().last_offset);
    if (batches.front().first_offset > next)
      return records_.skip_to(batches.front().first_offset - 1);
    batches = batches.first(std::min(batches.size(), static_cast<size_t>(1 + below(9))));
    const AcquireRequest request{owner, static_cast<AcquireMode>(below(2)), 1 + below(25),
                                 static_cast<int32_t>(below(12)), now_ms_};
    const auto selection =
        select_records(records_, request, config_, batches, batches.back().last_offset);
    records_.acquire(selection);
    ASSERT_EQ(acquired_records(selection).at(0).first_offset, next);
    int64_t count = 0;
    for (const auto& acquired : acquired_records(selection)) {
      ASSERT_LE(acquired.last_offset, batches.back().last_offset);
      for (Offset offset = acquired.first_offset; offset <= acquired.last_offset; ++offset) {
        Record& record = at(offset);
        ASSERT_EQ(record.owner, 0U) << "two owners of " << offset;
        ASSERT_FALSE(record.is_done || record.is_aborted) << "delivered " << offset;
        ASSERT_EQ(acquired.delivery_count, ++record.deliveries);
        ASSERT_LE(record.deliveries, config_.share_delivery_count_limit);
        record.owner = owner;
        record.deadline_ms = now_ms_ + 100;
        ++count;
      }
    }
    ASSERT_TRUE(request.mode != AcquireMode::kRecordLimit || count <= request.max_records);
  }

  void acknowledge(Owner owner) {
    Offset first = records_.start_offset() + below(15);
    const bool is_careful = below(5) != 0;
    const auto is_own = [&](Offset offset) {
      return at(offset).owner == owner && at(offset).write == kNoWrite;
    };
    while (is_careful && first < end() && !is_own(first)) ++first;
    if (first >= end()) return;
    Offset last = first;
    while (last + 1 < end() && below(12) != 0 && (!is_careful || is_own(last + 1))) ++last;
    AcknowledgementBatch batch{first, last, {}};
    for (int64_t types = below(2) == 0 ? 1 : last - first + 1; types > 0; --types)
      batch.acknowledge_types.push_back(static_cast<int8_t>(1 + below(4)));
    send(owner, batch);
  }

  void send(Owner owner, const AcknowledgementBatch& batch) {
    bool is_allowed = true;
    for (Offset offset = batch.first_offset; offset <= batch.last_offset; ++offset)
      is_allowed = is_allowed && at(offset).owner == owner && at(offset).write == kNoWrite;
    const auto state = records_.acknowledge(owner, {&batch, 1}, ++last_write_, config_, now_ms_);
    ASSERT_EQ(state.ok(), is_allowed);
    if (!state) return;
    const auto& types = batch.acknowledge_types;
    for (Offset offset = batch.first_offset; offset <= batch.last_offset; ++offset) {
      Record& record = at(offset);
      record.type = types[static_cast<size_t>(offset - batch.first_offset) % types.size()];
      if (record.type == 4) {
        record.deadline_ms = now_ms_ + 100;
      } else {
        record.write = last_write_;
      }
    }
    writes_.emplace_back(last_write_, *state);
  }

  void release(Record& record) const {
    record.owner = 0;
    record.is_done = record.deliveries >= config_.share_delivery_count_limit;
  }

  void complete_write(bool succeeds) {
    if (writes_.empty()) return;
    const auto [id, state] = writes_.front();
    writes_.pop_front();
    records_.complete_write(id, succeeds);
    if (succeeds) store(state);
    for (Record& record : model_) {
      if (record.write != id) continue;
      record.write = kNoWrite;
      if (!succeeds) continue;
      release(record);
      if (record.type != 2) record.is_done = true;
    }
  }

  void store(const share_state::ShareState& state) {
    stored_start_ = std::max(stored_start_, state.start_offset);
    for (const auto& batch : state.batches) {
      for (Offset offset = batch.first_offset; offset <= batch.last_offset; ++offset)
        at(offset).stored = {offset, offset, batch.delivery_state, batch.delivery_count};
    }
  }

  void pass_time(wire::DurationMs duration_ms) {
    now_ms_ += duration_ms;
    for (Record& record : model_) {
      if (record.owner != 0 && record.write == kNoWrite && record.deadline_ms <= now_ms_)
        release(record);
    }
    writes_.emplace_back(++last_write_, records_.expire_locks(config_, now_ms_));
  }

  void close_session(Owner owner) {
    for (Record& record : model_) {
      if (record.owner == owner) record.deadline_ms = now_ms_;
    }
    records_.end_locks(owner, now_ms_);
    pass_time(0);
  }

  void delete_records() {
    log_start_ = std::min(records_.start_offset() + below(10), end());
    records_.drop_before(log_start_);
  }

  // Locks and unwritten deliveries are lost.  What a member was told to be accepted is not.
  void restart() {
    writes_.clear();
    std::vector<share_state::StateBatch> batches;
    for (Offset offset = stored_start_; offset < end(); ++offset) {
      Record& record = at(offset);
      if (record.stored.delivery_count > 0) batches.push_back(record.stored);
      const bool was_acknowledged = record.is_done && (record.type == 1 || record.type == 3) &&
                                    record.deliveries < config_.share_delivery_count_limit;
      record.is_done = record.stored.delivery_state != 0;
      ASSERT_TRUE(record.is_done || !was_acknowledged) << "lost " << offset;
      record.deliveries = record.stored.delivery_count;
      record.owner = record.write = 0;
    }
    records_ = *InFlightRecords::restore(stored_start_, batches);
    records_.drop_before(log_start_);
  }

  wire::SeededRandom random_;
  groups::GroupConfig config_;
  std::vector<storage::BatchExtent> log_;
  Offset log_start_ = 0;
  wire::DurationMs now_ms_ = 0;
  InFlightRecords records_;
  std::vector<Record> model_;
  std::deque<std::pair<WriteId, share_state::ShareState>> writes_;
  WriteId last_write_ = kNoWrite;
  Offset stored_start_ = 0;
};

TEST(InFlightRecordsProperty, EachRecordHasOneOwnerAndOneOutcome) {
  for (uint64_t seed = 1; seed <= 300 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    InFlightModel model(seed);
    for (int step = 0; step < 300 && !HasFailure(); ++step) model.step();
    model.drain();
  }
}

}  // namespace
}  // namespace cluster::share
