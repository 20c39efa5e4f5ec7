#include "cmd/dataset/files/record_file.h"

#include <array>
#include <utility>

#include <fmt/core.h>

#include "cmd/dataset/files/json_scan.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace dataset {
namespace {

constexpr std::array<std::pair<std::string_view, FileFormat>, 6> kFileEndings = {{
    {".json", FileFormat::kJson},
    {".jsonl", FileFormat::kJsonLines},
    {".ndjson", FileFormat::kJsonLines},
    {".csv", FileFormat::kCsv},
    {".tsv", FileFormat::kCsv},
    {".txt", FileFormat::kText},
}};

bool remove_ending(std::string_view& name, std::string_view ending) {
  if (!wire::to_lower(name).ends_with(ending)) return false;
  name.remove_suffix(ending.size());
  return true;
}

std::unique_ptr<Values> values_of(TextInput& input, FileFormat format) {
  switch (format) {
    case FileFormat::kJson:
      return json_values(input, OuterArray::kOnlyList);
    case FileFormat::kJsonLines:
      return json_values(input, OuterArray::kValue);
    case FileFormat::kRecords:
      return json_values(input, OuterArray::kList);
    case FileFormat::kCsv:
      return csv_values(input);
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
      values_(values_of(input_, options_.format)),
      parser_(options_.records) {}

wire::Result<FileRecord*> RecordFile::next() {
  const auto value = values_->next();
  if (!value) return value.error();
  value_ = *value;
  if (value_.text.empty()) return nullptr;
  const bool is_whole = options_.format == FileFormat::kRecords;
  if (!options_.key_field.empty() && (is_whole || options_.format == FileFormat::kText))
    return error("a field can be the key only in a file of JSON values or CSV");
  const wire::Status read = is_whole ? parser_.parse(value_.text, current_) : take_value();
  if (!read) return error(read.error().detail);
  return &current_;
}

wire::Status RecordFile::take_value() {
  client::OutgoingRecord& record = current_.record;
  record.value = value_.text;
  record.key.reset();
  record.headers.clear();
  record.partition = -1;
  if (options_.key_field.empty()) return {};
  const std::string_view key = find_json_member(value_.text, options_.key_field);
  if (!key.empty() && read_json_bytes(key, record.key)) return {};
  return client::wrong(fmt::format("the key \"{}\" is {} {}",
                                   wire::log::printable(options_.key_field),
                                   key.empty() ? "missing at the top level of" : "not Unicode in",
                                   wire::log::printable(value_.text)));
}

}  // namespace dataset
