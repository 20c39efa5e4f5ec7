// Memory that the connections of several HTTP servers may hold together.
//
// A claim is granted while the granted ones hold less than the limit.  So the largest request can be
// served, and the limit is exceeded by one claim at most.  Thread-safe.
#pragma once

#include <cstddef>
#include <list>
#include <memory>
#include <mutex>

#include "wire/base/callback.h"

namespace http {

class MemoryShare {
 public:
  // It holds its bytes, or its place in the queue, until it is destroyed.
  class Claim {
   public:
    // A claim that is not granted at once waits behind the earlier ones, and then calls `on_granted`.
    // That runs on the thread that has made room, and must not use the share.
    Claim(std::shared_ptr<MemoryShare> share, size_t bytes, wire::Callback<void()> on_granted);
    ~Claim();
    Claim(const Claim&) = delete;
    Claim& operator=(const Claim&) = delete;

    bool was_granted_at_once() const { return was_granted_at_once_; }
    // Gives back what it holds beyond `bytes`.  REQUIRES: it is granted.
    void shrink_to(size_t bytes);

   private:
    friend class MemoryShare;

    const std::shared_ptr<MemoryShare> share_;
    size_t bytes_;  // guarded by the share's mutex
    wire::Callback<void()> on_granted_;
    bool was_granted_at_once_ = false;
  };

  explicit MemoryShare(size_t limit_bytes) : limit_bytes_(limit_bytes) {}

  size_t used_bytes() const;

 private:
  // REQUIRES: mutex_ is held.
  void release(size_t bytes);

  const size_t limit_bytes_;
  mutable std::mutex mutex_;  // It guards the rest.
  size_t used_bytes_ = 0;
  std::list<Claim*> waiting_;  // It is empty while there is room.
};

}  // namespace http
