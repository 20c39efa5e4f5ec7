#include "wire/records/batch_validation.h"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "wire/base/varint.h"
#include "wire/records/invalid_record.h"
#include "wire/records/produced_batch.h"
#include "wire/records/record_batch_builder.h"
#include "wire/records/record_rules.h"
#include "wire/records/record_timestamps.h"

namespace wire {
namespace {

// Length, attributes, two deltas, key and value length, header count: one byte each.
constexpr size_t kSmallestRecordSize = 7;
// A compressed batch up to here is read for about what its request costs anyway.
constexpr size_t kInflatedAtSightMax = 1024;
// A precheck comes before the client is authorized, so it decompresses no more than this of a batch.
constexpr size_t kPrecheckInflateLimit = 16 << 10;
// A client that dates records when it sends them is no further off, with its clock and its retries.
constexpr DurationMs kLiveSpanMs = 60'000;

Error refuse(ErrorCode code, std::string message) {
  return {code, std::move(message)};
}

// UnifiedLog.analyzeAndValidateRecords.
Status check_entry(const RecordBatchView& batch, const ValidationOptions& options) {
  if (batch.base_offset() != 0) {
    return invalid_record(fmt::format(
        "The baseOffset of the record batch in the append to {} should be 0, but it is {}",
        place(options), batch.base_offset()));
  }
  if (batch.size_bytes() > static_cast<size_t>(std::max(options.max_message_bytes, 0))) {
    return refuse(ErrorCode::kMessageTooLarge,
                  fmt::format("The record batch size in the append to {} is {} bytes which exceeds "
                              "the maximum configured value of {}.",
                              place(options), batch.size_bytes(), options.max_message_bytes));
  }
  if (!options.is_prechecked && !batch.crc_is_valid()) {
    return refuse(ErrorCode::kCorruptMessage,
                  fmt::format("Record is corrupt (stored crc = {}) in topic partition {}.",
                              batch.crc(), place(options)));
  }
  // Not INVALID_RECORD: Java does not expect it, and fails.
  if (!batch.has_known_codec()) {
    return refuse(ErrorCode::kUnknownServerError,
                  fmt::format("Unknown compression type id: {}", batch.codec()));
  }
  return {};
}

// LogValidator.validateBatch, for clients.
Status check_header(const RecordBatchView& batch, const ValidationOptions& options) {
  const auto at = [&] { return " in topic partition " + place(options); };
  const int64_t count_from_offsets = int64_t{batch.last_offset_delta()} + 1;
  if (count_from_offsets <= 0) {
    return invalid_record(fmt::format("Batch has an invalid offset range: [{}, {}]{}",
                                      batch.base_offset(), batch.last_offset(), at()));
  }
  if (batch.record_count() <= 0) {
    return invalid_record(
        fmt::format("Invalid reported count for record batch: {}{}", batch.record_count(), at()));
  }
  if (count_from_offsets != batch.record_count()) {
    return invalid_record(
        fmt::format("Inconsistent batch offset range [{}, {}] and count of records {}{}",
                    batch.base_offset(), batch.last_offset(), batch.record_count(), at()));
  }
  if (batch.is_control()) {
    return invalid_record("Clients are not allowed to write control records" + at());
  }
  if (batch.has_producer_id() && batch.base_sequence() < 0) {
    return invalid_record(
        fmt::format("Invalid sequence number {} in record batch with producerId {}{}",
                    batch.base_sequence(), batch.producer_id(), at()));
  }
  if (!batch.is_compressed() && (batch.size_bytes() - kBatchHeaderSize) / kSmallestRecordSize <
                                    static_cast<size_t>(batch.record_count())) {
    return invalid_record("Incorrect declared batch size, premature EOF reached");
  }
  return {};
}

bool needs_recompression(const RecordBatchView& batch, const ValidationOptions& options) {
  return options.target_compression.has_value() &&
         options.target_compression->type != batch.compression();
}

// Whether a rule asks each record, whatever the header says.
bool needs_every_record(const RecordBatchView& batch, const ValidationOptions& options) {
  if (options.inspect == Inspect::kEveryRecord) return true;
  if (options.compacted || needs_recompression(batch, options)) return true;
  if (batch.timestamp_type() == TimestampType::kLogAppendTime) return true;
  if (options.max_inflated_record_bytes != kAnyRecordSize && batch.is_compressed()) return true;
  return options.timestamp_type == TimestampType::kCreateTime &&
         options.timestamp_before_max_ms != INT64_MAX;
}

// Whether the header of a compressed batch is believed: it is worth the time to read the records only
// where they have been dated by somebody else than the client that sends them.
bool is_believed(const RecordBatchView& batch, TimestampMs now) {
  const TimestampMs oldest = now - kLiveSpanMs;
  const TimestampMs newest = now + kLiveSpanMs;
  return batch.size_bytes() > kInflatedAtSightMax && batch.base_timestamp() >= oldest &&
         batch.base_timestamp() <= newest && batch.max_timestamp() >= oldest &&
         batch.max_timestamp() <= newest;
}

// Whether precheck_batch() reads the records, and not only their checksum.
bool is_read_by_precheck(const RecordBatchView& batch) {
  return !batch.is_compressed() || batch.size_bytes() <= kInflatedAtSightMax;
}

// Nothing if RecordInspection might refuse or rebuild the batch for more than its newest timestamp.
std::optional<TimestampMs> newest_of_inflated(const RecordBatchView& batch) {
  TimestampMs newest = kNoTimestamp;
  int32_t index = 0;
  bool is_regular = true;
  const Status walked =
      for_each_record_view(batch, kPrecheckInflateLimit, [&](const RecordView& record) {
        newest = std::max(newest, record.timestamp);
        is_regular = record.offset_delta == index++ && record.timestamp >= 0;
        return is_regular;
      });
  return walked.ok() && is_regular ? std::optional(newest) : std::nullopt;
}

// The newest timestamp, if it is known without a look into each record, and allowed.
std::optional<TimestampMs> newest_at_sight(const RecordBatchView& batch,
                                           const ValidationOptions& options) {
  // All get the same time.
  if (options.timestamp_type == TimestampType::kLogAppendTime) return options.now;
  std::optional<TimestampMs> newest;
  const bool is_confirmed = options.is_prechecked && is_read_by_precheck(batch) &&
                            options.inflate_limit >= kPrecheckInflateLimit;
  if (!is_confirmed && !batch.is_compressed()) {
    newest = newest_timestamp(batch);
  } else if (is_confirmed || is_believed(batch, options.now)) {
    newest = batch.max_timestamp();
  }
  const bool allowed =
      newest.has_value() && (*newest == kNoTimestamp || !out_of_range(*newest, options));
  return allowed ? newest : std::nullopt;
}

// Without the length before it.
size_t size_of_body(const RecordView& record) {
  size_t prefix = 1;
  while (varint_size(static_cast<int32_t>(record.size - prefix)) > prefix) ++prefix;
  return record.size - prefix;
}

// Walks over the records as LogValidator does, collecting what is wrong with them.
class RecordInspection {
 public:
  RecordInspection(const RecordBatchView& batch, const ValidationOptions& options)
      : batch_(batch),
        options_(options),
        rules_(options, batch.timestamp_type()),
        rebuild_(needs_recompression(batch, options)) {
    if (rebuild_) builder_.emplace(rebuilt_options());
  }

