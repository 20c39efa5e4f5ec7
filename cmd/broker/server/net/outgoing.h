// What one system call sends of a connection's responses: pieces of memory, or a part of a file.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <span>

#include <sys/types.h>
#include <sys/uio.h>

#include "wire/base/bytes.h"

namespace server {

class Outgoing {
 public:
  // `sent`: so many bytes of what is added have left already.
  explicit Outgoing(size_t sent) : skip_(sent) {}

  // Takes the next chunk of the responses.  False if the call has no room for it; nothing behind it
  // is to be added then.  REQUIRES: the chunk stays until send().
  bool add(const wire::Bytes& chunk);
  // Of what was taken and has not left.
  size_t size() const { return size_; }
  bool is_file() const { return file_ != nullptr; }
  // REQUIRES of these three: is_file().
  const wire::Bytes& file() const { return *file_; }
  int64_t file_position() const { return file_position_; }
  void shorten_file(size_t size_max) { size_ = std::min(size_, size_max); }
  // REQUIRES: !is_file().
  std::span<const iovec> pieces() const { return {pieces_.data(), count_}; }
  // Returns how many bytes the socket took; -1 with errno, which is ENODATA if the file has become
  // shorter than the response says.
  ssize_t send(int socket) const;
  // Reads on from byte `from` of size(), with the same errors.  REQUIRES: is_file().
  ssize_t read_file(size_t from, std::span<char> into) const;

 private:
  static constexpr size_t kPiecesMax = 256;

  std::array<iovec, kPiecesMax> pieces_;
  size_t count_ = 0;
  size_t size_ = 0;
  size_t skip_;
  const wire::Bytes* file_ = nullptr;  // then there are no pieces
  off_t file_position_ = 0;
  bool file_follows_ = false;
};

inline bool Outgoing::add(const wire::Bytes& chunk) {
  if (skip_ >= chunk.size()) {
    skip_ -= chunk.size();
    return true;
  }
  const auto* place = chunk.file_place();
  if (file_ != nullptr || count_ == kPiecesMax) return false;
  if (place != nullptr && count_ > 0) {
    file_follows_ = true;
    return false;
  }
  if (place != nullptr) {
    file_ = &chunk;
    file_position_ = static_cast<off_t>(place->position + static_cast<int64_t>(skip_));
  } else {
    pieces_[count_++] = {const_cast<uint8_t*>(chunk.data()) + skip_, chunk.size() - skip_};
  }
  size_ += chunk.size() - skip_;
  skip_ = 0;
  return true;
}

}  // namespace server
