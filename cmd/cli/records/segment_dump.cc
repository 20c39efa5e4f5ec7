#include "cmd/cli/records/segment_dump.h"

#include <algorithm>
#include <filesystem>

#include <fmt/core.h>

#include "cmd/cli/records/index_check.h"
#include "cmd/cli/records/live_segment.h"
#include "cmd/cli/terminal/output.h"
#include "cmd/platform/os/text_file.h"
#include "wire/base/big_endian.h"
#include "wire/base/number.h"
#include "wire/base/text.h"
#include "wire/base/varint.h"
#include "wire/json/json_writer.h"
#include "wire/message_registry.h"
#include "wire/reader.h"
#include "wire/records/control_record.h"
#include "wire/records/record.h"

namespace cli {
namespace {

constexpr int64_t kDumpPartBytes = 1 << 20;
constexpr size_t kIndexEntryBytes = 8;
constexpr size_t kTimeIndexEntryBytes = 12;
constexpr size_t kTransactionEntryBytes = 34;
constexpr size_t kProducerHeaderBytes = 10;
constexpr size_t kProducerEntryBytes = 46;

template <typename Number>
Number load(std::string_view bytes, size_t at) {
  return wire::load_big_endian<Number>(reinterpret_cast<const uint8_t*>(bytes.data()) + at);
}

// RegisterBrokerRecord -> REGISTER_BROKER_RECORD
std::string upper_case(std::string_view name) {
  std::string text;
  for (const char character : name) {
    const bool upper = character >= 'A' && character <= 'Z';
    if (upper && !text.empty()) text += '_';
    text += character;
  }
  return wire::to_upper(text);
}

std::string json_of(const wire::MessageInfo& info, wire::Reader& reader, int16_t version) {
  if (version < info.min_version || version > info.max_version) {
    return fmt::format("(version {} of {} is not known)", version, info.name);
  }
  const auto message = info.create();
  message->decode(reader, version);
  if (!reader.ok()) return fmt::format("(unreadable {})", info.name);
  wire::JsonWriter json;
  message->write_json(json, version);
  return json.take();
}

// A record of the metadata log: frame version, type, version, message.
std::string metadata_payload(std::string_view value) {
  wire::Reader reader(wire::Bytes::copy(value));
  const uint32_t frame_version = reader.read_unsigned_varint();
  const auto type = static_cast<int16_t>(reader.read_unsigned_varint());
  const auto version = static_cast<int16_t>(reader.read_unsigned_varint());
  if (!reader.ok() || frame_version != 1) return "(no metadata record)";
  for (const wire::MessageInfo& info : wire::record_registry()) {
    if (info.kind != wire::MessageKind::kRecord || info.key != type) continue;
    return fmt::format("{{\"type\":\"{}\",\"version\":{},\"data\":{}}}", upper_case(info.name),
                       version, json_of(info, reader, version));
  }
  return fmt::format("(metadata record of type {})", type);
}

// A Raft control record, whose message begins with its version.
std::string raft_payload(std::string_view name, std::string_view value) {
  if (value.size() < 2) return "(unreadable)";
  wire::Reader reader(wire::Bytes::copy(value));
  for (const wire::MessageInfo& info : wire::record_registry()) {
    if (info.name == name) return json_of(info, reader, load<int16_t>(value, 0));
  }
  return "(unknown)";
}

std::string control_text(const wire::RecordView& record) {
  const auto type = wire::parse_control_record_key(record.key);
  const std::string_view value = record.value.value_or("");
  if (!type) return " controlType: UNKNOWN";
  switch (*type) {
    case wire::ControlRecordType::kAbort:
    case wire::ControlRecordType::kCommit:
      return fmt::format(" endTxnMarker: {} coordinatorEpoch: {}",
                         *type == wire::ControlRecordType::kCommit ? "COMMIT" : "ABORT",
                         value.size() >= 6 ? load<int32_t>(value, 2) : -1);
    case wire::ControlRecordType::kLeaderChange:
      return " LeaderChange: " + raft_payload("LeaderChangeMessage", value);
    case wire::ControlRecordType::kSnapshotHeader:
      return " SnapshotHeader " + raft_payload("SnapshotHeaderRecord", value);
    case wire::ControlRecordType::kSnapshotFooter:
      return " SnapshotFooter " + raft_payload("SnapshotFooterRecord", value);
    case wire::ControlRecordType::kKRaftVersion:
      return " KRaftVersion " + raft_payload("KRaftVersionRecord", value);
    case wire::ControlRecordType::kKRaftVoters:
      return " KRaftVoters " + raft_payload("VotersRecord", value);
  }
  return "";
}

const char* timestamp_name(const wire::RecordBatchView& batch) {
  return batch.timestamp_type() == wire::TimestampType::kCreateTime ? "CreateTime"
                                                                    : "LogAppendTime";
}

std::string batch_line(const wire::RecordBatchView& batch, int64_t position) {
  constexpr std::string_view kCodecs[] = {"none", "gzip", "snappy", "lz4", "zstd"};
  const std::string_view codec = batch.has_known_codec() ? kCodecs[batch.codec()] : "unknown";
  const auto horizon = batch.delete_horizon();
  return fmt::format(
      "baseOffset: {} lastOffset: {} count: {} baseSequence: {} lastSequence: {} producerId: {} "
      "producerEpoch: {} partitionLeaderEpoch: {} isTransactional: {} isControl: {} "
      "deleteHorizonMs: {} position: {} {}: {} size: {} magic: {} compresscodec: {} crc: {} "
      "isvalid: {}\n",
      batch.base_offset(), batch.last_offset(), batch.record_count(), batch.base_sequence(),
      batch.last_sequence(), batch.producer_id(), batch.producer_epoch(),
      batch.partition_leader_epoch(), batch.is_transactional(), batch.is_control(),
      horizon ? fmt::format("OptionalLong[{}]", *horizon) : "OptionalLong.empty", position,
      timestamp_name(batch), batch.max_timestamp(), batch.size_bytes(), batch.magic(), codec,
      batch.crc(), batch.crc_is_valid());
}

std::string record_line(const wire::RecordBatchView& batch, const wire::RecordView& record,
                        const SegmentDumpOptions& options) {
  std::string line;
  const auto size_of = [](const auto& part) {
    return part ? static_cast<int64_t>(part->size()) : int64_t{-1};
  };
  if (!options.skip_record_metadata) {
    std::vector<std::string> headers;
    for (const wire::RecordHeader& header : record.headers) headers.emplace_back(header.key);
    line =
        fmt::format("| offset: {} {}: {} keySize: {} valueSize: {} sequence: {} headerKeys: [{}]",
                    record.offset, timestamp_name(batch), record.timestamp, size_of(record.key),
                    size_of(record.value), record.sequence, wire::join(headers, ","));
    if (batch.is_control()) line += control_text(record);
  }
  if (options.payloads && !batch.is_control()) {
    std::string prefix = options.skip_record_metadata ? "| " : " ";
    const bool metadata = options.payload == SegmentDumpOptions::Payload::kMetadata;
    if (record.key && !metadata) {
      line += prefix + "key: " + std::string(*record.key);
      prefix = " ";
    }
    if (record.value) {
      line += prefix + "payload: " +
              (metadata ? metadata_payload(*record.value) : std::string(*record.value));
    }
  }
  return line + "\n";
}

// Prints the batches of a file, of which it holds a part at a time.
class BatchDump {
 public:
  BatchDump(const std::string& path, const SegmentDumpOptions& options, const DumpOutput& output)
      : path_(path), options_(options), output_(output) {}

