#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/core.h>

#include "cmd/dataset/files/csv_header.h"
#include "cmd/dataset/files/csv_row.h"
#include "cmd/dataset/files/values.h"
#include "wire/base/log.h"
#include "wire/base/text.h"
#include "wire/json/tree/json.h"

namespace dataset {
namespace {

constexpr std::string_view kCsvSeparators = ",;\t|";
constexpr size_t kCsvSampleBytes = size_t{32} << 10;
constexpr std::string_view kIndexName = "index";  // as in pandas' reset_index()

// How well a separator explains the first rows.
enum class CsvFit : uint8_t { kNone, kOnlyRows, kHeader, kHeaderAndRows };

CsvFit fit_of_separator(std::string_view sample, char separator) {
  const CsvRow header = parse_csv_row(sample, separator);
  if (header.state == CsvRow::State::kTextAfterQuote) return CsvFit::kNone;
  const bool splits_header = header.cells.size() > 1;
  for (CsvRow row = header; row.is_complete();) {
    sample.remove_prefix(row.size);
    row = parse_csv_row(sample, separator);
    if (row.state == CsvRow::State::kIncomplete || row.is_blank()) continue;
    if (!row.is_complete() || row.cells.size() != header.cells.size())
      return splits_header ? CsvFit::kHeader : CsvFit::kOnlyRows;
  }
  return splits_header ? CsvFit::kHeaderAndRows : CsvFit::kNone;
}

std::string separator_name(char separator) {
  return separator == '\t' ? "a tab" : "`" + wire::log::printable({&separator, 1}) + "`";
}

std::string_view first_line(std::string_view text) {
  return text.substr(0, text.find('\n'));
}

// The trimmed cells of the rows that have so many columns.
std::vector<CsvCells> sample_rows(std::string_view sample, char separator, size_t columns) {
  std::vector<CsvCells> rows;
  for (;;) {
    CsvRow row = parse_csv_row(sample, separator, CsvPadding::kTrim);
    if (!row.is_complete()) break;
    sample.remove_prefix(row.size);
    if (row.is_blank() || row.cells.size() < columns) continue;
    row.cells.resize(columns);
    rows.push_back(std::move(row.cells));
  }
  return rows;
}

class CsvValues final : public Values {
 public:
  CsvValues(TextInput& input, CsvOptions options) : input_(input), options_(std::move(options)) {}

  wire::Result<FileValue> next() override {
    if (!std::exchange(has_begun_, true)) {
      if (auto read = read_header(); !read) return read.error();
    }
    if (auto read = read_row(); !read) return read.error();
    if (row_.cells.empty()) return FileValue();
    if (auto checked = check_row(); !checked) return checked.error();
    if (next_row_number_) ++*next_row_number_;
    object_.clear();
    cells_.clear();
    for (size_t column = 0; column < names_.size(); ++column) {
      if (names_[column].empty()) continue;
      object_ += object_.empty() ? '{' : ',';
      wire::append_quoted(names_[column], object_);
      object_ += ':';
      const std::string& cell = row_.cells[column];
      wire::append_quoted(cell, object_);
      const bool is_null = cell.empty() && !std::ranges::binary_search(row_.empty_strings, column);
      cells_.push_back(
          {names_[column], is_null ? std::nullopt : std::optional<std::string_view>(cell)});
    }
    object_ += '}';
    return FileValue{.text = object_, .line = row_line_, .cells = cells_};
  }

 private:
  // Empty rows, Excel's `sep=;` and PowerShell's `#TYPE`.
  wire::Status skip_preamble() {
    for (;;) {
      const auto line = input_.peek_line();
      if (!line) return line.error();
      const std::string_view bare = wire::trim(*line, "\" \n");
      if (bare.size() == 5 && wire::equals_ignore_case(bare.substr(0, 4), "sep=")) {
        separator_ = bare.back();
      } else if (line->empty() ||
                 (!bare.starts_with("#TYPE ") && !wire::trim(bare, ",;\t|\" ").empty())) {
        return {};
      }
      input_.consume(line->size());
    }
  }

  wire::Status read_sample() {
    while (input_.text().size() < kCsvSampleBytes) {
      const auto has_more = input_.read_more();
      if (!has_more) return has_more.error();
      if (!*has_more) break;
    }
    return {};
  }

