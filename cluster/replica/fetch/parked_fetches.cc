#include "cluster/replica/fetch/parked_fetches.h"

#include <algorithm>
#include <iterator>

#include "cluster/replica/fetch/parked_fetch.h"

namespace cluster::replica {

void ParkedFetches::remove(const ParkedFetch& fetch) {
  const auto is_it = [&fetch](const auto& each) { return each.get() == &fetch; };
  std::erase_if(consumers_, is_it);
  std::erase_if(followers_, is_it);
}

// From the back, where end_idleness() takes them.
void ParkedFetches::remove_idle(const IdleReader& reader) {
  const auto found = std::find(idle_.rbegin(), idle_.rend(), &reader);
  if (found != idle_.rend()) idle_.erase(std::next(found).base());
}

void ParkedFetches::notify_consumers(const Partition& partition, size_t bytes,
                                     bool may_pass_segment) {
  for (const auto& fetch : List(consumers_)) {
    if (may_pass_segment) fetch->on_later_segment(partition);
    fetch->on_visible(bytes);
  }
}

void ParkedFetches::end_idleness() {
  while (!idle_.empty()) idle_.back()->on_change();
}

ParkedFetches::List ParkedFetches::followers_to_notify() {
  end_idleness();
  return followers_;
}

void ParkedFetches::wake_followers() {
  for (const auto& fetch : followers_to_notify()) fetch->on_new_offsets();
}

void ParkedFetches::wake_all() {
  end_idleness();
  List all = consumers_;
  all.insert(all.end(), followers_.begin(), followers_.end());
  for (const auto& fetch : all) fetch->on_partition_lost();
}

}  // namespace cluster::replica
