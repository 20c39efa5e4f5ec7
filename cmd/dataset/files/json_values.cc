#include <string>

#include <fmt/core.h>

#include "cmd/dataset/files/json_scan.h"
#include "cmd/dataset/files/values.h"
#include "wire/base/log.h"
#include "wire/base/utf8.h"

namespace dataset {
namespace {

// Whether the text begins as `7|{"id": 7}` does, which is input for Kafka's console producer.
bool begins_with_key(std::string_view text) {
  const size_t separator = text.find_first_of("|:,;\t{[\n");
  if (separator == 0 || separator == std::string_view::npos) return false;
  return separator < text.find_first_of("{[\n") && text.substr(separator + 1).starts_with('{');
}

class JsonValues final : public Values {
 public:
  JsonValues(TextInput& input, OuterArray arrays) : input_(input), arrays_(arrays) {}

  wire::Result<FileValue> next() override {
    for (;;) {
      if (auto skipped = skip_blanks(); !skipped) return skipped.error();
      if (input_.text().empty()) {
        if (list_line_ == 0) return FileValue();
        return input_.error(list_line_, "the array that begins here lacks its ]");
      }
      const char c = input_.text().front();
      if (c == ',' && takes_comma_) {
        takes_comma_ = false;
      } else if (c == ']' && list_line_ != 0) {
        list_line_ = 0;
        takes_comma_ = false;
      } else if (list_line_ != 0) {
        return takes_comma_ ? unexpected(0, "a comma or ]") : read_value();
      } else if (arrays_ == OuterArray::kOnlyList && (has_list_ || (c == '[' && has_value_))) {
        return input_.error(input_.line(),
                            "the file has an array and further values, so the array may be one "
                            "record or many. Save one array, or one record a line as .jsonl");
      } else if (c == '[' && arrays_ != OuterArray::kValue) {
        list_line_ = input_.line();
        has_list_ = true;
        takes_comma_ = false;
      } else {
        return read_value();
      }
      input_.consume(1);
    }
  }

 private:
  wire::Status skip_blanks() {
    constexpr char kRecordSeparator = 0x1E;  // RFC 7464
    constexpr char kDosEnd = 0x1A;
    for (;;) {
      const std::string_view text = input_.text();
      // Each of several concatenated files may begin with a mark.
      if (text.starts_with(wire::kUtf8Mark)) {
        input_.consume(wire::kUtf8Mark.size());
      } else if (wire::kUtf8Mark.starts_with(text)) {
        const auto has_more = input_.read_more();
        if (!has_more) return has_more.error();
        if (!*has_more) return {};
      } else if (is_json_blank(text[0]) || text[0] == kRecordSeparator || text[0] == kDosEnd) {
        input_.consume(1);
      } else {
        return {};
      }
    }
  }

  wire::Result<FileValue> read_value() {
    JsonScan scan = scan_json(input_.text());
    for (; scan.state == JsonScan::State::kIncomplete; scan = scan_json(input_.text())) {
      const auto has_more = input_.read_more();
      if (!has_more) return has_more.error();
      if (!*has_more) return input_.error(input_.line(), "the JSON that begins here lacks its end");
    }
    if (scan.state == JsonScan::State::kInvalid) return unexpected(scan.size, scan.expected);
    if (auto checked = input_.check_utf8(scan.size); !checked) return checked.error();
    FileValue value{input_.text().substr(0, scan.size), input_.line()};
    input_.consume(scan.size);
    if (arrays_ == OuterArray::kValue && value.text[0] == '[' && input_.line() != value.line) {
      return input_.error(value.line,
                          "JSON lines have one record a line, but this array has several lines. "
                          "Save it as .json to make a record of each element");
    }
    has_value_ = true;
    // Objects that are copied out of an array keep their commas.
    takes_comma_ = list_line_ != 0 || value.text[0] == '{';
    if (scan.has_blanks) {
      compact_.clear();
      append_compact(value.text, compact_);
      value.text = compact_;
    }
    return value;
  }

  wire::Error unexpected(size_t at, const char* expected) const {
    constexpr size_t kShownBytes = 30;
    const std::string_view rest = input_.text().substr(at);
    const std::string found = wire::decode_utf8(rest.substr(0, rest.find('\n')), kShownBytes);
    std::string why = fmt::format(
        "JSON needs {} here, not {}", expected,
        found.empty() ? "the end of the line" : "`" + wire::log::printable(found) + "`");
    if (input_.line(at) != input_.line())
      why += fmt::format(". The record begins in line {}", input_.line());
    if (list_line_ == 0 && begins_with_key(input_.text())) {
      why +=
          ". The line seems to begin with a key. `odradek produce --key-separator` reads such "
          "lines; in a folder, write {\"key\": ..., \"value\": ...} to records/TOPIC.jsonl";
    }
    return input_.error(input_.line(at), why);
  }

  TextInput& input_;
  const OuterArray arrays_;
  std::string compact_;
  int64_t list_line_ = 0;  // of the open outer array; 0: none
  bool takes_comma_ = false;
  bool has_list_ = false;
  bool has_value_ = false;
};

}  // namespace

std::unique_ptr<Values> json_values(TextInput& input, OuterArray arrays) {
  return std::make_unique<JsonValues>(input, arrays);
}

}  // namespace dataset
