#include "cmd/client/records/partitioner.h"

#include <cstdlib>

namespace client {
namespace {

// Java's hash.
uint32_t murmur2(std::string_view text) {
  constexpr uint32_t kMultiplier = 0x5bd1e995;
  const auto byte = [&](size_t at) {
    return static_cast<uint32_t>(static_cast<uint8_t>(text[at]));
  };
  uint32_t hash = 0x9747b28c ^ static_cast<uint32_t>(text.size());
  size_t at = 0;
  for (; at + 4 <= text.size(); at += 4) {
    uint32_t word = byte(at) | byte(at + 1) << 8 | byte(at + 2) << 16 | byte(at + 3) << 24;
    word *= kMultiplier;
    word ^= word >> 24;
    hash = (hash * kMultiplier) ^ (word * kMultiplier);
  }
  const size_t rest = text.size() - at;
  if (rest >= 3) hash ^= byte(at + 2) << 16;
  if (rest >= 2) hash ^= byte(at + 1) << 8;
  if (rest >= 1) hash = (hash ^ byte(at)) * kMultiplier;
  hash ^= hash >> 13;
  hash *= kMultiplier;
  return hash ^ (hash >> 15);
}

// zlib's CRC-32, which is what librdkafka hashes with; bit by bit, for keys are short.
uint32_t crc32(std::string_view text) {
  uint32_t crc = 0xFFFFFFFF;
  for (const char character : text) {
    crc ^= static_cast<uint8_t>(character);
    for (int bit = 0; bit < 8; ++bit) crc = (crc >> 1) ^ ((crc & 1) != 0 ? 0xEDB88320 : 0);
  }
  return ~crc;
}

// Sarama takes the hash for a signed number, and drops the sign.
uint32_t fnv1a(std::string_view text) {
  constexpr uint32_t kOffsetBasis = 2'166'136'261;
  constexpr uint32_t kPrime = 16'777'619;
  uint32_t hash = kOffsetBasis;
  for (const char byte : text) hash = (hash ^ static_cast<uint8_t>(byte)) * kPrime;
  return static_cast<uint32_t>(std::abs(int64_t{static_cast<int32_t>(hash)}));
}

}  // namespace

const char* partitioner_name(Partitioner partitioner) {
  if (partitioner == Partitioner::kMurmur2) return "murmur2";
  return partitioner == Partitioner::kCrc32 ? "crc32" : "fnv1a";
}

std::optional<Partitioner> partitioner_by_name(std::string_view name) {
  for (const Partitioner partitioner : kPartitioners) {
    if (name == partitioner_name(partitioner)) return partitioner;
  }
  return std::nullopt;
}

wire::PartitionIndex partition_of_key(Partitioner partitioner, std::string_view key,
                                      size_t partition_count) {
  uint32_t hash = 0;
  switch (partitioner) {
    case Partitioner::kMurmur2:
      hash = murmur2(key) & 0x7FFFFFFF;
      break;
    case Partitioner::kCrc32:
      hash = crc32(key);
      break;
    case Partitioner::kFnv1a:
      hash = fnv1a(key);
      break;
  }
  return static_cast<wire::PartitionIndex>(hash % partition_count);
}

}  // namespace client
