// Applies a container's variables to its configuration, by the rule of the image whose file it has.
#pragma once

#include <optional>

#include "cmd/cli/container/config_file.h"
#include "cmd/cli/container/container.h"
#include "cmd/cli/container/plan.h"

namespace cli::container {

// plan.config has the defaults and the file.  An error if a variable is malformed, or if to ignore one
// would admit clients that it keeps out.
wire::Status apply_variables(const Container& container, const std::optional<ConfigFile>& file,
                             Plan& plan);

// Whether it names other controllers than this node.
bool has_other_nodes(const cluster::config::ConfigSources& config);

// The kind of guard that `had` has and `has` lacks, such as "ACLs"; empty if there is none.
std::string_view guard_lost_from(const cluster::config::ConfigSources& had,
                                 const cluster::config::ConfigSources& has);

// For a file that the variables replace.  An error if that would admit clients that the file keeps out.
wire::Status pass_over(const Container& container, const ConfigFile& file, Plan& plan);

// Points properties to Bitnami's mounted folder where they name a copy in its config folder.
void find_bitnami_copies(const Container& container, cluster::config::ConfigSources& config);

}  // namespace cli::container
