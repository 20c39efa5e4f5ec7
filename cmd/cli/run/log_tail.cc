#include "cmd/cli/run/log_tail.h"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

namespace cli {

void LogTail::append(std::string_view bytes) {
  text_ += bytes;
  if (text_.size() <= bytes_max_) return;
  const size_t line_end = text_.find('\n', text_.size() - bytes_max_ - 1);
  const auto dropped = std::string_view(text_).substr(0, std::min(line_end, text_.size()) + 1);
  dropped_lines_ += static_cast<size_t>(std::count(dropped.begin(), dropped.end(), '\n'));
  text_.erase(0, dropped.size());
}

std::string LogTail::take() {
  std::string text = std::exchange(text_, {});
  if (dropped_lines_ == 0) return text;
  return fmt::format("({} earlier lines are left out; --log-level warn shows all)\n{}",
                     std::exchange(dropped_lines_, 0), text);
}

}  // namespace cli
