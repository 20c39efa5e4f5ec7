#include "cluster/coordinator/partition_hash.h"

#include <cstdint>
#include <cstdlib>

#include "wire/base/utf8.h"

namespace cluster::coordinator {

uint32_t java_hash(std::string_view text) {
  uint32_t hash = 0;
  const auto add = [&hash](uint32_t unit) { hash = hash * 31 + unit; };
  while (!text.empty()) {
    // Each request to a coordinator comes here, and most ids are ASCII.
    if (const auto byte = static_cast<uint8_t>(text.front()); byte < 0x80) {
      add(byte);
      text.remove_prefix(1);
      continue;
    }
    const wire::Utf8Character character = wire::first_character(text);
    text.remove_prefix(character.size);
    if (character.code <= 0xFFFF) {
      add(character.code);
    } else {
      for (const uint32_t unit : wire::surrogate_pair(character.code)) add(unit);
    }
  }
  return hash;
}

wire::PartitionIndex partition_for_key(std::string_view key, int32_t partition_count) {
  // Utils.abs of Kafka: negated, and the one int that cannot be is 0.  (Its toPositive, which masks the
  // sign away, is for producers' keys.)
  const auto hash = static_cast<int32_t>(java_hash(key));
  const int32_t positive = hash == INT32_MIN ? 0 : std::abs(hash);
  return positive % partition_count;
}

}  // namespace cluster::coordinator
