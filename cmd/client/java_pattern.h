// A regular expression as Kafka's consumer and tools take it: Java's, with lookahead and backreferences, which RE2
// lacks.  A match may take a million steps, so none runs on a shard.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "wire/base/result.h"

namespace client {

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

}  // namespace client
