// Times in the letters of java.text.SimpleDateFormat: yyyy-MM-dd HH:mm:ss.SSS, 'text'.
#pragma once

#include <string>
#include <vector>

#include "wire/base/result.h"
#include "wire/base/types.h"

namespace cli::shims {

class JavaDate {
 public:
  // INVALID_REQUEST for letters other than those of numbers: y M d H m s S.
  static wire::Result<JavaDate> create(const std::string& pattern);

  // In the system's time zone.
  std::string text(wire::TimestampMs time_ms) const;

 private:
  struct Part {
    char letter = 0;  // 0: literal
    size_t width = 0;
    std::string literal;
  };
  std::vector<Part> parts_;
};

}  // namespace cli::shims
