// The options of `odradek run` that ask for chaos.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cmd/broker/testing/chaos/run_files.h"
#include "wire/base/result.h"

namespace CLI {
class App;
}

namespace cli {

struct ChaosOptions {
  api::chaos::Plan first_plan;  // Each further round has the next seed.
  int rounds = 1;
  bool explains = true;
  // These are the run's options without those that choose the events, as words for a shell.
  std::vector<std::string> other_options;
};

void add_chaos_options(CLI::App& command);
// Returns nothing if the parsed command has none of these options.
wire::Result<std::optional<ChaosOptions>> chaos_options_of(const CLI::App& command);

}  // namespace cli
