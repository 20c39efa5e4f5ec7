// What --help prints, and what a wrong command line gets, without the parser's own notation.
#pragma once

namespace CLI {
class App;
}

namespace cli {

// Commands that are added to `app` afterwards inherit it.
void use_plain_help(CLI::App& app);

}  // namespace cli
