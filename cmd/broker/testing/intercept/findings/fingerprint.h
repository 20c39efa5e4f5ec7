// Recognizes a record that is sent again, in whatever batch and with whatever producer id.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "wire/base/bytes.h"

namespace api::findings {

// None covers timestamp or headers, which change when an application sends a record again.
struct Fingerprint {
  uint32_t exact = 0;  // of key and value
  // Also equal for a record that the application may have built anew: one with the same key and
  // the same text, but for long ids, times and a count of attempts.  Binary values with the same key are all similar.
  uint32_t similar = 0;
  uint32_t key = 0;  // It leaves out long ids and times, too.  It is 0 only without a key.

  bool operator==(const Fingerprint&) const = default;
};

Fingerprint fingerprint_of(std::optional<std::string_view> key,
                           std::optional<std::string_view> value);

// Of a produced batch or message set.  Empty if it is damaged, or inflates to more than 16 MiB.
std::vector<Fingerprint> fingerprints_of(const wire::Bytes& records);

}  // namespace api::findings
