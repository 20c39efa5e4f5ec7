#include "cmd/dataset/folder_checksum.h"

#include <filesystem>
#include <set>
#include <span>

#include <fmt/core.h>

#include "cmd/dataset/folder.h"
#include "cmd/dataset/named_schemas.h"
#include "wire/base/crc32c.h"

namespace dataset {

wire::Result<std::string> folder_checksum(const std::string& path) {
  constexpr size_t kBufferBytes = size_t{64} << 10;
  auto folder = read_folder(path);
  if (!folder) return folder.error();
  if (const auto listed = list_schemas_by_their_names(path, *folder); !listed)
    return listed.error();
  const std::filesystem::path root(path);
  std::set<std::filesystem::path> names = {kManifestFile};
  for (const auto& [topic, file] : folder->files) {
    names.insert(std::filesystem::path(file.path).lexically_relative(root));
    names.insert(partitioning_file(topic));
  }
  for (const auto& [name, entry] : folder->manifest.schemas.versions)
    names.insert(std::filesystem::path(kSchemasFolder) / entry.file);
  uint32_t checksum = 0;
  const auto add = [&checksum](std::string_view bytes) {
    checksum =
        wire::crc32c({reinterpret_cast<const uint8_t*>(bytes.data()), bytes.size()}, checksum);
  };
  std::string buffer(kBufferBytes, '\0');
  for (const std::filesystem::path& name : names) {
    if (std::error_code error; !std::filesystem::exists(root / name, error) && !error) continue;
    const auto read = open_for_reading(root / name);
    if (!read) return read.error();
    add(name.native());
    for (;;) {
      const auto size = (*read)(buffer);
      if (!size) return size.error();
      if (*size == 0) break;
      add(std::string_view(buffer).substr(0, *size));
    }
  }
  return fmt::format("{:08x}", checksum);
}

}  // namespace dataset
