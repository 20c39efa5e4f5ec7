// Keeps a client that retries from filling the log: the same refusal is logged once a minute.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include <fmt/core.h>

#include "wire/base/types.h"

namespace api {

// Not thread-safe.
class RepeatedRefusals {
 public:
  static constexpr wire::DurationMs kQuietMs = 60'000;
  // Beyond so many different ones, each is logged.
  static constexpr size_t kRememberedMax = 256;

  // `refusal`: the client's host and the reason.  Nothing if it is not to be logged; else what to append
  // to its line, which says how often it was left out.
  std::optional<std::string> note(std::string refusal, wire::DurationMs now_ms) {
    const auto is_due = [now_ms](const auto& entry) {
      return now_ms - entry.second.logged_ms >= kQuietMs;
    };
    const auto known = refusals_.find(refusal);
    if (known == refusals_.end()) {
      if (refusals_.size() >= kRememberedMax) std::erase_if(refusals_, is_due);
      if (refusals_.size() < kRememberedMax) refusals_.emplace(std::move(refusal), Seen{now_ms});
      return std::string();
    }
    if (!is_due(*known)) {
      ++known->second.unlogged;
      return std::nullopt;
    }
    const uint64_t unlogged = std::exchange(known->second, Seen{now_ms}).unlogged;
    return unlogged == 0 ? std::string() : fmt::format(" ({} more since it was logged)", unlogged);
  }

 private:
  struct Seen {
    wire::DurationMs logged_ms = 0;
    uint64_t unlogged = 0;
  };

  std::map<std::string, Seen> refusals_;
};

}  // namespace api
