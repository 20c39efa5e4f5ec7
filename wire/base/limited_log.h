// Warnings that clients can cause at will, and which therefore must not fill the log.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "wire/base/types.h"

namespace wire::log {

// Admits one line for each subject, and kLinesMax in all, in a minute.  Not thread-safe.
class LineLimit {
 public:
  static constexpr DurationMs kPeriodMs = 60'000;
  static constexpr size_t kLinesMax = 20;

  // `about` is a literal, for the warning that the limit is reached: "refused records".
  explicit LineLimit(const char* about) : about_(about) {}

  // REQUIRES: the subject is short, as after printable().
  bool admits(std::string_view subject, DurationMs now_ms);

 private:
  const char* about_;
  std::vector<std::string> subjects_;
  DurationMs period_start_ms_ = 0;
};

// odradek.log.hints.  Like the level, it holds for the process.  Safe from any thread.
void set_hints(bool is_on);
bool wants_hints();

}  // namespace wire::log
