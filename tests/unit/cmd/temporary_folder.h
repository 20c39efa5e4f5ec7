// A folder on the real disk that is deleted with all that it holds.
#pragma once

#include <cstdlib>
#include <filesystem>
#include <string>

#include "wire/base/check.h"

struct TemporaryFolder {
  TemporaryFolder() { CHECK(::mkdtemp(path.data()) != nullptr); }
  ~TemporaryFolder() { std::filesystem::remove_all(path); }
  TemporaryFolder(const TemporaryFolder&) = delete;
  TemporaryFolder& operator=(const TemporaryFolder&) = delete;

  std::string path = std::filesystem::temp_directory_path() / "odradek-XXXXXX";
};
