// The text that a failed test shows: topics, groups with the reasons why they read nothing, and open
// transactions.  `odradek run` and the packages only fetch and print it.
#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include <fmt/core.h>

#include "cmd/broker/api/client_registry.h"
#include "cmd/broker/http/console/api/group_facts.h"
#include "cmd/broker/http/console/api/handlers.h"
#include "cmd/broker/http/console/router.h"
#include "cmd/client/admin/offsets.h"
#include "cmd/client/admin/transactions.h"
#include "cmd/client/missing_topic.h"
#include "cmd/dataset/progress.h"
#include "cmd/services/registry/state/records.h"
#include "wire/base/ci_commands.h"
#include "wire/base/log.h"
#include "wire/base/text.h"
#include "wire/base/utf8.h"

namespace console {
namespace {

using dataset::counted;
using wire::log::printable;

constexpr wire::DurationMs kSummaryMs = 2'000;
// A broker that hangs must leave time for the others.
constexpr wire::DurationMs kSummaryRequestMs = 700;

class Summary {
 public:
  // What a wait was about.  It is shown whatever else is left out.
  struct Focus {
    std::string topic;
    std::string group;
  };

  // REQUIRES: the client outlives this.
  Summary(client::Client& client, Focus focus) : client_(client), focus_(std::move(focus)) {}

  // Empty if there is nothing to tell.  Call it once.
  std::string write(const std::vector<api::ClientRegistry::MissingTopic>& asked_for);

 private:
  static constexpr size_t kTopicsMax = 20;
  static constexpr size_t kGroupsMax = 10;
  static constexpr size_t kTransactionsMax = 10;
  static constexpr size_t kDetailsMax = 6;  // missing topics; partitions or reasons of one row
  static constexpr size_t kLineBytesMax = 1'000;
  static constexpr size_t kDatedPartitionsMax = 2'000;

  void write_topics();
  void write_missing_topics(const std::vector<api::ClientRegistry::MissingTopic>& asked_for);
  void write_groups();
  void write_group(const GroupView& view);
  void note_clients_of(const GroupView& view);
  void write_consumers_without_group();
  void write_reasons(std::vector<Finding> findings);
  void write_transactions();

  // The time of each topic's newest record.  A topic is missing if that is not known.
  const std::map<std::string, wire::TimestampMs>& newest_records();
  std::map<std::string, wire::TimestampMs> newest_records_of(
      const std::vector<client::GroupListing>& groups);

  void line(const std::string& text);
  void failure(std::string_view what, const wire::Error& error);
  // Keeps the `count` rows with the highest `rank`, in their order, and returns how many it has dropped.
  template <typename Row, typename Rank>
  static size_t keep_best(std::vector<Row>& rows, size_t count, const Rank& rank);
  void left_out(size_t count, std::string_view row, std::string_view indent = "");

