// Cuts a text into the values that it has: JSON values, rows of CSV, or lines.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/dataset/files/text_input.h"
#include "wire/base/result.h"

namespace dataset {

struct NamedCell {
  std::string_view column;
  std::optional<std::string_view> text;  // nothing for an empty cell without quotes
};

struct FileValue {
  std::string_view text;  // empty at the end; valid until the next value is read
  int64_t line = 0;       // in which it begins
  std::span<const std::string_view> items = {};  // as wire::scan_json() finds them; may be empty
  std::span<const NamedCell> cells = {};         // of a row of CSV
};

class Values {
 public:
  virtual ~Values() = default;
  virtual wire::Result<FileValue> next() = 0;
};

// What an array means that is inside no other value.
enum class OuterArray : uint8_t {
  kValue,     // as in JSON lines
  kAnyValue,  // the same, and it may have several lines
  kOnlyList,  // its elements are the values, and the text has nothing else
  kList,      // its elements are values
};

// What the user has said of a CSV file.
struct CsvOptions {
  std::vector<std::string> columns = {};  // their names, if the file has no header
  bool has_header = false;                // whatever the first row looks like
  bool prefers_tabs = false;              // over other separators that fit
  // Hears that the header may be a title.  It may be empty.
  std::function<void(const std::string&)> warn = {};
};

// For each of these, `input` must outlive the result.

// Values are compact JSON.
std::unique_ptr<Values> json_values(TextInput& input, OuterArray arrays);
// RFC 4180 with a header, and with commas, semicolons, tabs or bars.  Values are JSON objects of strings.
std::unique_ptr<Values> csv_values(TextInput& input, CsvOptions options);
// Without the empty ones.
std::unique_ptr<Values> line_values(TextInput& input);

}  // namespace dataset
