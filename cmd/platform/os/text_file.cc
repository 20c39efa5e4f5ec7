#include "cmd/platform/os/text_file.h"

#include <algorithm>
#include <cerrno>
#include <cstring>

#include <fcntl.h>
#include <fmt/core.h>
#include <unistd.h>

#include "wire/base/text.h"

namespace os {
namespace {

constexpr size_t kPartBytes = size_t{64} << 10;

wire::Error unreadable(const std::string& why) {
  return {wire::ErrorCode::kInvalidConfig, why};
}

wire::Result<std::string> read_decoded(const std::string& path, wire::LegacyLines legacy) {
  const auto bytes = read_bytes(path);
  if (!bytes.ok()) {
    return unreadable(fmt::format("cannot read {}: {}", path, bytes.error().detail));
  }
  auto text = wire::decode_text(*bytes, legacy);
  if (!text.ok()) return unreadable(fmt::format("{}: {}", path, text.error().detail));
  return text;
}

}  // namespace

wire::Result<std::string> read_bytes(const std::string& path) {
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return unreadable(std::strerror(errno));
  std::string bytes;
  for (;;) {
    const size_t size = bytes.size();
    bytes.resize(size + std::max(kPartBytes, size / 2));
    const ssize_t count = ::read(file, bytes.data() + size, bytes.size() - size);
    const int why = errno;
    bytes.resize(size + static_cast<size_t>(std::max<ssize_t>(count, 0)));
    if (count > 0 || (count < 0 && why == EINTR)) continue;
    ::close(file);
    if (count < 0) return unreadable(std::strerror(why));
    return bytes;
  }
}

wire::Result<std::string> read_text(const std::string& path) {
  return read_decoded(path, wire::LegacyLines::kRefuse);
}

wire::Result<std::string> read_value(const std::string& path) {
  return read_decoded(path, wire::LegacyLines::kLatin1);
}

std::vector<std::string> split_lines(std::string_view text) {
  std::vector<std::string> lines;
  for (std::string& part : wire::split(text, "\r\n")) {
    std::replace(part.begin(), part.end(), '\r', '\n');
    for (std::string& line : wire::split(part, '\n')) lines.push_back(std::move(line));
  }
  // What follows the end of the last line is no line.
  if (lines.back().empty()) lines.pop_back();
  return lines;
}

}  // namespace os
