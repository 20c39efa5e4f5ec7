// What a broker has seen of a request: the evidence from which findings follow.
//
// A client may retry on another broker, or on a restarted one.  So brokers only observe, and
// evidence.h judges the observations of all of them together.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "cmd/broker/testing/intercept/findings/fingerprint.h"
#include "wire/base/bytes.h"
#include "wire/base/result.h"
#include "wire/base/types.h"
#include "wire/base/uuid.h"
#include "wire/error_code.h"

namespace api::findings {

// Each fields() lists the members of its struct, in the order in which they are encoded.

struct Partition {
  wire::Uuid topic_id = {};  // tells clusters apart, too; zero if the topic does not exist
  std::string topic = {};
  wire::PartitionIndex index = 0;

  static auto fields(auto& self) { return std::tie(self.topic_id, self.topic, self.index); }
  std::strong_ordering operator<=>(const Partition&) const = default;
};

struct Transaction {
  wire::Uuid log_id = {};  // of __transaction_state, because two clusters may have the same ids
  std::string id = {};     // empty: there is no transaction
  wire::ProducerId producer_id = wire::kNoProducerId;
  wire::ProducerEpoch epoch = wire::kNoProducerEpoch;

  static auto fields(auto& self) {
    return std::tie(self.log_id, self.id, self.producer_id, self.epoch);
  }
  bool operator==(const Transaction&) const = default;
};

// The first observation of each start of a broker.
struct Started {
  static constexpr int16_t kFormat = 3;
  int16_t format = kFormat;

  static auto fields(auto& self) { return std::tie(self.format); }
};

// The broker has missed requests, or observes no more of them.
struct Gap {
  bool is_final = false;

  static auto fields(auto& self) { return std::tie(self.is_final); }
};

// The records of one partition in a Produce.
struct Produced {
  Partition partition = {};
  Transaction transaction = {};
  std::vector<Fingerprint> records = {};  // empty: they are not known
  wire::TimestampMs created_ms = wire::kNoTimestamp;
  wire::Offset end_offset = wire::kNoOffset;  // of the partition, when the request came
  wire::Offset base_offset =
      wire::kNoOffset;  // set if the records are in the log, whatever the error
  wire::ErrorCode error = wire::ErrorCode::kNone;
  bool is_disconnected = false;  // the client has got no response
  bool is_provoked = false;      // by a fault that a test has added
  bool keeps_order = false;      // the client sends no later batch while it waits to retry one
  bool is_compacted = false;     // It is known only to a broker that has the partition.

  bool is_written() const { return base_offset >= 0; }
  bool is_acknowledged() const { return error == wire::ErrorCode::kNone && !is_disconnected; }
  static auto fields(auto& self) {
    return std::tie(self.partition, self.transaction, self.records, self.created_ms,
                    self.end_offset, self.base_offset, self.error, self.is_disconnected,
                    self.is_provoked, self.keeps_order, self.is_compacted);
  }
};

// An EndTxn, or an InitProducerId, which aborts what is open.
struct TransactionEnded {
  Transaction transaction = {};
  bool is_commit = false;
  // A new producer aborts, too.  Neither is set if a commit fails, or a producer raises its own epoch.
  bool is_abort = false;

  static auto fields(auto& self) {
    return std::tie(self.transaction, self.is_commit, self.is_abort);
  }
};

// OffsetFetch has told the client that its group has no offset.
struct FoundNoCommit {
  Partition partition = {};
  std::string group_id = {};

  static auto fields(auto& self) { return std::tie(self.partition, self.group_id); }
};

// The response to ListOffsets.
struct Listed {
  Partition partition = {};
  wire::Offset start_offset = wire::kNoOffset;
  wire::Offset end_offset = wire::kNoOffset;  // set if the client has asked for the end

  static auto fields(auto& self) {
    return std::tie(self.partition, self.start_offset, self.end_offset);
  }
};

// A Fetch that does not go on where the connection's last one has ended.
struct Positioned {
  Partition partition = {};
  wire::Offset offset = 0;

  static auto fields(auto& self) { return std::tie(self.partition, self.offset); }
};

// The records in the response to a Fetch.
struct Fetched {
  Partition partition = {};
  wire::Offset first_offset = 0;               // as asked for, even if compaction has removed it
  wire::Offset end_offset = 0;                 // may be too high for a large response
  wire::Offset last_record = wire::kNoOffset;  // that the application gets; not always known

  static auto fields(auto& self) {
    return std::tie(self.partition, self.first_offset, self.end_offset, self.last_record);
  }
};

// An offset in an OffsetCommit or a TxnOffsetCommit.
struct Committed {
  Partition partition = {};
  std::string group_id = {};
  wire::Offset offset = 0;
  Transaction transaction = {};
  bool is_accepted = false;
  bool is_of_member = false;
  bool is_by_library = false;  // a client that is known to be right has computed the offset

  static auto fields(auto& self) {
    return std::tie(self.partition, self.group_id, self.offset, self.transaction, self.is_accepted,
                    self.is_of_member, self.is_by_library);
  }
};

// A dynamic member uses the connection, or is a member no more.
struct Membership {
  std::string group_id = {};
  std::string member_id = {};
  bool has_left = false;

  static auto fields(auto& self) { return std::tie(self.group_id, self.member_id, self.has_left); }
};

struct Disconnected {
  bool is_by_client = true;  // and not because its coordinator has moved

  static auto fields(auto& self) { return std::tie(self.is_by_client); }
};

// The index is encoded: raise Started::kFormat with any change.
using Event = std::variant<Started, Gap, Produced, TransactionEnded, FoundNoCommit, Listed,
                           Positioned, Fetched, Committed, Membership, Disconnected>;

struct Connection {
  int64_t start = 0;  // of a broker; not encoded, but numbered by Evidence
  int64_t id = 0;

  std::strong_ordering operator<=>(const Connection&) const = default;
};

struct Observation {
  wire::TimestampMs time_ms = 0;
  Connection connection = {};
  std::string client_id = {};
  Event event;
};

// With its size before it.
wire::Bytes encode_observation(const Observation& observation);

struct DecodedLog {
  std::vector<Observation> observations;
  size_t size = 0;  // without a last observation that a kill has cut short
};
// Limits all offsets and times to the range from -1 to 2^53, so that no sum of two overflows.
wire::Result<DecodedLog> decode_observations(const wire::Bytes& log);

}  // namespace api::findings
