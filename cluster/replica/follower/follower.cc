#include "cluster/replica/follower/follower.h"

#include <algorithm>
#include <utility>

#include "cluster/replica/leader/late_start.h"
#include "cluster/replica/repair/protection.h"
#include "wire/records/record_batch.h"

namespace cluster::replica {

using wire::Offset;
using wire::Result;

namespace {

// Its last record is of an old message format.
bool lacks_epochs(const storage::Log& log) {
  return !log.empty() && log.leader_epochs().empty();
}

// Where the last batch begins if it alone has an epoch that no leader has had yet.  No checksum covers that
// field.  Several such batches are no damage, but newer than the metadata.
Result<std::optional<Offset>> find_damaged_last_batch(const storage::Log& log,
                                                      wire::Epoch leader_epoch) {
  if (log.leader_epochs().latest_epoch() <= leader_epoch) return std::optional<Offset>();
  const Offset first =
      log.leader_epochs().end_offset_for(leader_epoch, log.log_end_offset()).end_offset;
  const auto batch = log.segments()[log.segments().index_of(first)].find(first);
  if (!batch) return batch.error();
  const bool is_last = *batch && (*batch)->last_offset + 1 == log.log_end_offset();
  return is_last ? std::optional(first) : std::nullopt;
}

// The base offset of the leader's batch in which the log ends.  Then the offset of its last batch is damaged.
std::optional<Offset> find_straddling_batch(const storage::Log& log, const wire::Bytes& records) {
  wire::BatchIterator batches(records);
  if (!batches.next() || log.empty()) return std::nullopt;
  const Offset base = batches.batch().base_offset();
  const bool straddles = base >= log.log_start_offset() && base < log.log_end_offset() &&
                         batches.batch().next_offset() > log.log_end_offset();
  return straddles ? std::optional(base) : std::nullopt;
}

// The leader does not check its newest records, and they may be damaged just as well.
std::optional<wire::RecordBatchView> first_valid_batch(const wire::Bytes& records) {
  wire::BatchIterator batches(records);
  if (!batches.next() || !batches.batch().crc_is_valid()) return std::nullopt;
  wire::RecordBatchView first = batches.batch();
  if (batches.next() && batches.batch().base_offset() < first.next_offset()) return std::nullopt;
  return first;
}

}  // namespace

wire::Status Follower::start() {
  is_caught_up_ = false;
  if (std::holds_alternative<SearchingEpochs>(phase_)) phase_ = Replicating{};
  const auto started = change_log([this](LogFollower& log) -> Result<FetchOutcome> {
    // It would drop all above a high watermark that may be stale, and a damaged leader may need that.
    if (lacks_epochs(log_.log())) return {LogUnchanged{}};
    return log.start();
  });
  return started ? wire::Status() : started.error();
}

// --- Each fetch goes to its phase ----------------------------------------------------------------

Follower::Phase Follower::phase() const {
  if (needs_room()) return AwaitingRoom{};
  if (needs_leader_end()) return AskingLeaderEnd{};
  if (needs_first_epoch()) return *first_epoch_;
  return phase_;
}

Follower::Question Follower::question() const {
  return std::visit([this](const auto& each) { return question_in(each); }, phase());
}

FetchPosition Follower::position() const {
  return {question().fetch_offset, partition_.leader_epoch()};
}

FetchPartition Follower::request(int32_t max_bytes) const {
  const Question asked = question();
  FetchPartition request;
  request.target.topic_id = partition_.topic_id();
  request.target.partition = partition_.name().partition;
  request.fetch_offset = asked.fetch_offset;
  request.current_leader_epoch = partition_.leader_epoch();
  request.last_fetched_epoch = asked.last_fetched_epoch;
  request.log_start_offset = log_.durable_log_start();
  request.max_bytes = max_bytes;
  return request;
}

Result<FetchOutcome> Follower::receive(wire::FetchResponse::PartitionData data) {
  SourceResponse response{.topic_id = partition_.topic_id(),
                          .high_watermark = data.high_watermark,
                          .log_start_offset = data.log_start_offset,
                          .leader_epoch = partition_.leader_epoch()};
  if (data.diverging_epoch.epoch != wire::kNoEpoch)
    response.diverging = {data.diverging_epoch.epoch, data.diverging_epoch.end_offset};
  if (data.records) response.records = *std::move(data.records);
  contact_ = std::max(contact_, Contact::kHeard);
  const bool starts_late =
      response.diverging && !is_interrupted() && is_late_start_refused(partition_, data);
  const auto mark_late_start = [&](LogFollower&) -> Result<FetchOutcome> {
    log_.log().mark_suspect(storage::SuspectMark::Cause::kLateStart, response.log_start_offset);
    return {LogUnchanged{}};
  };
  const auto receive_in_phase = [&](auto each) {
    return receive_in(std::move(each), std::move(response));
  };
  auto outcome = starts_late ? change_log(mark_late_start) : std::visit(receive_in_phase, phase());
  lag_ = std::max<Offset>(0, data.high_watermark - log_.log().log_end_offset());
  is_caught_up_ = lag_ == 0;
  return outcome;
}

Result<FetchOutcome> Follower::reset(Offset leader_start, Offset leader_end) {
  const storage::OffsetRange leader{leader_start, leader_end};
  return std::visit([&](const auto& each) { return reset_in(each, leader); }, phase());
}

// --- AwaitingRoom --------------------------------------------------------------------------------

bool Follower::needs_room() const {
  return awaits_room_ && log_.log().suspect_mark() && partition_.is_following();
}

// The response has the leader's log start offset, and no records.
Follower::Question Follower::question_in(const AwaitingRoom&) const {
  return question_in(AskingLeaderEnd{});
}

Result<FetchOutcome> Follower::receive_in(AwaitingRoom, const SourceResponse& response) {
  if (!response.diverging) return {CopyDeferred{}};
  copy_end_.reset();
  return change_log([&](LogFollower& log) { return log.defer_copy(response.log_start_offset); });
}

Result<FetchOutcome> Follower::reset_in(AwaitingRoom, storage::OffsetRange) {
  return {LogUnchanged{}};
}

// --- AskingLeaderEnd -----------------------------------------------------------------------------

bool Follower::needs_leader_end() const {
  const auto& mark = log_.log().suspect_mark();
  return mark && partition_.is_following() && (!mark->is_copying || !copy_end_);
}

Follower::Question Follower::question_in(const AskingLeaderEnd&) const {
  return {EpochSearch::kFetchOffset, partition_.leader_epoch()};
}

Result<FetchOutcome> Follower::receive_in(AskingLeaderEnd, const SourceResponse& response) {
  if (!response.diverging) return {LogUnchanged{}};
  if (!log_.log().suspect_mark()->is_copying) {
    auto begun =
        change_log([&](LogFollower& log) { return log.begin_copy(response.log_start_offset); });
    if (!begun) return begun;
  }
  // No fetch that is still on its way to this leader claims more than that.
  copy_end_ = response.diverging->end_offset;
  compare_last_batch(/*is_eligible=*/false);
  return {FetchAgain{}};
}

Result<FetchOutcome> Follower::reset_in(AskingLeaderEnd, storage::OffsetRange) {
  return {LogUnchanged{}};
}

bool Follower::has_copied() const {
  return copy_end_ && !needs_leader_end() && contact_ == Contact::kMatched &&
         log_.log().log_end_offset() >= *copy_end_;
}

// --- AskingFirstEpoch ----------------------------------------------------------------------------

bool Follower::needs_first_epoch() const {
  return first_epoch_ && contact_ != Contact::kMatched && lacks_epochs(log_.log()) &&
         partition_.is_following();
}

// No leader under KRaft writes an old format.  So the logs agree up to where its own epochs begin, which
// it names as the end of epoch 0.
Follower::Question Follower::question_in(const AskingFirstEpoch&) const {
  return {EpochSearch::kFetchOffset, 0};
}

Result<FetchOutcome> Follower::receive_in(AskingFirstEpoch phase, const SourceResponse& response) {
  const Offset end = log_.log().log_end_offset();
  const Offset agreed = response.diverging ? response.diverging->end_offset : end;
  if (const Offset kept = std::max(agreed, phase.kept_offset); kept < end) {
    auto truncated = apply({.diverging = storage::EpochEndOffset{0, kept}});
    if (!is_applied(truncated)) return truncated;
    if (is_comparing()) phase_ = Replicating{};
  }
  first_epoch_.reset();
  if (is_comparing() || !response.diverging) return {LogUnchanged{}};
  contact_ = Contact::kMatched;
  // A fetch session tells the offsets only once.
  return apply(
      {.high_watermark = response.high_watermark, .log_start_offset = response.log_start_offset});
}

// The leader has no epochs either.
Result<FetchOutcome> Follower::reset_in(AskingFirstEpoch, storage::OffsetRange) {
  first_epoch_.reset();
  return {FetchAgain{}};
}

// --- ComparingLastBatch --------------------------------------------------------------------------

void Follower::compare_last_batch(bool is_eligible) {
  storage::Log& log = log_.log();
  was_eligible_ = is_eligible;
  // An old release may have left the leader an epoch that begins among committed messages.
  first_epoch_ = {.kept_offset = is_eligible ? log.noted_high_watermark() : 0};
  contact_ = std::min(contact_, Contact::kHeard);
  phase_ = Replicating{};
  auto batch = log.checks().unconfirmed();
  if (!batch) return;
  const bool follows_gap = batch->fetch_offset < batch->base_offset;
  if (batch->base_offset < log.log_start_offset() || (is_eligible && follows_gap))
    return log.checks().set_unconfirmed(std::nullopt);
  batch->fetch_offset = std::max(batch->fetch_offset, log.log_start_offset());
  phase_ = ComparingLastBatch{*batch};
}

Follower::Question Follower::question_in(const ComparingLastBatch& phase) const {
  const Offset offset = phase.batch.fetch_offset;
  return {offset, log_.log().leader_epochs().epoch_of(offset - 1).value_or(wire::kNoEpoch)};
}

Result<FetchOutcome> Follower::receive_in(ComparingLastBatch, const SourceResponse& response) {
  auto outcome = receive_last_batch(response);
  // A copy ends only after a response at the log end, which a fetch session would leave out.
  if (outcome && copy_end_ && !is_comparing()) return {FetchAgain{}};
  return outcome;
}

Result<FetchOutcome> Follower::reset_in(ComparingLastBatch, storage::OffsetRange) {
  log_.log().checks().set_unconfirmed(std::nullopt);
  phase_ = Replicating{};
  return {FetchAgain{}};
}

Result<FetchOutcome> Follower::receive_last_batch(const SourceResponse& response) {
  if (response.diverging) {
    auto outcome = apply(response);
    if (is_applied(outcome)) phase_ = Replicating{};
    return outcome;
  }
  // Throttles and cold reads give empty responses, too.
  if (response.records.empty() && response.high_watermark > position().offset)
    return {LogUnchanged{}};
  const storage::LogChecks::UnconfirmedBatch own = std::get<ComparingLastBatch>(phase_).batch;
  const auto other = first_valid_batch(response.records);
  // A fetch session tells the offsets only once.
  SourceResponse rest{.high_watermark = response.high_watermark,
                      .log_start_offset = response.log_start_offset};
  bool drops = false;
  if (!other) {
    drops = response.records.empty() && !was_eligible_;
    rest.high_watermark = std::min(rest.high_watermark, own.fetch_offset);
  } else if (other->crc() != own.crc) {
    // An eligible replica must keep a committed batch, also if the leader has compacted it.  Epochs only
    // rise, so a later batch of an earlier epoch shows that this one is damaged or was never committed.
    const wire::Epoch epoch = other->partition_leader_epoch();
    const bool may_be_compacted =
        log_.log().options().compact &&
        (epoch == own.epoch || (epoch > own.epoch && other->base_offset() > own.base_offset));
    drops = !was_eligible_ || !may_be_compacted;
    // The leader checks the epoch at the next fetch, and tells the offsets again with its later batch.
    if (!drops && epoch != own.epoch)
      rest.high_watermark = std::min(rest.high_watermark, own.fetch_offset);
  } else if (corrects(*other, own)) {
    // In one step, because the leader may never give these records again.
    drops = true;
    rest.records = response.records.slice(0, other->size_bytes());
  }
  // A repair may have come first.
  if (drops && log_.log().checks().unconfirmed()) {
    const auto dropped =
        change_log([&own](LogFollower& log) { return log.drop_last_batch(own.fetch_offset); });
    if (!dropped) return dropped.error();
  }
  if (log_.log().log_end_offset() != own.fetch_offset) rest.records = {};
  log_.log().checks().set_unconfirmed(std::nullopt);
  phase_ = Replicating{};
  return apply(std::move(rest));
}

bool Follower::corrects(const wire::RecordBatchView& other,
                        const storage::LogChecks::UnconfirmedBatch& own) const {
  const wire::Epoch epoch = other.partition_leader_epoch();
  const wire::Epoch previous =
      log_.log().leader_epochs().epoch_of(own.fetch_offset - 1).value_or(0);
  return (other.base_offset() != own.base_offset || epoch != own.epoch) &&
         other.base_offset() == own.fetch_offset && previous <= epoch &&
         epoch <= partition_.leader_epoch();
}

// --- Replicating ---------------------------------------------------------------------------------

Follower::Question Follower::question_in(const Replicating&) const {
  const LogFollower log(log_.log());
  return {log.fetch_offset(), log.last_fetched_epoch()};
}

Result<FetchOutcome> Follower::receive_in(Replicating, SourceResponse response) {
  if (const auto base = find_straddling_batch(log_.log(), response.records))
    return change_log([&base](LogFollower& log) { return log.drop_last_batch(*base); });
  if (needs_epoch_search(response)) {
    // The records are fetched again after the search.
    phase_ = SearchingEpochs{EpochSearch(response.leader_epoch, log_.log().log_end_offset())};
    return {LogUnchanged{}};
  }
  if (!response.diverging) contact_ = Contact::kMatched;
  return apply(std::move(response));
}

Result<FetchOutcome> Follower::reset_in(Replicating, storage::OffsetRange leader) {
  const auto damaged = find_damaged_last_batch(log_.log(), partition_.leader_epoch());
  if (!damaged) return damaged.error();
  const Offset end = std::min(leader.end, damaged->value_or(leader.end));
  return change_log([&](LogFollower& log) {
    if (end == leader.end && keeps_committed(wire::kNoOffset)) log.keep_committed();
    return log.reset(leader.first, end);
  });
}

// --- SearchingEpochs -----------------------------------------------------------------------------

bool Follower::needs_epoch_search(const SourceResponse& response) const {
  const LogFollower log(log_.log());
  return std::max(log.last_fetched_epoch(), 0) < response.leader_epoch &&
         log.needs_source_epochs(response.records);
}

Follower::Question Follower::question_in(const SearchingEpochs& phase) const {
  return {EpochSearch::kFetchOffset, phase.search.last_fetched_epoch()};
}

Result<FetchOutcome> Follower::receive_in(SearchingEpochs phase, const SourceResponse& response) {
  if (response.diverging && phase.search.advance(*response.diverging)) {
    phase_ = std::move(phase);
  } else {
    end_epoch_search(phase.search);
  }
  return {LogUnchanged{}};
}

// The leader does not know the epoch that was asked for.
Result<FetchOutcome> Follower::reset_in(const SearchingEpochs& phase, storage::OffsetRange) {
  end_epoch_search(phase.search);
  return {FetchAgain{}};
}

void Follower::end_epoch_search(const EpochSearch& search) {
  log_.log().epochs().set_source(search.result());
  phase_ = Replicating{};
}

// --- Changes of the log --------------------------------------------------------------------------

bool Follower::keeps_committed(Offset leader_high_watermark) const {
  const storage::Log& log = log_.log();
  const metadata::PartitionImage* const image = image_of(partition_, services_);
  if (guard_ == TruncationGuard::kLifted || image == nullptr ||
      !is_protected(partition_, services_, *image))
    return false;
  // Compaction may have taken a whole epoch from a leader that has all records.
  if (log.options().compact && leader_high_watermark >= log.noted_high_watermark()) return false;
  // An unclean election leaves no other replica eligible.
  return was_eligible_ ||
         log.leader_epochs().epoch_of(log.noted_high_watermark() - 1) >= image->clean_since_epoch;
}

Result<FetchOutcome> Follower::apply(SourceResponse response) {
  return change_log([&](LogFollower& log) {
    if (response.diverging && keeps_committed(response.high_watermark)) log.keep_committed();
    return log.apply(std::move(response));
  });
}

Result<FetchOutcome> Follower::change_log(
    absl::FunctionRef<Result<FetchOutcome>(LogFollower&)> step) {
  LogFollower log(log_.log());
  auto outcome = step(log);
  PartitionObserver* const observer = services_.observer;
  if (outcome && std::holds_alternative<TruncationRefused>(*outcome)) {
    if (!refuses_truncation()) ++services_.repair_counts.refused_truncations;
    guard_ = TruncationGuard::kRefusing;
  } else if (refuses_truncation()) {
    guard_ = TruncationGuard::kArmed;
  }
  if (const auto& mark = log_.log().suspect_mark();
      mark && !mark->is_copying && observer != nullptr)
    observer->on_suspect(partition_);
  if (const auto offset = log.truncated_to()) {
    log_.note_truncated();
    if (observer != nullptr) observer->on_truncated(partition_, *offset);
    partition_.parked_fetches().wake_all();
    return outcome;
  }
  if (outcome && appended_bytes(*outcome) > 0) log_.note_appended(appended_bytes(*outcome));
  const Offset committed = log_.log().noted_high_watermark();
  if (committed <= log_.high_watermark()) return outcome;
  const ReplicaLog::Visible visible = log_.raise_high_watermark(committed);
  if (observer != nullptr) observer->on_high_watermark(partition_);
  ParkedFetches& parked = partition_.parked_fetches();
  if (parked.has_consumers())
    parked.notify_consumers(partition_, visible.bytes, visible.may_pass_segment);
  return outcome;
}

}  // namespace cluster::replica
