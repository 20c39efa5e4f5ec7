#include "cmd/dataset/encoding/encoding_memo.h"

#include "cmd/schema/varint.h"
#include "wire/base/crc32c.h"

namespace dataset {

wire::Result<std::string> EncodingMemo::encoded(
    std::string_view input, absl::FunctionRef<wire::Result<std::string>()> encode) {
  constexpr size_t kEntryHeadBytesMax = 10;
  if (state_ == State::kIdle) return encode();
  const uint64_t checksum =
      wire::crc32c({reinterpret_cast<const uint8_t*>(input.data()), input.size()});
  if (state_ == State::kReplaying) {
    std::string_view rest = std::string_view(entries_).substr(replayed_bytes_);
    if (schema::take_unsigned_varint(rest) == checksum) {
      const size_t size = schema::take_unsigned_varint(rest).value_or(0);
      replayed_bytes_ = entries_.size() - rest.size() + size;
      return std::string(rest.substr(0, size));
    }
    // The entries are used up, or the file has changed.
    state_ = State::kIdle;
    return encode();
  }
  auto result = encode();
  if (!result || entries_.size() + kEntryHeadBytesMax + result->size() > kBytesMax) {
    state_ = State::kIdle;
    return result;
  }
  schema::append_unsigned_varint(checksum, entries_);
  schema::append_unsigned_varint(result->size(), entries_);
  entries_ += *result;
  return result;
}

}  // namespace dataset
