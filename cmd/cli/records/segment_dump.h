// What is in a partition's files, line for line as Apache's DumpLogSegments prints it.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "wire/base/result.h"

namespace cli {

struct SegmentDumpOptions {
  enum class Payload { kText, kMetadata };

  bool records = false;   // each record of a batch, not only the batch
  bool payloads = false;  // with keys and values
  Payload payload = Payload::kText;
  bool skip_record_metadata = false;
  int64_t bytes_max = INT32_MAX;  // of a .log, from its beginning
  // Of an index: its entries, whether they agree with the log beside it, or only whether it is sound.
  enum class Index { kEntries, kVerify, kSanity };
  Index index = Index::kEntries;
};

// Takes a dump while it is made, because that can be larger than the memory.
struct DumpOutput {
  std::function<void(const std::string&)> print;   // It gets whole lines.
  std::function<void(const std::string&)> report;  // It gets each problem, without a line break.
};

struct DumpCounts {
  // These have a wrong checksum.  kafka-dump-log marks them in the text, and reports no problem.
  int corrupt_batches = 0;
};

// By the file's name: .log, .checkpoint, .index, .timeindex, .txnindex, .snapshot.  An error if it cannot be
// read; a file that is damaged is dumped as far as it goes.
wire::Result<DumpCounts> dump_segment_file(const std::string& path,
                                           const SegmentDumpOptions& options,
                                           const DumpOutput& output);

}  // namespace cli
