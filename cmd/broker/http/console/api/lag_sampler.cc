#include "cmd/broker/http/console/api/lag_sampler.h"

#include <map>
#include <set>
#include <string>
#include <vector>

#include "cluster/metadata/image.h"
#include "cmd/broker/api/internal_topics.h"
#include "cmd/broker/http/console/api/group_facts.h"
#include "wire/base/clock.h"

namespace console {
namespace {

// A group without members has nothing but its offsets, which saves the requests that describe it.
wire::Result<GroupFacts> read_listed_group(client::Client& client,
                                           const client::GroupListing& listing) {
  if (listing.state != "Empty") return read_group(client, listing.id);
  GroupFacts group;
  group.description.id = listing.id;
  group.description.type = listing.type;
  auto offsets = client::offsets_of(client, group.description);
  if (!offsets.ok()) return offsets.error();
  group.committed = *std::move(offsets);
  for (const auto& [partition, offset] : group.committed) {
    if (group.topics.empty() || group.topics.back() != partition.topic)
      group.topics.push_back(partition.topic);
  }
  if (group.topics.empty()) return read_group(client, listing.id);
  return group;
}

}  // namespace

void LagSampler::start() {
  timer_.set(timers_, History::kIntervalMs, [this] {
    start();
    const api::Services& services = router_.services();
    if (services.image == nullptr ||
        services.image->topic(std::string(api::kOffsetsTopic)) == nullptr ||
        is_sampling_.exchange(true)) {
      return;
    }
    router_.run_as_broker([this, now = services.clock->wall_ms()](client::Client* client) {
      if (client != nullptr) sample(*client, now);
      is_sampling_ = false;
    });
  });
}

// What fails leaves a gap in the line.  The group's page shows the error.
void LagSampler::sample(client::Client& client, wire::TimestampMs now) {
  history_.begin_round(now);
  const auto listed = client::list_groups(client);
  if (!listed.ok()) return;
  const client::Wait budget(client.caller(), History::kIntervalMs / 2);
  std::vector<GroupFacts> groups;
  std::set<std::string> names;
  for (const bool is_empty : {false, true}) {
    for (const client::GroupListing& listing : *listed) {
      if (groups.size() == kGroupsMax || budget.is_over()) break;
      if ((listing.state == "Empty") != is_empty) continue;
      auto group = read_listed_group(client, listing);
      if (!group.ok()) continue;
      names.insert(group->topics.begin(), group->topics.end());
      groups.push_back(*std::move(group));
    }
  }
  const auto topics = client::describe_topics(client, {names.begin(), names.end()});
  if (!topics.ok()) return;
  // The history goes by a topic's id, so a new topic of the same name, as after a reset, has none.
  std::map<std::string, std::string> ids;
  Partitions partitions;
  for (const client::TopicDescription& topic : *topics) {
    if (topic.error == wire::ErrorCode::kNone) ids[topic.name] = topic.id.to_string();
    add_partitions(topic, partitions);
  }
  const auto extents = extents_of(client, partitions);
  if (!extents.ok()) return;
  for (const GroupFacts& group : groups) {
    if (total_lag(group, *extents) < 0) continue;
    for (const std::string& topic : group.topics) {
      if (const auto id = ids.find(topic); id != ids.end())
        history_.add_lag(group.description.id, id->second, now,
                         lag_in_topic(group, topic, *extents));
    }
  }
}

}  // namespace console
