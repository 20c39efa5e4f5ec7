// When a group's regular expressions are matched against the topics, and what follows from it.

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "cluster/groups/consumer/consumer_protocol.h"
#include "cluster/groups/consumer/reconciliation.h"
#include "wire/base/clock.h"

namespace cluster::groups::consumer {
namespace {

// As in Apache Kafka: a burst of new topics or expressions causes one rebalance.
constexpr wire::DurationMs kScanIntervalMinMs = 10'000;

// A member may have changed to an expression that matches nothing.  Then others must get the
// partitions of its old one.
bool has_stale_target(const ConsumerGroup& group, const metadata::TopicsImage& topics) {
  // A target that is being computed may be from before the change.
  if (group.assignment_epoch < group.epoch) return group.assignment_job != 0;
  for (const auto& [id, member] : group.members()) {
    if (subscribed_part(member.target, group, member, topics) != member.target) return true;
  }
  return false;
}

}  // namespace

struct ConsumerProtocol::RegexJob {
  RegexJob(const std::vector<std::string>& patterns, const metadata::MetadataImage& image,
           MayDescribe may_describe)
      : scan(patterns, image.topics(), std::move(may_describe)),
        metadata_offset(image.provenance().last_offset) {}

  RegexScan scan;
  wire::Offset metadata_offset;
  wire::TimestampMs started_ms = 0;
  std::string group_id;
  uint64_t number = 0;
};

void ConsumerProtocol::refresh_regexes(ConsumerGroup& group, MayDescribe& may_describe) {
  if (group.regexes().empty() || group.regex_job != 0) return;
  const wire::TimestampMs now_ms = parts_.clock.wall_ms();
  bool is_due = group.created_topics_version != parts_.metadata.created_topics_version();
  for (const auto& [pattern, regex] : group.regexes()) {
    const wire::DurationMs age_ms = now_ms - regex.resolved.timestamp;
    if (regex.is_resolved && age_ms >= 0 && age_ms <= kScanIntervalMinMs) return;
    // ACLs may have changed meanwhile.
    is_due |= !regex.is_resolved || age_ms < 0 ||
              age_ms > parts_.options.consumer_regex_refresh_interval_ms;
  }
  if (!is_due || !has_room_for_job()) return;
  std::vector<std::string> patterns;
  for (const auto& [pattern, regex] : group.regexes()) patterns.push_back(pattern);
  auto job = std::make_shared<RegexJob>(patterns, parts_.metadata.image(), std::move(may_describe));
  job->started_ms = now_ms;
  job->group_id = group.group_id();
  job->number = group.regex_job = ++last_job_;
  group.created_topics_version = parts_.metadata.created_topics_version();
  continue_scan(std::move(job));
}

void ConsumerProtocol::continue_scan(std::shared_ptr<RegexJob> job) {
  start_job([job] { job->scan.match_slice(); },
            [this, job] {
              ConsumerGroup* group = group_in_use(job->group_id);
              if (group == nullptr || group->regex_job != job->number) return;
              job->scan.authorize_slice();
              if (!job->scan.is_done()) return continue_scan(job);
              group->regex_job = 0;
              apply_scan(*group, *job);
            });
}

void ConsumerProtocol::apply_scan(ConsumerGroup& group, RegexJob& job) {
  Records records;
  bool has_other_topics = false;
  for (RegexScan::Result& result : job.scan.results()) {
    const SubscribedRegex* regex = group.regex(result.pattern);
    if (regex == nullptr) continue;
    has_other_topics |= regex->resolved.topics != result.topics;
    group.resolve_regex(result.pattern,
                        {std::move(result.topics), job.metadata_offset, job.started_ms});
    add_record(records, job.group_id, result.pattern, regex->resolved);
  }
  group.topics_version = 0;
  update_epoch(group, has_other_topics || has_stale_target(group, parts_.metadata.image().topics()),
               records);
  write_result(job.group_id, std::move(records));
}

}  // namespace cluster::groups::consumer
