// A response on its way from a coordinator: empty until it is given.
#pragma once

#include <memory>
#include <optional>
#include <utility>

#include <gtest/gtest.h>

#include "wire/base/reply.h"

namespace cluster {

template <typename T>
class Pending {
 public:
  wire::Reply<T> reply() {
    return wire::Reply<T>([slot = slot_](std::optional<T> answer) {
      EXPECT_TRUE(answer.has_value()) << "a Reply was dropped unused";
      EXPECT_FALSE(slot->has_value()) << "answered twice";
      if (answer) *slot = std::move(*answer);
    });
  }
  bool answered() const { return slot_->has_value(); }
  const T& operator*() const { return **slot_; }
  const T* operator->() const { return &**slot_; }

 private:
  std::shared_ptr<std::optional<T>> slot_ = std::make_shared<std::optional<T>>();
};

}  // namespace cluster
