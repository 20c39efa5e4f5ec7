// The list of topics, and one topic.
#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "cmd/broker/api/internal_topics.h"
#include "cmd/broker/http/console/api/facts.h"
#include "cmd/broker/http/console/api/group_facts.h"
#include "cmd/broker/http/console/api/handlers.h"
#include "cmd/client/admin/active_controller.h"
#include "cmd/client/admin/configs.h"
#include "cmd/client/admin/damage.h"
#include "wire/base/text.h"

namespace console {
namespace {

constexpr int64_t kTopicsPerPageMax = 1'000;
constexpr size_t kTopicProblemsMax = 200;

// It has no reports without the right to describe the cluster.
wire::Result<client::Survey> survey_topic(client::Client& client,
                                          const client::TopicDescription& topic) {
  const auto brokers = client.brokers();
  if (!brokers.ok()) return brokers.error();
  client::Survey survey;
  for (const wire::NodeId id : *brokers) survey.brokers.emplace_back().id = id;
  survey.topics = {topic};
  client::survey_reports(client, survey);
  return survey;
}

void write_rate(JsonWriter& json, std::string_view name, double rate) {
  rate < 0 ? json.key(name).null() : json.field(name, rate);
}

int64_t size_in(const Offsets& sizes, const client::TopicPartition& partition) {
  const auto found = sizes.find(partition);
  return found == sizes.end() ? -1 : found->second;
}

void write_totals(const client::TopicDescription& topic, const Extents& extents,
                  const Offsets& sizes, History& history, JsonWriter& json) {
  int64_t records = 0;
  int64_t written = 0;
  int64_t bytes = 0;
  bool is_whole = true;
  for (const client::PartitionState& partition : topic.partitions) {
    const client::TopicPartition name{topic.name, partition.index};
    const Extent& extent = extents.at(name);
    const int64_t size = size_in(sizes, name);
    records += extent.records();
    written += extent.end;
    bytes = bytes < 0 || size < 0 ? -1 : bytes + size;
    is_whole = is_whole && extent.end >= 0;
  }
  const auto now =
      std::chrono::steady_clock::now().time_since_epoch() / std::chrono::milliseconds(1);
  const auto rate = is_whole ? history.rate_of(topic.name, now, written, bytes) : History::Rate();
  json.field("name", topic.name).field("internal", topic.internal);
  json.known("records", is_whole ? records : -1).known("bytes", bytes);
  write_rate(json, "records_per_s", rate.records);
  // The rate may come from the look of a user with more rights.
  write_rate(json, "bytes_per_s", bytes < 0 ? -1 : rate.bytes);
}

// Tells of each consumer group that has offsets and no members whether it reads the topic.  That takes
// one request for many groups.
std::map<std::string, bool> idle_readers(client::Client& client, const std::string& topic,
                                         std::vector<client::GroupListing> groups) {
  std::erase_if(groups, [](const client::GroupListing& group) {
    return group.state != "Empty" || !client::is_consumer_group(group);
  });
  std::map<std::string, bool> reads;
  // The caller asks for each group that a failure leaves out.
  std::ignore = client::for_committed_offsets(
      client, groups, [&](const std::string& group, const client::CommittedOffsets& offsets) {
        if (offsets.empty()) return;
        const auto first = offsets.lower_bound({.topic = topic, .partition = 0});
        reads[group] = first != offsets.end() && first->first.topic == topic;
      });
  return reads;
}

// Writes the groups that have an offset in the topic, or a member that has subscribed to it.
void write_readers(client::Client& client, const std::string& topic, JsonWriter& json) {
  const auto listed = list_reachable_groups(client);
  if (!listed.ok()) return void(json.array("groups").end().field("has_all_groups", false));
  const auto idle = idle_readers(client, topic, listed->groups);
  bool is_complete = listed->silent_brokers.empty();
  const client::Wait budget(client.caller(), kGroupsBudgetMs);
  json.array("groups");
  for (const client::GroupListing& listing : listed->groups) {
    if (const auto known = idle.find(listing.id); known != idle.end()) {
      if (known->second) json.value(listing.id);
    } else if (budget.is_over()) {
      is_complete = false;
    } else if (const auto group = read_group(client, listing.id);
               group.ok() && std::ranges::binary_search(group->topics, topic)) {
      json.value(listing.id);
    }
  }
  json.end().field("has_all_groups", is_complete);
}

// Returns the brokers of the topic's replicas that are fenced, or have not responded to the survey.
std::set<wire::NodeId> brokers_down(const client::Survey& survey) {
  std::set<wire::NodeId> down;
  for (const client::PartitionState& partition : survey.topics.front().partitions) {
    for (const wire::NodeId id : partition.replicas) {
      const auto error = survey.report_errors.find(id);
      if (survey.broker(id) == nullptr ||
          (error != survey.report_errors.end() && client::is_outage(error->second)))
        down.insert(id);
    }
  }
  return down;
}

void write_topic_problems(client::Client& client, const client::Survey& survey,
                          const Extents& extents, JsonWriter& json) {
  std::vector<std::string> problems;
  for (const auto& [partition, why] : offline_partitions(client, extents))
    problems.push_back(why.detail);
  for (std::string& problem : client::damage_problems(survey))
    problems.push_back(std::move(problem));
  json.field("problem_count", problems.size());
  problems.resize(std::min(problems.size(), kTopicProblemsMax));
  const std::set<wire::NodeId> down = brokers_down(survey);
  json.field("problems", problems).field("down", std::vector(down.begin(), down.end()));
}

http::ServerResponse topic_outcome(const wire::Result<std::vector<client::Outcome>>& outcomes) {
  if (!outcomes.ok()) return error_response(outcomes.error());
  const client::Outcome& outcome = outcomes->at(0);
  if (!outcome.ok()) return error_response({outcome.code, outcome.message});
  return json_response(JsonWriter().object().field("name", outcome.name).take());
}

}  // namespace

http::ServerResponse get_topics(Call& call, History& history) {
  const std::string filter = wire::to_lower(call.find("filter").value_or(""));
  const int64_t first = call.integer("offset", 0, 0, INT32_MAX);
  const int64_t limit = call.integer("limit", 100, 0, kTopicsPerPageMax);
  const bool has_internal = call.boolean("internal", false);
  if (!call.status.ok()) return error_response(call.status.error());
  const auto all = client::list_topics(call.client);
  if (!all.ok()) return error_response(all.error());
  // Only the topics of this page are measured.
  std::vector<const client::TopicDescription*> page;
  std::vector<std::string> names;
  Partitions partitions;
  int64_t total = 0;
  for (const client::TopicDescription& topic : *all) {
    if ((topic.internal && !has_internal) || !has_text(topic.name, filter)) continue;
    if (total++ < first || total > first + limit) continue;
    page.push_back(&topic);
    names.push_back(topic.name);
    add_partitions(topic, partitions);
  }
  const auto extents = extents_of(call.client, partitions);
  if (!extents.ok()) return error_response(extents.error());
  const Offsets sizes = sizes_of(call.client, names);
  JsonWriter json;
  json.object().field("total", total).array("topics");
  for (const client::TopicDescription* topic : page) {
    size_t copies = 0;
    size_t under_replicated = 0;
    size_t offline = 0;
    for (const client::PartitionState& partition : topic->partitions) {
      copies = std::max(copies, partition.replicas.size());
      if (partition.isr.size() < partition.replicas.size()) ++under_replicated;
      if (extents->at({.topic = topic->name, .partition = partition.index}).end < 0) ++offline;
    }
    write_totals(*topic, *extents, sizes, history, json.object());
    json.field("partitions", topic->partitions.size()).field("replication_factor", copies);
    json.field("under_replicated", under_replicated).field("offline", offline).end();
  }
  return json_response(json.take());
}

http::ServerResponse get_topic(Call& call, History& history) {
  const std::string name = call.required("name");
  if (!call.status.ok()) return error_response(call.status.error());
  const auto topic = find_topic(call.client, name);
  if (!topic.ok()) return error_response(topic.error());
  Partitions partitions;
  add_partitions(*topic, partitions);
  const auto extents = extents_of(call.client, partitions);
  if (!extents.ok()) return error_response(extents.error());
  const Offsets sizes = sizes_of(call.client, {name});
  const auto survey = survey_topic(call.client, *topic);
  if (!survey.ok()) return error_response(survey.error());
  JsonWriter json;
  write_totals(*topic, *extents, sizes, history, json.object());
  write_topic_problems(call.client, *survey, *extents, json.field("id", topic->id.to_string()));
  json.array("partitions");
  for (const client::PartitionState& partition : topic->partitions) {
    const Extent& extent = extents->at({name, partition.index});
    json.object().field("partition", partition.index).known("leader", partition.leader);
    json.field("replicas", partition.replicas).field("isr", partition.isr);
    json.field("suspect", client::suspect_brokers(*survey, {name, partition.index}));
    json.known("start", extent.start).known("end", extent.end);
    json.known("stable_end", extent.stable_end);
    json.known("bytes", size_in(sizes, {name, partition.index})).end();
  }
  write_readers(call.client, name, json.end());
  json.array("configs");
  const auto configs = client::describe_configs(call.client, client::ConfigResourceType::kTopic,
                                                name, client::ConfigDetail::kDocumentation);
  if (!configs.ok()) {
    // DescribeConfigs is a right of its own.
    const bool is_hidden = configs.error().code == wire::ErrorCode::kTopicAuthorizationFailed;
    return is_hidden ? json_response(json.take()) : error_response(configs.error());
  }
  for (const client::ConfigEntry& config : *configs) {
    json.object().field("name", config.name).key("value");
    config.value ? json.value(*config.value) : json.null();
    json.field("is_default", config.is_default());
    json.field("source", client::config_source_name(config.source));
    json.field("documentation", config.documentation).end();
  }
  return json_response(json.take());
}

http::ServerResponse post_topic(Call& call, History&) {
  client::NewTopic topic{.name = call.required("name")};
  topic.partitions = static_cast<int32_t>(call.integer("partitions", -1, 1, INT32_MAX));
  topic.replication_factor =
      static_cast<int16_t>(call.integer("replication_factor", -1, 1, INT16_MAX));
  if (const auto policy = call.find("cleanup_policy"))
    topic.configs.emplace_back("cleanup.policy", *policy);
  call.allow_only({"name", "partitions", "replication_factor", "cleanup_policy"});
  if (!call.status.ok()) return error_response(call.status.error());
  return topic_outcome(client::create_topics(call.client, {topic}));
}

http::ServerResponse change_topic_config(Call& call, History&) {
  using Operation = client::ConfigChange::Operation;
  const std::string topic = call.required("topic");
  const auto id = call.find("topic_id");
  client::ConfigChange change{
      .name = call.required("name"), .operation = Operation::kDelete, .value = {}};
  if (call.request.method == "DELETE") {
    call.allow_only({"topic", "topic_id", "name"});
  } else {
    change.operation = Operation::kSet;
    change.value = call.required("value");
    call.allow_only({"topic", "topic_id", "name", "value"});
  }
  if (api::is_internal_topic(topic))
    call.reject("the console does not change " + topic + ": all groups or transactions need it");
  if (!call.status.ok()) return error_response(call.status.error());
  // A shorter retention deletes records.
  const auto checked = id ? check_topic_id(call.client, topic, *id) : wire::Uuid();
  if (!checked.ok()) return error_response(checked.error());
  const wire::Status changed =
      client::alter_configs(call.client, client::ConfigResourceType::kTopic, topic, {change});
  if (!changed.ok()) return error_response(changed.error());
  return json_response(JsonWriter().object().field("name", change.name).take());
}

http::ServerResponse remove_topic(Call& call, History&) {
  const std::string name = call.required("name");
  const auto id = call.find("topic_id");
  call.allow_only({"name", "topic_id"});
  if (api::is_internal_topic(name))
    call.reject("the console does not delete " + name + ": all groups or transactions need it");
  if (!call.status.ok()) return error_response(call.status.error());
  const auto checked = id ? check_topic_id(call.client, name, *id) : wire::Uuid();
  if (!checked.ok()) return error_response(checked.error());
  // Before 2.8, as --as-version may choose, topics have no ids.
  return topic_outcome(*checked == wire::Uuid()
                           ? client::delete_topics(call.client, {name})
                           : client::delete_topic_by_id(call.client, *checked));
}

}  // namespace console
