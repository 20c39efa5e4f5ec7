// How long the windows of Apache Kafka's races are.
#pragma once

#include <array>
#include <string_view>

#include "cluster/config/releases.h"
#include "cmd/broker/api/race_windows.h"

namespace api {

// For chaos: those of a cluster under load.
inline constexpr RaceWindows kWideWindows{
    .new_topic_ms = 300, .deleted_topic_ms = 300, .markers_ms = 300};

struct WindowsOfReleases {
  std::string_view since;
  RaceWindows windows;
};

// Oldest first.  `./dev releases races` measures them on one real broker.  All are shorter than
// the 100 ms after which clients retry.
inline constexpr auto kWindowsOfReleases = std::to_array<WindowsOfReleases>({
    {"0.10.0", {.new_topic_ms = 50, .deleted_topic_ms = 20, .markers_ms = 5}},
    {"3.3", {.new_topic_ms = 30, .deleted_topic_ms = 30, .markers_ms = 5}},
});

inline RaceWindows windows_of(const cluster::config::Release& release) {
  RaceWindows windows;
  for (const WindowsOfReleases& row : kWindowsOfReleases) {
    if (!is_before(release, row.since)) windows = row.windows;
  }
  return windows;
}

}  // namespace api
