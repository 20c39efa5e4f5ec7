#include "cmd/cli/broker/used_directories.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <optional>
#include <tuple>
#include <vector>

#include <fcntl.h>
#include <fmt/core.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "cluster/config/config_text.h"
#include "cluster/config/sources/properties.h"
#include "cmd/cli/container/mounts.h"
#include "cmd/cli/properties_text.h"
#include "cmd/platform/os/system_random.h"
#include "cmd/platform/os/text_file.h"
#include "storage/directory/meta_properties.h"
#include "storage/fs/posix_file_system.h"
#include "wire/base/crc32c.h"
#include "wire/base/text.h"

namespace cli {
namespace {

using cluster::config::Properties;

constexpr std::string_view kUseFilePrefix = "used-directory-";
constexpr int kNeighboursMax = 10'000;

// Links stay, because their targets may be what is missing.
std::filesystem::path full_path(const std::string& directory) {
  std::error_code error;
  return (std::filesystem::absolute(directory, error) / "").lexically_normal().parent_path();
}

std::filesystem::path use_file(const HostFolders& host, const StateFolder& state,
                               const std::filesystem::path& directory) {
  const wire::Bytes key = wire::Bytes::adopt(host.machine_id + directory.string());
  return state.path / fmt::format("{}{:08x}", kUseFilePrefix, wire::crc32c(key.span()));
}

wire::Result<Properties> read_use(const std::filesystem::path& file) {
  const auto text = os::read_bytes(file);
  return text.ok() ? cluster::config::parse_properties(*text) : text.error();
}

bool has_meta_properties(const std::filesystem::path& directory) {
  std::error_code error;
  return std::filesystem::exists(directory / storage::kMetaPropertiesFile, error);
}

// Stays the same if the directory is renamed, but not if it is copied.  Empty if it is not formatted.
std::string identity_of(const std::filesystem::path& directory) {
  struct stat info {};
  if (!has_meta_properties(directory) || ::stat(directory.c_str(), &info) != 0) return {};
  storage::PosixFileSystem files;
  const auto meta = storage::read_meta_properties(files, directory);
  if (!meta.ok() || !*meta) return {};
  return fmt::format("{}-{}", (*meta)->directory_id.value_or(wire::kZeroUuid).to_string(),
                     info.st_ino);
}

// The number of a device may change at a reboot, and the id of most file systems does not.
std::string file_system_of(const std::filesystem::path& path) {
  struct statvfs system {};
  if (::statvfs(path.c_str(), &system) == 0 && system.f_fsid != 0)
    return fmt::format("{:x}", system.f_fsid);
  struct stat info {};
  return ::stat(path.c_str(), &info) == 0 ? fmt::format("device {}", info.st_dev) : "";
}

// Where the directory is, or would be created.
struct Whereabouts {
  std::filesystem::path real_path;
  std::string mount;
  std::string file_system;
};

Whereabouts whereabouts_of(const HostFolders& host, const std::filesystem::path& directory) {
  std::error_code error;
  const std::filesystem::path real = std::filesystem::canonical(existing_part(directory), error);
  return {real, container::mount_of(container::parse_mounts(host.mount_table), real.string()).path,
          file_system_of(real)};
}

// A link to a random name.  Whatever empties the folder takes it along, and whoever deletes one directory does
// not.  Another node may create the link again, but not with the same target.
std::filesystem::path witness_in(const std::filesystem::path& temporary, uid_t user) {
  return temporary / fmt::format("kept-by-odradek-{}", user);
}

std::string read_witness(const std::filesystem::path& temporary, uid_t user) {
  std::error_code error;
  return std::filesystem::read_symlink(witness_in(temporary, user), error);
}

std::string renew_witness(const std::filesystem::path& temporary) {
  os::SystemRandom random;
  const std::filesystem::path link = witness_in(temporary, ::geteuid());
  // Some systems delete old files only, so a link that exists gets the present time.
  if (::symlink(wire::Uuid::random(random).to_string().c_str(), link.c_str()) != 0)
    ::utimensat(AT_FDCWD, link.c_str(), nullptr, AT_SYMLINK_NOFOLLOW);
  return read_witness(temporary, ::geteuid());
}

// Where the data are, if a folder on their path was renamed and another one has taken its place.
std::filesystem::path find_displaced(const std::filesystem::path& directory,
                                     const std::string& identity) {
  const std::filesystem::path stand_in = existing_part(directory);
  const std::filesystem::path below = directory.lexically_relative(stand_in);
  std::error_code error;
  if (identity.empty() || !std::filesystem::is_empty(stand_in, error)) return {};
  std::filesystem::directory_iterator neighbour(stand_in.parent_path(), error);
  for (int left = kNeighboursMax; left > 0 && neighbour != end(neighbour); --left) {
    std::filesystem::path candidate = full_path(neighbour->path() / below);
    if (identity_of(candidate) == identity) return candidate;
    neighbour.increment(error);
    if (error) break;
  }
  return {};
}

bool is_temporary(const HostFolders& host, const std::filesystem::path& mount) {
  return std::ranges::find(host.temporary, mount) != host.temporary.end();
}

// Empty if the directory is on that mount, or on one below it.  The mount of /tmp itself tells nothing: a
// service gets a new one at each start.
std::string why_unmounted(const HostFolders& host, const std::filesystem::path& directory,
                          const std::string& mount) {
  if (is_temporary(host, mount) || whereabouts_of(host, directory).mount.size() >= mount.size())
    return {};
  return fmt::format("nothing is mounted at {}. Mount its disk", mount);
}

// What has happened and how to get the data back; empty if they were deleted on purpose.
std::string why_lost(const HostFolders& host, const StateFolder& state, Properties use) {
  const std::filesystem::path directory = use["directory"];
  const std::string& mount = use["mount"];
  if (std::string why = why_unmounted(host, directory, mount); !why.empty()) return why;
  const Whereabouts now = whereabouts_of(host, directory);
  const std::string& temporary = use["temporary"];
  const bool was_emptied =
      !temporary.empty() && read_witness(temporary, state.user) != use["witness"];
  if ((!was_emptied || mount.size() > temporary.size()) &&
      (now.mount != mount || now.file_system != use["file.system"])) {
    return fmt::format("{} is another file system than before. Mount the one with the data",
                       now.mount);
  }
  if (was_emptied) {
    return fmt::format(
        "{} was emptied. Restore a backup, and set log.dirs to a directory that lasts", temporary);
  }
  const std::filesystem::path displaced = find_displaced(directory, use["identity"]);
  if (displaced.empty()) return {};
  return fmt::format("an empty folder has taken their place. Move them back from {}",
                     displaced.string());
}

Properties describe_use(const HostFolders& host, const std::filesystem::path& directory,
                        Named named) {
  const Whereabouts place = whereabouts_of(host, directory);
  Properties use{{"directory", directory},
                 {"machine", host.machine_id},
                 {"identity", identity_of(directory)},
                 {"mount", place.mount},
                 {"file.system", place.file_system}};
  if (named == Named::kNo) use["unnamed"] = "true";
  for (const std::filesystem::path& temporary : host.temporary) {
    if (!place.real_path.string().starts_with((temporary / "").string())) continue;
    use["temporary"] = temporary;
    use["witness"] = renew_witness(temporary);
  }
  return use;
}

// Each start on a new directory comes here, so it reads only the names.
std::vector<std::string> use_file_names(const StateFolder& state) {
  std::vector<std::string> names;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(state.path, error); !error && entry != end(entry);
       entry.increment(error)) {
    std::string name = entry->path().filename();
    if (name.starts_with(kUseFilePrefix)) names.push_back(std::move(name));
  }
  return names;
}

void forget_old_uses(const HostFolders& host, const StateFolder& state) {
  enum class Worth : uint8_t { kDeleted, kLost, kInUse };
  const auto names = use_file_names(state);
  if (names.size() <= kUsedDirectoriesMax) return;
  std::error_code error;
  std::vector<std::tuple<Worth, std::filesystem::file_time_type, std::filesystem::path>> uses;
  for (const std::string& name : names) {
    const std::filesystem::path file = state.path / name;
    uses.emplace_back(Worth::kInUse, std::filesystem::last_write_time(file, error), file);
  }
  for (auto& [worth, time, file] : uses) {
    auto use = read_use(file);
    if (!use.ok() || (*use)["machine"] != host.machine_id) continue;
    if (!has_meta_properties((*use)["directory"]))
      worth = why_lost(host, state, *use).empty() && !use->contains("unnamed") ? Worth::kDeleted
                                                                               : Worth::kLost;
  }
  std::ranges::sort(uses);
  size_t left = uses.size();
  for (const auto& [worth, time, file] : uses) {
    if (left-- <= kUsedDirectoriesMax && worth != Worth::kDeleted) break;
    std::filesystem::remove(file, error);
  }
}

wire::Status write_use(const HostFolders& host, const StateFolder& state,
                       const std::filesystem::path& directory, const Properties& use) {
  const std::filesystem::path file = use_file(host, state, directory);
  if (const auto known = read_use(file); known.ok() && *known == use) {
    ::utimensat(AT_FDCWD, file.c_str(), nullptr, 0);
    return {};
  }
  storage::PosixFileSystem files;
  wire::Status status = storage::make_durable_directory(files, state.path);
  if (status)
    status = storage::replace_file(files, file, wire::Bytes::adopt(format_properties(use)));
  if (status) forget_old_uses(host, state);
  return status;
}

wire::Status check_fstab(const HostFolders& host, const std::filesystem::path& directory) {
  if (host.mount_table.empty()) return {};
  std::error_code error;
  const std::string real = std::filesystem::weakly_canonical(directory, error) / "";
  for (const std::filesystem::path& listed : host.fstab_mount_points) {
    const std::filesystem::path point = std::filesystem::weakly_canonical(full_path(listed), error);
    if (error || !real.starts_with((point / "").string())) continue;
    if (const std::string why = why_unmounted(host, directory, point); !why.empty()) {
      return cluster::config::invalid_config(fmt::format(
          "the log directory {} has no data, and is on a disk of /etc/fstab: {}. "
          "Nothing was changed. To start without that disk instead, take it out of /etc/fstab",
          directory.string(), why));
    }
  }
  return {};
}

// Returns why a directory that was used must not be formatted again, or nothing.
using UseRule = std::function<std::string(const StateFolder&, Properties)>;

wire::Status check_uses(const HostFolders& host, const std::string& directory,
                        const UseRule& rule) {
  const std::filesystem::path path = full_path(directory);
  if (has_meta_properties(path)) return {};
  if (auto checked = check_fstab(host, path); !checked.ok()) return checked;
  std::string why;
  std::vector<std::string> files;
  for (const StateFolder& state : host.states) {
    const std::filesystem::path file = use_file(host, state, path);
    std::error_code error;
    if (!std::filesystem::exists(file, error)) continue;
    auto use = read_use(file);
    const bool is_readable = use.ok() && use->contains("directory");
    // Two paths may have the same hash.
    if (is_readable && (*use)["directory"] != path) continue;
    files.push_back(file);
    if (why.empty())
      why = is_readable ? rule(state, *use)
                        : "the file that tells why cannot be read. Check the disk";
  }
  if (why.empty()) return {};
  return cluster::config::invalid_config(
      fmt::format("the log directory {} has had data, and has none now: {}. Nothing was changed. "
                  "To start empty instead, delete {}",
                  path.string(), why, wire::join(files, " and ")));
}

}  // namespace