  wire::Status detect_separator() {
    if (auto read = read_sample(); !read) return read;
    if (options_.prefers_tabs && first_line(input_.text()).find('\t') != std::string_view::npos) {
      separator_ = '\t';
      return {};
    }
    std::string best;
    CsvFit best_fit = CsvFit::kNone;
    for (const char separator : kCsvSeparators) {
      const CsvFit fit = fit_of_separator(input_.text().substr(0, kCsvSampleBytes), separator);
      if (fit > best_fit) best.clear();
      if (fit >= best_fit) best += separator;
      best_fit = std::max(best_fit, fit);
    }
    separator_ = best.front();
    if (best.size() == 1 || best_fit < CsvFit::kHeader) return {};
    return input_.error(input_.line(),
                        fmt::format("both {} and {} may separate the columns. Name the separator "
                                    "in a line above the header, such as `sep=;`",
                                    separator_name(best[0]), separator_name(best[1])));
  }

  wire::Status read_header() {
    wire::Status status = skip_preamble();
    if (status && separator_ == '\0') status = detect_separator();
    if (status && options_.columns.empty()) status = read_row();
    if (!status) return status;
    if (!options_.columns.empty()) return take_columns();
    header_line_ = row_line_;
    if (row_.cells.size() > 1 &&
        std::all_of(row_.cells.begin() + 1, row_.cells.end(),
                    [](const std::string& cell) { return cell.starts_with(' '); }))
      padding_ = CsvPadding::kTrim;
    std::set<std::string> seen;
    for (const std::string& cell : row_.cells) {
      const std::string& name = names_.emplace_back(wire::trim(cell));
      if (name.empty() || seen.insert(name).second) continue;
      return input_.error(header_line_, fmt::format("the header has two columns \"{}\". Rename one",
                                                    wire::log::printable(name)));
    }
    while (!names_.empty() && names_.back().empty()) names_.pop_back();
    if (!options_.has_header) status = check_header();
    return status ? recognize_index() : status;
  }

  wire::Status take_columns() {
    names_ = options_.columns;
    const std::set<std::string> distinct(names_.begin(), names_.end());
    if (distinct.size() == names_.size() && !distinct.contains("")) return {};
    return input_.error(input_.line(),
                        "each column needs a name of its own in the list of columns");
  }

  wire::Status check_header() {
    constexpr size_t kRowsMax = 50;
    if (auto read = read_sample(); !read) return read;
    auto rows = sample_rows(input_.text().substr(0, kCsvSampleBytes), separator_, names_.size());
    rows.resize(std::min(rows.size(), kRowsMax));
    const bool is_only_row = !names_.empty() && wire::trim(input_.text(), ",;\t|\" \n\x1A").empty();
    HeaderDoubt doubt = doubt_about_header(names_, rows);
    if (doubt.text.empty() && is_only_row) doubt = doubt_about_only_row(names_);
    if (doubt.is_refusal) return input_.error(header_line_, doubt.text);
    if (!doubt.text.empty() && options_.warn)
      options_.warn(input_.error(header_line_, doubt.text).detail);
    return {};
  }

  // The next row that is not blank.  It has no cells at the end.
  wire::Status read_row() {
    do {
      const auto line = input_.peek_line();
      if (!line) return line.error();
      row_line_ = input_.line();
      row_ = {};
      if (line->empty() || *line == "\x1A\n") return {};  // DOS ends a file with Ctrl-Z
      if (auto parsed = parse_row(); !parsed) return parsed;
      input_.consume(row_.size);
    } while (row_.is_blank());
    return {};
  }

  // Whether the row's open quote closes at the end of a cell, and the row then has all columns.
  wire::Result<bool> is_quoted_over_lines() {
    constexpr size_t kLookAheadBytes = size_t{16} << 20;
    for (;;) {
      const CsvRow row = parse_csv_row(input_.text(), separator_);
      if (row.state != CsvRow::State::kIncomplete)
        return row.is_complete() && row.cells.size() == names_.size();
      if (input_.text().size() >= kLookAheadBytes) return false;
      const auto has_more = input_.read_more();
      if (!has_more) return has_more.error();
      if (!*has_more) return false;
    }
  }

