// The imports of the file that `odradek schema register` or `odradek schema check` gets.
#pragma once

#include <string>
#include <vector>

#include "cmd/services/registry/reading/registry_client.h"

namespace cli {

enum class NewImports : bool { kRefuse, kRegister };

// Finds the imported files near `path`, and returns the references that its schema needs for them.
// `text` is that of the file.
wire::Result<std::vector<registry::Reference>> references_of_file(
    const registry::RegistryClient& registry, const std::string& path, schema::Type type,
    const std::string& text, NewImports new_imports);

}  // namespace cli
