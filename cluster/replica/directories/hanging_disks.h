// The log directories of a broker in which a leader has waited too long for the disk.
//
// The other leaders in such a directory then need not find that out one after the other.  Shared by
// the SyncWatchdogs, on their shard.
#pragma once

#include <list>
#include <memory>
#include <vector>

#include "wire/base/callback.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace storage {
class LogDirectory;
}

namespace cluster::replica {

class HangingDisks : public std::enable_shared_from_this<HangingDisks> {
 public:
  using Done = wire::Callback<void(wire::Status)>;

  class Listener {
   public:
    virtual ~Listener() = default;
    // Must not add or remove listeners.
    virtual void on_hanging(const storage::LogDirectory& directory) = 0;
  };

  using Registration = std::list<Listener*>::iterator;
  Registration add_listener(Listener& listener) {
    return listeners_.insert(listeners_.end(), &listener);
  }
  void remove_listener(Registration registration) { listeners_.erase(registration); }

  bool contains(const storage::LogDirectory& directory) const;
  // The directory hangs until the result is called.  REQUIRES: !contains(directory).
  Done add(const storage::LogDirectory& directory, wire::DurationMs waited_ms);

 private:
  std::vector<const storage::LogDirectory*> directories_;
  std::list<Listener*> listeners_;
};

}  // namespace cluster::replica
