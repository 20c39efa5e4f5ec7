#include "cmd/dataset/encoding/patch.h"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <utility>
#include <vector>

#include "cmd/schema/schema.h"
#include "cmd/schema/varint.h"

namespace dataset {
namespace {

constexpr size_t kPatchCopyBytesMin = 3;  // a step takes as many
constexpr size_t kPatchedBytesMax = size_t{256} << 20;

uint64_t header_of_patch(std::string_view base, Fit fit) {
  return 2 * uint64_t{base.size()} + (fit == Fit::kMisfit ? 1 : 0);
}

struct BaseRange {
  size_t begin = 0;
  size_t size = 0;
};

// Finds where the base has the start of a text.
class BaseIndex {
 public:
  explicit BaseIndex(std::string_view base)
      : base_(base), slots_(std::bit_ceil(std::min(4 * base.size(), kSlotsMax))) {
    for (size_t at = 0; at + kPatchCopyBytesMin <= base.size(); ++at)
      slots_[slot_of(base.substr(at))] = static_cast<uint32_t>(at);
  }

  // Most copies begin at `expected`, or behind a tag or a length that differs.
  BaseRange longest_match(std::string_view text, size_t expected) const {
    constexpr size_t kSkippedBytesMax = 3;
    if (text.size() < kPatchCopyBytesMin) return {};
    BaseRange best;
    const auto consider = [&](size_t begin) {
      const std::string_view rest = base_.substr(std::min(begin, base_.size()));
      const auto size = static_cast<size_t>(std::ranges::mismatch(text, rest).in1 - text.begin());
      if (size > best.size) best = {begin, size};
    };
    for (size_t skipped = 0; skipped <= kSkippedBytesMax; ++skipped) consider(expected + skipped);
    consider(slots_[slot_of(text)]);
    return best;
  }

 private:
  static constexpr size_t kSlotsMax = size_t{1} << 20;

  size_t slot_of(std::string_view text) const {
    constexpr uint64_t kGoldenRatio = 0x9E3779B97F4A7C15;
    uint64_t bits = 0;
    for (const char c : text.substr(0, kPatchCopyBytesMin))
      bits = bits << 8 | static_cast<uint8_t>(c);
    return (bits * kGoldenRatio >> 32) & (slots_.size() - 1);
  }

  const std::string_view base_;
  std::vector<uint32_t> slots_;  // each has the last position with its hash
};

wire::Error malformed_patch() {
  return schema::invalid("its patch is damaged. Restore it, or delete it to encode the JSON anew");
}

}  // namespace

std::string make_patch(std::string_view base, Fit fit, std::string_view target) {
  const BaseIndex index(base);
  std::string patch;
  schema::append_unsigned_varint(header_of_patch(base, fit), patch);
  size_t copied_to = 0;
  while (!target.empty()) {
    size_t new_bytes = 0;
    BaseRange copy = index.longest_match(target, copied_to);
    while (copy.size < kPatchCopyBytesMin && new_bytes < target.size())
      copy = index.longest_match(target.substr(++new_bytes), copied_to);
    if (copy.size == 0) copy.begin = copied_to;
    schema::append_unsigned_varint(new_bytes, patch);
    patch += target.substr(0, new_bytes);
    schema::append_unsigned_varint(copy.size, patch);
    schema::append_varint(static_cast<int64_t>(copy.begin) - static_cast<int64_t>(copied_to),
                          patch);
    copied_to = copy.begin + copy.size;
    target.remove_prefix(new_bytes + copy.size);
  }
  return patch;
}

wire::Result<std::optional<std::string>> apply_patch(std::string_view base, Fit fit,
                                                     std::string_view patch) {
  const auto header = schema::take_unsigned_varint(patch);
  if (!header) return malformed_patch();
  if (*header != header_of_patch(base, fit)) return std::optional<std::string>();
  std::string target;
  for (size_t copied_to = 0; !patch.empty();) {
    const auto new_bytes = schema::take_unsigned_varint(patch);
    if (!new_bytes || *new_bytes > patch.size()) return malformed_patch();
    target += patch.substr(0, *new_bytes);
    patch.remove_prefix(*new_bytes);
    const auto size = schema::take_unsigned_varint(patch);
    const auto distance = schema::take_varint(patch);
    // A position before the base wraps around to one behind it.
    const size_t begin = copied_to + static_cast<size_t>(distance.value_or(0));
    if (!size || !distance || begin > base.size() || *size > base.size() - begin ||
        target.size() + *size > kPatchedBytesMax)
      return malformed_patch();
    target += base.substr(begin, *size);
    copied_to = begin + *size;
  }
  return std::optional(std::move(target));
}

}  // namespace dataset
