#include "cmd/services/registry/routes/listing_room.h"

#include <fmt/core.h>

namespace registry {

Result<> ListingRoom::check(size_t bytes) {
  constexpr size_t kShortBytesMax = size_t{1} << 20;
  static std::mutex long_listing;
  if (bytes > kShortBytesMax && !turn_) turn_ = std::unique_lock(long_listing);
  if (bytes <= bytes_max_) return {};
  return Refusal{
      Code::kUnprocessable,
      fmt::format("these schemas take more than {} bytes, which is all that this broker's "
                  "memory allows for a response. Ask for fewer, with limit and offset",
                  bytes_max_)};
}

}  // namespace registry
