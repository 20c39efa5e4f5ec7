// The memory in which the proxy fetches records and turns them into responses.  Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

#include "cmd/platform/http/memory_share.h"
#include "cmd/services/rest/problem.h"

namespace rest {

class ReadMemory {
 public:
  using Claim = std::unique_ptr<http::MemoryShare::Claim>;

  explicit ReadMemory(std::shared_ptr<http::MemoryShare> share) : share_(std::move(share)) {}

  // A fetch asks for this much, and a page takes no further record once its JSON has this size.
  int32_t page_bytes() const;
  // Waits a few seconds for the memory of one fetch and its page.
  Result<Claim> claim() const;
  // A fetch that waits for new records keeps its claim, so it may do that only while others find room.
  // Otherwise the reader gives the claim back, and pauses.
  bool allows_waiting() const { return share_->used_bytes() <= share_->limit_bytes() / 2; }

 private:
  const std::shared_ptr<http::MemoryShare> share_;
};

}  // namespace rest
