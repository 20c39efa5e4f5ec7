// What the verbs print: a table for people, JSON for programs.
#pragma once

#include <cstdint>
#include <cstdio>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

namespace cli {

// Columns as wide as their widest cell, two spaces apart; the last one is not padded.
class Table {
 public:
  explicit Table(std::vector<std::string> header) { rows_.push_back(std::move(header)); }

  // Control characters become escapes: a name must not steer the terminal.
  void add(std::vector<std::string> row);
  std::string text() const;
  void print(std::FILE* to = stdout) const;

 private:
  std::vector<std::vector<std::string>> rows_;
};

// The local time with milliseconds, such as 12:00:00.120.
std::string time_of_day(int64_t unix_ms);

// One document, indented.  What is no UTF-8 is replaced.
void print_json(const nlohmann::ordered_json& document);

}  // namespace cli
