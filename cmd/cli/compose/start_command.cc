#include "cmd/cli/compose/start_command.h"

#include <algorithm>

#include <re2/re2.h>

#include "wire/base/text.h"

namespace cli::compose {
namespace {

// Up to the end of the shell's command, without quotes and the backslashes that continue a line.
std::vector<std::string> words_of_start(std::string text) {
  re2::RE2::GlobalReplace(&text, R"(\\\s)", " ");
  re2::RE2::Replace(&text, R"((?s)(;|&|\s\||\n\s*[^-\s]).*)", "");
  std::vector<std::string> words;
  for (const std::string_view word : wire::split_words(text, " \t\r\n"))
    words.emplace_back(wire::trim(word, "\"'"));
  return words;
}

}  // namespace

StartCommand read_start_command(const std::string& command, bool is_redpanda_image) {
  StartCommand start;
  std::string before;
  std::string behind;
  if (re2::RE2::FullMatch(command, R"((?s)(.*?)\bredpanda\s+start\b(.*))", &before, &behind) ||
      (is_redpanda_image && re2::RE2::FullMatch(command, R"((?s)(?:start\b(.*))?)", &behind))) {
    start.redpanda_words = words_of_start(behind);
    start.is_plain =
        re2::RE2::FullMatch(before, R"((\S*(sh\s+-c|rpk|entrypoint\.sh|exec)\s+['"]?)*\S*)") &&
        behind.find_first_of("$`") == std::string::npos;
  } else {
    start.is_plain = re2::RE2::FullMatch(
        command,
        R"((/etc/(confluent|kafka)/docker/run|(/usr/bin/)?start-kafka\.sh|)"
        R"((/opt/bitnami/scripts/kafka/entrypoint\.sh\s+)?/opt/bitnami/scripts/kafka/run\.sh)?)");
  }
  re2::StringPiece rest(command);
  std::string name;
  std::string value;
  while (re2::RE2::FindAndConsume(
      &rest, R"(--override[\s=]+['"]?([\w.-]+)=([^\s'"$`]+)(?:[\s'"]|$))", &name, &value))
    start.overrides.insert_or_assign(name, value);
  rest = command;
  while (re2::RE2::FindAndConsume(
      &rest,
      R"((?:^|[\s/;&'"(])(java|keytool|kafka-run-class|connect-(?:distributed|standalone|mirror-maker))(?:\.sh)?\s)",
      &name)) {
    if (std::ranges::count(start.missing_programs, name) == 0)
      start.missing_programs.push_back(name);
  }
  return start;
}

}  // namespace cli::compose
