// An immutable, reference-counted slice of memory.
//
// What arrives in a socket's buffer is cut into Bytes and travels to the segment file, the tail
// cache and other sockets without being copied.  A slice keeps its whole buffer alive: copy() what
// is small and lives long. The reference count is atomic, so a slice may pass between shards; the
// bytes never change once shared.
//
// A slice may also stand for a part of an open file (of_file()) that is to be sent as it lies there
// and passes through no memory of this process: such a slice has a size, and no data().
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

namespace wire {

class Bytes {
 public:
  Bytes() = default;
  // A view of `size` bytes at `data`, which `owner` keeps alive.
  Bytes(std::shared_ptr<const void> owner, const uint8_t* data, size_t size)
      : owner_(std::move(owner)), data_(data), size_(size) {}

  // A copy of the given bytes, in a buffer of its own.
  static Bytes copy(std::span<const uint8_t> bytes);
  static Bytes copy(std::string_view text);
  // Takes over a string's memory.
  static Bytes adopt(std::string&& text);
  // A view of memory that outlives every holder (a literal, a test's array).
  static Bytes unowned(std::span<const uint8_t> bytes) {
    return {nullptr, bytes.data(), bytes.size()};
  }

  // A part of an open file, at least one byte of it.  `file` keeps the descriptor open.
  static Bytes of_file(std::shared_ptr<const void> file, int descriptor, int64_t position,
                       size_t size);
  struct FilePlace {
    FilePlace(std::shared_ptr<const void> owner, int open_descriptor, int64_t start)
        : file(std::move(owner)), descriptor(open_descriptor), position(start) {}
    virtual ~FilePlace() = default;
    FilePlace(const FilePlace&) = delete;
    FilePlace& operator=(const FilePlace&) = delete;

    // Whether these bytes of the file can still be sent without reload().  On any thread.
    virtual bool is_ready(int64_t /*from*/, int64_t /*size*/) const { return true; }
    // The sender tells the age of its request first, because a check for damage expires.
    virtual void note_age(int64_t /*age_ms*/) const {}
    // Waits for the disk.  Returns why the bytes must not be sent, or an empty text.
    virtual std::string reload(int64_t /*from*/, int64_t /*size*/) const { return {}; }

    std::shared_ptr<const void> file;
    int descriptor;
    int64_t position;
  };
  static Bytes of_file(std::shared_ptr<const FilePlace> place, size_t size) {
    return {std::move(place), nullptr, size};
  }
  // Where they lie if they are a part of a file; null for bytes in memory.
  const FilePlace* file_place() const {
    return data_ == nullptr && size_ > 0 ? static_cast<const FilePlace*>(owner_.get()) : nullptr;
  }

  const uint8_t* data() const { return data_; }
  size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  const uint8_t* begin() const { return data_; }
  const uint8_t* end() const { return data_ + size_; }
  uint8_t operator[](size_t index) const { return data_[index]; }

  std::span<const uint8_t> span() const { return {data_, size_}; }
  std::string_view view() const { return {reinterpret_cast<const char*>(data_), size_}; }

  // Write access for the one who holds the buffer alone: a request may patch the offsets of a batch
  // inside its own frame before it hands the batch on.  Once another reader may see the bytes they
  // never change.
  uint8_t* exclusive_data() { return const_cast<uint8_t*>(data_); }

  // A part of this slice that shares its buffer.  REQUIRES: offset + size <= this->size(), and that
  // it is no part of a file.
  Bytes slice(size_t offset, size_t size) const;
  Bytes slice(size_t offset) const { return slice(offset, size_ - offset); }

  // Compares contents.
  bool operator==(const Bytes& other) const { return view() == other.view(); }

 private:
  std::shared_ptr<const void> owner_;
  const uint8_t* data_ = nullptr;
  size_t size_ = 0;
};

}  // namespace wire
