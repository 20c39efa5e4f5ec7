#include "cmd/dataset/files/csv_header.h"

#include <algorithm>
#include <string_view>

#include <absl/strings/ascii.h>
#include <fmt/core.h>

#include "wire/base/log.h"
#include "wire/base/text.h"

namespace dataset {
namespace {

constexpr std::string_view kDigits = "0123456789";

bool has_digit(std::string_view cell) {
  return cell.find_first_of(kDigits) != std::string_view::npos;
}

bool has_letter(std::string_view cell) {
  return std::ranges::any_of(cell,
                             [](unsigned char c) { return c > 0x7F || absl::ascii_isalpha(c); });
}

bool is_mail_address(std::string_view cell) {
  return cell.find('.', cell.find('@', 1)) != std::string_view::npos;
}

// A number, a date or a time in digits, a boolean, a UUID, or a mail or web address.
bool is_value_cell(std::string_view cell) {
  constexpr size_t kHexDigitsMin = 16;
  const std::string lower = wire::to_lower(cell);
  const auto has_only = [&lower](const char* characters) {
    return lower.find_first_not_of(characters) == std::string::npos;
  };
  return (has_digit(cell) && !has_letter(cell)) ||
         (has_digit(cell.substr(0, 1)) && has_only("0123456789.,-+:/ tz")) || lower == "true" ||
         lower == "false" || (cell.size() >= kHexDigitsMin && has_only("0123456789abcdef-")) ||
         is_mail_address(cell) || lower.find("://") != std::string::npos;
}

// People number their columns, as in q1, ipv4_address or "Address 2".  Other digits make a code.
bool is_code_cell(std::string_view cell) {
  constexpr size_t kDigitsMax = 2;
  const size_t first = cell.find_first_of(kDigits);
  return has_digit(cell) && (first == 0 || cell.find_last_of(kDigits) - first >= kDigitsMax);
}

std::string without_digits(std::string cell) {
  std::erase_if(cell, absl::ascii_isdigit);
  return cell;
}

// DE is like DE, and A-17 like A-180.  A code, such as LH400, is like any mix of letters and digits.
bool is_like_cell(const std::string& cell, const std::string& below) {
  return cell == below || (has_digit(cell) && has_digit(below) &&
                           (without_digits(cell) == without_digits(below) ||
                            (is_code_cell(cell) && has_letter(below))));
}

// The first cell of the row that is no name, or null.
const std::string* find_data_cell(const CsvCells& row, std::span<const CsvCells> rows) {
  for (size_t column = 0; column < row.size(); ++column) {
    const std::string& cell = row[column];
    const auto repeats = [&](const CsvCells& below) {
      // A repeated header has an error of its own.
      return (row.size() == 1 || below != row) && is_like_cell(cell, below[column]);
    };
    if (!cell.empty() && (is_value_cell(cell) || std::ranges::any_of(rows, repeats))) return &cell;
  }
  return nullptr;
}

// Whether the first of the rows has only names, and the next one has a value.
bool begins_with_header(std::span<const CsvCells> rows) {
  return rows.size() > 1 && std::ranges::count(rows[0], "") == 0 &&
         find_data_cell(rows[0], rows.subspan(1)) == nullptr &&
         std::ranges::any_of(rows[1], is_value_cell);
}

// Kafka UI and Redpanda Console can save messages as CSV, which lacks the bytes of keys and values.
bool names_parts_of_records(const CsvCells& names) {
  const auto has = [&names](const char* name) { return std::ranges::count(names, name) > 0; };
  return (has("partitionID") && has("offset") && has("timestamp")) ||
         (has("Partition") && has("Offset") && has("Timestamp") && has("Key"));
}

constexpr std::string_view kIfHeader =
    "If it is the header, give the topic \"header\": true in odradek.json, or give `produce` the "
    "option --has-header";

}  // namespace

HeaderDoubt doubt_about_only_row(const CsvCells& row) {
  return {
      fmt::format("the file has only this row, which gives no record as a header. If it is data, "
                  "name the columns with \"columns\" in odradek.json or `produce --columns`. {}",
                  kIfHeader),
      std::ranges::any_of(row, has_digit)};
}

HeaderDoubt doubt_about_header(const CsvCells& first, std::span<const CsvCells> rows) {
  if (names_parts_of_records(first)) {
    return {
        "the rows seem to be messages that Kafka UI or Redpanda Console has saved, but each would "
        "become one value without a key. Save the messages as JSON to load whole records. If the "
        "rows are values, give the topic \"header\": true in odradek.json, or give `produce` the "
        "option --has-header",
        true};
  }
  if (const std::string* const cell = find_data_cell(first, rows)) {
    return {fmt::format("the first row {} {}, so it seems to be data or a title. Remove a title. "
                        "For data, add a header, or name the "
                        "columns with \"columns\" in odradek.json or `produce --columns`. {}",
                        cell == &first.front() ? "begins with" : "has", wire::log::printable(*cell),
                        kIfHeader),
            true};
  }
  if (!begins_with_header(rows)) return {};
  // A title leaves cells empty.  Without that, the second row may just have a word among numbers.
  if (std::find(first.begin() + 1, first.end(), "") != first.end()) {
    return {
        fmt::format("the first row seems to be a title, because the second looks like a header. "
                    "Remove the row that is neither the header nor data. {}",
                    kIfHeader),
        true};
  }
  return {fmt::format(
      "the first row is read as the header, but may be a title, because the second looks like a "
      "header, too. If it is a title, remove it. {}",
      kIfHeader)};
}

}  // namespace dataset
