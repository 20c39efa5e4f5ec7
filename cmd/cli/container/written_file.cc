#include "cmd/cli/container/written_file.h"

#include <algorithm>

#include <fmt/core.h>

#include "cmd/cli/properties_text.h"
#include "wire/base/crc32c.h"

namespace cli::container {
namespace {

constexpr std::string_view kHeader = "# Written by Odradek's image, checksum ";
constexpr std::string_view kStockLine = "# The defaults of a node that is alone.\n";

std::string with_header(std::string_view body) {
  const uint32_t checksum =
      wire::crc32c({reinterpret_cast<const uint8_t*>(body.data()), body.size()});
  return fmt::format("{}{:08x}.\n{}", kHeader, checksum, body);
}

std::string_view body_of(std::string_view text) {
  const size_t end = text.find('\n');
  return end == std::string_view::npos ? std::string_view() : text.substr(end + 1);
}

}  // namespace

bool has_header(std::string_view text) {
  return text.starts_with(kHeader);
}

bool is_of_earlier_image(std::string_view text) {
  constexpr std::string_view kAppended = "node.id=1\n";
  if (text.starts_with("process.roles=controller\nnode.id=10000"))
    return text.find("ZOOKEEPER:PLAINTEXT") != std::string_view::npos;
  if (text.ends_with(kAppended)) text.remove_suffix(kAppended.size());
  const auto properties = cluster::config::parse_properties(text);
  return properties.ok() && properties->contains("odradek.advertised.rescue") &&
         properties->contains("log.dir") && format_properties(*properties) == text;
}

std::string written_text(const cluster::config::Properties& properties,
                         const std::vector<Decision>& decisions) {
  std::string body;
  for (const Decision& decision : decisions) {
    std::string line = fmt::format("# {}: {}", decision.subject, decision.text);
    // A line end in a value would begin a property.
    std::replace_if(
        line.begin(), line.end(), [](char c) { return c == '\n' || c == '\r'; }, ' ');
    body += line + "\n";
  }
  return with_header(body + format_properties(properties));
}

std::string stock_text(const cluster::config::Properties& properties) {
  return with_header(std::string(kStockLine) + format_properties(properties));
}

bool is_stock_text(std::string_view text) {
  return text.starts_with(kHeader) && body_of(text).starts_with(kStockLine);
}

bool is_users_file(const Container& container, const std::string& path, std::string_view text) {
  if (container.is_mount_point(path)) return true;
  if (has_header(text)) return text != with_header(body_of(text));
  return !text.empty() && !is_of_earlier_image(text);
}

}  // namespace cli::container
