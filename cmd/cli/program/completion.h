// What `odradek completion` prints.
#pragma once

#include <string>

#include "cmd/cli/tools.h"

namespace CLI {
class App;
}

namespace cli {

// A script for bash, made of the verbs, options and tools that the program has.
std::string bash_completion(const CLI::App& app, Tools tools);

}  // namespace cli
