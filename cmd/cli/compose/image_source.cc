#include "cmd/cli/compose/image_source.h"

#include <map>
#include <sstream>
#include <utility>

namespace cli::compose {
namespace {

std::string scalar_or_empty(const YAML::Node& node) {
  return node.IsDefined() && node.IsScalar() ? node.Scalar() : std::string();
}

// The arguments of `build`, a map or a list, with ${VARIABLES} as they are written.
Variables build_arguments(const YAML::Node& arguments) {
  Variables given;
  if (!arguments.IsDefined()) return given;
  if (arguments.IsMap()) {
    for (const auto& entry : arguments) {
      given[entry.first.Scalar()] = scalar_or_empty(entry.second);
    }
  } else if (arguments.IsSequence()) {
    for (const YAML::Node& element : arguments) {
      const std::string text = scalar_or_empty(element);
      const size_t equals = text.find('=');
      if (equals != std::string::npos) given[text.substr(0, equals)] = text.substr(equals + 1);
    }
  }
  return given;
}

// The text of the Dockerfile; empty if there is none to read.
std::string dockerfile_of(const YAML::Node& build, const Variables& variables,
                          const ReadNear& read) {
  std::string context = ".";
  std::string file = "Dockerfile";
  if (build.IsScalar()) context = build.Scalar();
  if (build.IsMap()) {
    if (const YAML::Node text = build["dockerfile_inline"]; text.IsDefined())
      return scalar_or_empty(text);
    if (build["context"].IsDefined()) context = scalar_or_empty(build["context"]);
    if (build["dockerfile"].IsDefined()) file = scalar_or_empty(build["dockerfile"]);
  }
  const auto text = read(interpolate(context, variables) + "/" + interpolate(file, variables));
  return text.ok() ? *text : std::string();
}

// Whether a variable stands for the tag, a part of it, or the whole image.
bool has_variable_tag(std::string_view image) {
  bool is_variable = false;
  int depth = 0;
  for (const char character : image) {
    if (character == '{') ++depth;
    if (character == '}') --depth;
    if (character == '$') is_variable = true;
    if (depth == 0 && character == '@') break;
    if (depth == 0 && (character == '/' || character == ':')) is_variable = false;
  }
  return is_variable;
}

}  // namespace

std::string base_image(std::string_view dockerfile, const Variables& arguments) {
  Variables known;
  std::map<std::string, std::string> stages;  // by name: what they begin with
  std::string last;
  std::istringstream lines{std::string(dockerfile)};
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::string instruction;
    std::string word;
    words >> instruction >> word;
    if (instruction == "ARG") {
      const size_t equals = word.find('=');
      const std::string name = word.substr(0, equals);
      const auto given = arguments.find(name);
      if (given != arguments.end()) {
        known[name] = given->second;
      } else if (equals != std::string::npos) {
        known[name] = word.substr(equals + 1);
      }
    } else if (instruction == "FROM") {
      while (word.starts_with("--")) words >> word;  // --platform=...
      last = interpolate(word, known);
      if (const auto stage = stages.find(last); stage != stages.end()) last = stage->second;
      std::string as;
      if (words >> as >> word) stages[word] = last;
    }
  }
  return last;
}

ImageSource image_source(const YAML::Node& service, const Variables& variables,
                         const ReadNear& read) {
  ImageSource source;
  std::string written = scalar_or_empty(service["image"]);
  if (const YAML::Node build = service["build"]; build.IsDefined() && build.Tag() != "!reset") {
    std::string base = base_image(dockerfile_of(build, variables, read),
                                  build.IsMap() ? build_arguments(build["args"]) : Variables());
    if (!base.empty()) written = std::move(base);
  }
  source.image = interpolate(written, variables, &source.missing);
  if (has_variable_tag(written)) source.with_variable_tag = std::move(written);
  return source;
}

}  // namespace cli::compose
