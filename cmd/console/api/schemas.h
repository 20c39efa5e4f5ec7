// The schema registry of the console: that of odradek.http.console.schema.registry.url, or else the broker's own.
#pragma once

#include "cmd/console/route.h"
#include "cmd/registry/reading/registry_client.h"

namespace console {

// On the shard.
bool has_schema_registry(const api::Services& services);
// On a worker thread.  The broker's own goes by the person's ACLs.  INVALID_REQUEST if there is none.
wire::Result<registry::RegistryClient> schema_registry(Call& call);

}  // namespace console
