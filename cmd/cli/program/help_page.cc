#include "cmd/cli/program/help_page.h"

#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/core.h>

#include "cmd/cli/surface.h"
#include "cmd/cli/value_rules.h"
#include "wire/base/text.h"

namespace cli {
namespace {

constexpr size_t kHelpColumns = 100;
constexpr size_t kHelpIndent = 28;

// Continues `line` with the words of `text`.  Further lines begin with `indent` blanks.
std::string wrapped(std::string line, std::string_view text, size_t indent) {
  std::string lines;
  for (const std::string_view word : wire::split_words(text, " \n")) {
    if (line.size() > indent && line.size() + 1 + word.size() > kHelpColumns)
      lines += std::exchange(line, "") + "\n";
    line.resize(line.size() < indent || line.empty() ? indent : line.size() + 1, ' ');
    line += word;
  }
  return lines + line + "\n";
}

std::string help_row(const std::string& names, std::string_view text) {
  const std::string left = "  " + names;
  if (left.size() + 2 <= kHelpIndent) return wrapped(left, text, kHelpIndent);
  return left + "\n" + wrapped("", text, kHelpIndent);
}

bool takes_number(const CLI::Option& option) {
  const std::string type = value_kind_of(option).type_name;
  return type == "INT" || type == "UINT" || type == "FLOAT";
}

// An option without a type name of its own is named after its last word, as in `--client-id ID`.
std::string value_name(const CLI::Option& option) {
  const std::string name = option.get_name();
  if (option.get_positional())
    return wire::to_upper(name) + (option.get_expected_max() > 1 ? "..." : "");
  if (option.get_expected_max() == 0) return "";
  if (takes_number(option)) return "N";
  std::string type = value_kind_of(option).type_name;
  return type == "TEXT" ? wire::to_upper(name.substr(name.rfind('-') + 1)) : type;
}

std::string names_with_value(const CLI::Option& option) {
  std::vector<std::string> names;
  for (const std::string& name : option.get_snames()) names.push_back("-" + name);
  for (const std::string& name : option.get_lnames()) names.push_back("--" + name);
  return std::string(wire::trim(wire::join(names, ", ") + " " + value_name(option)));
}

std::vector<std::string> sorted_names(const auto& options) {
  std::vector<std::string> names;
  names.reserve(options.size());
  for (const CLI::Option* option : options)
    names.push_back(option->get_positional() ? value_name(*option) : option->get_name());
  std::ranges::sort(names);
  return names;
}

// Adds to the description what it does not say itself.
std::string explanation(const CLI::Option& option) {
  const std::string& text = option.get_description();
  const auto [type, rule] = value_kind_of(option);
  std::vector<std::string> notes;
  if (!rule.empty() && !text.contains(rule.substr(rule.rfind(' ') + 1))) notes.push_back(rule);
  // A value in brackets may be left out, and the default is then that of the bare option.
  const bool needs_value = option.get_expected_max() > 0 && !type.starts_with('[');
  if (needs_value && !option.get_default_str().empty() && !text.contains("default:"))
    notes.push_back("default: " + option.get_default_str());
  if (!option.get_envname().empty()) notes.push_back("also $" + option.get_envname());
  if (!option.get_needs().empty())
    notes.push_back("needs " + wire::join(sorted_names(option.get_needs()), " and "));
  if (!option.get_excludes().empty())
    notes.push_back("not with " + either_of(sorted_names(option.get_excludes())));
  return notes.empty() ? text : fmt::format("{} ({})", text, wire::join(notes, "; "));
}

std::vector<const CLI::App*> shown_commands(const CLI::App& app) {
  return app.get_subcommands([](const CLI::App* each) { return !each->get_group().empty(); });
}

std::string usage(const CLI::App& app, const std::string& path) {
  std::string options = "[OPTIONS]";
  std::string arguments;
  for (const CLI::Option* option : app.get_options()) {
    if (option->get_group().empty()) continue;
    const std::string value = value_name(*option);
    if (option->get_positional()) {
      arguments += option->get_required() ? " " + value : " [" + value + "]";
    } else if (option->get_required()) {
      options += fmt::format(" {} {}", option->get_name(), value);
    }
  }
  if (!shown_commands(app).empty())
    arguments += app.get_require_subcommand_min() > 0 ? " COMMAND" : " [COMMAND]";
  return wrapped("Usage: " + path, options + arguments, 9);
}

// Rows under their headings, which keep the order of their first use.
class HelpSections {
 public:
  void add(const std::string& heading, const std::string& row) {
    const auto found = std::ranges::find(sections_, heading, &Section::first);
    (found == sections_.end() ? sections_.emplace_back(heading, "") : *found).second += row;
  }
  std::string text() const {
    std::string text;
    for (const auto& [heading, rows] : sections_) {
      if (!rows.empty()) text += fmt::format("\n{}:\n{}", heading, rows);
    }
    return text;
  }

