// A std::variant of many messages, whose copies, moves and destructor are compiled once.
//
// They are inline in std::variant, and take each source that uses them some seconds to compile.
// Declare a LargeVariant `extern template` in its header, and instantiate it in one source.
#pragma once

#include <memory>
#include <utility>

namespace wire {

template <typename Variant>
struct LargeVariant : Variant {
  using Variant::Variant;

  LargeVariant();
  LargeVariant(const LargeVariant& other);
  LargeVariant(LargeVariant&& other) noexcept;
  LargeVariant& operator=(const LargeVariant& other);
  LargeVariant& operator=(LargeVariant&& other) noexcept;
  ~LargeVariant();
};

template <typename Variant>
LargeVariant<Variant>::LargeVariant() = default;
template <typename Variant>
LargeVariant<Variant>::LargeVariant(const LargeVariant& other) = default;
template <typename Variant>
LargeVariant<Variant>::LargeVariant(LargeVariant&& other) noexcept = default;
template <typename Variant>
LargeVariant<Variant>& LargeVariant<Variant>::operator=(const LargeVariant& other) {
  return *this = LargeVariant(other);
}
// Constructs anew: std::variant's own would instantiate the assignments of every message, too.
template <typename Variant>
LargeVariant<Variant>& LargeVariant<Variant>::operator=(LargeVariant&& other) noexcept {
  if (this != &other) {
    std::destroy_at(this);
    std::construct_at(this, std::move(other));
  }
  return *this;
}
template <typename Variant>
LargeVariant<Variant>::~LargeVariant() = default;

}  // namespace wire
