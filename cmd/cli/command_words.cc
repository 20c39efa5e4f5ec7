#include "cmd/cli/command_words.h"

#include <algorithm>

#include <CLI/CLI.hpp>

namespace cli {
namespace {

constexpr const char* kCommandWords = "COMMAND";

bool is_help_option(const std::string& word) {
  return word == "-h" || word == "--help" || word == "--help-all";
}

}  // namespace

void add_command_words(CLI::App& verb, const std::string& description) {
  verb.add_option(kCommandWords)->description(description)->take_all()->required();
}

std::vector<std::string> take_command_words(CLI::App& app, std::vector<std::string> words) {
  const auto verbs = app.get_subcommands([&](CLI::App* verb) {
    return !words.empty() && verb->check_name(words.front()) &&
           verb->get_option_no_throw(kCommandWords) != nullptr;
  });
  if (verbs.empty()) return words;
  const auto mark = std::find(words.begin(), words.end(), "--");
  if (words.end() - mark > 1) {
    verbs.front()
        ->get_option(kCommandWords)
        ->add_result(std::vector<std::string>(mark + 1, words.end()));
  } else if (std::none_of(words.begin(), mark, is_help_option)) {
    throw CLI::ValidationError("error: put the command behind --, as in `odradek " + words.front() +
                               " -- pytest -x`");
  }
  words.erase(mark, words.end());
  return words;
}

std::vector<std::string> command_words(const CLI::App& verb) {
  return verb.get_option(kCommandWords)->results();
}

}  // namespace cli