 private:
  using Section = std::pair<std::string, std::string>;

  std::vector<Section> sections_;
};

class HelpPage final : public CLI::FormatterBase {
 public:
  std::string make_help(const CLI::App* app, std::string path,
                        CLI::AppFormatMode mode) const override {
    std::string page = wrapped("", app->get_description(), 0) + "\n" + usage(*app, path);
    page += sections(*app, mode != CLI::AppFormatMode::Sub).text();
    const std::string footer(wire::trim(app->get_footer(), "\n"));
    if (mode == CLI::AppFormatMode::Normal)
      return footer.empty() ? page : page + "\n" + footer + "\n";
    for (const CLI::App* command : shown_commands(*app))
      page +=
          "\n\n" + make_help(command, path + " " + command->get_name(), CLI::AppFormatMode::Sub);
    return page;
  }

 private:
  static HelpSections sections(const CLI::App& app, bool has_common_options) {
    HelpSections own;
    // The program's own commands have groups, and those of a command have the parser's default.
    for (const CLI::App* command : shown_commands(app)) {
      own.add(command->get_group().starts_with("Commands") ? command->get_group() : "Commands",
              help_row(command->get_name(), command->get_description()));
    }
    own.add("Arguments", "");
    own.add("Options", "");
    std::string connection;
    std::string help;
    for (const CLI::Option* option : app.get_options()) {
      const std::string& group = option->get_group();
      if (group.empty()) continue;
      const std::string row = help_row(names_with_value(*option), explanation(*option));
      if (option == app.get_help_ptr() || option == app.get_help_all_ptr()) {
        help += row;
      } else if (group == kConnectionGroup) {
        connection += row;
      } else if (option->get_positional()) {
        own.add("Arguments", row);
      } else {
        own.add(wire::equals_ignore_case(group, "options") ? "Options" : group, row);
      }
    }
    if (!has_common_options) return own;
    own.add(kConnectionGroup, connection);
    own.add("Help", help);
    return own;
  }
};

// CLI11 has only the text of an error, which begins with the name of the option.
std::string plain_error(const CLI::App& command, const CLI::Error& error) {
  constexpr std::string_view kUnconverted = "Could not convert: ";
  std::string text = error.what();
  if (text.starts_with(kUnconverted)) {
    const auto parts = wire::split(text.substr(kUnconverted.size()), ' ', 3);
    const CLI::Option* const option = command.get_option_no_throw(parts.front());
    const bool is_flag = option != nullptr && option->get_expected_max() == 0;
    return fmt::format("{}: it takes {}, not \"{}\"", parts.front(),
                       is_flag ? "true or false" : "a whole number within its range, such as 10",
                       parts.back());
  }
  if (error.get_name() == "ArgumentMismatch" && text.ends_with(" missing"))
    return text.substr(0, text.find(':')) + " needs a value";
  return text == "A subcommand is required" ? "a command is missing" : text;
}

std::string usage_error(const CLI::App* app, const CLI::Error& error) {
  std::string path = app->get_name();
  while (!app->get_subcommands().empty()) {
    app = app->get_subcommands().front();
    path += " " + app->get_name();
  }
  return fmt::format("error: {}\nSee `{} --help`.\n", plain_error(*app, error), path);
}

}  // namespace

void use_plain_help(CLI::App& app) {
  app.formatter(std::make_shared<HelpPage>());
  app.failure_message(usage_error);
  app.set_help_flag("-h,--help", "Print this help");
}

}  // namespace cli
