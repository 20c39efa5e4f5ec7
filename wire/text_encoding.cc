#include "wire/text_encoding.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/core.h>

#include "wire/base/utf8.h"

namespace wire {
namespace {

// windows-1252 from 0x80 to 0x9F; 0 where it has nothing, either.
constexpr std::array<uint16_t, 32> kWindows1252 = {
    0x20AC, 0,      0x201A, 0x0192, 0x201E, 0x2026, 0x2020, 0x2021, 0x02C6, 0x2030, 0x0160,
    0x2039, 0x0152, 0,      0x017D, 0,      0,      0x2018, 0x2019, 0x201C, 0x201D, 0x2022,
    0x2013, 0x2014, 0x02DC, 0x2122, 0x0161, 0x203A, 0x0153, 0,      0x017E, 0x0178};

void append_latin1(std::string& out, uint8_t byte) {
  const bool is_control = byte >= 0x80 && byte < 0xA0;
  const uint16_t letter = is_control ? kWindows1252[byte - 0x80] : 0;
  append_utf8(out, letter != 0 ? uint32_t{letter} : uint32_t{byte});
}

int line_at(std::string_view text, size_t at) {
  return 1 + static_cast<int>(
                 std::count(text.begin(), text.begin() + static_cast<ptrdiff_t>(at), '\n'));
}

// Without a mark: ASCII characters have a zero byte each, all on the same side.
std::optional<Utf16Decoder::Order> guess_utf16(std::string_view bytes) {
  if (bytes.size() < 2 || bytes.size() % 2 != 0 || (bytes[0] == '\0') == (bytes[1] == '\0')) {
    return std::nullopt;
  }
  return bytes[0] == '\0' ? Utf16Decoder::Order::kBigEndian : Utf16Decoder::Order::kLittleEndian;
}

// Each line by itself: people append to files with another editor.
Result<std::string> decode_lines(std::string_view text, LegacyLines legacy) {
  if (is_utf8(text)) return std::string(text);
  std::string decoded;
  for (size_t begin = 0; begin < text.size();) {
    const size_t end = std::min(text.find_first_of("\r\n", begin), text.size() - 1) + 1;
    const std::string_view line = text.substr(begin, end - begin);
    if (is_utf8(line)) {
      decoded += line;
    } else if (legacy == LegacyLines::kLatin1) {
      for (const char c : line) append_latin1(decoded, static_cast<uint8_t>(c));
    } else {
      return Error{ErrorCode::kInvalidConfig,
                   fmt::format("line {} is not UTF-8: save the file in that encoding",
                               line_at(text, begin))};
    }
    begin = end;
  }
  return decoded;
}

}  // namespace

void Utf16Decoder::append(std::string_view bytes, std::string& out) {
  for (const char c : bytes) {
    const auto byte = static_cast<uint8_t>(c);
    if (!half_) {
      half_ = byte;
      continue;
    }
    const bool big = order_ == Order::kBigEndian;
    append_unit(static_cast<uint16_t>(big ? *half_ << 8 | byte : byte << 8 | *half_), out);
    half_.reset();
  }
}

void Utf16Decoder::append_unit(uint16_t unit, std::string& out) {
  const bool is_low = unit >= 0xDC00 && unit < 0xE000;
  if (high_surrogate_ != 0) {
    const uint32_t high = std::exchange(high_surrogate_, uint16_t{0});
    if (is_low) {
      append_utf8(out, 0x10000 + ((high - 0xD800) << 10) + (uint32_t{unit} - 0xDC00));
      return;
    }
    append_utf8(out, kReplacement);
  }
  if (unit >= 0xD800 && unit < 0xDC00) {
    high_surrogate_ = unit;
  } else {
    append_utf8(out, is_low ? kReplacement : uint32_t{unit});
  }
}

std::optional<Utf16Decoder::Order> utf16_mark(std::string_view bytes) {
  if (bytes.starts_with("\xFF\xFE")) return Utf16Decoder::Order::kLittleEndian;
  if (bytes.starts_with("\xFE\xFF")) return Utf16Decoder::Order::kBigEndian;
  return std::nullopt;
}

Result<std::string> decode_text(std::string_view bytes, LegacyLines legacy) {
  std::string text;
  auto order = utf16_mark(bytes);
  if (order) bytes.remove_prefix(2);
  if (!order) order = guess_utf16(bytes);
  if (order) {
    Utf16Decoder decoder(*order);
    decoder.append(bytes, text);
    if (decoder.is_cut()) {
      return Error{ErrorCode::kInvalidConfig,
                   "it is UTF-16 and ends in the middle of a character: save it as UTF-8 again"};
    }
  } else {
    if (bytes.starts_with(kUtf8Mark)) bytes.remove_prefix(kUtf8Mark.size());
    auto decoded = decode_lines(bytes, legacy);
    if (!decoded.ok()) return decoded;
    text = *std::move(decoded);
  }
  if (const size_t nul = text.find('\0'); nul != std::string::npos) {
    return Error{ErrorCode::kInvalidConfig,
                 fmt::format("line {} has a NUL character: it is no text, or in an encoding "
                             "that is not known; save it as UTF-8",
                             line_at(text, nul))};
  }
  return text;
}

}  // namespace wire
