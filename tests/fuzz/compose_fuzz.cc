// Compose files, and the variables in them and in .env: whatever they hold, they are converted or refused.
#include <cstddef>
#include <cstdint>
#include <string>

#include "cmd/cli/compose/conversion.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string text(reinterpret_cast<const char*>(data), size);
  using cli::compose::Variables;
  const Variables variables = cli::compose::parse_env_file(text, {{"SET", "value"}});
  (void)cli::compose::interpolate(text, variables);
  // Whatever is extended or built is this text too.
  const auto read = [&text](const std::string&) { return wire::Result<std::string>(text); };
  (void)cli::compose::convert(
      text, {.variables = variables, .read = read, .replaces_schema_registries = true});
  return 0;
}
