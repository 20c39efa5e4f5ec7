// What users and their commands have changed in the files that the image writes.
//
// Each start writes its file anew, so that changed variables and mounted files count, and carries the edits
// over.  They rank below both: a command that edits at each start needs the same text to edit.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "cluster/config/config_sources.h"
#include "cmd/cli/container/container.h"

namespace cli::container {

struct EditedFile {
  std::string path;
  cluster::config::Properties all;
  cluster::config::Properties edits;  // not empty
};

// `text` has a header.  Nothing if it has no edits.
wire::Result<std::optional<EditedFile>> read_edits(const std::string& path, std::string_view text);

// Adds them below what `config` has or, if it would admit clients that they keep out, above.  An error if
// the file keeps out more even then: it is a copy whose variables are gone.
wire::Status apply_edits(const EditedFile& file, cluster::config::ConfigSources& config);

// In a file that began as one of the image's, the lines for a node that is alone are not the user's.  They
// would keep it alone whatever the variables say, and come back if it is.
void forget_lone_node(cluster::config::ConfigSources& config);

}  // namespace cli::container
