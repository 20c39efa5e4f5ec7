#include "cluster/replica/leader/in_sync_log.h"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "wire/base/log.h"
#include "wire/base/text.h"

namespace cluster::replica {
namespace {

constexpr size_t kPartitionsInLineMax = 3;

std::string explain_cause(const InSyncEvent& event) {
  using Cause = InSyncEvent::Cause;
  switch (event.cause) {
    case Cause::kCaughtUp:
      return "it has caught up";
    case Cause::kNotFetching:
      return fmt::format(
          "it has not fetched lately, nor caught up for replica.lag.time.max.ms={}. Check that "
          "broker, its disk and the network",
          event.lag_time_max_ms);
    case Cause::kBehind:
      return fmt::format(
          "it fetches, but has not caught up for replica.lag.time.max.ms={}, and lacks up to {} "
          "records. Check the load of both brokers, their disks and the network",
          event.lag_time_max_ms, event.missing_records);
    case Cause::kStopping:
      return "it is shutting down";
    case Cause::kFenced:
      return "the controller has fenced it. Check that it runs and reaches the controllers";
    case Cause::kDirectoryOffline:
      return "its log directory is offline, or its replica is lost or suspect. See that broker's "
             "errors";
    case Cause::kOther:
      break;
  }
  return "the controller has removed it. See the log of that broker";
}

}  // namespace

InSyncLog::~InSyncLog() {
  timer_.cancel();
  flush();
}

void InSyncLog::add(const storage::TopicPartition& partition, const InSyncEvent& event) {
  const auto found = std::ranges::find_if(lines_, [&event](const Line& line) {
    return line.event.follower == event.follower && line.event.cause == event.cause;
  });
  Line& line = found != lines_.end() ? *found : lines_.emplace_back(Line{.event = event});
  line.event.missing_records = std::max(line.event.missing_records, event.missing_records);
  if (++line.count <= kPartitionsInLineMax) line.first_partitions.push_back(partition.to_string());
  if (!timer_.is_armed()) flush_after(kGatherMs);
}

void InSyncLog::flush_after(wire::DurationMs delay_ms) {
  timer_.set(timers_, delay_ms, [this] {
    if (flush()) flush_after(kQuietMs);
  });
}

bool InSyncLog::flush() {
  bool has_warned = false;
  for (const Line& line : std::exchange(lines_, {})) {
    std::string partitions = wire::join(line.first_partitions, ", ");
    if (line.count > kPartitionsInLineMax)
      partitions += fmt::format(" and {} more", line.count - kPartitionsInLineMax);
    const bool has_joined = line.event.cause == InSyncEvent::Cause::kCaughtUp;
    const std::string text =
        fmt::format("broker {} has {} the in-sync replicas of {}: {}", line.event.follower,
                    has_joined ? "joined" : "left", partitions, explain_cause(line.event));
    if (has_joined || line.event.cause == InSyncEvent::Cause::kStopping) {
      wire::log::info("{}", text);
    } else {
      wire::log::warn("{}", text);
      has_warned = true;
    }
  }
  return has_warned;
}

}  // namespace cluster::replica
