// The files in schemas/ that odradek.json need not list, because their names say what they are for.
#pragma once

#include <string>

#include "cmd/dataset/folder.h"

namespace dataset {

// Adds to the folder's manifest files such as orders-value.avsc and orders-key.v2.proto, and the
// files that its schemas import.  Returns whether a file has named its subject.
wire::Result<bool> list_schemas_by_their_names(const std::string& path, Folder& folder);

}  // namespace dataset
