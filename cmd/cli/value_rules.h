// What the value of an option may be.  A rule has one wording, for the help and for the error.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <vector>

namespace CLI {
class Option;
class Validator;
}  // namespace CLI

namespace cli {

// Each is an argument for CLI::Option::check().
CLI::Validator number_from(int64_t min, int64_t max);
CLI::Validator at_least(int min);
// It also takes -1, which leaves the number to the broker.
CLI::Validator count_up_to(int64_t max);
CLI::Validator one_of(std::initializer_list<std::string> choices);
CLI::Validator any_case_of(std::initializer_list<std::string> choices);
CLI::Validator existing_folder();
// 0 asks for any free port.
CLI::Validator port_from(int min);
// Its error does not show the value, which may be a password.
CLI::Validator name_and_value();

struct ValueKind {
  std::string type_name;  // It is the parser's, such as INT, unless the option has one of its own.
  std::string rule;       // It is empty if the option has none.
};
ValueKind value_kind_of(const CLI::Option& option);

// Returns "a, b or c".
std::string either_of(std::vector<std::string> words);

}  // namespace cli
