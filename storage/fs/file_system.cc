#include "storage/fs/file_system.h"

#include <utility>

#include <fmt/core.h>

#include "wire/base/log.h"

namespace storage {

namespace {

wire::Result<std::shared_ptr<File>> write_temporary(FileSystem& files, const std::string& path,
                                                    const wire::Bytes& content) {
  auto file = files.open(path, OpenMode::kCreate);
  if (!file) return file.error();
  // A leftover of an earlier attempt may be longer.
  if (auto status = (*file)->truncate(0); !status) return status.error();
  if (auto status = (*file)->write(0, content); !status) return status.error();
  return file;
}

}  // namespace

wire::Result<std::shared_ptr<ReadableFile>> FileSystem::open_uncached(const std::string& path) {
  auto file = open(path, OpenMode::kRead);
  if (!file) return file.error();
  return std::shared_ptr<ReadableFile>(std::move(*file));
}

wire::Error file_failure(std::string_view operation, std::string_view path, std::string_view why) {
  return {wire::ErrorCode::kKafkaStorageError, fmt::format("{} {}: {}", operation, path, why)};
}

wire::Error locked_by_another(std::string_view path) {
  return {wire::ErrorCode::kInvalidConfig,
          fmt::format("lock {}: another process holds it; is a broker running on this directory?",
                      path)};
}

wire::Result<wire::Bytes> read_file(FileSystem& files, const std::string& path) {
  auto file = files.open(path, OpenMode::kRead);
  return file ? read_file(**file) : file.error();
}

wire::Result<std::shared_ptr<File>> create_empty_file(FileSystem& files, const std::string& path) {
  auto file = files.open(path, OpenMode::kCreate);
  if (!file) return file;
  const auto size = (*file)->size();
  if (!size) return size.error();
  if (*size == 0) return file;
  if (auto status = (*file)->truncate(0); !status) return status.error();
  return file;
}

wire::Result<wire::Bytes> read_file(const File& file) {
  const auto size = file.size();
  if (!size) return size.error();
  if (*size == 0) return wire::Bytes();
  return read_part(file, 0, static_cast<size_t>(*size));
}

wire::Result<wire::Bytes> read_part(const ReadableFile& file, int64_t position, size_t size) {
  const auto buffer = std::make_shared_for_overwrite<uint8_t[]>(size);
  const auto count = file.read(position, {buffer.get(), size});
  if (!count) return count.error();
  return wire::Bytes(buffer, buffer.get(), *count);
}

wire::Status copy_file(FileSystem& files, const File& file, int64_t position,
                       const std::string& to) {
  const auto copy = create_empty_file(files, to);
  if (!copy) return copy.error();
  std::vector<uint8_t> buffer(size_t{1} << 20);
  for (int64_t copied = 0;;) {
    const auto count = file.read(position + copied, buffer);
    if (!count) return count.error();
    if (*count == 0) return (*copy)->sync();
    const auto bytes = wire::Bytes::unowned(std::span(buffer).first(*count));
    if (auto status = (*copy)->write(copied, bytes); !status) return status;
    copied += static_cast<int64_t>(*count);
  }
}

wire::Status replace_file(FileSystem& files, const std::string& path, const wire::Bytes& content) {
  const std::string temporary = path + ".tmp";
  const auto file = write_temporary(files, temporary, content);
  if (!file) return file.error();
  if (auto status = (*file)->sync(); !status) return status;
  if (auto status = files.rename(temporary, path); !status) return status;
  return files.sync_directory(parent_path(path));
}

wire::Result<std::shared_ptr<File>> replace_file_unsynced(FileSystem& files,
                                                          const std::string& path,
                                                          const wire::Bytes& content) {
  const std::string temporary = path + ".tmp";
  auto file = write_temporary(files, temporary, content);
  if (!file) return file;
  if (auto status = files.rename(temporary, path); !status) return status.error();
  return file;
}

wire::Status make_durable_directory(FileSystem& files, const std::string& path) {
  if (files.exists(path)) return {};
  const std::string parent = parent_path(path);
  if (auto status = make_durable_directory(files, parent); !status) return status;
  if (auto status = files.make_directory(path); !status) return status;
  return files.sync_directory(parent);
}

wire::Status remove_file(FileSystem& files, const std::string& path, Freeing freeing) {
  return freeing == Freeing::kInSteps ? files.remove_in_steps(path) : files.remove(path);
}

wire::Status remove_tree(FileSystem& files, const std::string& path, Freeing freeing) {
  // This fails for a directory, and succeeds for a symbolic link to one.
  if (files.remove(path).ok()) {
    wire::log::warn("{} was a symbolic link. Its target stays; delete it if it is not needed",
                    path);
    return {};
  }
  auto entries = files.list(path);
  if (!entries) return entries.error();
  for (const DirectoryEntry& entry : *entries) {
    const std::string child = join_path(path, entry.name);
    const bool descends = entry.is_directory && !entry.is_link;
    auto status =
        descends ? remove_tree(files, child, freeing) : remove_file(files, child, freeing);
    if (!status) return status;
  }
  return files.remove_directory(path);
}

std::string join_path(std::string_view directory, std::string_view name) {
  std::string path;
  path.reserve(directory.size() + 1 + name.size());
  path.append(directory);
  if (!path.empty() && path.back() != '/') path.push_back('/');
  path.append(name);
  return path;
}

std::string parent_path(std::string_view path) {
  const size_t slash = path.rfind('/');
  if (slash == std::string_view::npos) return ".";
  return std::string(path.substr(0, slash == 0 ? 1 : slash));
}

}  // namespace storage
