#include "storage/log/manifest_format.h"

#include <array>
#include <iterator>
#include <span>

#include <fmt/core.h>

#include "storage/directory/checkpoint_text.h"

namespace storage {
namespace {

std::optional<Manifest::Entry> parse_entry(std::string_view line) {
  const std::vector<std::string_view> words = split_words(line);
  std::array<int64_t, 4> numbers{};
  if (words.size() != numbers.size()) return std::nullopt;
  for (size_t i = 0; i < numbers.size(); ++i) {
    const auto number = parse_number(words[i]);
    if (!number || *number < (i == 1 ? Manifest::kActive : 0)) return std::nullopt;
    numbers[i] = *number;
  }
  return Manifest::Entry{
      .base_offset = numbers[0],
      .size = numbers[1],
      .aborted = {static_cast<size_t>(numbers[2]), static_cast<uint32_t>(numbers[3])}};
}

}  // namespace

std::string Manifest::to_text() const {
  std::string text =
      fmt::format("{}{} {}\n", checkpoint_head(segments.size() + 2), start_offset, epochs_checksum);
  for (const Entry& entry : segments) {
    fmt::format_to(std::back_inserter(text), "{} {} {} {}\n", entry.base_offset, entry.size,
                   entry.aborted.count, entry.aborted.crc);
  }
  append_checksum(text);
  return text;
}

std::optional<Manifest> Manifest::parse(std::string_view text) {
  if (verify_checksum(text) != Checksum::kRight) return std::nullopt;
  const auto lines = checkpoint_lines(text, std::string(kManifestFile));
  if (!lines || lines->size() < 2) return std::nullopt;
  const std::vector<std::string_view> head = split_words(lines->front());
  if (head.size() != 2) return std::nullopt;
  const int64_t start_offset = parse_number(head[0]).value_or(-1);
  const int64_t epochs_checksum = parse_number(head[1]).value_or(-1);
  if (start_offset < 0 || epochs_checksum < 0) return std::nullopt;
  Manifest manifest{.start_offset = start_offset,
                    .epochs_checksum = static_cast<uint32_t>(epochs_checksum)};
  wire::Offset previous = -1;
  for (const std::string_view line : std::span(*lines).subspan(1, lines->size() - 2)) {
    const auto entry = parse_entry(line);
    if (!entry || entry->base_offset <= previous) return std::nullopt;
    previous = entry->base_offset;
    manifest.segments.push_back(*entry);
  }
  return manifest;
}

}  // namespace storage
