// What config providers and the images' variables are read from.
#pragma once

#include <string>

#include "cluster/config/sources/config_providers.h"
#include "cluster/config/sources/properties.h"

namespace os {

cluster::config::Environment process_environment();
cluster::config::PathKind kind_of_path(const std::string& path);

// The system properties that a JVM would have in this process: the -D options of its environment
// (java_options.h), user.home, user.name, user.dir, file.separator and java.io.tmpdir.
cluster::config::Properties process_system_properties();

}  // namespace os
