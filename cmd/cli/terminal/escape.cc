#include "cmd/cli/terminal/escape.h"

#include <algorithm>

#include <absl/strings/ascii.h>
#include <unistd.h>

#include "wire/base/text.h"
#include "wire/base/utf8.h"

namespace cli {

std::string escape_for_terminal(std::string_view text) {
  std::string shown;
  for (size_t end; (end = text.find_first_of("\n\t")) != std::string_view::npos;
       text.remove_prefix(end + 1))
    shown += wire::escape_controls(text.substr(0, end)) + text[end];
  return shown + wire::escape_controls(text);
}

std::string shell_string(std::string_view text) {
  return "'" + wire::join(wire::split(text, '\''), R"('\'')") + "'";
}

std::string shell_word(std::string_view text) {
  const auto is_plain = [](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c)) ||
           std::string_view("%+,-./:=@_").find(c) != std::string_view::npos;
  };
  return !text.empty() && std::ranges::all_of(text, is_plain) ? std::string(text)
                                                              : shell_string(text);
}

bool is_output_a_terminal() {
  static const bool kIsTerminal = ::isatty(STDOUT_FILENO) == 1;
  return kIsTerminal;
}

std::string for_output(std::string text) {
  if (is_output_a_terminal()) return escape_for_terminal(text);
  return text;
}

}  // namespace cli
