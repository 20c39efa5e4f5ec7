// Writes an export into a data folder.  The files go to a hidden subfolder first, so an export that
// fails leaves the last one as it was.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "cmd/client/dataset/folder.h"

namespace dataset {

class FolderWriter {
 public:
  // What happens to the other topics of the last export.
  enum class Others : bool { kRemove, kKeep };

  FolderWriter(std::filesystem::path root, Warn warn)
      : root_(std::move(root)), warn_(std::move(warn)) {}
  ~FolderWriter();
  FolderWriter(const FolderWriter&) = delete;
  FolderWriter& operator=(const FolderWriter&) = delete;

  // Refuses a folder with data that no export has written, if they would be lost or mixed in.
  wire::Status open(const std::set<std::string>& topics);
  wire::Status append_records(const std::string& topic, std::string_view lines);
  // REQUIRES: append_records() for each of the manifest's topics.
  wire::Status commit(Manifest manifest, Others others);

 private:
  wire::Status read_last_export(const std::set<std::string>& topics);
  wire::Status append(const std::filesystem::path& file, std::string_view text);
  wire::Status move_into_place(std::set<std::filesystem::path> outdated);

  const std::filesystem::path root_;
  const Warn warn_;
  Folder last_;
  std::filesystem::path staging_;           // empty until it exists
  std::set<std::filesystem::path> staged_;  // relative to it
};

}  // namespace dataset
