// Writes the folder of `odradek shims`.  It replaces only what it has written itself, and broken links.
#pragma once

#include <string>

#include "cmd/cli/tools.h"
#include "wire/base/result.h"

namespace cli::kafka_home {

struct Folder {
  std::string directory;
  std::string program;
  Tools tools;
};

// bin/ with a link for each tool, with and without .sh.  Both functions return the lines for the user.
wire::Result<std::string> write_links(const Folder& folder);
// bin/ and config/ of a release.  The tools are scripts, because a link could not name the release.
wire::Result<std::string> write_release(const Folder& folder, const std::string& version);

}  // namespace cli::kafka_home
