// The words behind `--` of a verb that runs another program: `odradek run -- pytest -x`.
//
// They bypass the parser of CLI11, which would split "[a,b]", and let a list option swallow the `--`.
#pragma once

#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace cli {

// Declares that `verb` requires such words.
void add_command_words(CLI::App& verb, const std::string& description);
// If the first of `words` names such a verb, hands it the words behind `--`.  Returns the others.
// Throws CLI::ParseError if there are none, unless help is asked for.
std::vector<std::string> take_command_words(CLI::App& app, std::vector<std::string> words);
std::vector<std::string> command_words(const CLI::App& verb);

}  // namespace cli
