// The releases of Apache Kafka that odradek.as.version emulates: their APIs, features and configs.
#pragma once

#include <span>
#include <string_view>

#include "cluster/config/config_def.h"
#include "wire/base/result.h"

namespace cluster::config {

inline constexpr std::string_view kAsVersion = "odradek.as.version";

// What a minor release has changed since the one before: words NAME=VALUE, separated by spaces.
struct Release {
  std::string_view name;  // "2.8"
  std::string_view apis;  // Fetch=0-12: its lowest and highest version.  No value: it is gone.
  std::string_view
      features;  // group.version=0-1-1: lowest, highest, and the level of a new cluster
  std::string_view
      defaults;  // of broker properties; in the first row also of those that came later
  // segment.bytes=14..: the range of a broker property or topic config.  No value: no wider than today.
  std::string_view limits;
};

// Oldest first.
std::span<const Release> releases();

// "2.8.1" is 2.8, and "0.11" is 0.11.0.  The error lists all releases.
wire::Result<const Release*> find_release(std::string_view version);

// REQUIRES: `release` is an element of releases(), and `other` names one.
bool is_before(const Release& release, std::string_view other);
// KRaft is ready for production from 3.3 on (KIP-833).
inline bool has_zookeeper(const Release& release) {
  return is_before(release, "3.3");
}

// The value that `name` has in this column as of `release`; empty if it has none.
// REQUIRES: `release` is an element of releases().
std::string_view value_in(const Release& release, std::string_view Release::*column,
                          std::string_view name);

// The default of a broker property in `release`; if that is null, today's.  REQUIRES: it has one.
std::string_view default_in(const Release* release, const ConfigDef& property);

}  // namespace cluster::config
