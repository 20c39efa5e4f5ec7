// Whether the index of a segment is sound, and agrees with the log: in the words of Apache's DumpLogSegments.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/cli/records/live_segment.h"

namespace cli {

enum class IndexKind : uint8_t { kOffset, kTime };

// What a broker checks of an index when it starts: the problem, or nothing.
std::string find_corruption(IndexKind kind, const std::string& path, int64_t base_offset,
                            std::string_view index);

// Entries that name another place or time than the log has; a line each, the first says what they are.
wire::Result<std::vector<std::string>> find_mismatches(IndexKind kind, const std::string& path,
                                                       int64_t base_offset, std::string_view index,
                                                       const LiveSegment& log);

}  // namespace cli
