// The names of the files in a partition's folder.  A start lists the folder once.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/log/log_folder.h"

namespace storage {

// The offset at the front of the name of any file of a segment, whatever its suffixes are.
std::optional<wire::Offset> base_offset_in_name(std::string_view name);

class FolderListing {
 public:
  explicit FolderListing(LogFolder& folder) : folder_(folder) {}

  // Creates the folder if it is missing.
  wire::Status read();
  // Sorted.
  const std::vector<std::string>& names() const { return names_; }
  bool has(std::string_view name) const {
    return std::binary_search(names_.begin(), names_.end(), name);
  }
  // Of the files with that suffix, in rising order.
  std::vector<wire::Offset> offsets(std::string_view suffix) const;

  void note_created(const std::string& name);
  // Hides the file from the later steps of the start.
  void forget(const std::string& name) { std::erase(names_, name); }
  wire::Status remove(const std::string& name);

  void note_changed() { is_changed_ = true; }
  bool is_changed() const { return is_changed_; }
  wire::Status sync() const { return files().sync_directory(folder_.path()); }

 private:
  FileSystem& files() const { return folder_.directory().services().files; }

  LogFolder& folder_;
  std::vector<std::string> names_;
  bool is_changed_ = false;
};

}  // namespace storage
