// The reader of files of records, for seeds, `import` and `produce`.  It holds one record at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "cmd/dataset/files/record_json.h"
#include "cmd/dataset/files/text_input.h"
#include "cmd/dataset/files/values.h"

namespace dataset {

enum class FileFormat : uint8_t {
  kJson,        // values: the elements of one array, or one value after the other
  kJsonLines,   // values, of which an array is one
  kJsonValues,  // the same in any layout
  kCsv,         // each row is a value, as a JSON object
  kTsv,         // the same, with tabs if the first row has one
  kText,        // each line is a value
  kRecords,     // whole records (record_json.h)
};

constexpr bool is_table(FileFormat format) {
  return format == FileFormat::kCsv || format == FileFormat::kTsv;
}

struct DataFileName {
  std::string stem;
  FileFormat format = FileFormat::kJson;
};
// Of "orders.json" or "orders.CSV.gz".  Nothing if the ending is not that of a format.
std::optional<DataFileName> parse_file_name(std::string_view name);

struct JsonMember {
  std::string_view name;
  std::string_view json;  // empty if there is no such member
};

class RecordFile {
 public:
  struct Options {
    FileFormat format = FileFormat::kJson;
    std::string key_field = {};  // of each value, such as customer.id; empty: no keys
    RecordParser::Options records = {};
    // Not empty: each line has a key, this, and a value.  A key or value `null` is none.
    std::string key_separator = {};
    CsvOptions csv = {};
    // With a key separator, NULL is text.  False: it is refused, because kcat -Z prints it for none.
    bool has_null_as_text = false;
  };

  // `name` is for messages, and may be empty.
  RecordFile(std::string name, ReadBytes read, Options options);

  // Null at the end.  The record is valid until the next call.  An error names file and line.
  wire::Result<FileRecord*> next();
  const Options& options() const { return options_; }
  // The JSON or the line of the last record.
  std::string_view text() const { return value_.text; }
  // The cells of the last row of CSV.
  std::span<const NamedCell> cells() const { return value_.cells; }
  // The member of the last value that `key_field` names.
  const JsonMember& key_member() const { return key_member_; }
  int64_t line() const { return value_.line; }
  // An error in the last record.
  wire::Error error(std::string_view why) const { return input_.error(value_.line, why); }

 private:
  wire::Status check_options() const;
  wire::Status take_value();
  wire::Status take_key_and_value();

  const Options options_;
  TextInput input_;
  const std::unique_ptr<Values> values_;
  RecordParser parser_;
  FileValue value_;
  JsonMember key_member_;
  FileRecord current_;
  bool has_headers_column_ = false;  // a line has had NO_HEADERS
  std::string doubtful_key_;         // the last one that looks like headers
};

}  // namespace dataset
