// The one parser of CSV: RFC 4180, with any separator.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace dataset {

inline constexpr size_t kCsvColumnsMax = 65'536;  // Excel has 16,384

using CsvCells = std::vector<std::string>;

struct CsvRow {
  enum class State : uint8_t { kComplete, kIncomplete, kTextAfterQuote, kTooWide };

  State state = State::kIncomplete;
  size_t size = 0;  // with its \n, or up to the fault
  CsvCells cells;
  // The columns with "", in their order.  Any other empty cell is NULL to PostgreSQL.
  std::vector<size_t> empty_strings = {};

  bool is_complete() const { return state == State::kComplete; }
  bool is_blank() const;
};

// Whether blanks around a cell without quotes are only layout, as in `a, b`.
enum class CsvPadding : bool { kKeep, kTrim };

// Parses the first row of the text.  A row is complete only with its \n.
CsvRow parse_csv_row(std::string_view text, char separator, CsvPadding padding = CsvPadding::kKeep);

}  // namespace dataset
