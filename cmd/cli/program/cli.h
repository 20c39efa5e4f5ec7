// The command line: one file a command, each of which adds itself to the program.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cmd/cli/tools.h"

namespace CLI {
class App;
}

namespace cli {

// Runs the program, as itself or, by the name that it was called by, as one of the `tools`.
// What it returns is the exit code.
int run(int argc, char** argv, Tools tools);

// Adds the command that is asked for: all of them cost a start milliseconds.  Adds them all if none
// has that name, for help and for what was meant, and for `completion`, which prints them.
void add_commands(CLI::App& app, int& exit_code, Tools tools, std::string_view asked);

// A program that has a single command of ours, and is called without that command's name.
struct SingleCommand {
  const char* program;
  const char* description;
  const char* command;
};
// Returns the command's exit code, or 1 if the words do not parse.
int run_single_command(const SingleCommand& single, const std::vector<std::string>& words);

}  // namespace cli