  wire::Result<DumpCounts> run(const LiveSegment& segment) {
    const int64_t end = std::min(segment.size, options_.bytes_max);
    for (int64_t size = kDumpPartBytes; position_ < end;) {
      const auto part = storage::read_part(*segment.file, position_,
                                           static_cast<size_t>(std::min(size, end - position_)));
      if (!part) return part.error();
      wire::BatchIterator batches(*part);
      while (batches.next()) print_batch(batches.batch());
      if (!batches.status().ok()) {
        output_.report(path_ + ": " + batches.status().error().detail);
        break;
      }
      if (batches.remaining() < part->size()) continue;
      // Either the next batch is larger than the part, or the file ends within it.
      const auto extent = wire::read_entry_extent(part->span());
      const int64_t needed = extent && *extent ? static_cast<int64_t>((*extent)->size) : 0;
      if (needed <= size || needed > end - position_) break;
      size = needed;
    }
    if (position_ < end && options_.bytes_max == INT32_MAX) {
      output_.print(fmt::format("Found {} invalid bytes at the end of {}\n", end - position_,
                                std::filesystem::path(path_).filename().string()));
    }
    return counts_;
  }

 private:
  void print_batch(const wire::RecordBatchView& batch) {
    output_.print(batch_line(batch, position_));
    position_ += static_cast<int64_t>(batch.size_bytes());
    if (!batch.crc_is_valid()) ++counts_.corrupt_batches;
    if (!options_.records) return;
    const auto walked = wire::for_each_record_view(
        batch, wire::kDefaultInflateLimit, [&](const wire::RecordView& record) {
          if (next_offset_ >= 0 && record.offset != next_offset_) {
            output_.report(fmt::format("Non-consecutive offsets in {}: {} is followed by {}", path_,
                                       next_offset_ - 1, record.offset));
          }
          next_offset_ = record.offset + 1;
          output_.print(record_line(batch, record, options_));
          return true;
        });
    if (!walked.ok()) output_.report(path_ + ": " + walked.error().detail);
  }

