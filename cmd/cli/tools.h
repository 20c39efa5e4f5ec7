// Other people's tools, which the program also is: by the name that it was called by, or by its first word.
//
// cmd/shims has them.  A name may end in .sh.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace CLI {
class App;
}

namespace cli {

struct Tool {
  std::string_view name;   // "kafka-topics"
  std::string_view about;  // a line for the list of tools
  // The words behind the tool's name; what it returns is the exit code.
  int (*run)(const std::vector<std::string>& words);
};
using Tools = std::span<const Tool>;

// Also of a path, and with .sh; null if it is none.
const Tool* find_tool(Tools tools, std::string_view name);

// `odradek shims DIR`: a directory with bin/ as Kafka's own.
void add_shims(CLI::App& app, int& exit_code, Tools tools);

}  // namespace cli
