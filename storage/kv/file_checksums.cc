#include "storage/kv/file_checksums.h"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "wire/base/crc32c.h"
#include "wire/base/log.h"
#include "wire/base/number.h"

namespace storage {
namespace {

constexpr std::string_view kOpenHeader = "version 1 open\n";
constexpr std::string_view kClosedHeader = "version 1 closed\n";
constexpr size_t kTrailerSize = 11;
constexpr int64_t kReadBytes = int64_t{64} << 10;
constexpr int64_t kScanStepBytes = int64_t{4} << 20;

wire::Error damaged(std::string_view name, std::string_view why) {
  return {wire::ErrorCode::kKafkaStorageError, fmt::format("{} {}", name, why)};
}

wire::Error wrong_size(std::string_view name, int64_t size, int64_t expected) {
  return damaged(name, fmt::format("has {} bytes instead of {}", size, expected));
}

std::string trailer_of(std::string_view text) {
  return fmt::format("{:010}\n",
                     wire::crc32c({reinterpret_cast<const uint8_t*>(text.data()), text.size()}));
}

bool is_database_file(std::string_view name) {
  if (name.find('/') != std::string_view::npos) return false;
  if (name == "CURRENT" || name == "IDENTITY") return true;
  if (name.starts_with("MANIFEST-") || name.starts_with("OPTIONS-")) return true;
  const size_t digits = name.find_first_not_of("0123456789");
  if (digits == 0 || digits == std::string_view::npos) return false;
  const std::string_view suffix = name.substr(digits);
  return suffix == ".log" || suffix == ".sst" || suffix == ".dbtmp";
}

template <typename T>
bool take_number(std::string_view& text, char separator, T& number) {
  const size_t end = text.find(separator);
  if (end == std::string_view::npos) return false;
  const auto parsed = wire::parse_number<T>(text.substr(0, end));
  if (parsed) number = *parsed;
  text.remove_prefix(end + 1);
  return parsed.has_value();
}

// Adds the bytes from `read.size` to `end` to its checksum.
wire::Status read_up_to(const File& file, std::string_view name, int64_t end, FileChecksum& read) {
  std::vector<uint8_t> buffer(static_cast<size_t>(std::min(kReadBytes, end - read.size)));
  while (read.size < end) {
    const std::span part(buffer.data(), static_cast<size_t>(std::min(kReadBytes, end - read.size)));
    const auto got = file.read(read.size, part);
    if (!got.ok()) return got.error();
    if (*got < part.size()) return damaged(name, "is cut short");
    read.crc = wire::crc32c(part, read.crc);
    read.size += static_cast<int64_t>(part.size());
  }
  return {};
}

// Returns the file's size.
wire::Result<int64_t> check_file(FileSystem& files, const std::string& directory,
                                 const std::string& name, const FileChecksum& expected,
                                 bool is_closed) {
  const std::string path = join_path(directory, name);
  const auto info = files.info(path);
  if (!info.ok()) return info.error();
  const bool may_be_longer = !is_closed && !is_table_file(name);
  if (info->size < expected.size || (info->size > expected.size && !may_be_longer)) {
    return wrong_size(name, info->size, expected.size);
  }
  if (is_table_file(name)) return info->size;
  const auto file = files.open(path, OpenMode::kRead);
  if (!file.ok()) return file.error();
  FileChecksum read;
  if (auto status = read_up_to(**file, name, expected.size, read); !status.ok()) {
    return status.error();
  }
  if (read.crc != expected.crc) return damaged(name, "has a wrong checksum");
  return info->size;
}

wire::Status remove_unlisted(FileSystem& files, const std::string& directory,
                             const ChecksumList& list) {
  const auto entries = files.list(directory);
  if (!entries.ok()) return entries.error();
  for (const DirectoryEntry& entry : *entries) {
    if (!is_database_file(entry.name) || list.files.contains(entry.name)) continue;
    // Closing may interrupt a compaction, whose table is not listed yet.
    if (list.is_closed && !is_table_file(entry.name)) {
      return damaged(entry.name, "does not belong to this database");
    }
    if (auto status = files.remove(join_path(directory, entry.name)); !status.ok()) return status;
  }
  return {};
}

}  // namespace

std::string format_checksums(const ChecksumList& list, size_t min_size) {
  std::string text(list.is_closed ? kClosedHeader : kOpenHeader);
  for (const auto& [name, file] : list.files) {
    fmt::format_to(std::back_inserter(text), "{} {} {} {}\n", name, file.size, file.crc,
                   file.tail_crc);
  }
  if (text.size() + kTrailerSize < min_size) text.resize(min_size - kTrailerSize, '\n');
  text += trailer_of(text);
  return text;
}

wire::Result<ChecksumList> parse_checksums(std::string_view text) {
  if (text.size() < kTrailerSize) return damaged(kChecksumsFile, "is cut short");
  const std::string_view trailer = text.substr(text.size() - kTrailerSize);
  text.remove_suffix(kTrailerSize);
  if (trailer != trailer_of(text)) return damaged(kChecksumsFile, "has a wrong checksum");
  ChecksumList list;
  list.is_closed = text.starts_with(kClosedHeader);
  if (!list.is_closed && !text.starts_with(kOpenHeader)) {
    return damaged(kChecksumsFile, "has another version than 1");
  }
  text.remove_prefix((list.is_closed ? kClosedHeader : kOpenHeader).size());
  while (!text.empty() && text.front() != '\n') {
    const std::string name(text.substr(0, text.find(' ')));
    text.remove_prefix(std::min(name.size() + 1, text.size()));
    FileChecksum& file = list.files[name];
    if (!is_database_file(name) || !take_number(text, ' ', file.size) || file.size < 0 ||
        !take_number(text, ' ', file.crc) || !take_number(text, '\n', file.tail_crc)) {
      return damaged(kChecksumsFile, "has a line that describes no file");
    }
  }
  return list;
}

bool is_table_file(std::string_view name) {
  return name.ends_with(".sst");
}

wire::Result<ChecksumList> recover_database_files(FileSystem& files, const std::string& directory) {
  const auto text = read_file(files, join_path(directory, kChecksumsFile));
  if (!text.ok()) return text.error();
  auto list = parse_checksums(text->view());
  if (!list.ok()) return list;
  // RocksDB would make a new database of the other files.
  if (!list->files.contains("CURRENT")) return damaged("CURRENT", "is not listed");
  for (const auto& [name, expected] : list->files) {
    const auto size = check_file(files, directory, name, expected, list->is_closed);
    if (!size.ok()) return size.error();
    if (*size == expected.size) continue;
    wire::log::info("{}/{} ends with {} bytes that {} does not list. They are dropped", directory,
                    name, *size - expected.size, kChecksumsFile);
    const auto file = files.open(join_path(directory, name), OpenMode::kUpdate);
    if (!file.ok()) return file.error();
    if (auto status = (*file)->truncate(expected.size); !status.ok()) return status.error();
  }
  if (auto status = remove_unlisted(files, directory, *list); !status.ok()) return status.error();
  return list;
}

wire::Status remove_database_files(FileSystem& files, const std::string& directory) {
  if (const std::string path = join_path(directory, kChecksumsFile); files.exists(path)) {
    if (auto status = files.remove(path); !status.ok()) return status;
  }
  return remove_unlisted(files, directory, {});
}

wire::Result<std::shared_ptr<FileChecksums>> FileChecksums::open(FileSystem& files,
                                                                 std::string directory,
                                                                 ChecksumList list) {
  list.is_closed = false;
  const wire::Bytes text = wire::Bytes::adopt(format_checksums(list));
  auto file = replace_file_unsynced(files, join_path(directory, kChecksumsFile), text);
  if (!file.ok()) return file.error();
  return std::make_shared<FileChecksums>(files, std::move(directory), std::move(list),
                                         std::move(*file), text.size());
}

FileChecksums::FileChecksums(FileSystem& files, std::string directory, ChecksumList list,
                             std::shared_ptr<File> file, size_t file_size)
    : files_(files),
      directory_(std::move(directory)),
      list_(std::move(list)),
      file_(std::move(file)),
      file_size_(file_size) {}

std::optional<FileChecksum> FileChecksums::find(const std::string& name) const {
  const std::lock_guard lock(mutex_);
  const auto found = list_.files.find(name);
  return found == list_.files.end() ? std::nullopt : std::optional(found->second);
}

wire::Status FileChecksums::put(const std::string& name, FileChecksum checksum) {
  const std::lock_guard lock(mutex_);
  list_.files[name] = checksum;
  return write_locked();
}

wire::Status FileChecksums::erase(const std::string& name) {
  const std::lock_guard lock(mutex_);
  return list_.files.erase(name) == 0 ? wire::Status() : write_locked();
}

wire::Status FileChecksums::close() {
  const std::lock_guard lock(mutex_);
  list_.is_closed = true;
  return write_locked();
}

wire::Status FileChecksums::write_locked() {
  const wire::Bytes text = wire::Bytes::adopt(format_checksums(list_, file_size_));
  file_size_ = text.size();
  return file_->write(0, text);
}

wire::Result<FileInfo> FileChecksums::check_table(const std::string& name) {
  const std::optional<FileChecksum> expected = find(name);
  if (!expected) return report_damage(damaged(name, "is not listed"));
  const std::string path = join_path(directory_, name);
  auto info = files_.info(path);
  if (!info.ok()) return report_damage(info.error());
  if (info->size != expected->size) {
    return report_damage(wrong_size(name, info->size, expected->size));
  }
  const auto file = files_.open(path, OpenMode::kRead);
  if (!file.ok()) return file.error();
  FileChecksum tail{.size = info->size - std::min(info->size, int64_t{kTableTailBytes})};
  if (auto status = read_up_to(**file, name, info->size, tail); !status.ok()) {
    return report_damage(status.error());
  }
  if (tail.crc != expected->tail_crc) return report_damage(damaged(name, "has a wrong checksum"));
  return info;
}

wire::Status FileChecksums::check_unchanged(const std::string& name, const FileInfo& before) {
  const auto now = files_.info(join_path(directory_, name));
  if (!now.ok()) return report_damage(now.error());
  if (now->size == before.size && now->modified_ms == before.modified_ms &&
      now->inode == before.inode) {
    return {};
  }
  return report_damage(damaged(name, "was changed by another process"));
}

void FileChecksums::open_next(Scan& scan) {
  {
    const std::lock_guard lock(mutex_);
    const auto next = list_.files.upper_bound(scan.name);
    scan.is_done = next == list_.files.end();
    if (scan.is_done) return;
    scan.name = next->first;
    scan.expected = next->second;
  }
  scan.read = {};
  const std::string path = join_path(directory_, scan.name);
  // A file that exists may fail to open for lack of descriptors: the next scan reads it.
  if (auto file = files_.open(path, OpenMode::kRead); file.ok()) {
    scan.file = std::move(*file);
  } else if (!files_.exists(path) && find(scan.name)) {
    report_damage(damaged(scan.name, "is missing"));
  }
}

void FileChecksums::advance(Scan& scan) {
  if (scan.file == nullptr) open_next(scan);
  if (scan.file == nullptr) return;
  const int64_t end = std::min(scan.expected.size, scan.read.size + kScanStepBytes);
  wire::Status status = read_up_to(*scan.file, scan.name, end, scan.read);
  if (status.ok() && end < scan.expected.size) return;
  scan.file.reset();
  if (status.ok() && scan.read.crc != scan.expected.crc) {
    status = damaged(scan.name, "has a wrong checksum");
  }
  // Files only grow, except that RocksDB may have replaced CURRENT meanwhile.
  const bool is_replaced = scan.name == "CURRENT" && find(scan.name) != scan.expected;
  if (!status.ok() && !is_replaced) report_damage(status.error());
}

wire::Status FileChecksums::damage() const {
  if (!is_damaged_) return {};
  const std::lock_guard lock(mutex_);
  return damage_;
}

wire::Error FileChecksums::report_damage(wire::Error error) {
  const std::lock_guard lock(mutex_);
  if (damage_.ok()) damage_ = std::move(error);
  is_damaged_ = true;
  return damage_.error();
}

}  // namespace storage
