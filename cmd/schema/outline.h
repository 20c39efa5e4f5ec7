// Makes the hash of Schema::outline() from the parts of a schema, whatever their order.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

namespace schema {

class Outline {
 public:
  void add(std::string_view name, std::string_view value) {
    hash_ += std::hash<std::string>()(std::string(name).append("=").append(value));
  }
  size_t hash() const { return hash_; }

 private:
  size_t hash_ = 0;
};

}  // namespace schema
