#include "storage/sync/log_queue.h"

namespace storage {

void LogQueue::add(Log& log) {
  // A log that is always removed before its turn leaves its name here each time.
  if (order_.size() > 2 * members_.size())
    std::erase_if(order_, [this](const Arrival& each) { return !is_current(each); });
  if (members_.try_emplace(&log, arrivals_).second) order_.push_back({&log, arrivals_++});
}

bool LogQueue::is_current(const Arrival& arrival) const {
  const auto member = members_.find(arrival.log);
  return member != members_.end() && member->second == arrival.number;
}

std::vector<Log*> LogQueue::next(size_t limit, absl::FunctionRef<bool(Log&)> is_ready) {
  std::vector<Log*> ready;
  auto kept = order_.begin();
  auto each = kept;
  for (; each != order_.end() && ready.size() < limit; ++each) {
    if (!is_current(*each)) continue;
    if (is_ready(*each->log)) {
      ready.push_back(each->log);
    } else {
      *kept++ = *each;
    }
  }
  order_.erase(kept, each);
  return ready;
}

}  // namespace storage
