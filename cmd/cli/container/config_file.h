// The server.properties of a user, at any path where one of the replaced images has it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cmd/cli/container/container.h"
#include "cmd/cli/container/edits.h"

namespace cli::container {

enum class Variables : uint8_t {
  kOverride,
  kIgnored  // the file is the whole configuration
};

struct ConfigFile {
  std::string path;
  std::string text = {};
  Variables variables = Variables::kOverride;
  // Whether the replaced image keeps the file's log.dirs.  The others set their own.
  bool sets_log_dirs = false;
  // Whether our images up to format 3 have read it.  If not, they have written their data elsewhere.
  bool was_read_earlier = false;
  // The replaced image does not read it beside variables: it is a default, or for commands of users.
  bool yields_to_variables = false;
  bool is_bitnamis = false;
};

// Nothing if there is none.  An error if a file cannot be read, or if files for two images differ.
// Adds a line to `warnings` for each file that is passed over.
wire::Result<std::optional<ConfigFile>> find_config_file(const Container& container,
                                                         std::vector<std::string>& warnings);

// The image's own files, with their edits.  Those that no start reads count only without variables.
wire::Result<std::vector<EditedFile>> find_edited_files(const Container& container,
                                                        bool has_variables);

// Bitnami's image copies this folder over its own config folder.
std::string bitnami_mounted_folder(const Container& container);

}  // namespace cli::container
