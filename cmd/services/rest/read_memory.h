// The memory in which the proxy fetches records and turns them into responses.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

#include "cmd/client/caller.h"
#include "cmd/platform/http/memory_share.h"
#include "cmd/services/rest/problem.h"

namespace rest {

// Thread-safe.
class ReadMemory {
 public:
  explicit ReadMemory(std::shared_ptr<http::MemoryShare> share) : share_(std::move(share)) {}

  // A fetch asks for this much, and a page takes no further record once its JSON has this size.
  int32_t page_bytes() const;

 private:
  friend class ReadClaim;

  const std::shared_ptr<http::MemoryShare> share_;
};

// The memory of one read.  It is claimed only when records arrive, so a read that waits for new
// records, or for a broker that hangs, takes none.
class ReadClaim {
 public:
  // It watches the fetches of `caller` while it lives.  REQUIRES: both outlive this.
  ReadClaim(const ReadMemory& memory, client::Caller& caller);
  ~ReadClaim() { caller_.set_fetch_gate(nullptr); }
  ReadClaim(const ReadClaim&) = delete;
  ReadClaim& operator=(const ReadClaim&) = delete;

  // Returns the problem of a fetch that has failed, which may have found no memory.
  Problem problem_of(const wire::Error& error) const;
  // The fetches so far have brought no record.
  void release() { claim_.reset(); }
  // Holds the memory of the response until it is written, and then calls `done`.
  std::shared_ptr<http::Receipt> receipt_for(const Body& body, wire::Callback<void(bool)> done);

 private:
  bool admit(size_t fetched_bytes);

  const ReadMemory& memory_;
  client::Caller& caller_;
  std::unique_ptr<http::MemoryShare::Claim> claim_;
  size_t claimed_bytes_ = 0;
  bool is_refused_ = false;
  bool is_too_large_ = false;
};

}  // namespace rest
