// The layouts of rpk's -f: what is taken, prints a record.
#include <cstdint>
#include <string>
#include <string_view>

#include "cmd/shims/rpk/rpk_format.h"
#include "cmd/shims/rpk/rpk_input.h"
#include "wire/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view layout(reinterpret_cast<const char*>(data), size);
  const auto input = cli::shims::RpkInput::create(layout, -1);
  CHECK(input.ok() || !input.error().detail.empty());
  auto format = cli::shims::RpkFormat::parse(layout);
  if (!format.ok()) return 0;
  wire::RecordView record;
  record.timestamp = 1'700'000'000'123;
  record.key = "key";
  record.value = std::string_view("\x01\x02\x03\x04\x05", 5);
  record.headers = {{"a", "1"}, {"b", std::nullopt}};
  const client::TopicPartition partition{"tweets", 2};
  std::string text;
  format->append({partition, record}, text);
  return 0;
}
