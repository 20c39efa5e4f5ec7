// "Did you mean ...?" for verbs, options and tools.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace cli {

// A sentence for a command line that did not parse: the first word that is no verb or option where it
// stands, and the one that was probably meant.  Nothing if there is none.
std::optional<std::string> suggestion(const CLI::App& app, const std::vector<std::string>& words);

}  // namespace cli
