#include "wire/base/utf8.h"

#include <algorithm>

#include <fmt/core.h>

namespace wire {
namespace {

// How many bytes a character takes that begins with `lead`; 0 if none does.
size_t character_size(uint8_t lead) {
  if (lead < 0x80) return 1;
  if (lead >= 0xC2 && lead <= 0xDF) return 2;
  if (lead >= 0xE0 && lead <= 0xEF) return 3;
  return lead >= 0xF0 && lead <= 0xF4 ? 4 : 0;
}

// What may follow the first byte: shorter forms exist for the rest, or no code points.
bool is_second(uint8_t lead, uint8_t byte) {
  const uint8_t least = lead == 0xE0 ? 0xA0 : lead == 0xF0 ? 0x90 : 0x80;
  return byte >= least && byte <= (lead == 0xF4 ? 0x8F : 0xBF);
}

}  // namespace

Utf8Character first_character(std::string_view bytes) {
  const auto lead = static_cast<uint8_t>(bytes.front());
  const size_t size = character_size(lead);
  if (size == 1) return {.code = lead, .size = 1, .is_valid = true};
  uint32_t code = lead & (0x7FU >> size);
  size_t found = 1;
  for (; found < size && found < bytes.size(); ++found) {
    const auto byte = static_cast<uint8_t>(bytes[found]);
    if (!(found == 1 ? is_second(lead, byte) : is_utf8_continuation(bytes[found]))) break;
    code = code << 6 | (byte & 0x3FU);
  }
  // Java reads all three bytes of a surrogate before it refuses them.
  const bool is_surrogate = code >= 0xD800 && code < 0xE000;
  if (found != size || is_surrogate) return {.size = found};
  return {.code = code, .size = size, .is_valid = true};
}

std::optional<uint32_t> take_utf8(std::string_view& text) {
  const Utf8Character character = first_character(text);
  text.remove_prefix(character.is_valid ? character.size : 1);
  return character.is_valid ? std::optional(character.code) : std::nullopt;
}

size_t utf8_prefix(std::string_view bytes) {
  size_t at = 0;
  while (at < bytes.size()) {
    const Utf8Character character = first_character(bytes.substr(at));
    if (!character.is_valid) break;
    at += character.size;
  }
  return at;
}

bool is_utf8(std::string_view bytes) {
  return is_ascii(bytes) || utf8_prefix(bytes) == bytes.size();
}

std::string decode_utf8(std::string_view bytes, size_t size_max) {
  std::string text;
  text.reserve(std::min(bytes.size() + kReplacementUtf8.size(), size_max));
  while (!bytes.empty()) {
    const Utf8Character character = first_character(bytes);
    const std::string_view valid =
        character.is_valid ? bytes.substr(0, character.size) : kReplacementUtf8;
    if (text.size() + valid.size() > size_max) break;
    text += valid;
    bytes.remove_prefix(character.size);
  }
  return text;
}

size_t count_characters(std::string_view text) {
  return text.size() -
         static_cast<size_t>(std::count_if(text.begin(), text.end(), is_utf8_continuation));
}

size_t utf16_length(std::string_view text) {
  const auto begins_pair = [](char byte) { return static_cast<uint8_t>(byte) >= 0xF0; };
  return count_characters(text) +
         static_cast<size_t>(std::count_if(text.begin(), text.end(), begins_pair));
}

void append_utf8(std::string& out, uint32_t code) {
  const auto add_tail = [&](int shift) {
    out.push_back(static_cast<char>(0x80 | (code >> shift & 0x3F)));
  };
  if (code < 0x80) {
    out.push_back(static_cast<char>(code));
  } else if (code < 0x800) {
    out.push_back(static_cast<char>(0xC0 | code >> 6));
    add_tail(0);
  } else if (code < 0x10000) {
    out.push_back(static_cast<char>(0xE0 | code >> 12));
    add_tail(6);
    add_tail(0);
  } else {
    out.push_back(static_cast<char>(0xF0 | code >> 18));
    add_tail(12);
    add_tail(6);
    add_tail(0);
  }
}

std::string escape_controls(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const Utf8Character character = first_character(text);
    const uint32_t code = character.code;
    const bool is_obeyed = code < 0x20 || (code >= 0x7F && code < 0xA0) ||
                           (code >= 0x2028 && code <= 0x202E) || (code >= 0x2066 && code <= 0x2069);
    if (is_obeyed) {
      out += fmt::format("\\u{:04x}", code);
    } else {
      append_utf8(out, code);
    }
    text.remove_prefix(character.size);
  }
  return out;
}

}  // namespace wire
