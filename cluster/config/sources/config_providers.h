// Variables in the values of properties, ${PROVIDER:[PATH:]KEY}, replaced as Apache Kafka's config
// providers do:
//
//   config.providers=env,file
//   config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
//   config.providers.env.param.allowlist.pattern=DATA_.*        variables that may be read
//   config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
//   config.providers.file.param.allowed.paths=/etc/secrets      folders that may be read
//   log.dirs=${env:DATA_DIR}
//   num.partitions=${file:/etc/secrets/broker.properties:partitions}
//
// DirectoryConfigProvider takes a folder whose files are keys: ${directory:/run/secrets:partitions}.
// A variable without a value stays as it is.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/config/sources/environment.h"
#include "cluster/config/sources/properties.h"
#include "wire/base/result.h"

namespace cluster::config {

enum class PathKind : uint8_t { kMissing, kFile, kDirectory };

// What providers read.
struct ProviderInputs {
  const Environment& environment;
  ReadFile read_file;
  std::function<PathKind(const std::string& path)> kind_of;
};

// Replaces the variables of all values.  Adds a line to `notes` for each variable that a provider
// could have had and has not.  INVALID_CONFIG for a provider that is not Apache's own or is not let
// in by org.apache.kafka.automatic.config.providers (a property, or -D... in KAFKA_OPTS), and for
// what it cannot read.
wire::Status replace_variables(Properties& properties, const ProviderInputs& inputs,
                               std::vector<std::string>& notes);

}  // namespace cluster::config
