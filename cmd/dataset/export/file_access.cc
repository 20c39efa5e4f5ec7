#include "cmd/dataset/export/file_access.h"

#include <cerrno>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

namespace dataset {
namespace {

constexpr mode_t kOwnerReadsAndWrites = S_IRUSR | S_IWUSR;

std::error_code last_system_error() {
  return {errno, std::generic_category()};
}

// The rights of a group must not pass to another group.
mode_t take_over_access(int fd, const struct stat& old) {
  const bool has_group = ::fchown(fd, old.st_uid, old.st_gid) == 0 ||
                         ::fchown(fd, static_cast<uid_t>(-1), old.st_gid) == 0;
  return old.st_mode & (S_IRWXU | S_IRWXO | (has_group ? S_IRWXG : 0));
}

// File systems without modes, such as FAT, refuse a change of them.
bool is_done_or_unsupported(int result) {
  return result == 0 || errno == EPERM || errno == ENOTSUP;
}

}  // namespace

std::filesystem::perms mode_for_new_files(const std::filesystem::path& root, const Folder& last) {
  const auto mode_of = [](const std::filesystem::path& path) -> mode_t {
    struct stat status {};
    return ::stat(path.c_str(), &status) == 0 ? status.st_mode : 0;
  };
  mode_t shared = mode_of(root / kManifestFile) & (S_IRGRP | S_IWGRP | S_IROTH);
  for (const auto& [topic, file] : last.files) shared &= mode_of(file.path);
  return static_cast<std::filesystem::perms>(kOwnerReadsAndWrites | shared);
}

std::error_code create_export_folder(const std::filesystem::path& path,
                                     std::filesystem::perms file_mode) {
  std::error_code error;
  if (!std::filesystem::create_directories(path, error)) return error;
  const auto mode = static_cast<mode_t>(file_mode);
  // Each bit for entering lies two below the bit for reading.
  const mode_t entering = (mode & (S_IRUSR | S_IRGRP | S_IROTH)) >> 2U;
  return is_done_or_unsupported(::chmod(path.c_str(), mode | entering)) ? error
                                                                        : last_system_error();
}

std::error_code replace_file(const std::filesystem::path& staged, const std::filesystem::path& path,
                             std::filesystem::perms new_mode) {
  const int fd = ::open(staged.c_str(), O_WRONLY | O_CLOEXEC);
  if (fd < 0) return last_system_error();
  struct stat old {};
  const bool replaces = ::stat(path.c_str(), &old) == 0;
  const mode_t mode = replaces ? take_over_access(fd, old) : static_cast<mode_t>(new_mode);
  std::error_code error;
  if (!is_done_or_unsupported(::fchmod(fd, mode)) || (replaces && ::fsync(fd) != 0))
    error = last_system_error();
  ::close(fd);
  if (!error) std::filesystem::rename(staged, path, error);
  return error;
}

}  // namespace dataset
