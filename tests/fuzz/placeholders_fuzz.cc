// The values of `odradek run --env`.
#include <cstddef>
#include <cstdint>
#include <string>

#include "cmd/cli/run/command_environment.h"
#include "wire/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string text(reinterpret_cast<const char*>(data), size);
  cli::RunFacts facts;
  facts.ca = "{ca}";
  const auto filled = cli::fill_placeholders(text, facts);
  if (filled.ok() && text.find("{{") == std::string::npos) CHECK(*filled == text);
  (void)cli::command_environment({}, facts, {text});
  return 0;
}
