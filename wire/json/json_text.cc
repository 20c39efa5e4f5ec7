#include "wire/json/json_text.h"

#include <nlohmann/json.hpp>

namespace wire {

nlohmann::ordered_json parse_json(std::string_view text) {
  return nlohmann::ordered_json::parse(text, nullptr, /*allow_exceptions=*/false);
}

bool is_json(std::string_view text) {
  return nlohmann::ordered_json::accept(text);
}

std::string json_text(const nlohmann::ordered_json& value, int indent) {
  return value.dump(indent, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

}  // namespace wire
