// Requests name a log directory by its absolute path, also if log.dirs has a relative one.
#pragma once

#include <filesystem>
#include <string>
#include <system_error>

namespace api {

// As Java's File.getAbsolutePath(), it resolves neither links nor dots.
inline std::string described_path(const std::string& path) {
  // Read once, because a report asks for each replica.  Empty if the directory has been deleted.
  static const std::filesystem::path working_directory = [] {
    std::error_code error;
    return std::filesystem::current_path(error);
  }();
  return (working_directory / path).string();
}

}  // namespace api