  // Databases and Unix tools write tabs between cells, and a quote there is no more than a character.
  // Spreadsheets quote as in CSV.  Returns whether the row has a cell for each column only without quoting.
  wire::Result<bool> has_literal_quotes() {
    const auto fits = [this](std::string_view line) {
      return std::ranges::count(line, '\t') + 1 == std::ssize(names_);
    };
    const size_t size = first_line(input_.text()).size() + 1;
    const std::string_view line = input_.text().substr(0, size);
    if (separator_ != '\t' || line.find('"') == std::string_view::npos || !fits(line)) return false;
    const CsvRow quoted = parse_csv_row(line, separator_);
    if (quoted.state != CsvRow::State::kIncomplete)
      return !quoted.is_complete() || quoted.cells.size() != names_.size();
    const auto is_quoted = is_quoted_over_lines();
    if (!is_quoted) return is_quoted.error();
    if (*is_quoted) return false;
    // The next line is a row of its own, or the rest of a quoted cell.
    for (;;) {
      const std::string_view rest = input_.text().substr(size);
      const size_t begin = rest.find_first_not_of('\n');
      if (rest.find('\n', begin) != std::string_view::npos)
        return fits(first_line(rest.substr(begin)));
      const auto has_more = input_.read_more();
      if (!has_more) return has_more.error();
      if (!*has_more) return true;
    }
  }

  wire::Status parse_row() {
    const auto is_literal = has_literal_quotes();
    if (!is_literal) return is_literal.error();
    if (*is_literal) {
      const std::string_view line = first_line(input_.text());
      row_ = {CsvRow::State::kComplete, line.size() + 1, wire::split(line, '\t')};
      return input_.check_utf8(row_.size);
    }
    for (;;) {
      row_ = parse_csv_row(input_.text(), separator_, padding_);
      if (row_.is_complete()) return input_.check_utf8(row_.size);
      if (row_.state == CsvRow::State::kTooWide)
        return input_.error(row_line_, fmt::format("a row has at most {} cells", kCsvColumnsMax));
      if (row_.state == CsvRow::State::kTextAfterQuote)
        return input_.error(row_line_,
                            "text follows a closing quote. Write a quote in a cell as \"\"");
      const auto has_more = input_.read_more();
      if (!has_more) return has_more.error();
      if (!*has_more) return input_.error(row_line_, "a cell lacks its closing quote");
    }
  }

  // pandas and R begin each row with its label, in a column without a name.  Labels that only
  // count the rows are left out.
  wire::Status recognize_index() {
    if (names_.size() < 2 || !names_[0].empty() || std::ranges::count(names_, "") > 1) return {};
    if (auto read = read_sample(); !read) return read;
    const auto rows = sample_rows(input_.text().substr(0, kCsvSampleBytes), separator_, 1);
    const int64_t first = !rows.empty() && rows[0][0] == "1" ? 1 : 0;
    bool counts_rows = true;
    bool has_labels = false;
    for (int64_t number = first; const CsvCells& row : rows) {
      counts_rows = counts_rows && row[0] == std::to_string(number++);
      has_labels = has_labels || !row[0].empty();
    }
    if (counts_rows) {
      next_row_number_ = first;
    } else if (has_labels && std::ranges::count(names_, kIndexName) == 0) {
      names_.front() = kIndexName;
    }
    return {};
  }

  std::string source_of_names() const {
    if (header_line_ == 0) return "the list of columns";
    return fmt::format("the header in line {}", header_line_);
  }

  wire::Status check_row() const {
    if (row_.cells == names_ && names_.size() > 1)
      return input_.error(row_line_, "the row repeats the header. Remove it");
    if (row_.cells.size() < names_.size()) {
      return input_.error(row_line_,
                          fmt::format("{} has {} columns, but this row has {}", source_of_names(),
                                      names_.size(), row_.cells.size()));
    }
    for (size_t column = 0; column < row_.cells.size(); ++column) {
      const bool has_name = column < names_.size() && !names_[column].empty();
      if (column == 0 && next_row_number_ &&
          wire::trim(row_.cells[0]) == std::to_string(*next_row_number_))
        continue;
      if (has_name || wire::trim(row_.cells[column]).empty()) continue;
      return input_.error(
          row_line_, fmt::format("{} has no name for column {}. Name it, remove "
                                 "any title above the header, or put quotes around cells with {}",
                                 source_of_names(), column + 1, separator_name(separator_)));
    }
    return {};
  }

  TextInput& input_;
  const CsvOptions options_;
  bool has_begun_ = false;
  char separator_ = '\0';
  std::vector<std::string> names_;
  CsvPadding padding_ = CsvPadding::kKeep;
  int64_t header_line_ = 0;                 // 0: the file has none
  std::optional<int64_t> next_row_number_;  // if the first column counts the rows
  CsvRow row_;
  int64_t row_line_ = 0;
  std::string object_;
  std::vector<NamedCell> cells_;
};

}  // namespace

std::unique_ptr<Values> csv_values(TextInput& input, CsvOptions options) {
  return std::make_unique<CsvValues>(input, std::move(options));
}

}  // namespace dataset
