// The mounts of a container, and how long what is written to each of them lasts.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace cli::container {

// From the shortest life to the longest.
enum class Storage : uint8_t {
  kContainer,  // the container's own root
  kMemory,     // a tmpfs
  kAnonymous,  // a volume that the engine has made for a VOLUME line of the image
  kPod,        // an emptyDir of Kubernetes
  kVolume      // a named volume, a claim or a folder of the host
};

struct Mount {
  std::string path = "/";
  Storage storage = Storage::kContainer;

  bool operator==(const Mount&) const = default;
};

// From the text of /proc/self/mountinfo.  Skips lines of another form.
std::vector<Mount> parse_mounts(std::string_view mountinfo);

// The mount that holds `path`, which is absolute and has no links.
Mount mount_of(const std::vector<Mount>& mounts, std::string_view path);

}  // namespace cli::container
