#include "cmd/cli/admin/offsets_file.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>

#include <fmt/core.h>

#include "cmd/cli/surface.h"
#include "cmd/cli/terminal/warnings.h"
#include "cmd/dataset/files/csv_row.h"
#include "cmd/platform/os/text_file.h"
#include "wire/base/number.h"
#include "wire/base/text.h"

namespace cli {
namespace {

using dataset::CsvCells;

constexpr std::string_view kCsvSeparators = ",;\t| ";
constexpr size_t kNoColumn = std::string::npos;

struct CsvColumns {
  size_t count = 0;
  size_t group = kNoColumn;
  size_t topic = kNoColumn;
  size_t partition = kNoColumn;
  size_t offset = kNoColumn;
};

// Trimmed, and without the empty fields at the end.  Nothing if a quote is wrong.
std::optional<CsvCells> split_csv_row(std::string line, char separator) {
  // A tab outside quotes that is not the separator counts as a blank.
  bool is_quoted = false;
  for (char& c : line) {
    if (c == '"') is_quoted = !is_quoted;
    if (c == '\t' && c != separator && !is_quoted) c = ' ';
  }
  dataset::CsvRow row = dataset::parse_csv_row(line + '\n', separator);
  if (!row.is_complete()) return std::nullopt;
  CsvCells fields = std::move(row.cells);
  for (std::string& field : fields) field = std::string(wire::trim(field));
  if (separator == ' ') std::erase(fields, "");
  while (!fields.empty() && fields.back().empty()) fields.pop_back();
  return fields;
}

// Also 40.0 and 40,00.  Not 1.000, which is one or a thousand, nor 1.2E+07, which has lost digits.
std::optional<int64_t> csv_integer(std::string_view text) {
  if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
  const auto number = wire::take_number<int64_t>(text);
  const bool is_whole =
      text.empty() || text == ".0" || text == ".00" || text == ",0" || text == ",00";
  return is_whole ? number : std::nullopt;
}

bool has_topic_characters(std::string_view name) {
  return !name.empty() && std::all_of(name.begin(), name.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
           c == '_' || c == '-';
  });
}

std::optional<OffsetsFileRow> offset_row_of(CsvCells fields,
                                            const std::optional<CsvColumns>& header) {
  CsvColumns columns;
  if (header) {
    columns = *header;
    if (fields.size() > columns.count) return std::nullopt;
    fields.resize(columns.count);
  } else {
    while (!fields.empty() && fields.front().empty()) fields.erase(fields.begin());
    if (fields.size() < 2 || fields.size() > 4) return std::nullopt;
    columns =
        fields.size() == 4
            ? CsvColumns{.group = 0, .topic = 1, .partition = 2, .offset = 3}
            : CsvColumns{.topic = 0, .partition = 1, .offset = fields.size() == 3 ? 2 : kNoColumn};
  }
  const auto index = csv_integer(fields[columns.partition]);
  if (!has_topic_characters(fields[columns.topic]) || !index || *index < 0 || *index > INT32_MAX)
    return std::nullopt;
  OffsetsFileRow row;
  row.partition = {fields[columns.topic], static_cast<wire::PartitionIndex>(*index)};
  if (columns.group != kNoColumn) row.group = fields[columns.group];
  if (columns.offset == kNoColumn || fields[columns.offset].empty()) return row;
  row.offset = csv_integer(fields[columns.offset]);
  return row.offset ? std::optional(row) : std::nullopt;
}

// Nothing if the fields are no header.  `unread` gets the names of the other columns.
std::optional<CsvColumns> csv_header_of(const CsvCells& fields, std::vector<std::string>& unread) {
  CsvCells names;
  for (const std::string& field : fields) {
    std::erase_if(names.emplace_back(wire::to_lower(field)),
                  [](char c) { return c < 'a' || c > 'z'; });
  }
  // The first of these names that a column has.
  const auto column = [&](std::string_view wanted) {
    for (const std::string_view name : wire::split_words(wanted, " ")) {
      const auto found = std::find(names.begin(), names.end(), name);
      if (found != names.end()) return static_cast<size_t>(found - names.begin());
    }
    return kNoColumn;
  };
  const CsvColumns columns{.count = fields.size(),
                           .group = column("group groupid consumergroup"),
                           .topic = column("topic topicname"),
                           .partition = column("partition partitionid"),
                           .offset = column("newoffset offset currentoffset")};
  if (columns.topic == kNoColumn || columns.partition == kNoColumn) return std::nullopt;
  for (size_t at = 0; at < fields.size(); ++at) {
    const bool is_read = at == columns.group || at == columns.topic || at == columns.partition ||
                         at == columns.offset;
    if (!is_read && !fields[at].empty()) unread.push_back(fields[at]);
  }
  return columns;
}

// Reads a file line by line.
class OffsetsParser {
 public:
  // False if the line is neither a row nor a header.
  bool read(const std::string& line, int number) {
    for (const char separator : kCsvSeparators) {
      const auto fields = split_csv_row(line, separator);
      if (!fields) continue;
      if (fields->empty()) return true;
      if (auto row = offset_row_of(*fields, header_)) {
        row->line = number;
        file_.rows.push_back(*std::move(row));
        return true;
      }
      if (read_header(*fields, separator, number)) return true;
    }
    return false;
  }

