#include "cmd/cli/terminal/output.h"

#include <algorithm>
#include <ctime>

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include "cmd/cli/terminal/print.h"
#include "wire/base/ci_commands.h"
#include "wire/base/utf8.h"
#include "wire/json/json_text.h"

namespace cli {
namespace {

std::string with_escapes(std::string_view text) {
  std::string shown;
  for (const char character : text) {
    const auto byte = static_cast<uint8_t>(character);
    if (byte < 0x20 || byte == 0x7F) {
      shown += fmt::format("\\x{:02x}", byte);
    } else {
      shown += character;
    }
  }
  return wire::escape_controls(shown);
}

}  // namespace

void Table::add(std::vector<std::string> row) {
  for (std::string& cell : row) cell = with_escapes(cell);
  rows_.push_back(std::move(row));
}

std::string Table::text() const {
  std::vector<size_t> widths;
  for (const auto& row : rows_) {
    widths.resize(std::max(widths.size(), row.size()));
    for (size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  std::string text;
  for (const auto& row : rows_) {
    for (size_t i = 0; i < row.size(); ++i) {
      text += row[i];
      if (i + 1 < row.size()) text.append(widths[i] - row[i].size() + 2, ' ');
    }
    text += '\n';
  }
  return wire::escape_ci_commands(text);
}

void Table::print(std::FILE* to) const {
  const std::string all = text();
  std::fwrite(all.data(), 1, all.size(), to);
}

std::string time_of_day(int64_t unix_ms) {
  const std::time_t seconds = unix_ms / 1000;
  std::tm local{};
  ::localtime_r(&seconds, &local);
  return fmt::format("{:02}:{:02}:{:02}.{:03}", local.tm_hour, local.tm_min, local.tm_sec,
                     unix_ms % 1000);
}

void print_json(const nlohmann::ordered_json& document) {
  print_output("{}\n", wire::escape_ci_commands(wire::json_text(document, 2)));
}

}  // namespace cli