  Status run() {
    Status fits;
    Status walked = for_each_record_view(batch_, inflate_limit(), [&](const RecordView& record) {
      if (batch_.is_compressed()) fits = check_inflated_size(size_of_body(record), options_);
      if (!fits.ok()) return false;
      visit(record);
      return true;
    });
    if (!walked.ok()) {
      // The checksum is right, so sending it again would not help: not CORRUPT_MESSAGE, which
      // clients retry.
      return invalid_record(walked.error().detail);
    }
    if (!fits.ok()) return fits;
    if (!rules_.refused() && misnumbered_ && !rebuild_) return renumber();
    return {};
  }

  bool refused() const { return rules_.refused(); }
  RefusedBatch refusal() { return rules_.refusal(); }

  // Of a batch that must be written anew: whether Java's builder would fail at it.
  bool defies_rebuilding() const {
    return has_negative_time_ || (batch_.is_transactional() && !batch_.has_producer_id());
  }

  TimestampMs max_timestamp() const { return max_timestamp_; }
  bool rebuilt() const { return rebuild_; }
  Bytes build() { return builder_->build(); }

 private:
  // Without compression, or with a weaker codec, the new batch may be as large as its records.
  size_t inflate_limit() const {
    return needs_recompression(batch_, options_) && batch_.is_compressed()
               ? std::min(options_.inflate_limit, held_inflation_max())
               : options_.inflate_limit;
  }

  void visit(const RecordView& record) {
    rules_.check(index_, {.offset = record.offset,
                          .timestamp = record.timestamp,
                          .has_key = record.key.has_value(),
                          .key_size = record.key.has_value() ? record.key->size() : 0,
                          .value_size = record.value.has_value() ? record.value->size() : 0});
    // Some clients number the records inside a batch wrongly: Java writes such batches anew.
    if (record.offset_delta != index_) misnumbered_ = true;
    if (record.timestamp < 0 && record.timestamp != kNoTimestamp) has_negative_time_ = true;
    max_timestamp_ = std::max(max_timestamp_, record.timestamp);
    if (rebuild_ && !rules_.refused()) {
      builder_->append(record.timestamp, record.key, record.value, record.headers);
    }
    ++index_;
  }

