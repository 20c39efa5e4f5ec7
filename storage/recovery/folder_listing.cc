#include "storage/recovery/folder_listing.h"

#include "storage/segment/segment.h"

namespace storage {

std::optional<wire::Offset> base_offset_in_name(std::string_view name) {
  if (name.size() <= kOffsetDigits || name[kOffsetDigits] != '.') return std::nullopt;
  return parse_segment_file_name(name, name.substr(kOffsetDigits));
}

wire::Status FolderListing::read() {
  if (!files().exists(folder_.path())) {
    folder_.unsynced().parent = true;
    return files().make_directory(folder_.path());
  }
  const auto entries = files().list(folder_.path());
  if (!entries) return entries.error();
  for (const DirectoryEntry& entry : *entries) {
    if (!entry.is_directory) names_.push_back(entry.name);
  }
  return {};
}

std::vector<wire::Offset> FolderListing::offsets(std::string_view suffix) const {
  std::vector<wire::Offset> found;
  for (const std::string& name : names_) {
    if (const auto offset = parse_segment_file_name(name, suffix)) found.push_back(*offset);
  }
  return found;
}

void FolderListing::note_created(const std::string& name) {
  note_changed();
  if (!has(name)) names_.insert(std::ranges::upper_bound(names_, name), name);
}

wire::Status FolderListing::remove(const std::string& name) {
  note_changed();
  forget(name);
  return files().remove(folder_.path_of(name));
}

}  // namespace storage
