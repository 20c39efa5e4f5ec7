// A pattern in a rule that makes users of names: Java's regular expressions and replacements.
//
// Where Java throws, these functions fail.  The caller refuses the peer and tries no further rule.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "wire/base/result.h"

namespace security {

class NamePattern {
 public:
  // INVALID_CONFIG names the setting that has the pattern.
  static wire::Result<NamePattern> compile(std::string_view setting, std::string_view pattern);

  // Without the whole match.
  size_t group_count() const;
  // Whether the whole name matches.  Fails if it is not UTF-8, or takes too many steps.
  wire::Result<bool> matches(const std::string& name) const;
  // The name with one match or all replaced, wherever they are.  $1 and ${name} stand for groups, and a
  // backslash takes the next character as it is.
  enum class Count { kFirst, kAll };
  wire::Result<std::string> replace(const std::string& name, std::string_view replacement,
                                    Count count) const;
  // Logs a warning if replace() fails for every name that matches.
  void warn_of_bad_replacement(std::string_view setting, std::string_view replacement) const;

 private:
  explicit NamePattern(std::shared_ptr<void> code) : code_(std::move(code)) {}

  std::shared_ptr<void> code_;  // immutable
};

}  // namespace security
