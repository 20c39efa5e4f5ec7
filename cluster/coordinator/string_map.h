// A hash map from strings that is asked with string_views.  (Debian's Abseil has a string_view of
// its own, so its default hash does not take ours.)
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "wire/base/hash_map.h"
#include "wire/base/iterable_map.h"

namespace cluster::coordinator {

struct StringHash {
  using is_transparent = void;
  size_t operator()(std::string_view text) const { return std::hash<std::string_view>()(text); }
};

template <typename Value>
using StringMap = wire::HashMap<std::string, Value, StringHash, std::equal_to<>>;

template <typename Value>
using IterableStringMap = wire::IterableMap<std::string, Value, StringHash>;

}  // namespace cluster::coordinator
