// Checks that only pairs of hex digits are accepted, and that they give their bytes.
#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "wire/base/check.h"
#include "wire/base/hex.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto bytes = wire::decode_hex(text);
  CHECK(bytes.has_value() == (size % 2 == 0 && std::ranges::all_of(text, absl::ascii_isxdigit)));
  if (!bytes) return 0;
  const std::string digits(text);
  CHECK(absl::BytesToHexString(*bytes) == absl::AsciiStrToLower(digits));
  return 0;
}
