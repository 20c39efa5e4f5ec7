#include "cluster/config/releases.h"

#include <string>

#include <fmt/core.h>

#include "cluster/config/config_text.h"
#include "wire/base/text.h"

namespace cluster::config {
namespace {

bool names_release(std::string_view version, std::string_view name) {
  if (version == name || std::string(version) + ".0" == name) return true;
  return version.size() > name.size() + 1 && version.starts_with(name) &&
         version[name.size()] == '.' &&
         version.find_first_not_of("0123456789", name.size() + 1) == std::string_view::npos;
}

}  // namespace

wire::Result<const Release*> find_release(std::string_view version) {
  std::string known;
  for (const Release& release : releases()) {
    if (names_release(version, release.name)) return &release;
    known.append(known.empty() ? "" : ", ").append(release.name);
  }
  return invalid_config(
      fmt::format("--as-version ({}) is \"{}\"; it takes one of these releases of Apache Kafka: {}",
                  kAsVersion, version, known));
}

bool is_before(const Release& release, std::string_view other) {
  return &release < find_release(other).value();
}

std::string_view value_in(const Release& release, std::string_view Release::*column,
                          std::string_view name) {
  std::string_view value;
  for (const Release* row = releases().data(); row <= &release; ++row) {
    for (const std::string_view word : wire::split_words(row->*column, " ")) {
      if (word.substr(0, word.find('=')) == name) value = word.substr(name.size() + 1);
    }
  }
  return value;
}

std::string_view default_in(const Release* release, const ConfigDef& property) {
  if (release == nullptr) return property.default_value;
  const std::string_view value = value_in(*release, &Release::defaults, property.name);
  return value.empty() ? property.default_value : value;
}

}  // namespace cluster::config
