// Which partition a key belongs to, by the default partitioners of the common clients.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "wire/base/types.h"

namespace client {

// The partitioners of Java, of librdkafka, and of Sarama and kafka-go.
enum class Partitioner : uint8_t { kMurmur2, kCrc32, kFnv1a };
// The most common one comes first.
inline constexpr std::array kPartitioners = {Partitioner::kMurmur2, Partitioner::kCrc32,
                                             Partitioner::kFnv1a};

// Returns "murmur2", "crc32" or "fnv1a".
const char* partitioner_name(Partitioner partitioner);
std::optional<Partitioner> partitioner_by_name(std::string_view name);

// REQUIRES: partition_count > 0.
wire::PartitionIndex partition_of_key(Partitioner partitioner, std::string_view key,
                                      size_t partition_count);

}  // namespace client
