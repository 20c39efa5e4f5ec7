#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include <fmt/core.h>

#include "cmd/dataset/files/values.h"
#include "cmd/schema/json/json.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace dataset {
namespace {

constexpr std::string_view kCsvSeparators = ",;\t|";
constexpr size_t kCsvSampleBytes = size_t{32} << 10;
constexpr size_t kCsvColumnsMax = 65'536;  // Excel has 16,384

struct CsvRow {
  enum class State : uint8_t { kComplete, kIncomplete, kTextAfterQuote, kTooWide };

  State state = State::kIncomplete;
  size_t size = 0;  // with its \n, or up to the fault
  std::vector<std::string> cells;

  bool is_complete() const { return state == State::kComplete; }
  bool is_blank() const {
    return std::ranges::all_of(cells, [](const auto& cell) { return wire::trim(cell).empty(); });
  }
};

// Returns the position behind the closing quote, or npos.
size_t read_quoted_cell(std::string_view text, size_t opening, std::string& cell) {
  for (size_t at = opening + 1;;) {
    const size_t quote = text.find('"', at);
    if (quote == std::string_view::npos) return quote;
    cell += text.substr(at, quote - at);
    if (!text.substr(quote + 1).starts_with('"')) return quote + 1;
    cell += '"';
    at = quote + 2;
  }
}

// Whether blanks around a cell without quotes are only layout, as in `a, b`.
enum class CsvPadding : bool { kKeep, kTrim };

CsvRow parse_csv_row(std::string_view text, char separator,
                     CsvPadding padding = CsvPadding::kKeep) {
  CsvRow row;
  for (size_t at = 0; row.state == CsvRow::State::kIncomplete; row.size = ++at) {
    std::string& cell = row.cells.emplace_back();
    const size_t first = text.find_first_not_of(' ', at);
    if (first < text.size() && text[first] == '"') {
      at = text.find_first_not_of(' ', read_quoted_cell(text, first, cell));
    } else {
      const size_t begin = at;
      while (at < text.size() && text[at] != separator && text[at] != '\n') ++at;
      const std::string_view bare = text.substr(begin, at - begin);
      cell = padding == CsvPadding::kTrim ? wire::trim(bare) : bare;
    }
    if (at >= text.size()) break;
    if (text[at] == '\n') {
      row.state = CsvRow::State::kComplete;
    } else if (text[at] != separator) {
      row.state = CsvRow::State::kTextAfterQuote;
    } else if (row.cells.size() == kCsvColumnsMax) {
      row.state = CsvRow::State::kTooWide;
    }
  }
  return row;
}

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

class CsvValues final : public Values {
 public:
  explicit CsvValues(TextInput& input) : input_(input) {}

  wire::Result<FileValue> next() override {
    if (header_line_ == 0) {
      if (auto read = read_header(); !read) return read.error();
    }
    if (auto read = read_row(); !read) return read.error();
    if (row_.cells.empty()) return FileValue();
    if (auto checked = check_row(); !checked) return checked.error();
    object_.clear();
    for (size_t column = 0; column < names_.size(); ++column) {
      if (names_[column].empty()) continue;
      object_ += object_.empty() ? '{' : ',';
      schema::append_quoted(names_[column], object_);
      object_ += ':';
      schema::append_quoted(row_.cells[column], object_);
    }
    object_ += '}';
    return FileValue{object_, row_line_};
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

  wire::Status detect_separator() {
    while (input_.text().size() < kCsvSampleBytes) {
      const auto has_more = input_.read_more();
      if (!has_more) return has_more.error();
      if (!*has_more) break;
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
    if (status) status = read_row();
    if (!status) return status;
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
    // Later columns may be named by years.
    if (names_.empty() || names_[0].empty() || !wire::trim(names_[0], "0123456789.,-").empty())
      return {};
    return input_.error(header_line_, fmt::format("the first row begins with {}, so it seems to be "
                                                  "data. Add a header that names the columns",
                                                  wire::log::printable(names_[0])));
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

  wire::Status parse_row() {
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

  wire::Status check_row() const {
    if (row_.cells == names_ && names_.size() > 1)
      return input_.error(row_line_, "the row repeats the header. Remove it");
    if (row_.cells.size() < names_.size()) {
      return input_.error(row_line_,
                          fmt::format("the header in line {} has {} columns, but this row has {}",
                                      header_line_, names_.size(), row_.cells.size()));
    }
    for (size_t column = 0; column < row_.cells.size(); ++column) {
      const bool has_name = column < names_.size() && !names_[column].empty();
      if (has_name || wire::trim(row_.cells[column]).empty()) continue;
      return input_.error(
          row_line_, fmt::format("the header in line {} has no name for column {}. Name it, remove "
                                 "any title above the header, or put quotes around cells with {}",
                                 header_line_, column + 1, separator_name(separator_)));
    }
    return {};
  }

  TextInput& input_;
  char separator_ = '\0';
  std::vector<std::string> names_;
  CsvPadding padding_ = CsvPadding::kKeep;
  int64_t header_line_ = 0;
  CsvRow row_;
  int64_t row_line_ = 0;
  std::string object_;
};

}  // namespace

std::unique_ptr<Values> csv_values(TextInput& input) {
  return std::make_unique<CsvValues>(input);
}

}  // namespace dataset
