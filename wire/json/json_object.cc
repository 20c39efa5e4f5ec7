#include "wire/json/json_object.h"

#include <utility>

#include <nlohmann/json.hpp>

#include "wire/json/json_text.h"

namespace wire {

JsonObject::JsonObject(nlohmann::ordered_json object)
    : object_(std::make_shared<const nlohmann::ordered_json>(std::move(object))) {}

std::optional<JsonObject> JsonObject::parse(std::string_view text) {
  nlohmann::ordered_json value = parse_json(text);
  if (!value.is_object()) return std::nullopt;
  return JsonObject(std::move(value));
}

std::optional<int64_t> JsonObject::integer(const char* name) const {
  const auto found = object_->find(name);
  if (found == object_->end() || !found->is_number_integer()) return std::nullopt;
  return found->get<int64_t>();
}

std::optional<std::string> JsonObject::string(const char* name) const {
  const auto found = object_->find(name);
  if (found == object_->end() || !found->is_string()) return std::nullopt;
  return found->get<std::string>();
}

std::optional<std::vector<JsonObject>> JsonObject::objects(const char* name) const {
  const auto found = object_->find(name);
  if (found == object_->end() || !found->is_array()) return std::nullopt;
  std::vector<JsonObject> elements;
  for (const nlohmann::ordered_json& element : *found) {
    if (!element.is_object()) return std::nullopt;
    elements.push_back(JsonObject(element));
  }
  return elements;
}

}  // namespace wire
