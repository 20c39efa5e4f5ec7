#include "cmd/services/rest/consumers/consumer.h"

#include <utility>

#include <fmt/core.h>

#include "cmd/client/admin/topics.h"
#include "cmd/client/errors.h"
#include "cmd/client/java_pattern.h"

namespace rest {
namespace {

constexpr wire::DurationMs kCommitIntervalMs = 5'000;
// An instance ends with its broker, and then holds up its group for this long.
constexpr int32_t kSessionTimeoutMs = 15'000;
constexpr int32_t kHeartbeatIntervalMs = 1'000;
// A pattern that backtracks may take milliseconds for each topic.
constexpr wire::DurationMs kMatchingMsMax = 2'000;

Problem mixed_subscription() {
  return {Code::kIllegalState,
          "a consumer has either a subscription or an assignment. DELETE its subscription first"};
}

wire::Result<std::vector<std::string>> topics_matching(client::Client& client,
                                                       const client::JavaPattern& pattern) {
  const auto topics = client::list_topics(client);
  if (!topics.ok()) return topics.error();
  const wire::DurationMs end_ms = client.caller().awake_ms() + kMatchingMsMax;
  std::vector<std::string> names;
  for (const client::TopicDescription& topic : *topics) {
    const auto matches = pattern.matches(topic.name);
    if (!matches.ok()) return matches.error();
    if (*matches && !topic.internal) names.push_back(topic.name);
    if (client.caller().awake_ms() < end_ms) continue;
    return client::wrong(fmt::format(
        "topic_pattern takes more than {} ms for all topics; write a simpler one", kMatchingMsMax));
  }
  return names;
}

}  // namespace

Consumer::Consumer(client::Client& client, ConsumerOptions options)
    : client_(client), options_(std::move(options)) {}

client::ReaderOptions Consumer::reader_options() const {
  // What does not fit in a response is fetched again, so a fetch takes little more than that.
  return {.isolation = options_.isolation,
          .fetch_bytes = options_.fetch_bytes,
          .partition_fetch_bytes = 1 << 20,
          .reset = options_.reset.value_or(client::StartPosition()),
          .may_reset = options_.reset.has_value(),
          .takes_turns = true};
}

Result<> Consumer::begin_subscription(const std::vector<std::string>& topics) {
  if (assigned_ != nullptr) return mixed_subscription();
  if (member_ != nullptr) {
    member_->change_topics(topics);
    return {};
  }
  member_ = std::make_unique<client::GroupReader>(
      client_, options_.group, topics,
      client::GroupReaderOptions{.reader = reader_options(),
                                 .commit_interval_ms = kCommitIntervalMs,
                                 .commits = options_.commits_automatically,
                                 .session_timeout_ms = kSessionTimeoutMs,
                                 .heartbeat_interval_ms = kHeartbeatIntervalMs});
  return {};
}

Result<> Consumer::subscribe(const std::vector<std::string>& topics) {
  if (!topics.empty()) return begin_subscription(topics);
  unsubscribe();
  return {};
}

Result<> Consumer::subscribe_matching(const std::string& pattern) {
  auto compiled = client::JavaPattern::compile(pattern);
  if (!compiled) return Problem{Code::kUnprocessable, "topic_pattern: " + compiled.error().detail};
  client::TopicFinder finder =
      [this, matcher = std::make_shared<const client::JavaPattern>(*std::move(compiled))] {
        return topics_matching(client_, *matcher);
      };
  const auto matching = finder();
  if (!matching.ok()) return matching.error();
  if (auto begun = begin_subscription(*matching); !begun) return begun;
  member_->watch_matching(std::move(finder));
  return {};
}

std::vector<std::string> Consumer::topics() const {
  std::vector<std::string> names;
  if (member_ == nullptr) return names;
  for (const auto& [name, layout] : member_->reader().layouts()) names.push_back(name);
  return names;
}

Result<> Consumer::assign(const std::set<client::TopicPartition>& partitions) {
  if (member_ != nullptr) return mixed_subscription();
  const client::Positions before = positions();
  unsubscribe();
  if (partitions.empty()) return {};
  client::Positions next;
  for (const client::TopicPartition& partition : partitions) {
    const auto kept = before.find(partition);
    next[partition] = kept == before.end() ? wire::kNoOffset : kept->second;
    if (next[partition] == wire::kNoOffset) unplaced_.insert(partition);
  }
  assigned_ = std::make_unique<client::RecordReader>(client_, reader_options());
  assigned_->assign(next, reader_options().reset);
  return {};
}

client::Positions Consumer::positions() const {
  if (member_ != nullptr) return member_->positions();
  return assigned_ != nullptr ? assigned_->positions() : client::Positions();
}

void Consumer::unsubscribe() {
  const wire::Status closed = member_ != nullptr               ? member_->close()
                              : options_.commits_automatically ? commit_positions()
                                                               : wire::Status();
  if (!closed.ok()) client_.caller().warn(closed.error().detail);
  member_.reset();
  assigned_.reset();
  unplaced_.clear();
  committed_.clear();
  is_prepared_ = false;
}

void Consumer::abandon() {
  if (const auto left = member_ != nullptr ? member_->leave() : wire::Status(); !left.ok())
    client_.caller().warn(left.error().detail);
  member_.reset();
  assigned_.reset();
}

Result<> Consumer::prepare_assignment() {
  if (!unplaced_.empty()) {
    const auto stored = client::committed_offsets(client_, options_.group);
    if (!stored.ok()) return stored.error();
    for (const client::TopicPartition& partition : unplaced_) {
      if (const auto found = stored->find(partition); found != stored->end()) {
        assigned_->rewind(partition, found->second.offset);
        committed_[partition] = found->second.offset;
      } else if (!options_.reset) {
        return client::no_committed_offset(options_.group, partition);
      }
    }
    unplaced_.clear();
  }
  const wire::DurationMs now_ms = client_.caller().awake_ms();
  if (!is_prepared_) commit_at_ms_ = now_ms + kCommitIntervalMs;
  if (!options_.commits_automatically || now_ms < commit_at_ms_) return {};
  commit_at_ms_ = now_ms + kCommitIntervalMs;
  // As in Java's consumer, a failed automatic commit does not stop the reading.
  if (const auto committed = commit_positions(); !committed.ok())
    client_.caller().warn("an automatic commit has failed: " + committed.error().detail);
  return {};
}

Result<> Consumer::prepare() {
  if (member_ == nullptr && assigned_ == nullptr) {
    return Problem{Code::kIllegalState,
                   "this consumer has no topics. POST its subscription or its assignments first"};
  }
  if (member_ == nullptr) {
    if (auto prepared = prepare_assignment(); !prepared) return prepared;
  } else if (auto prepared = member_->prepare(); !prepared.ok()) {
    return prepared.error();
  }
  is_prepared_ = true;
  return {};
}

void Consumer::keep_alive() {
  if (!is_prepared_) return;
  const Result<> prepared = prepare();
  // It would fail every second.  The next read tries again, and has the error.
  if (!prepared && prepared.error().code != Code::kRetriableKafkaError) is_prepared_ = false;
}

wire::Status Consumer::poll(wire::DurationMs wait_ms,
                            absl::FunctionRef<bool(const client::FetchedRecord&)> visit) {
  client::RecordReader& reader = member_ != nullptr ? member_->reader() : *assigned_;
  reader.set_max_wait(static_cast<int32_t>(wait_ms));
  return reader.poll(visit);
}

Result<> Consumer::seek(const client::Positions& positions) {
  const client::Positions own = this->positions();
  for (const auto& [partition, offset] : positions) {
    if (!own.contains(partition))
      return Problem{Code::kIllegalState,
                     partition.to_string() + " is not assigned to this consumer"};
  }
  for (const auto& [partition, offset] : positions) {
    (member_ != nullptr ? member_->reader() : *assigned_).rewind(partition, offset);
    unplaced_.erase(partition);
  }
  return {};
}

wire::Status Consumer::commit(const client::CommittedOffsets& offsets) {
  if (member_ != nullptr) return member_->commit(offsets);
  // It has not joined, so this is the commit of a consumer outside of the group.
  if (auto done = client::GroupMembership(client_, options_.group, {}).commit(offsets); !done.ok())
    return done;
  for (const auto& [partition, position] : offsets) committed_[partition] = position.offset;
  return {};
}

wire::Status Consumer::commit_positions() {
  if (member_ != nullptr) return member_->commit_positions();
  client::CommittedOffsets changed;
  for (const auto& [partition, offset] : positions()) {
    const auto known = committed_.find(partition);
    if (offset != wire::kNoOffset && (known == committed_.end() || known->second != offset))
      changed[partition].offset = offset;
  }
  return commit(changed);
}

}  // namespace rest
