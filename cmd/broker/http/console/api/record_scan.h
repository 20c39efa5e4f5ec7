// One step through the records of a topic, forwards or backwards.
//
// A step is bounded in time and memory, whatever the size of the topic and of its records.  The caller
// goes on from the positions that it returns, so the server keeps nothing between steps.  Blocks.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/broker/http/console/api/facts.h"
#include "cmd/broker/http/console/api/field_filter.h"
#include "cmd/client/records/reader.h"
#include "cmd/services/registry/reading/record_codec.h"

namespace console {

// "0:12,1:40": the next offset of each partition.  Nothing if it is malformed.
std::optional<Offsets> parse_cursor(const std::string& topic, std::string_view text);
std::string cursor_text(const Offsets& positions);

struct ScanOptions {
  bool is_backwards = false;
  size_t limit = 50;
  size_t bytes_max = SIZE_MAX;  // of the JSON of all records; only a single record may exceed it
  size_t value_bytes = 4096;    // keys and values are cut to this
  bool is_whole = false;        // only a huge record is cut
  client::Isolation isolation = client::Isolation::kReadUncommitted;
  std::optional<std::string> key = {};
  std::string text = {};                       // in lower case
  std::optional<FieldFilter> field = {};       // of the value
  registry::RecordDecoder* decoder = nullptr;  // null: records stay as they are
};

struct ScanStep {
  std::vector<std::string> records;  // as JSON, the oldest first
  Offsets positions;                 // where the next step begins
  int64_t scanned = 0;
};

// Reads from `positions` towards `bounds`: the ends of the partitions, or their starts.
wire::Result<ScanStep> scan_records(client::Client& client, const ScanOptions& options,
                                    const Offsets& positions, const Offsets& bounds);

// Returns whether one of the partitions has grown beyond its position within the time.  It holds one batch.
wire::Result<bool> await_record(client::Client& client, const Offsets& positions,
                                client::Isolation isolation, int32_t wait_ms);

// Fails at an offset that is out of range, and fetches little at a time.
client::ReaderOptions brief_reader(client::Isolation isolation, int32_t wait_ms);

}  // namespace console
