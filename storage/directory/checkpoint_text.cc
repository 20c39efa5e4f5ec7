#include "storage/directory/checkpoint_text.h"

#include <algorithm>

#include <fmt/core.h>

#include "wire/base/crc32c.h"
#include "wire/base/log.h"
#include "wire/base/number.h"
#include "wire/base/text.h"

namespace storage {

namespace {

// Takes one line off the front of `text`.
std::string_view take_line(std::string_view& text) {
  const size_t end = text.find('\n');
  std::string_view line = text.substr(0, end);
  text = end == std::string_view::npos ? std::string_view() : text.substr(end + 1);
  if (line.ends_with('\r')) line.remove_suffix(1);
  return line;
}

std::string checksum_line(std::string_view text) {
  const std::span bytes(reinterpret_cast<const uint8_t*>(text.data()), text.size());
  return fmt::format("{} 0 {}\n", kChecksumName, wire::crc32c(bytes));
}

}  // namespace

wire::Error malformed(const std::string& path, std::string_view what) {
  return {wire::ErrorCode::kKafkaStorageError,
          fmt::format("{} is malformed: {}", path, wire::log::printable(what))};
}

wire::Result<std::vector<std::string_view>> checkpoint_lines(std::string_view text,
                                                             const std::string& path) {
  if (text.empty()) return std::vector<std::string_view>();
  const std::string_view version = take_line(text);
  if (version != kCheckpointVersion) {
    return malformed(path, fmt::format("its version is '{}', this program reads version {}",
                                       version.substr(0, 16), kCheckpointVersion));
  }
  const std::string_view count_line = take_line(text);
  const auto count = parse_number(count_line);
  if (!count || *count < 0)
    return malformed(path, fmt::format("'{}' is no count of lines", count_line));
  std::vector<std::string_view> lines;
  while (!text.empty()) lines.push_back(take_line(text));
  if (lines.size() != static_cast<uint64_t>(*count)) {
    return malformed(path, fmt::format("it announces {} lines and has {}", *count, lines.size()));
  }
  return lines;
}

std::string checkpoint_head(size_t line_count) {
  return fmt::format("{}\n{}\n", kCheckpointVersion, line_count);
}

void append_checksum(std::string& text) {
  text += checksum_line(text);
}

Checksum verify_checksum(std::string_view text) {
  const size_t line = text.rfind(kChecksumName);
  if (line == std::string_view::npos) return Checksum::kNone;
  return text.substr(line) == checksum_line(text.substr(0, line)) ? Checksum::kRight
                                                                  : Checksum::kWrong;
}

std::optional<int64_t> parse_number(std::string_view text) {
  return wire::parse_number<int64_t>(text);
}

std::vector<std::string_view> split_words(std::string_view line) {
  return wire::split_words(line, " \t");
}

}  // namespace storage
