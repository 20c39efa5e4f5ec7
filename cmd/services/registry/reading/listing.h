// Lists the versions in a registry with few requests, because hosted registries limit their rate.
//
// Each result is a JSON array of version objects.  It blocks.
#pragma once

#include <string>

#include "cmd/services/registry/reading/registry_client.h"

namespace registry {

// A summary may have only the members subject, version, id and schemaType.
enum class Detail : bool { kSummary, kWhole };

// One for each subject.
wire::Result<wire::Json> latest_versions(const RegistryClient& registry, Detail detail);
wire::Result<wire::Json> versions_of(const RegistryClient& registry, const std::string& subject);

}  // namespace registry
