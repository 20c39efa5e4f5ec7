// Keeps the texts of clients and brokers from steering the user's terminal.
#pragma once

#include <string>
#include <string_view>

namespace cli {

// As wire::escape_controls(), but line feeds and tabs stay.  JSON keeps its value.
std::string escape_for_terminal(std::string_view text);

// The text in single quotes, for a POSIX shell.
std::string shell_string(std::string_view text);
// The same, but without quotes where it needs none.
std::string shell_word(std::string_view text);

bool is_output_a_terminal();

// For standard output: escaped for a terminal, and exact for a pipe or a file.
std::string for_output(std::string text);

}  // namespace cli
