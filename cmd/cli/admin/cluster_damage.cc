#include "cmd/cli/admin/cluster_damage.h"

#include <optional>
#include <string>

#include <CLI/CLI.hpp>
#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include "cmd/cli/admin/accept_replica.h"
#include "cmd/cli/terminal/output.h"
#include "cmd/cli/terminal/print.h"
#include "cmd/cli/value_rules.h"
#include "cmd/cli/verbs.h"
#include "cmd/client/admin/active_controller.h"
#include "cmd/client/admin/damage.h"
#include "storage/directory/partition_directory.h"

namespace cli {
namespace {

using client::DamagedPartition;
using client::SurveyedReplica;
using Json = nlohmann::ordered_json;

struct DamageOptions {
  Surface surface;
  std::string partition;
  wire::NodeId accepted = wire::kNoNode;
  bool dry_run = false;
};

// The folder of a partition has the same name.
std::optional<client::TopicPartition> parse_partition_name(const std::string& text) {
  const auto parsed = storage::parse_partition_directory(text);
  if (!parsed || !parsed->suffix.empty()) return std::nullopt;
  return client::TopicPartition{parsed->name.topic, parsed->name.partition};
}

Json ranges_json(const client::OffsetRanges& ranges) {
  Json list = Json::array();
  for (const auto& range : ranges)
    list.push_back({{"first", range.first_offset}, {"last", range.end_offset - 1}});
  return list;
}

Json replica_json(const DamagedPartition& partition, const SurveyedReplica& replica) {
  Json json{{"broker", replica.broker},
            {"state", condition_name(replica.condition)},
            {"findings", replica.findings}};
  if (!replica.report) return json;
  const client::ReplicaReport& report = *replica.report;
  const auto known = [](int64_t number) { return number < 0 ? Json() : Json(number); };
  json.update({{"cause", report.suspect_cause ? Json(*report.suspect_cause) : Json()},
               {"has", ranges_json(client::offsets_in(report))},
               {"lacks", ranges_json(partition.loss_with(report))},
               {"last_epoch", known(client::last_epoch_in(report))},
               {"damaged_offset", known(report.damaged_offset)},
               {"waits_for", report.awaited_brokers},
               {"refuses_truncation", report.refuses_truncation},
               {"copying", report.is_copying},
               {"bytes_to_copy", report.bytes_to_copy},
               {"lacking_bytes", report.lacking_bytes},
               {"folder", report.folder},
               {"kept_files", known(report.kept_files)},
               {"kept_bytes", known(report.kept_bytes)},
               {"accepting_loses", partition.loss_text(replica)}});
  return json;
}

Json damaged_partition_json(const DamagedPartition& partition) {
  Json replicas = Json::array();
  for (const SurveyedReplica& replica : partition.replicas)
    replicas.push_back(replica_json(partition, replica));
  // A leader that this command does not reach may still serve other clients.
  const Json is_stopped = partition.is_leader_down() ? Json() : Json(partition.is_stopped());
  return {{"topic", partition.name.topic},    {"partition", partition.name.partition},
          {"leader", partition.state.leader}, {"stopped", is_stopped},
          {"replicas", std::move(replicas)},  {"next", partition.next_step()}};
}

void print_replica_offsets(const DamagedPartition& partition) {
  const bool has_choice = partition.is_stopped() || !partition.refusing_followers().empty();
  Table table({"BROKER", "STATE", "HAS", "LACKS", "LAST-EPOCH", "ACCEPTING-LOSES"});
  for (const SurveyedReplica& replica : partition.replicas) {
    const auto& report = replica.report;
    const bool leads_suspect =
        report && report->suspect_cause && replica.broker == partition.state.leader;
    table.add(
        {std::to_string(replica.broker), std::string(condition_name(replica.condition)),
         report ? client::offsets_text(client::offsets_in(*report)) : "-",
         report ? client::offsets_text(partition.loss_with(*report)) : "-",
         report && !report->epochs.empty() ? std::to_string(client::last_epoch_in(*report)) : "-",
         report && (has_choice || leads_suspect) ? partition.loss_text(replica) : "-"});
  }
  table.print();
}

void print_replica_findings(const DamagedPartition& partition) {
  Table table({"BROKER", "THE REPLICA"});
  bool has_rows = false;
  for (const SurveyedReplica& replica : partition.replicas) {
    std::vector<std::string> lines = replica.findings;
    if (const auto& report = replica.report; report && report->kept_files > 0) {
      lines.push_back(fmt::format("keeps {} files *.kept or *.damaged with {} bytes in {}",
                                  report->kept_files, report->kept_bytes, report->folder));
    } else if (report && !lines.empty()) {
      lines.push_back("has its files in " + report->folder);
    }
    for (const std::string& line : lines) table.add({std::to_string(replica.broker), line});
    has_rows = has_rows || !lines.empty();
  }
  if (has_rows) table.print();
}

void print_damaged_partition(const DamagedPartition& partition) {
  const std::string name = partition.name.to_string();
  if (partition.state.leader == wire::kNoNode) {
    print_output("{} is stopped: it has no leader\n", name);
  } else if (partition.is_leader_down()) {
    print_output("{} may be stopped: its leader, broker {}, is down\n", name,
                 partition.state.leader);
  } else if (partition.leader_waits()) {
    print_output("{} is stopped: its leader, broker {}, waits\n", name, partition.state.leader);
  } else {
    print_output("{} is led by broker {}\n", name, partition.state.leader);
  }
  print_replica_offsets(partition);
  print_replica_findings(partition);
  print_output("next: {}\n", partition.next_step());
}

void print_damage(const client::Damage& damage, const DamageOptions& options) {
  if (options.surface.json()) {
    Json partitions = Json::array();
    for (const DamagedPartition& partition : damage.partitions)
      partitions.push_back(damaged_partition_json(partition));
    Json unchecked = Json::array();
    for (const client::TopicPartition& name : damage.unchecked)
      unchecked.push_back({{"topic", name.topic}, {"partition", name.partition}});
    return print_json({{"partitions", std::move(partitions)},
                       {"unchecked", std::move(unchecked)},
                       {"notes", damage.notes}});
  }
  if (damage.partitions.empty() && damage.unchecked.empty())
    print_output("no partition is stopped, and no damage is known\n");
  for (const DamagedPartition& partition : damage.partitions) {
    if (&partition != &damage.partitions.front()) print_output("\n");
    print_damaged_partition(partition);
  }
  if (!damage.unchecked.empty()) {
    print_output("{}partitions with a replica that could not be checked: {}, such as {}\n",
                 damage.partitions.empty() ? "" : "\nother ", damage.unchecked.size(),
                 damage.unchecked.begin()->to_string());
  }
  for (const std::string& note : damage.notes) print_output("note: {}\n", note);
}

int accept_and_print(client::Client& client, const DamagedPartition& partition,
                     const DamageOptions& options) {
  const wire::NodeId broker = options.accepted;
  const auto is_needed = check_acceptance(partition, broker);
  if (!is_needed.ok()) return fail(is_needed.error());
  const bool changes = *is_needed && !options.dry_run;
  if (changes) {
    if (const auto led = accept_replica(client, partition, broker); !led.ok())
      return fail(led.error());
  }
  const SurveyedReplica& replica = *partition.replica(broker);
  const std::string name = partition.name.to_string();
  if (options.surface.json()) {
    print_json({{"topic", partition.name.topic},
                {"partition", partition.name.partition},
                {"changed", changes},
                {"replica", replica_json(partition, replica)}});
  } else if (changes) {
    print_output("broker {} leads {}. Lost: {}\n", broker, name, partition.loss_text(replica));
  } else if (*is_needed) {
    print_output("broker {} would lead {}. That would lose: {}\n", broker, name,
                 partition.loss_text(replica));
  } else {
    print_output("broker {} leads {} already, and there is nothing to accept\n", broker, name);
  }
  return kDone;
}

int show_or_accept_damage(client::Client& client, const DamageOptions& options) {
  const auto only = parse_partition_name(options.partition);
  const bool accepts = options.accepted != wire::kNoNode;
  if (only) {
    if (const auto topics = find_topics(client, {only->topic}); !topics.ok())
      return fail(topics.error());
  }
  // Without a controller the replica would cease to be suspect, and not be elected.
  if (accepts) {
    if (const auto controller = wait_for_controller(client); !controller.ok())
      return fail(controller.error());
  }
  auto damage = find_damage(client, only);
  if (!damage.ok()) return fail(damage.error());
  if (accepts) return accept_and_print(client, damage->partitions.front(), options);
  const auto sees_all = only ? true : may_describe_any_topic(client);
  if (!sees_all.ok()) return fail(sees_all.error());
  if (!*sees_all) damage->notes.emplace_back(client::kTopicsMayBeHidden);
  print_damage(*damage, options);
  return kDone;
}

}  // namespace

void add_cluster_damage(CLI::App& cluster, int& exit_code) {
  Verbs<DamageOptions> verbs(cluster, exit_code);
  DamageOptions& options = verbs.options();
  auto* verb = verbs.add("damage",
                         "Show what each replica of a stopped or damaged partition has, and accept "
                         "the loss of what one lacks",
                         "  odradek cluster damage\n"
                         "  odradek cluster damage orders-0 --accept 2\n",
                         show_or_accept_damage);
  auto* partition =
      verb->add_option("partition", options.partition, "Only this one, as TOPIC-PARTITION")
          ->check([](const std::string& text) -> std::string {
            return parse_partition_name(text) ? ""
                                              : "write it as TOPIC-PARTITION, such as orders-0";
          });
  auto* accepted = verb->add_option("--accept", options.accepted,
                                    "Make the replica on this broker the leader, even if it is "
                                    "suspect: the records that it lacks are lost")
                       ->type_name("BROKER")
                       ->check(at_least(0))
                       ->needs(partition);
  verb->add_flag("--dry-run", options.dry_run, "Show what --accept would lose, and change nothing")
      ->needs(accepted);
}

}  // namespace cli
