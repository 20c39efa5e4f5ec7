// Memory that the connections of several HTTP servers may hold together.
//
// A claim is granted while the granted ones hold less than the limit.  Claims for more than half of the
// limit do not count, but take turns among themselves.  So the largest request can be served, and
// holds up no small one however long it takes.  Thread-safe.
#pragma once

#include <cstddef>
#include <list>
#include <memory>
#include <mutex>

#include "wire/base/callback.h"

namespace http {

class MemoryShare {
  struct Lane;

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
    // It may also grow, which never waits.  A large claim that has become small ends its turn if the
    // share has room.  REQUIRES: it is granted.
    void resize(size_t bytes);

   private:
    friend class MemoryShare;

    const std::shared_ptr<MemoryShare> share_;
    // The share's mutex guards these two.
    Lane* lane_;
    size_t bytes_;
    wire::Callback<void()> on_granted_;
    bool was_granted_at_once_ = false;
  };

  explicit MemoryShare(size_t limit_bytes) : usual_{limit_bytes} {}

  size_t limit_bytes() const { return usual_.limit_bytes; }
  size_t used_bytes() const;

 private:
  struct Lane {
    // REQUIRES: the share's mutex is held.
    void release(size_t bytes);

    const size_t limit_bytes;
    size_t used_bytes = 0;
    std::list<Claim*> waiting = {};  // It is empty while there is room.
  };

  Lane* lane_for(size_t bytes) { return bytes > limit_bytes() / 2 ? &large_ : &usual_; }

  mutable std::mutex mutex_;  // It guards the rest.
  Lane usual_;
  Lane large_{.limit_bytes = 1};
};

}  // namespace http
