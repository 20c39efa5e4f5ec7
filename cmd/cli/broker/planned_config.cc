#include "cmd/cli/broker/planned_config.h"

#include <utility>

#include "cluster/config/config_text.h"
#include "cmd/cli/broker/broker_options.h"
#include "cmd/cli/container/plan.h"
#include "cmd/cli/container/this_container.h"
#include "cmd/cli/container/written_file.h"
#include "cmd/platform/os/network_facts.h"

namespace cli {
namespace {

// Flags of `redpanda start`, *_COMMAND and what a command exports are known only at the start.
void add_hint_if_started_otherwise(const container::Container& facts, const container::Plan& plan,
                                   std::vector<std::string>& lines) {
  for (const char* usual : {container::kDefaultFile, "/etc/kafka/kafka.properties",
                            "/opt/bitnami/kafka/config/server.properties"}) {
    const auto path = container::written_config(usual);
    const auto text = path.ok() ? facts.read_file(*path) : path.error();
    if (!text.ok() || !container::has_header(*text) || container::is_stock_text(*text)) continue;
    auto started = cluster::config::parse_properties(*text);
    cluster::config::Properties planned = plan.config.properties();
    if (!started.ok()) continue;
    for (auto* properties : {&*started, &planned}) properties->erase("odradek.cluster.id");
    if (*started == planned) continue;
    lines.push_back(
        "the last start had other properties than these, as when its command sets some. To see "
        "them: odradek config explain --no-environment -c " +
        *path);
  }
}

}  // namespace

wire::Result<cluster::config::ConfigSources> gather_by_plan(
    const std::vector<std::string>& settings, std::vector<std::string>& lines) {
  container::Request request;
  request.has_all_variables = false;
  for (const std::string& setting : settings) {
    auto assignment = cluster::config::parse_assignment(setting);
    if (!assignment.ok()) return assignment.error();
    request.settings.insert_or_assign(assignment->first, assignment->second);
  }
  const os::NetworkFacts network = os::read_network_facts();
  request.findings.address =
      network.interfaces.empty() ? "127.0.0.1" : network.interfaces.front().address.text();
  const container::Container facts = container::this_container();
  auto plan = container::plan_start(facts, request);
  if (!plan.ok()) return plan.error();
  if (plan->search.starts_with("controller ")) {
    lines.push_back("the start looks for a " + plan->search + ". If there is none:");
    request.findings.zookeeper = container::Zookeeper::kSilent;
    plan = container::plan_start(facts, request);
  } else if (!plan->search.empty()) {
    // The members of an ensemble agree on the id when they start.
    request.findings.cluster_id = "(agreed)";
    plan = container::plan_start(facts, request);
  }
  if (!plan.ok()) return plan.error();
  for (const auto& [subject, text] : plan->decisions) lines.push_back(subject + ": " + text);
  lines.insert(lines.end(), plan->warnings.begin(), plan->warnings.end());
  add_hint_if_started_otherwise(facts, *plan, lines);
  auto replaced = plan->config.replace_variables(provider_inputs(facts.environment));
  if (!replaced.ok()) return replaced.error();
  return std::move(plan->config);
}

}  // namespace cli
