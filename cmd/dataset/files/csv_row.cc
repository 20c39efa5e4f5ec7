#include "cmd/dataset/files/csv_row.h"

#include <algorithm>

#include "wire/base/text.h"

namespace dataset {
namespace {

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

}  // namespace

bool CsvRow::is_blank() const {
  return std::ranges::all_of(cells, [](const auto& cell) { return wire::trim(cell).empty(); });
}

CsvRow parse_csv_row(std::string_view text, char separator, CsvPadding padding) {
  CsvRow row;
  for (size_t at = 0; row.state == CsvRow::State::kIncomplete; row.size = ++at) {
    std::string& cell = row.cells.emplace_back();
    const size_t first = text.find_first_not_of(' ', at);
    if (first < text.size() && text[first] == '"') {
      at = read_quoted_cell(text, first, cell);
      if (cell.empty()) row.empty_strings.push_back(row.cells.size() - 1);
      if (separator != ' ') at = text.find_first_not_of(' ', at);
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

}  // namespace dataset