  const std::string& path_;
  const SegmentDumpOptions& options_;
  const DumpOutput& output_;
  int64_t position_ = 0;
  wire::Offset next_offset_ = wire::kNoOffset;
  DumpCounts counts_;
};

int64_t base_offset_of(const std::string& path) {
  const std::string name = std::filesystem::path(path).filename().string();
  return wire::leading_number<int64_t>(name).value_or(0);
}

// Entries that a crash or preallocation left as zeros end the index.
void dump_index(const std::string& path, std::string_view bytes, const DumpOutput& output) {
  const int64_t base = base_offset_of(path);
  if (bytes.size() < kIndexEntryBytes) output.print(path + " is empty.\n");
  for (size_t at = 0; at + kIndexEntryBytes <= bytes.size(); at += kIndexEntryBytes) {
    const auto relative = load<int32_t>(bytes, at);
    if (relative == 0 && at > 0) return;
    output.print(
        fmt::format("offset: {} position: {}\n", base + relative, load<int32_t>(bytes, at + 4)));
  }
}

void dump_time_index(const std::string& path, std::string_view bytes, const DumpOutput& output) {
  const int64_t base = base_offset_of(path);
  for (size_t at = 0; at + kTimeIndexEntryBytes <= bytes.size(); at += kTimeIndexEntryBytes) {
    const auto relative = load<int32_t>(bytes, at + 8);
    if (relative == 0 && at > 0) return;
    output.print(
        fmt::format("timestamp: {} offset: {}\n", load<int64_t>(bytes, at), base + relative));
  }
}

void dump_transaction_index(std::string_view bytes, const DumpOutput& output) {
  for (size_t at = 0; at + kTransactionEntryBytes <= bytes.size(); at += kTransactionEntryBytes) {
    output.print(fmt::format(
        "version: {} producerId: {} firstOffset: {} lastOffset: {} lastStableOffset: {}\n",
        load<int16_t>(bytes, at), load<int64_t>(bytes, at + 2), load<int64_t>(bytes, at + 10),
        load<int64_t>(bytes, at + 18), load<int64_t>(bytes, at + 26)));
  }
}

void dump_producers(const std::string& path, std::string_view bytes, const DumpOutput& output) {
  if (bytes.size() < kProducerHeaderBytes) {
    output.report(path + " is no snapshot of producers");
    return;
  }
  for (size_t at = kProducerHeaderBytes; at + kProducerEntryBytes <= bytes.size();
       at += kProducerEntryBytes) {
    const auto last_sequence = load<int32_t>(bytes, at + 10);
    const auto last_offset = load<int64_t>(bytes, at + 14);
    const auto delta = load<int32_t>(bytes, at + 22);
    const auto transaction = load<int64_t>(bytes, at + 38);
    std::string line = fmt::format(
        "producerId: {} producerEpoch: {} coordinatorEpoch: {} currentTxnFirstOffset: {} "
        "lastTimestamp: {}",
        load<int64_t>(bytes, at), load<int16_t>(bytes, at + 8), load<int32_t>(bytes, at + 34),
        transaction < 0 ? "OptionalLong.empty" : fmt::format("OptionalLong[{}]", transaction),
        load<int64_t>(bytes, at + 26));
    if (last_offset >= 0) {
      const auto first_sequence = static_cast<int32_t>(
          (static_cast<uint32_t>(last_sequence) - static_cast<uint32_t>(delta)) & 0x7FFFFFFFU);
      line += fmt::format(
          " firstSequence: {} lastSequence: {} lastOffset: {} offsetDelta: {} timestamp: {}",
          first_sequence, last_sequence, last_offset, delta, load<int64_t>(bytes, at + 26));
    }
    output.print(line + '\n');
  }
}

// "00000000000000000042-0000000003.checkpoint"
std::string checkpoint_title(const std::string& path) {
  const std::string name = std::filesystem::path(path).filename().string();
  const size_t dash = name.find('-');
  if (dash == std::string::npos) return "KRaft bootstrap snapshot\n";
  const int32_t epoch = wire::leading_number<int32_t>(name.substr(dash + 1)).value_or(0);
  return fmt::format("Snapshot end offset: {}, epoch: {}\n", base_offset_of(path), epoch);
}

wire::Status dump_index_file(const std::string& path, std::string_view bytes,
                             const SegmentDumpOptions& options, const DumpOutput& output) {
  const IndexKind kind = path.ends_with(".timeindex") ? IndexKind::kTime : IndexKind::kOffset;
  if (options.index == SegmentDumpOptions::Index::kSanity && !bytes.empty()) {
    const std::string corruption = find_corruption(kind, path, base_offset_of(path), bytes);
    if (!corruption.empty()) return wire::Error{wire::ErrorCode::kCorruptMessage, corruption};
    output.print(path + " passed sanity check.\n");
    return {};
  }
  const auto log = open_live_segment(path.substr(0, path.rfind('.')) + ".log");
  if (options.index != SegmentDumpOptions::Index::kVerify) {
    (kind == IndexKind::kTime ? dump_time_index : dump_index)(path, bytes, output);
    if (!log.ok()) return {};
  } else if (!log.ok()) {
    return wire::Error{log.error().code, fmt::format("{}: there is no .log beside it that it could "
                                                     "be compared with ({})",
                                                     path, log.error().detail)};
  }
  const auto mismatches = find_mismatches(kind, path, base_offset_of(path), bytes, *log);
  if (!mismatches.ok()) return mismatches.error();
  std::ranges::for_each(*mismatches, output.report);
  return {};
}

wire::Error cannot_dump(const std::string& path, const wire::Error& why) {
  return {why.code, fmt::format("cannot read {}: {}", path, why.detail)};
}

}  // namespace

wire::Result<DumpCounts> dump_segment_file(const std::string& path,
                                           const SegmentDumpOptions& options,
                                           const DumpOutput& output) {
  const std::string kind = std::filesystem::path(path).extension().string();
  const std::string title = "Dumping " + path + "\n";
  if (kind == ".log" || kind == ".checkpoint") {
    const auto segment = open_live_segment(path);
    if (!segment.ok()) return cannot_dump(path, segment.error());
    output.print(title);
    output.print(kind == ".log" ? fmt::format("Log starting offset: {}\n", base_offset_of(path))
                                : checkpoint_title(path));
    return BatchDump(path, options, output).run(*segment);
  }
  const auto bytes = os::read_bytes(path);
  if (!bytes.ok()) return cannot_dump(path, bytes.error());
  output.print(title);
  if (kind == ".index" || kind == ".timeindex") {
    if (auto dumped = dump_index_file(path, *bytes, options, output); !dumped.ok())
      return dumped.error();
  } else if (kind == ".txnindex") {
    dump_transaction_index(*bytes, output);
  } else if (kind == ".snapshot") {
    dump_producers(path, *bytes, output);
  } else {
    output.report("Ignoring unknown file " + path);
  }
  return DumpCounts();
}

}  // namespace cli