  bool has_header() const { return header_.has_value(); }
  OffsetsFile& file() { return file_; }

 private:
  bool read_header(CsvCells fields, char separator, int number) {
    // The table of `odradek group reset-offsets` has a blank in the name of its last column.
    if (const size_t size = fields.size();
        separator == ' ' && size > 2 && fields[size - 2] == "NEW") {
      fields[size - 2] += fields.back();
      fields.pop_back();
    }
    std::vector<std::string> unread;
    const auto columns = csv_header_of(fields, unread);
    if (!columns) return false;
    header_ = columns;
    if (!unread.empty()) {
      file_.warnings.push_back(
          fmt::format("line {}: these columns are not read: {}", number, wire::join(unread, ", ")));
    }
    return true;
  }

  std::optional<CsvColumns> header_;
  OffsetsFile file_;
};

// Also Excel's hint, sep=;.  The export does not quote a group that begins with #.
bool is_csv_comment(const std::string& line) {
  if (line.size() == 5 && line.starts_with("sep=")) return true;
  if (!wire::trim(line).starts_with('#')) return false;
  const auto fields = split_csv_row(line, ',');
  return line.starts_with("# ") || !fields || !offset_row_of(*fields, std::nullopt);
}

// A spreadsheet leaves its no-break spaces, and `cat` the byte-order marks of later files.
std::string without_invisibles(std::string_view line) {
  return wire::join(wire::split(wire::join(wire::split(line, "\xC2\xA0"), " "), wire::kUtf8Mark),
                    "");
}

}  // namespace

wire::Status check_offset_rows(const std::vector<OffsetsFileRow>& rows) {
  if (rows.empty()) return client::wrong("the file has no row of topic,partition,offset");
  std::map<std::pair<std::string, client::TopicPartition>, const OffsetsFileRow*> seen;
  for (const OffsetsFileRow& row : rows) {
    const OffsetsFileRow& first =
        *seen.try_emplace({row.group.value_or(""), row.partition}, &row).first->second;
    if (first.offset != row.offset) {
      return client::wrong(fmt::format("lines {} and {} give different offsets for {}: remove one",
                                       first.line, row.line, row.partition.to_string()));
    }
    // orders,0,1,234 would pass for a row of the group "orders".
    if (row.group.has_value() != rows.front().group.has_value()) {
      return client::wrong(fmt::format(
          "lines {} and {} differ in their number of fields: all rows are topic,partition,offset, "
          "or all are group,topic,partition,offset",
          rows.front().line, row.line));
    }
  }
  return {};
}

wire::Result<OffsetsFile> parse_offsets_file(std::string_view text) {
  OffsetsParser parser;
  std::vector<std::string> titles;  // errors, unless a header follows
  int number = 0;
  for (const std::string& raw : os::split_lines(text)) {
    const std::string line = without_invisibles(raw);
    const bool was_in_table = parser.has_header() || !parser.file().rows.empty();
    ++number;
    if (is_csv_comment(line)) continue;
    if (!parser.read(line, number)) {
      titles.push_back(fmt::format("line {}: \"{}\"", number, line));
      if (was_in_table) break;
    } else if (!titles.empty() && !parser.file().rows.empty()) {
      break;
    } else if (parser.has_header()) {
      for (const std::string& title : std::exchange(titles, {}))
        parser.file().warnings.push_back(title + " stands above the header, and is not read");
    }
  }
  if (!titles.empty()) {
    return client::wrong(
        titles.front() +
        (parser.has_header() ? " does not fit the header" : " is not topic,partition,offset") +
        "; partition and offset are plain digits, and a comment begins with #");
  }
  if (auto checked = check_offset_rows(parser.file().rows); !checked.ok()) return checked.error();
  return std::move(parser.file());
}

wire::Result<std::map<client::TopicPartition, wire::Offset>> parse_reset_file(
    const std::string& text, const std::string& group, const std::vector<std::string>& all_groups) {
  const auto file = parse_offsets_file(text);
  if (!file.ok()) return file.error();
  for (const std::string& warning : file->warnings) warn_once(warning);
  std::map<client::TopicPartition, wire::Offset> offsets;
  for (const OffsetsFileRow& row : file->rows) {
    if (!row.offset) {
      return client::wrong(
          fmt::format("line {} has no offset for {}: a row is topic,partition,offset", row.line,
                      row.partition.to_string()));
    }
    if (row.group.value_or(group) == group) {
      offsets[row.partition] = *row.offset;
    } else if (std::find(all_groups.begin(), all_groups.end(), *row.group) == all_groups.end()) {
      warn_once(fmt::format("the rows of the group \"{}\" are not used: it is not being reset",
                            *row.group));
    }
  }
  if (!offsets.empty()) return offsets;
  const std::string nothing =
      fmt::format("No reset plan for {} found: the file has rows of other groups only", group);
  if (all_groups.size() < 2) return client::wrong(nothing);
  warn_once(nothing);
  return offsets;
}

}  // namespace cli
