// Files of properties in any encoding: what is read, is read the same when it is written again.
#include <cstdint>
#include <string_view>

#include "cluster/config/iso_duration.h"
#include "cluster/config/sources/properties.h"
#include "cmd/cli/properties_text.h"
#include "wire/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const auto properties = cluster::config::parse_properties(bytes);
  if (!properties.ok()) {
    CHECK(!properties.error().detail.empty());
    return 0;
  }
  for (const auto& [name, value] : *properties) {
    CHECK(cluster::config::offset_reset_duration_ms("by_duration:" + value).value_or(0) >= 0);
  }
  const auto again = cluster::config::parse_properties(cli::format_properties(*properties));
  CHECK(again.ok());
  CHECK(*again == *properties);
  return 0;
}
