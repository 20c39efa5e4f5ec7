// What users and their commands have changed in the files that the image writes.
//
// Each start writes its file anew, so that changed variables and mounted files count, and carries the edits
// over.  They rank below both: a command that edits at each start needs the same text to edit.
#pragma once

#include <string>
#include <string_view>

#include "cluster/config/sources/config_sources.h"
#include "cmd/cli/container/container.h"

namespace cli::container {

// The origin of an edited property begins so.
inline constexpr std::string_view kEditOrigin = "an edit of ";

struct EditedFile {
  std::string path;
  cluster::config::Properties all;
  cluster::config::Properties edits;
};

// REQUIRES: `text` has a header.
wire::Result<EditedFile> read_edits(const std::string& path, std::string_view text);

// Adds them below what `config` has or, if it would admit clients that they keep out, above.  An error if
// the file keeps out more even then: it is a copy whose variables are gone.
wire::Status apply_edits(const EditedFile& file, cluster::config::ConfigSources& config);

// For a start without variables or a user's file.  An error if the file has guards or controllers that
// `config` lacks: it is a copy of another container's.
wire::Status check_is_no_copy(const EditedFile& file, const cluster::config::ConfigSources& config);

// What a command has changed in a user's file, which has `usual` now, after the start wrote `written_text`
// from it.  All of it if the start would otherwise lack its guards: the command may write the same as at
// the last start.
cluster::config::Properties edits_after_configure(const cluster::config::Properties& usual,
                                                  std::string_view written_text);

// In a file that began as one of the image's, the lines for a node that is alone are not the user's.  They
// would keep it alone whatever the variables say, and come back if it is.
void forget_lone_node(cluster::config::ConfigSources& config);

}  // namespace cli::container
