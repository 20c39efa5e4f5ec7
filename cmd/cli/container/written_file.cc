#include "cmd/cli/container/written_file.h"

#include <algorithm>

#include <fmt/core.h>

#include "cmd/cli/properties_text.h"
#include "wire/base/crc32c.h"

namespace cli::container {
namespace {

using cluster::config::Properties;

constexpr std::string_view kHeader = "# Written by Odradek's image. Checksums:";
constexpr std::string_view kStockLine = "# The defaults of a node that is alone.\n";

std::string checksum_of(const Properties::value_type& property) {
  const std::string text = property.first + "=" + property.second;
  return fmt::format(" {:08x}",
                     wire::crc32c({reinterpret_cast<const uint8_t*>(text.data()), text.size()}));
}

std::string header_for(const Properties& known) {
  std::string header(kHeader);
  for (const auto& property : known) header += checksum_of(property);
  return header + "\n";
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

Properties unknown_to(std::string_view text, Properties properties) {
  const std::string_view header = text.substr(0, text.find('\n'));
  std::erase_if(properties, [&](const auto& property) {
    return header.find(checksum_of(property)) != std::string_view::npos;
  });
  return properties;
}

std::string written_text(const Properties& properties, const std::vector<Decision>& decisions,
                         const Properties& known) {
  std::string body = header_for(known);
  for (const Decision& decision : decisions) {
    std::string line = fmt::format("# {}: {}", decision.subject, decision.text);
    // A line end in a value would begin a property.
    std::replace_if(
        line.begin(), line.end(), [](char c) { return c == '\n' || c == '\r'; }, ' ');
    body += line + "\n";
  }
  return body + format_properties(properties);
}

std::string stock_text(const Properties& properties) {
  return header_for(properties) + std::string(kStockLine) + format_properties(properties);
}

bool is_stock_text(std::string_view text) {
  return text.starts_with(kHeader) && body_of(text).starts_with(kStockLine);
}

bool is_users_file(const Container& container, const std::string& path, std::string_view text) {
  if (container.is_mount_point(path)) return true;
  if (!has_header(text)) return !text.empty() && !is_of_earlier_image(text);
  // Users copy the stock file into a folder of their own, and edit it there.
  if (!is_stock_text(text) || container.mount_of(path).storage != Storage::kVolume) return false;
  const auto properties = cluster::config::parse_properties(text);
  return !properties.ok() || !unknown_to(text, *properties).empty();
}

}  // namespace cli::container
