// What the command of a broker's service tells about its start.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cluster/config/sources/properties.h"

namespace cli::compose {

struct StartCommand {
  // It only starts the broker, with these words.  Otherwise it may change what the variables say.
  bool is_plain = true;
  // Behind `redpanda start`; nothing for another command.
  std::optional<std::vector<std::string>> redpanda_words;
  cluster::config::Properties overrides;      // of kafka-server-start
  std::vector<std::string> missing_programs;  // that it calls, and the image lacks
};

// `command`: the entry point and the command, with compose's variables replaced.
StartCommand read_start_command(const std::string& command, bool is_redpanda_image);

}  // namespace cli::compose
