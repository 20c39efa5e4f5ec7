// A patch turns the bytes that our encoder writes for a key or value into those of its producer.
//
// Many bytes stand for one value: producers order fields, cut arrays into blocks and space JSON as
// they like.  A patch has only the differences, so it keeps at most short pieces of a text that is
// masked later.  It has no checksum of the base, which would confirm a guess of such a text.  So it also
// applies to another base of the same size, and the caller must check that the result has that value.
//
//   varint   twice the size of the base, plus 1 for a misfit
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

// A misfit is a value that its schema decodes, but would not encode.
enum class Fit : bool { kFits, kMisfit };

// Takes linear time.
std::string make_patch(std::string_view base, Fit fit, std::string_view target);
// Returns nothing if the patch is for a base of another size or fit.  Fails if it is malformed.
wire::Result<std::optional<std::string>> apply_patch(std::string_view base, Fit fit,
                                                     std::string_view patch);

}  // namespace dataset
