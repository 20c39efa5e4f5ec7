#include "cmd/cli/terminal/output.h"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "wire/json/json_text.h"

namespace cli {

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
  return text;
}

void Table::print(std::FILE* to) const {
  const std::string all = text();
  std::fwrite(all.data(), 1, all.size(), to);
}

void print_json(const nlohmann::ordered_json& document) {
  const std::string text = wire::json_text(document, 2);
  std::printf("%s\n", text.c_str());
}

}  // namespace cli
