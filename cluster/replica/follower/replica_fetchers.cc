#include "cluster/replica/follower/replica_fetchers.h"

#include <algorithm>
#include <functional>

#include "wire/base/log.h"

namespace cluster::replica {
namespace {

// A connection each; what comes on top waits a moment.
constexpr size_t kNewcomersMax = 4;

}  // namespace

void ReplicaFetchers::follow(const std::shared_ptr<Partition>& partition, wire::NodeId leader) {
  const size_t number = (std::hash<wire::Uuid>()(partition->topic_id()) +
                         static_cast<size_t>(partition->name().partition)) %
                        static_cast<size_t>(std::max(options_.fetchers, 1));
  const Slot slot{leader, number};
  forget_tail(*partition);
  const auto known = following_.find(partition.get());
  if (known != following_.end()) {
    const bool is_same =
        known->second.slot == slot && known->second.leader_epoch == partition->leader_epoch();
    if (is_same) return;
    unfollow(*partition);
  }
  following_[partition.get()] = {slot, partition->leader_epoch(), partition};
  Fetchers& fetchers = fetchers_[slot];
  if (fetchers.main == nullptr) {
    fetchers.main =
        make(slot, FetchSessionHandler::Kind::kSession, [this, slot] { take_newcomers(slot); });
  }
  if (!fetchers.main->is_busy()) return fetchers.main->add(partition);
  const auto idle = std::find_if(fetchers.newcomers.begin(), fetchers.newcomers.end(),
                                 [](const auto& fetcher) { return !fetcher->is_busy(); });
  if (idle != fetchers.newcomers.end()) return (*idle)->add(partition);
  if (fetchers.newcomers.size() >= kNewcomersMax) return fetchers.newcomers.back()->add(partition);
  fetchers.newcomers.push_back(make(slot, FetchSessionHandler::Kind::kSessionless, [] {}));
  fetchers.newcomers.back()->add(partition);
}

void ReplicaFetchers::copy_tail(const std::shared_ptr<Partition>& partition,
                                const std::vector<wire::NodeId>& sources, TailReason reason,
                                TailCopied done) {
  unfollow(*partition);
  struct Copy {
    size_t sources_left;
    TailCopied done;
  };
  const auto copy = std::make_shared<Copy>(
      Copy{reason == TailReason::kHandOver ? sources.size() : 1, std::move(done)});
  for (const wire::NodeId source : sources) {
    TailFetcher& fetcher = tails_.try_emplace(source, ports_, options_, source).first->second;
    fetcher.add(partition, reason, [=, this](bool is_complete) {
      if (--copy->sources_left > 0) return;
      forget_tail(*partition);
      copy->done(source, is_complete);
    });
  }
}

void ReplicaFetchers::unfollow(const Partition& partition) {
  forget_tail(partition);
  const auto known = following_.find(&partition);
  if (known == following_.end()) return;
  Fetchers& fetchers = fetchers_.at(known->second.slot);
  fetchers.main->remove(partition);
  for (const auto& fetcher : fetchers.newcomers) fetcher->remove(partition);
  following_.erase(known);
}

void ReplicaFetchers::resize(int32_t fetchers) {
  fetchers = std::max(fetchers, 1);
  if (fetchers == options_.fetchers) return;
  wire::log::info("num.replica.fetchers changes from {} to {}", options_.fetchers, fetchers);
  options_.fetchers = fetchers;
  std::vector<std::pair<std::shared_ptr<Partition>, wire::NodeId>> followed;
  for (const auto& [key, following] : following_.in_any_order()) {
    if (auto partition = following.partition.lock())
      followed.emplace_back(std::move(partition), following.slot.first);
  }
  // The order of the hash map depends on addresses, and simulations must be repeatable.
  std::sort(followed.begin(), followed.end(),
            [](const auto& a, const auto& b) { return a.first->name() < b.first->name(); });
  for (const auto& [partition, leader] : followed) follow(partition, leader);
  std::erase_if(fetchers_, [fetchers](const auto& entry) {
    return std::cmp_greater_equal(entry.first.second, fetchers);
  });
}

wire::Offset ReplicaFetchers::lag_max() const {
  wire::Offset lag = 0;
  for (const auto& [slot, fetchers] : fetchers_) {
    lag = std::max(lag, fetchers.main->lag_max());
    for (const auto& newcomer : fetchers.newcomers) lag = std::max(lag, newcomer->lag_max());
  }
  return lag;
}

void ReplicaFetchers::forget_tail(const Partition& partition) {
  for (auto& [source, tail] : tails_) tail.remove(partition);
}

std::unique_ptr<ReplicaFetcher> ReplicaFetchers::make(const Slot& slot,
                                                      FetchSessionHandler::Kind kind,
                                                      wire::Callback<void()> before_request) const {
  return std::make_unique<ReplicaFetcher>(ports_, options_, slot.first, kind,
                                          std::move(before_request));
}

void ReplicaFetchers::take_newcomers(const Slot& slot) {
  Fetchers& fetchers = fetchers_.at(slot);
  std::erase_if(fetchers.newcomers,
                [&](const auto& fetcher) { return fetchers.main->absorb(*fetcher); });
}

}  // namespace cluster::replica
