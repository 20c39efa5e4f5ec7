// Logs that wait for a turn, each once, in the order of their arrival.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "absl/functional/function_ref.h"
#include "storage/log/log.h"
#include "wire/base/hash_map.h"

namespace storage {

class LogQueue {
 public:
  void add(Log& log);
  // False if it was not there.
  bool remove(const Log& log) { return members_.erase(&log) != 0; }
  bool contains(const Log& log) const { return members_.contains(&log); }
  size_t size() const { return members_.size(); }
  bool empty() const { return members_.empty(); }

  // The first logs that are ready, at most `limit`.  They stay members until they are removed, but
  // have no further turn.  The others keep their places.
  std::vector<Log*> next(size_t limit, absl::FunctionRef<bool(Log&)> is_ready);

 private:
  // A new log may get the address of a deleted one. The number keeps it from getting its place, too.
  struct Arrival {
    Log* log = nullptr;
    uint64_t number = 0;
  };

  bool is_current(const Arrival& arrival) const;

  uint64_t arrivals_ = 0;
  wire::HashMap<Log*, uint64_t> members_;  // with the number of their arrival
  std::vector<Arrival> order_;             // may name logs that have been removed since
};

}  // namespace storage
