// A patch turns the bytes that our encoder writes for a key or value into those of its producer.
//
// Many bytes stand for one value: producers order fields, cut arrays into blocks and space JSON as
// they like.  A patch has only the differences, so it keeps no copy of a text that is masked later.
//
//   4 bytes  the CRC-32C of the base, big-endian.  An edit changes it, and then the patch is void.
//   then any number of steps:
//   varint   the number of new bytes, and these bytes
//   varint   the number of bytes to copy from the base
//   zigzag   where they begin, counted from the end of the last copy
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "wire/base/result.h"

namespace dataset {

// Takes linear time.
std::string make_patch(std::string_view base, std::string_view target);
// Returns nothing if the patch is for another base.  Fails if it is malformed.
wire::Result<std::optional<std::string>> apply_patch(std::string_view base, std::string_view patch);

}  // namespace dataset
