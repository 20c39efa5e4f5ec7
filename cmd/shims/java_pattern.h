// A regular expression as Kafka's tools take it: Java's, with lookahead and backreferences, which RE2 has not.  For the
// words of who runs a tool only, and with limits; what a broker is asked by strangers is matched by RE2.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "wire/base/result.h"

namespace cli::shims {

class JavaPattern {
 public:
  // INVALID_REQUEST says what is wrong and where.
  static wire::Result<JavaPattern> compile(std::string_view text);

  // The whole text, as Java's matches().  An error if it takes too many steps.
  wire::Result<bool> matches(std::string_view text) const;

 private:
  struct Release {
    void operator()(void* code) const;
  };
  JavaPattern(std::string text, void* code) : text_(std::move(text)), code_(code) {}

  std::string text_;
  std::unique_ptr<void, Release> code_;
};

}  // namespace cli::shims