wire::Status check_mounted(const HostFolders& host, const std::string& directory) {
  return check_uses(host, directory, [&host](const StateFolder&, Properties use) {
    return why_unmounted(host, use["directory"], use["mount"]);
  });
}

wire::Status check_not_lost(const HostFolders& host, const std::string& directory, Named named) {
  return check_uses(host, directory,
                    [&host, named](const StateFolder& state, const Properties& use) {
                      std::string why = why_lost(host, state, use);
                      if (why.empty() && named == Named::kNo && use.contains("unnamed"))
                        why =
                            "they were moved or deleted, perhaps by a cleaner of old files. Set "
                            "log.dirs to where they are, or restore a backup";
                      return why;
                    });
}

wire::Status remember_use(const HostFolders& host, const std::string& directory, Named named) {
  const std::filesystem::path path = full_path(directory);
  if (!has_meta_properties(path)) return {};
  const Properties use = describe_use(host, path, named);
  std::optional<wire::Status> result;
  for (const StateFolder& state : host.states) {
    if (state.user != ::geteuid()) continue;
    wire::Status written = write_use(host, state, path, use);
    if (!result || result->ok()) result = std::move(written);
  }
  if (result) return *result;
  return cluster::config::invalid_config("no folder can be written. Set XDG_STATE_HOME");
}

}  // namespace cli