  BatchOptions rebuilt_options() const {
    BatchOptions rebuilt;
    rebuilt.compression =
        options_.target_compression.value_or(Compression{batch_.compression(), std::nullopt});
    rebuilt.partition_leader_epoch = batch_.partition_leader_epoch();
    rebuilt.producer_id = batch_.producer_id();
    rebuilt.producer_epoch = batch_.producer_epoch();
    rebuilt.base_sequence = batch_.base_sequence();
    rebuilt.transactional = batch_.is_transactional();
    if (options_.timestamp_type == TimestampType::kLogAppendTime) {
      rebuilt.log_append_time = options_.now;
    }
    return rebuilt;
  }

  Status renumber() {
    rebuild_ = true;
    builder_.emplace(rebuilt_options());
    return for_each_record_view(batch_, inflate_limit(), [this](const RecordView& record) {
      builder_->append(record.timestamp, record.key, record.value, record.headers);
      return true;
    });
  }

  const RecordBatchView& batch_;
  const ValidationOptions& options_;
  RecordRules rules_;
  bool rebuild_;
  std::optional<RecordBatchBuilder> builder_;
  int32_t index_ = 0;
  bool misnumbered_ = false;
  bool has_negative_time_ = false;
  TimestampMs max_timestamp_ = kNoTimestamp;
};

// The batch keeps its bytes; its header gets the time the topic's rule says.
ProducePlan accept_in_place(const RecordBatchView& batch, TimestampMs max_timestamp,
                            const ValidationOptions& options) {
  ProducePlan plan;
  ValidatedBatch& accepted = plan.accepted.emplace();
  accepted.batch = batch.bytes();
  const std::span<uint8_t> header(accepted.batch.exclusive_data(), accepted.batch.size());
  if (options.timestamp_type == TimestampType::kLogAppendTime) {
    set_log_append_time(header, options.now);
    accepted.max_timestamp = accepted.log_append_time = options.now;
  } else {
    // Java counts from "none": no batch has a latest time before it.
    accepted.max_timestamp = std::max(max_timestamp, kNoTimestamp);
    set_max_timestamp(header, TimestampType::kCreateTime, accepted.max_timestamp);
  }
  return plan;
}

}  // namespace

bool validation_inflates(const Bytes& batch, const ValidationOptions& options) {
  const RecordBatchView view = RecordBatchView::trusted(batch);
  return needs_every_record(view, options) ||
         (options.timestamp_type == TimestampType::kCreateTime && !is_believed(view, options.now));
}

bool precheck_batch(const Bytes& records, int& inflations_left) {
  if (!is_batch(records.span())) return false;
  const RecordBatchView batch =
      RecordBatchView::trusted(records.slice(0, batch_size(records.span())));
  if (!batch.has_known_codec() || batch.record_count() <= 0 || !batch.crc_is_valid()) return false;
  if (!is_read_by_precheck(batch)) return true;
  if (!batch.is_compressed()) return newest_timestamp(batch) == batch.max_timestamp();
  return inflations_left-- > 0 && newest_of_inflated(batch) == batch.max_timestamp();
}

ProducePlan validate_produced_batch(Bytes records, const ValidationOptions& options) {
  const Result<RecordBatchView> batch = only_produced_batch(records, options.produce_version);
  if (!batch.ok()) return refused_plan(batch.error());
  if (Status entry = check_entry(*batch, options); !entry.ok()) return refused_plan(entry.error());
  if (Status header = check_header(*batch, options); !header.ok())
    return refused_plan(header.error());
  if (!needs_every_record(*batch, options)) {
    const std::optional<TimestampMs> newest = newest_at_sight(*batch, options);
    if (newest.has_value()) return accept_in_place(*batch, *newest, options);
  }
  RecordInspection inspection(*batch, options);
  if (Status walked = inspection.run(); !walked.ok()) return refused_plan(walked.error());
  if (inspection.refused()) {
    ProducePlan plan;
    plan.refused = inspection.refusal();
    return plan;
  }
  if (inspection.rebuilt() && inspection.defies_rebuilding()) {
    return refused_plan({ErrorCode::kUnknownServerError,
                         "The batch has a negative time, or is transactional without a producer"});
  }
  if (inspection.rebuilt()) return accept_rebuilt(inspection.build(), options);
  return accept_in_place(*batch, inspection.max_timestamp(), options);
}

}  // namespace wire
