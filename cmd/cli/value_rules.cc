#include "cmd/cli/value_rules.h"

#include <limits>
#include <string_view>
#include <utility>

#include <CLI/CLI.hpp>
#include <fmt/core.h>

#include "cluster/config/sources/properties.h"
#include "wire/base/text.h"

namespace cli {
namespace {

// CLI11 appends a colon and a validator's description to the name of the type, and has no other way
// to read it.
constexpr std::string_view kRuleBehindType = ": ";

CLI::Validator worded(CLI::Validator check, const std::string& rule, const std::string& example) {
  const std::string wanted = example.empty() ? rule : rule + ", such as " + example;
  return {[check = std::move(check), wanted](const std::string& value) {
            return check(value).empty() ? ""
                                        : fmt::format("it takes {}, not \"{}\"", wanted, value);
          },
          std::string(kRuleBehindType.substr(1)) + rule};
}

}  // namespace

CLI::Validator number_from(int64_t min, int64_t max) {
  return worded(CLI::Range(min, max), fmt::format("a number from {} to {}", min, max),
                std::to_string(min));
}

CLI::Validator at_least(int min) {
  return worded(CLI::Range(static_cast<double>(min), std::numeric_limits<double>::max()),
                fmt::format("{} or more", min), "10");
}

CLI::Validator count_up_to(int64_t max) {
  return worded(CLI::Range(int64_t{1}, max) | CLI::Range(-1, -1),
                fmt::format("a number from 1 to {}", max), "3");
}

CLI::Validator one_of(std::initializer_list<std::string> choices) {
  return worded(CLI::IsMember(std::vector(choices)), either_of(choices), "");
}

CLI::Validator any_case_of(std::initializer_list<std::string> choices) {
  return worded(CLI::IsMember(std::vector(choices), CLI::ignore_case), either_of(choices), "");
}

CLI::Validator existing_folder() {
  return worded(CLI::ExistingDirectory, "an existing folder", "");
}

CLI::Validator port_from(int min) {
  return worded(CLI::Range(0, 0) | CLI::Range(min, UINT16_MAX),
                fmt::format("0 or a port from {} to {}", min, UINT16_MAX), "19092");
}

CLI::Validator name_and_value() {
  return {[](const std::string& value) {
            return cluster::config::parse_assignment(value).ok()
                       ? ""
                       : "it takes NAME=VALUE, such as num.partitions=3. Your value is not shown, "
                         "because it may be a secret";
          },
          ""};
}

ValueKind value_kind_of(const CLI::Option& option) {
  const std::string whole = option.get_type_name();
  const size_t mark = whole.find(kRuleBehindType);
  if (mark == std::string::npos) return {whole, ""};
  return {whole.substr(0, mark), whole.substr(mark + kRuleBehindType.size())};
}

std::string either_of(std::vector<std::string> words) {
  if (words.size() < 2) return wire::join(words, "");
  const std::string last = std::move(words.back());
  words.pop_back();
  return wire::join(words, ", ") + " or " + last;
}

}  // namespace cli
