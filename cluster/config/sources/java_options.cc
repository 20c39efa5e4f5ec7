#include "cluster/config/sources/java_options.h"

#include <cctype>
#include <string_view>
#include <vector>

namespace cluster::config {
namespace {

bool is_quote(char c) {
  return c == '"' || c == '\'';
}

std::string_view unquoted(std::string_view text) {
  const bool is_quoted = text.size() >= 2 && is_quote(text.front()) && text.back() == text.front();
  return is_quoted ? text.substr(1, text.size() - 2) : text;
}

std::vector<std::string> split_options(std::string_view text, bool has_quotes) {
  // Lists in compose files and env files leave the quotes around a value in it.
  if (!has_quotes) text = unquoted(text);
  std::vector<std::string> options(1);
  char open_quote = 0;
  for (const char c : text) {
    if (open_quote != 0 && c == open_quote) {
      open_quote = 0;
    } else if (open_quote == 0 && has_quotes && is_quote(c)) {
      open_quote = c;
    } else if (open_quote == 0 && std::isspace(static_cast<unsigned char>(c)) != 0) {
      options.emplace_back();
    } else {
      options.back() += c;
    }
  }
  return options;
}

}  // namespace

Properties java_system_properties(const Environment& environment) {
  Properties properties;
  for (const JavaOptionsVariable& variable : kJavaOptionsVariables) {
    const auto found = environment.find(variable.name);
    if (found == environment.end()) continue;
    for (const std::string& text : split_options(found->second, variable.has_quotes)) {
      std::string_view option = unquoted(text);
      if (!option.starts_with("-D")) continue;
      option.remove_prefix(2);
      const size_t equals = option.find('=');
      properties[std::string(option.substr(0, equals))] =
          equals == std::string_view::npos ? std::string_view() : option.substr(equals + 1);
    }
  }
  return properties;
}

std::string jaas_file_path(const Properties& system_properties) {
  const auto found = system_properties.find("java.security.auth.login.config");
  if (found == system_properties.end()) return {};
  std::string_view path = found->second;
  // A second equals sign tells Java to read no other file.
  if (path.starts_with('=')) path.remove_prefix(1);
  path = unquoted(path);
  for (const std::string_view scheme : {"file://", "file:"}) {
    if (path.starts_with(scheme)) return std::string(path.substr(scheme.size()));
  }
  return std::string(path);
}

}  // namespace cluster::config
