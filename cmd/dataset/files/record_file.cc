#include "cmd/dataset/files/record_file.h"

#include <array>
#include <utility>

#include <fmt/core.h>

#include "cmd/dataset/files/key_lines.h"
#include "wire/base/log.h"
#include "wire/base/text.h"
#include "wire/json/json_scan.h"

namespace dataset {
namespace {

constexpr std::array<std::pair<std::string_view, FileFormat>, 6> kFileEndings = {{
    {".json", FileFormat::kJson},
    {".jsonl", FileFormat::kJsonLines},
    {".ndjson", FileFormat::kJsonLines},
    {".csv", FileFormat::kCsv},
    {".tsv", FileFormat::kTsv},
    {".txt", FileFormat::kText},
}};

bool remove_ending(std::string_view& name, std::string_view ending) {
  if (!wire::to_lower(name).ends_with(ending)) return false;
  name.remove_suffix(ending.size());
  return true;
}

// As in `trace:7,v:2<tab>anna<tab>soup`.
bool seem_to_be_headers(const KeyLine& line, std::string_view separator) {
  return !line.key.starts_with('{') && line.key.find(':') != std::string_view::npos &&
         split_key_line(line.value, separator);
}

// A dot leads into an object, unless a member has the dot in its name.
JsonMember find_member_by_path(std::string_view json, std::string_view path) {
  const JsonMember whole{path, wire::find_json_member(json, path)};
  for (size_t dot = path.find('.'); whole.json.empty() && dot != std::string_view::npos;
       dot = path.find('.', dot + 1)) {
    const std::string_view outer = wire::find_json_member(json, path.substr(0, dot));
    if (outer.starts_with('{')) return find_member_by_path(outer, path.substr(dot + 1));
  }
  return whole;
}

std::unique_ptr<Values> values_of(TextInput& input, const RecordFile::Options& options) {
  if (!options.key_separator.empty()) return line_values(input);
  CsvOptions csv = options.csv;
  csv.prefers_tabs = options.format == FileFormat::kTsv;
  switch (options.format) {
    case FileFormat::kJson:
      return json_values(input, OuterArray::kOnlyList);
    case FileFormat::kJsonLines:
      return json_values(input, OuterArray::kValue);
    case FileFormat::kJsonValues:
      return json_values(input, OuterArray::kAnyValue);
    case FileFormat::kRecords:
      return json_values(input, OuterArray::kList);
    case FileFormat::kCsv:
    case FileFormat::kTsv:
      return csv_values(input, std::move(csv));
    case FileFormat::kText:
      break;
  }
  return line_values(input);
}

}  // namespace

std::optional<DataFileName> parse_file_name(std::string_view name) {
  remove_ending(name, ".gz");
  for (const auto& [ending, format] : kFileEndings) {
    if (remove_ending(name, ending)) return DataFileName{std::string(name), format};
  }
  return std::nullopt;
}

RecordFile::RecordFile(std::string name, ReadBytes read, Options options)
    : options_(std::move(options)),
      input_(std::move(name), std::move(read)),
      values_(values_of(input_, options_)),
      parser_(options_.records) {}

wire::Result<FileRecord*> RecordFile::next() {
  const auto value = values_->next();
  if (!value) return value.error();
  value_ = *value;
  if (value_.text.empty()) return nullptr;
  wire::Status read = check_options();
  if (read) {
    read = options_.format == FileFormat::kRecords
               ? parser_.parse(value_.text, value_.items, current_)
               : take_value();
  }
  if (!read) return error(read.error().detail);
  return &current_;
}

wire::Status RecordFile::check_options() const {
  const FileFormat format = options_.format;
  if (!options_.key_field.empty() &&
      (format == FileFormat::kRecords || format == FileFormat::kText))
    return client::wrong("a field can be the key only in a file of JSON values or CSV");
  if (!options_.key_separator.empty() && (format == FileFormat::kRecords || is_table(format)))
    return client::wrong("a key separator is only for lines in a .json, .jsonl or .txt file");
  if ((!options_.csv.columns.empty() || options_.csv.has_header) && !is_table(format))
    return client::wrong("only a CSV file has columns and a header");
  return {};
}

wire::Status RecordFile::take_value() {
  client::OutgoingRecord& record = current_.record;
  record.value = value_.text;
  record.key.reset();
  record.headers.clear();
  record.partition = -1;
  current_.notes.clear();
  if (!options_.key_separator.empty()) return take_key_and_value();
  if (options_.key_field.empty()) return {};
  key_member_ = find_member_by_path(value_.text, options_.key_field);
  const std::string_view key = key_member_.json;
  if (!key.empty() && wire::read_json_bytes(key, record.key)) return {};
  return client::wrong(fmt::format(
      "the key \"{}\" is {} {}", wire::log::printable(options_.key_field),
      key.empty() ? "missing in" : "not Unicode in", wire::log::printable(value_.text)));
}

wire::Status RecordFile::take_key_and_value() {
  const std::string& separator = options_.key_separator;
  const LinePrefix prefix = read_line_prefix(value_.text, separator);
  const std::string_view rest = value_.text.substr(prefix.size);
  auto line = split_key_line(rest, separator);
  // It was printed without print.key.
  if (prefix.size > 0 && (!line || is_one_object(rest))) line = {"null", rest};
  if (!line) {
    return client::wrong(
        fmt::format("the line lacks the key separator `{}`", wire::log::printable(separator)));
  }
  has_headers_column_ = has_headers_column_ || prefix.lacks_headers;
  const bool is_doubtful = !prefix.lacks_headers && seem_to_be_headers(*line, separator);
  if (is_doubtful) doubtful_key_ = line->key;
  if ((is_doubtful && prefix.size > 0) || (has_headers_column_ && !doubtful_key_.empty())) {
    return client::wrong(fmt::format(
        "{} may be the key or the headers. Print the records without print.headers, or use "
        "`odradek export`",
        wire::log::printable(doubtful_key_)));
  }
  if ((line->key == "NULL" || line->value == "NULL") && !options_.has_null_as_text) {
    return client::wrong(
        "NULL may be text, or stand for none as in the output of kcat -Z. For none, write null. "
        "For text, give the topic \"content\": \"values\" in odradek.json");
  }
  client::OutgoingRecord& record = current_.record;
  record.timestamp = prefix.timestamp;
  record.partition = prefix.partition;
  if (line->key != "null") record.key = line->key;
  record.value = line->value;
  if (options_.format != FileFormat::kText) {
    const std::string json = std::string(wire::trim(line->value)) + '\n';
    const wire::JsonScan scan = wire::scan_json(json);
    if (scan.state != wire::JsonScan::State::kComplete || scan.size + 1 != json.size()) {
      return client::wrong(
          fmt::format("the value {} is not JSON. Values of text belong in a .txt file",
                      wire::log::printable(line->value)));
    }
    record.value->clear();
    wire::append_compact(json, *record.value);
  }
  if (record.value == "null") record.value.reset();
  return {};
}

}  // namespace dataset
