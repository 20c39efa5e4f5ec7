// The members of a JSON object, for the small JSON files in Kafka's directories.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

namespace wire {

class JsonObject {
 public:
  // Nothing if the text is not a JSON object.
  static std::optional<JsonObject> parse(std::string_view text);

  // Each returns nothing if the member is missing or has another type.
  std::optional<int64_t> integer(const char* name) const;
  std::optional<std::string> string(const char* name) const;
  std::optional<std::vector<JsonObject>> objects(const char* name) const;

 private:
  explicit JsonObject(nlohmann::ordered_json object);

  std::shared_ptr<const nlohmann::ordered_json> object_;
};

}  // namespace wire
