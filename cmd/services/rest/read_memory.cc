#include "cmd/services/rest/read_memory.h"

#include <algorithm>
#include <chrono>
#include <future>

namespace rest {

int32_t ReadMemory::page_bytes() const {
  return static_cast<int32_t>(std::clamp<size_t>(share_->limit_bytes() / 16, 64 << 10, 4 << 20));
}

Result<ReadMemory::Claim> ReadMemory::claim() const {
  // A consumer sends no heartbeat meanwhile.
  constexpr std::chrono::seconds kPatience{5};
  // A fetch returns at least one batch, which has up to 1 MiB by default.
  const auto bytes = static_cast<size_t>(std::max(3 * page_bytes(), 2 << 20));
  std::promise<void> promise;
  const std::future<void> granted = promise.get_future();
  auto claim = std::make_unique<http::MemoryShare::Claim>(
      share_, bytes, [promise = std::move(promise)]() mutable { promise.set_value(); });
  if (claim->was_granted_at_once() || granted.wait_for(kPatience) == std::future_status::ready)
    return claim;
  return Problem{Code::kUnavailable,
                 "other reads take all memory that this broker has for them. Try again, or give it "
                 "more memory"};
}

}  // namespace rest
