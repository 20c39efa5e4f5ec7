// The last lines of a log, which are kept until it is known whether anybody wants them.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace cli {

class LogTail {
 public:
  explicit LogTail(size_t bytes_max) : bytes_max_(bytes_max) {}

  void append(std::string_view bytes);
  // The lines, behind one that counts those that were dropped.  Afterwards this is empty.
  std::string take();

 private:
  const size_t bytes_max_;
  std::string text_;
  size_t dropped_lines_ = 0;
};

}  // namespace cli
