// Encodes the keys or the values of a file by one schema, for `produce`, `import` and seeds.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "cmd/dataset/files/record_file.h"
#include "cmd/dataset/schema_ids.h"

namespace dataset {

class PartEncoder {
 public:
  PartEncoder(Part part, registry::RecordEncoder encoder, Warn warn)
      : part_(part), encoder_(std::move(encoder)), warn_(std::move(warn)) {}

  // Whether the record has this part, and no schema's id for it yet.  A tombstone stays one, and so
  // does a record with a key whose value is the null of a JSON file: this removes that value.
  static bool prepare(client::OutgoingRecord& record, Part part, const RecordFile* file);

  // `file` has just read the record.  It is null for a line that no RecordFile has read.
  wire::Result<std::string> encode(std::string_view bytes, const RecordFile* file);
  wire::Result<std::string> encode_json(std::string_view json);

  // False if an array can only be a list of values.
  bool takes_arrays() const { return encoder_.takes_arrays(); }

 private:
  wire::Result<std::string> encode_key_field(std::string_view key, const RecordFile& file);
  wire::Result<std::string> encode_cells(std::span<const NamedCell> cells);
  wire::Result<std::string> encode_text(std::string_view text);

  Part part_;
  registry::RecordEncoder encoder_;
  Warn warn_;
  bool has_warned_ = false;
};

}  // namespace dataset
