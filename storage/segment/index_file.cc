#include "storage/segment/index_file.h"

#include <array>
#include <utility>

#include "storage/segment/transaction_index.h"
#include "wire/base/big_endian.h"

namespace storage {

void OffsetIndexEntry::encode(uint8_t* to) const {
  wire::store_big_endian<int32_t>(to, relative_offset);
  wire::store_big_endian<int32_t>(to + 4, position);
}

OffsetIndexEntry OffsetIndexEntry::decode(const uint8_t* from) {
  return {.relative_offset = wire::load_big_endian<int32_t>(from),
          .position = wire::load_big_endian<int32_t>(from + 4)};
}

void TimeIndexEntry::encode(uint8_t* to) const {
  wire::store_big_endian<int64_t>(to, timestamp);
  wire::store_big_endian<int32_t>(to + 8, relative_offset);
}

TimeIndexEntry TimeIndexEntry::decode(const uint8_t* from) {
  return {.timestamp = wire::load_big_endian<int64_t>(from),
          .relative_offset = wire::load_big_endian<int32_t>(from + 8)};
}

template <typename Entry>
std::vector<Entry> decode_index(std::span<const uint8_t> bytes) {
  std::vector<Entry> entries;
  const Entry* previous = nullptr;
  // Not reserved by the file's size: an active index of Apache's is 10 MiB of zeros.
  while (bytes.size() >= Entry::kSize) {
    const Entry entry = Entry::decode(bytes.data());
    if (!entry.may_follow(previous)) break;
    entries.push_back(entry);
    previous = &entries.back();
    bytes = bytes.subspan(Entry::kSize);
  }
  return entries;
}

std::optional<TimeIndexEntry> read_last_time_entry(FileSystem& files, const std::string& path) {
  // The index has no checksum.  Zeros or foreign bytes do not pass for so many rising entries.
  constexpr size_t kComparedEntries = 32;
  const auto file = files.open(path, OpenMode::kRead);
  if (!file) return std::nullopt;
  const auto size = (*file)->size();
  if (!size || *size == 0 || *size % int64_t{TimeIndexEntry::kSize} != 0) return std::nullopt;
  std::vector<uint8_t> end(
      std::min(kComparedEntries * TimeIndexEntry::kSize, static_cast<size_t>(*size)));
  const auto count = (*file)->read(*size - std::ssize(end), end);
  if (!count || *count != end.size()) return std::nullopt;
  const auto entries = decode_index<TimeIndexEntry>(end);
  if (entries.size() * TimeIndexEntry::kSize != end.size()) return std::nullopt;
  return entries.back();
}

template <typename Entry>
void IndexFile<Entry>::start_empty() {
  entries_.clear();
  in_file_ = 0;
  file_is_longer_ = is_damaged_ = has_file_ = false;
  loaded_ = true;
  read_.reset();
}

template <typename Entry>
wire::Status IndexFile<Entry>::load(FileSystem& files, const std::string& path) {
  if (loaded_) return {};
  if (!files.exists(path)) {
    start_empty();
    return {};
  }
  const auto bytes = read_file(files, path);
  if (!bytes) return bytes.error();
  adopt(*bytes);
  return {};
}

template <typename Entry>
wire::Status IndexFile<Entry>::load(LogDirectory& directory, const std::string& path) {
  if (loaded_) return {};
  if (!directory.is_queuing()) return load(directory.services().files, path);
  if (read_ == nullptr) read_ = directory.read_whole(path);
  if (!read_->is_done) return being_read(path);
  const std::shared_ptr<const FileRead> read = std::exchange(read_, nullptr);
  if (!read->content) return read->content.error();
  adopt(*read->content);
  return {};
}

template <typename Entry>
void IndexFile<Entry>::adopt(const std::optional<wire::Bytes>& bytes) {
  start_empty();
  if (!bytes) return;
  has_file_ = true;
  entries_ = decode_index<Entry>(bytes->span());
  // The zeros of a preallocated file decode as one entry.
  if (entries_.size() == 1 &&
      entries_[0] == Entry::decode(std::array<uint8_t, Entry::kSize>{}.data()) &&
      bytes->size() > Entry::kSize) {
    entries_.clear();
  }
  in_file_ = entries_.size();
  file_is_longer_ = is_damaged_ = bytes->size() != in_file_ * Entry::kSize;
}

template <typename Entry>
void IndexFile<Entry>::unload() {
  if (read_ != nullptr && read_->is_done) read_.reset();
  // That there is no file takes no memory to know.
  if (!loaded_ || dirty() || !has_file_) return;
  entries_ = std::vector<Entry>();
  loaded_ = false;
}

template <typename Entry>
const Entry* IndexFile<Entry>::lookup(int64_t key) const {
  const auto above =
      std::upper_bound(entries_.begin(), entries_.end(), key,
                       [](int64_t value, const Entry& e) { return value < e.key(); });
  return above == entries_.begin() ? nullptr : &*std::prev(above);
}

template <typename Entry>
void IndexFile<Entry>::truncate(size_t count) {
  if (count >= entries_.size()) return;
  entries_.resize(count);
  if (in_file_ > count) {
    in_file_ = count;
    file_is_longer_ = true;
  }
}

template <typename Entry>
FileEdit IndexFile<Entry>::take_edit(std::shared_ptr<File> file) {
  has_file_ = true;
  FileEdit edit{.file = std::move(file),
                .position = static_cast<int64_t>(in_file_ * Entry::kSize),
                .truncates = std::exchange(file_is_longer_, false)};
  is_damaged_ = false;
  const size_t count = entries_.size() - in_file_;
  if (count != 0) {
    auto buffer = std::make_shared_for_overwrite<uint8_t[]>(count * Entry::kSize);
    uint8_t* at = buffer.get();
    for (size_t i = in_file_; i < entries_.size(); ++i, at += Entry::kSize) entries_[i].encode(at);
    const uint8_t* data = buffer.get();
    edit.bytes = wire::Bytes(std::move(buffer), data, count * Entry::kSize);
    in_file_ = entries_.size();
  }
  return edit;
}

template std::vector<OffsetIndexEntry> decode_index(std::span<const uint8_t>);
template std::vector<TimeIndexEntry> decode_index(std::span<const uint8_t>);
template std::vector<AbortedTransaction> decode_index(std::span<const uint8_t>);
template class IndexFile<OffsetIndexEntry>;
template class IndexFile<TimeIndexEntry>;
template class IndexFile<AbortedTransaction>;

}  // namespace storage
