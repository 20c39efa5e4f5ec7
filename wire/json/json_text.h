// Reads and writes JSON text.  The library's parser and serializer are slow to compile, so they are
// instantiated here once.
#pragma once

#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

namespace wire {

// A discarded value if the text is not JSON.  The time grows with the square of an object's keys:
// not for text from the network.
nlohmann::ordered_json parse_json(std::string_view text);
bool is_json(std::string_view text);

// One line, unless `indent` is 0 or more.  Bytes that are not UTF-8 become U+FFFD.
std::string json_text(const nlohmann::ordered_json& value, int indent = -1);

}  // namespace wire
