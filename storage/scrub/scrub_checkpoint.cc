#include "storage/scrub/scrub_checkpoint.h"

#include <utility>

namespace storage {
namespace {

wire::Status write_scrub_file(FileSystem& files, const std::string& path,
                              const OffsetCheckpoint& offsets) {
  if (offsets.empty()) return files.exists(path) ? files.remove(path) : wire::Status();
  const auto file =
      replace_file_unsynced(files, path, wire::Bytes::adopt(to_checked_checkpoint_text(offsets)));
  return file ? wire::Status() : file.error();
}

}  // namespace

wire::Result<ScrubCheckpoint> ScrubCheckpoint::read(FileSystem& files,
                                                    const std::string& directory) {
  auto reached = read_offset_checkpoint(files, join_path(directory, kScrubOffsetFile));
  if (!reached) return reached.error();
  auto waiting = read_offset_checkpoint(files, join_path(directory, kScrubRereadFile));
  if (!waiting) return waiting.error();
  return ScrubCheckpoint{std::move(*reached), std::move(*waiting)};
}

wire::Status ScrubCheckpoint::write(FileSystem& files, const std::string& directory) const {
  // In this order, so that a kill between the two forgets no finding that the pass has left behind.
  if (auto status = write_scrub_file(files, join_path(directory, kScrubRereadFile), rereads);
      !status)
    return status;
  return write_scrub_file(files, join_path(directory, kScrubOffsetFile), pass);
}

}  // namespace storage
