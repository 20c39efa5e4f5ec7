// The files that a node's keys and logins come from, and whether one has changed since it was read.
//
// Blocks on the disk.  Not thread-safe.
#pragma once

#include <map>
#include <string>

#include "wire/base/result.h"

namespace server {

class SecurityFiles {
 public:
  // INVALID_CONFIG names the path.  A file that cannot be read is watched, too.
  wire::Result<std::string> read(const std::string& path);
  bool has_changed() const;

 private:
  std::map<std::string, std::string> versions_;  // by path
};

}  // namespace server
