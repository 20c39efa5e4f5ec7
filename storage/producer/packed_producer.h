// A producer's id and state in few bytes.  They stay in memory, so the layout may change at any time.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "storage/producer/producer_state.h"

namespace storage {

// A view of one entry.
class PackedProducer {
 public:
  static void append(wire::ProducerId id, const ProducerState& state, std::string& entries);

  // It is the first of `entries`.  REQUIRES: append() has made them, and they are not empty.
  explicit PackedProducer(std::string_view entries);

  std::string_view bytes() const { return bytes_; }
  wire::ProducerId id() const;
  ProducerState state() const;

 private:
  std::string_view bytes_;
};

}  // namespace storage
