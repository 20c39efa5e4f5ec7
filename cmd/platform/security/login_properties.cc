#include "cmd/platform/security/login_properties.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include <fmt/core.h>

#include "cluster/config/config_text.h"
#include "wire/base/number.h"
#include "wire/base/text.h"

namespace security {

using cluster::config::invalid_config;

std::string_view trim_blanks(std::string_view text) {
  return wire::trim(text, " \t\r\n\f");
}

std::optional<std::string> option_text(const LoginModule& module, std::string_view name) {
  const std::string* const value = module.option(name);
  if (value == nullptr || trim_blanks(*value).empty()) return std::nullopt;
  return std::string(trim_blanks(*value));
}

bool is_option_true(const LoginModule& module, std::string_view name) {
  return wire::to_lower(option_text(module, name).value_or("")) == "true";
}

std::optional<std::string> LoginProperties::text(const std::string& name) const {
  const auto value = find_(name);
  if (!value || trim_blanks(*value).empty()) return std::nullopt;
  return std::string(trim_blanks(*value));
}

int64_t LoginProperties::integer(const std::string& name, int64_t otherwise, int64_t min,
                                 int64_t max) {
  const auto value = text(name);
  if (!value) return otherwise;
  const auto number = wire::parse_number<int64_t>(*value);
  if (number && *number >= min && *number <= max) return *number;
  refuse(name, *value, fmt::format("it must be an integer from {} to {}", min, max));
  return otherwise;
}

double LoginProperties::fraction(const std::string& name, double otherwise, double min,
                                 double max) {
  const auto value = text(name);
  if (!value) return otherwise;
  char* end = nullptr;
  const double number = std::strtod(value->c_str(), &end);
  if (*end == '\0' && number >= min && number <= max) return number;
  refuse(name, *value, fmt::format("it must be a number from {} to {}", min, max));
  return otherwise;
}

bool LoginProperties::flag(const std::string& name) {
  const std::string value = wire::to_lower(text(name).value_or("false"));
  if (value != "true" && value != "false") refuse(name, value, "it must be true or false");
  return value == "true";
}

std::string_view LoginProperties::java_class(const std::string& name,
                                             std::span<const std::string_view> known) {
  const auto value = text(name);
  if (!value) return {};
  const auto found = std::find(known.begin(), known.end(), *value);
  if (found != known.end()) return *found;
  refuse(name, *value,
         "odradek runs no Java classes. Remove the property, or name one of Apache Kafka's own "
         "classes");
  return {};
}

void LoginProperties::refuse(const std::string& name, std::string_view value,
                             std::string_view rule) {
  if (status_.ok()) status_ = invalid_config(fmt::format("{}={}: {}", name, value, rule));
}

wire::Result<std::string> read_credential_file(std::string_view property, const std::string& path) {
  constexpr size_t kBytesMax = 1024 * 1024;
  const auto unreadable = [&](std::string_view why) {
    return invalid_config(fmt::format("{}: {} cannot be read: {}", property, path, why));
  };
  std::FILE* const file = std::fopen(path.c_str(), "rbe");
  if (file == nullptr) return unreadable(std::strerror(errno));
  std::string bytes;
  std::array<char, 4096> part{};
  while (bytes.size() <= kBytesMax) {
    const size_t size = std::fread(part.data(), 1, part.size(), file);
    if (size == 0) break;
    bytes.append(part.data(), size);
  }
  const int error = std::ferror(file) != 0 ? errno : 0;
  std::fclose(file);
  if (error != 0) return unreadable(std::strerror(error));
  if (bytes.size() > kBytesMax) return unreadable("it is larger than 1 MiB");
  return bytes;
}

}  // namespace security