  client::Client& client_;
  const Focus focus_;
  std::vector<client::TopicDescription> topics_;  // without the internal ones
  std::vector<std::string> topic_names_;
  std::optional<std::map<std::string, wire::TimestampMs>> newest_records_;
  GroupView shown_topics_;  // It has no group.
  // These are the client_id_hash() of the groups' consumers.  Nothing means that some are not known.
  std::optional<std::set<uint32_t>> in_groups_ = std::set<uint32_t>();
  std::string text_;
};

std::string Summary::write(const std::vector<api::ClientRegistry::MissingTopic>& asked_for) {
  if (auto topics = client::list_topics(client_); topics.ok()) {
    topics_ = *std::move(topics);
    std::erase_if(topics_, [](const auto& topic) {
      return topic.internal || topic.name == registry::kSchemasTopic;
    });
    for (const client::TopicDescription& topic : topics_) topic_names_.push_back(topic.name);
    write_topics();
    write_missing_topics(asked_for);
  } else {
    failure("the topics", topics.error());
  }
  write_groups();
  write_consumers_without_group();
  write_transactions();
  return wire::escape_ci_commands(text_);
}

void Summary::write_topics() {
  std::vector<client::TopicDescription> shown = topics_;
  const size_t dropped = keep_best(shown, kTopicsMax, [&](const client::TopicDescription& topic) {
    const auto newest = newest_records().find(topic.name);
    return std::pair(topic.name == focus_.topic,
                     newest == newest_records().end() ? wire::kNoTimestamp : newest->second);
  });
  Partitions partitions;
  for (const client::TopicDescription& topic : shown) add_partitions(topic, partitions);
  const auto extents = extents_of(client_, partitions);
  if (!extents.ok()) return failure("the topics", extents.error());
  for (const client::TopicDescription& topic : shown) {
    int64_t records = 0;
    int64_t deleted = 0;
    int64_t held_back = 0;
    int64_t offline = 0;
    for (const client::PartitionState& partition : topic.partitions) {
      const Extent& extent = extents->at({topic.name, partition.index});
      if (extent.end < 0) {
        ++offline;
        continue;
      }
      records += extent.records();
      deleted += extent.start;
      held_back += extent.end - extent.stable_end;
    }
    std::string row = fmt::format("topic {}: {} in {}", topic.name, counted(records, "record"),
                                  counted(std::ssize(topic.partitions), "partition"));
    if (held_back > 0) row += fmt::format(", {} held back by an open transaction", held_back);
    if (deleted > 0) row += fmt::format("; {} deleted", counted(deleted, "earlier record"));
    if (offline > 0)
      row += fmt::format("; no leader responds for {}", counted(offline, "partition"));
    line(row);
  }
  left_out(dropped, "more topic");
  shown_topics_.topics = std::move(shown);
  shown_topics_.extents = *extents;
}

// A consumer of librdkafka does not even join its group while its topic is missing.
void Summary::write_missing_topics(
    const std::vector<api::ClientRegistry::MissingTopic>& asked_for) {
  std::set<std::string> seen(topic_names_.begin(), topic_names_.end());
  size_t count = 0;
  for (auto missing = asked_for.rbegin(); missing != asked_for.rend(); ++missing) {
    if (missing->topic.starts_with('_') || !seen.insert(missing->topic).second) continue;
    if (++count > kDetailsMax) continue;
    const std::string similar = client::similar_topic(missing->topic, topic_names_);
    line(fmt::format("topic {}: does not exist, but \"{}\" has asked for it.{}",
                     printable(missing->topic), printable(missing->client_id),
                     similar.empty() ? "" : " Did you mean \"" + similar + "\"?"));
  }
  left_out(count - std::min(count, kDetailsMax), "more missing topic");
}

void Summary::write_groups() {
  auto groups = client::list_groups(client_);
  if (!groups.ok()) {
    in_groups_.reset();
    return failure("the groups", groups.error());
  }
  std::map<std::string, wire::TimestampMs> newest;
  if (groups->size() > kGroupsMax) newest = newest_records_of(*groups);
  size_t dropped = keep_best(*groups, kGroupsMax, [&](const client::GroupListing& group) {
    // A group that has committed nothing is a likely culprit.
    const auto found = newest.find(group.id);
    return std::tuple(group.id == focus_.group, group.state != "Empty",
                      found == newest.end() ? INT64_MAX : found->second);
  });
  for (const client::GroupListing& group : *groups) {
    if (client_.caller().has_cancelled()) {
      ++dropped;
    } else if (const auto view = view_group(client_, group.id); view.ok()) {
      write_group(*view);
      note_clients_of(*view);
    } else {
      in_groups_.reset();
      failure("group " + printable(group.id), view.error());
    }
  }
  if (dropped > 0) in_groups_.reset();
  left_out(dropped, "more group");
}

void Summary::write_group(const GroupView& view) {
  const client::GroupDescription& group = view.facts.description;
  line(fmt::format("group {}: {}, {}", printable(group.id), group.state,
                   counted(std::ssize(group.members), "member")));
  std::map<client::TopicPartition, const client::GroupMember*> owners;
  for (const client::GroupMember& member : group.members) {
    for (const client::TopicPartition& partition : member.assignment) owners[partition] = &member;
  }
  std::vector<std::pair<client::TopicPartition, Extent>> rows(view.extents.begin(),
                                                              view.extents.end());
  const size_t dropped = keep_best(rows, kDetailsMax, [&](const auto& row) {
    return std::pair(std::max<int64_t>(lag_in(view.facts, row.first, view.extents), 0),
                     row.second.records());
  });
  for (const auto& [partition, extent] : rows) {
    const wire::Offset committed = committed_in(view.facts, partition);
    const int64_t lag = lag_in(view.facts, partition, view.extents);
    std::string row = fmt::format("  {}: ", partition.to_string());
    row += committed < 0 ? "nothing committed" : fmt::format("committed {}", committed);
    if (extent.end >= 0) row += fmt::format(", end {}", extent.end);
    if (committed >= 0 && lag >= 0) row += fmt::format(", lag {}", lag);
    if (const auto owner = owners.find(partition); owner != owners.end())
      row += fmt::format(", assigned to \"{}\"", printable(owner->second->client_id));
    line(row);
  }
  left_out(dropped, "more partition", "  ");
  write_reasons(findings_of(client_, view));
}

void Summary::note_clients_of(const GroupView& view) {
  if (!view.reads) in_groups_.reset();
  if (!in_groups_ || !view.reads) return;
  for (const client::GroupMember& member : view.facts.description.members)
    in_groups_->insert(client::client_id_hash(member.client_id));
  for (const auto& [partition, lookups] : view.reads->lookups) {
    for (const client::ReadMark& lookup : lookups) in_groups_->insert(lookup.client);
  }
}

void Summary::write_consumers_without_group() {
  if (!in_groups_) return;
  std::vector<Finding> findings = findings_without_group(client_, shown_topics_, *in_groups_);
  if (findings.empty()) return;
  line("consumers without a group:");
  write_reasons(std::move(findings));
}

void Summary::write_reasons(std::vector<Finding> findings) {
  const size_t unshown = keep_best(findings, kDetailsMax, [](const Finding& finding) {
    return finding.kind == "skipped_records" ? 2 : finding.kind == "at_end" ? 0 : 1;
  });
  for (const Finding& finding : findings) line("  - " + finding.text);
  left_out(unshown, "more reason", "  ");
}

void Summary::write_transactions() {
  const auto listed = list_open_transactions(client_, {});
  if (!listed.ok()) return failure("the transactions", listed.error());
  const size_t shown = std::min(listed->size(), kTransactionsMax);
  for (size_t i = 0; i < shown; ++i) {
    const std::string name = "transaction " + printable((*listed)[i].transactional_id);
    const auto open = client::describe_transaction(client_, (*listed)[i].transactional_id);
    if (!open.ok()) {
      failure(name, open.error());
      continue;
    }
    std::vector<std::string> partitions;
    for (const client::TopicPartition& partition : open->partitions) {
      if (partitions.size() < kDetailsMax) partitions.push_back(partition.to_string());
    }
    if (const size_t more = open->partitions.size() - partitions.size(); more > 0)
      partitions.push_back(fmt::format("and {} more", more));
    line(fmt::format("{}: {}, with a timeout of {} ms, in {}", name, open->state, open->timeout_ms,
                     partitions.empty() ? "no partition" : wire::join(partitions, ", ")));
  }
  left_out(listed->size() - shown, "more open transaction");
}

// A broker for a whole session has the topics and groups of all earlier tests.  Those of the failed
// test have the newest records.  If the times cannot be read, the rows are chosen by their names.
const std::map<std::string, wire::TimestampMs>& Summary::newest_records() {
  if (newest_records_) return *newest_records_;
  auto& newest = newest_records_.emplace();
  Partitions partitions;
  for (const client::TopicDescription& topic : topics_) add_partitions(topic, partitions);
  if (partitions.size() > kDatedPartitionsMax) return newest;
  const auto listed = client::list_offsets(client_, partitions, client::kMaxTimestampTime);
  if (!listed.ok()) return newest;
  for (const auto& [partition, found] : *listed)
    newest[partition.topic] = std::max(newest[partition.topic], found.timestamp);
  return newest;
}

// By group, of the topics in which it has offsets.
std::map<std::string, wire::TimestampMs> Summary::newest_records_of(
    const std::vector<client::GroupListing>& groups) {
  const auto& of_topics = newest_records();
  std::vector<client::GroupListing> consumers = groups;
  std::erase_if(consumers, [](const auto& group) { return !client::is_consumer_group(group); });
  std::map<std::string, wire::TimestampMs> newest;
  const wire::Status read = client::for_committed_offsets(
      client_, consumers, [&](const std::string& group, const client::CommittedOffsets& offsets) {
        for (const auto& [partition, offset] : offsets) {
          const auto found = of_topics.find(partition.topic);
          if (found != of_topics.end()) newest[group] = std::max(newest[group], found->second);
        }
      });
  if (!read.ok()) newest.clear();
  return newest;
}

void Summary::line(const std::string& text) {
  text_ += wire::escape_controls(wire::decode_utf8(text, kLineBytesMax));
  text_ += text.size() > kLineBytesMax ? "...\n" : "\n";
}

void Summary::failure(std::string_view what, const wire::Error& error) {
  line(client_.caller().has_cancelled()
           ? fmt::format("{}: not read within {} ms", what, kSummaryMs)
           : fmt::format("{}: not read: {}", what,
                         error.detail.empty() ? client::describe(error.code) : error.detail));
}

template <typename Row, typename Rank>
size_t Summary::keep_best(std::vector<Row>& rows, size_t count, const Rank& rank) {
  if (rows.size() <= count) return 0;
  std::vector<std::pair<decltype(rank(rows.front())), size_t>> ranked;
  // Among rows of one rank, the earlier ones are kept.
  for (size_t i = 0; i < rows.size(); ++i) ranked.emplace_back(rank(rows[i]), rows.size() - i);
  std::ranges::sort(ranked, std::greater());
  std::set<size_t> best;
  for (size_t i = 0; i < count; ++i) best.insert(rows.size() - ranked[i].second);
  std::vector<Row> kept;
  kept.reserve(count);
  for (const size_t index : best) kept.push_back(std::move(rows[index]));
  return std::exchange(rows, std::move(kept)).size() - count;
}

void Summary::left_out(size_t count, std::string_view row, std::string_view indent) {
  if (count > 0)
    line(fmt::format("{}({} left out)", indent, counted(static_cast<int64_t>(count), row)));
}

// Empty for a person who may not see the clients.
std::vector<api::ClientRegistry::MissingTopic> topics_asked_for(Call& call) {
  std::vector<api::ClientRegistry::MissingTopic> missing;
  if (check_cluster_right(call.client, Need::kDescribeCluster).ok())
    call.on_shard([&](api::Services& services) { missing = services.clients.registry->missing(); });
  return missing;
}

}  // namespace

http::ServerResponse get_summary(Call& call, History&) {
  Summary::Focus focus{call.find("topic").value_or(""), call.find("group").value_or("")};
  if (!call.status.ok()) return error_response(call.status.error());
  // The pool's clients wait for seconds, and cannot be cancelled for one request.
  const client::Wait budget(call.client.caller(), kSummaryMs);
  client::Caller caller({
      .cancellation =
          [&] {
            return budget.is_over() ? client::Cancellation::kImmediate
                                    : call.client.caller().cancellation();
          },
      .warn = [](const std::string&) {},  // each wait ends with a row that tells of it
  });
  client::ConnectOptions options = call.client.options();
  options.api_timeout_ms = options.request_timeout_ms = options.connect_timeout_ms =
      kSummaryRequestMs;
  const auto client = client::Client::connect(options, caller);
  if (!client.ok()) return error_response(client.error());
  const std::string text = Summary(**client, std::move(focus)).write(topics_asked_for(call));
  JsonWriter json;
  json.object().field("text",
                      text.empty() ? "There are no topics, groups or open transactions.\n" : text);
  return json_response(json.field("empty", text.empty()).take());
}

}  // namespace console
