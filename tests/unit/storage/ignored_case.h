// Lets a test's log directory pass for one on a disk that ignores case.
#pragma once

#include <string>

#include "storage/fs/file_system.h"
#include "wire/base/check.h"

namespace storage {

// A broker recognizes such a disk by finding meta.properties in capitals.
inline void pretend_to_ignore_case(FileSystem& files, const std::string& directory) {
  CHECK(make_durable_directory(files, directory).ok());
  CHECK(replace_file(files, join_path(directory, "META.PROPERTIES"), {}).ok());
}

}  // namespace storage
