#include "cmd/cli/container/mounts.h"

#include <algorithm>

#include "wire/base/number.h"
#include "wire/base/text.h"

namespace cli::container {
namespace {

// The kernel writes blanks and backslashes of a path as three octal digits.
std::string unescape_path(std::string_view text) {
  constexpr size_t kEscapeSize = 4;
  constexpr int kOctal = 8;
  std::string path;
  while (!text.empty()) {
    const auto code = wire::parse_number<unsigned char>(text.substr(1, kEscapeSize - 1), kOctal);
    const bool is_escape = text.front() == '\\' && text.size() >= kEscapeSize && code;
    path += is_escape ? static_cast<char>(*code) : text.front();
    text.remove_prefix(is_escape ? kEscapeSize : 1);
  }
  return path;
}

bool is_engine_id(std::string_view name) {
  constexpr size_t kDigits = 64;
  return name.size() == kDigits &&
         name.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

// Docker and Podman keep such a volume in ID/_data, containerd in volumes/ID.
bool is_anonymous_volume(std::string_view source) {
  const std::vector<std::string_view> names = wire::split_words(source, "/");
  if (names.size() < 2) return false;
  const std::string_view parent = names[names.size() - 2];
  return (names.back() == "_data" && is_engine_id(parent)) ||
         (parent == "volumes" && is_engine_id(names.back()));
}

// `source`: the folder of the file system that is mounted.
Storage storage_of_mount(std::string_view source, std::string_view type) {
  if (source.find("/kubernetes.io~empty-dir/") != std::string_view::npos) return Storage::kPod;
  if (is_anonymous_volume(source)) return Storage::kAnonymous;
  return type == "tmpfs" && source == "/" ? Storage::kMemory : Storage::kVolume;
}

}  // namespace

// 36 35 98:0 SOURCE PATH rw,noatime [OPTIONAL...] - TYPE DEVICE OPTIONS
std::vector<Mount> parse_mounts(std::string_view mountinfo) {
  constexpr size_t kSource = 3;
  constexpr size_t kPath = 4;
  std::vector<Mount> mounts;
  for (const std::string_view line : wire::split_words(mountinfo, "\n")) {
    const std::vector<std::string_view> words = wire::split_words(line, " ");
    if (words.size() <= kPath || !words[kPath].starts_with('/') || words[kPath] == "/") continue;
    const auto separator = std::find(words.begin() + kPath, words.end(), "-");
    if (words.end() - separator < 2) continue;
    mounts.push_back({unescape_path(words[kPath]), storage_of_mount(words[kSource], separator[1])});
  }
  return mounts;
}

Mount mount_of(const std::vector<Mount>& mounts, std::string_view path) {
  Mount found;
  for (const Mount& mount : mounts) {
    const bool holds = path == mount.path || path.starts_with(mount.path + "/");
    // Of two at one path, the later one hides the earlier.
    if (holds && mount.path.size() >= found.path.size()) found = mount;
  }
  return found;
}

}  // namespace cli::container
