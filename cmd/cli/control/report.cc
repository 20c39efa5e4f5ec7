// `odradek report`: controls the recording on all brokers, and prints their merged report.
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>

#include "cmd/broker/testing/intercept/findings/evidence.h"
#include "cmd/broker/testing/intercept/report/report_json.h"
#include "cmd/broker/testing/intercept/report/software_guess.h"
#include "cmd/broker/testing/intercept/report/verdict.h"
#include "cmd/cli/commands.h"
#include "cmd/cli/control/control_client.h"
#include "cmd/cli/control/report_text.h"
#include "cmd/cli/terminal/print.h"
#include "cmd/cli/value_rules.h"

namespace cli {
namespace {

constexpr const char* kReportHelp = R"(
For each client, the report has the APIs and versions that it used, the errors that it got, and
whether Apache Kafka 4 would refuse its requests (KIP-896). Its findings name records that a client
has lost, written twice or skipped, wrong commits, and open transactions.

A broker records after `odradek report start`, or from its own start with the option --report of
dev, up and run. Only with --report does the recording survive a restart of a node. `odradek reset`
keeps it.

Examples:
  odradek report start                   # then run your clients
  odradek report
  odradek report -o markdown             # for the summary of a CI job
  odradek report clear
)";

struct ReportCommand {
  ControlOptions control;
  std::string action = "show";
  std::string format = "text";
};

// Each action responds with the broker's report.
wire::Result<api::report::Report> request_report(const ControlPort& port,
                                                 const std::string& action) {
  constexpr std::string_view kPath = "/api/v1/report";
  const auto body =
      action == "start" || action == "stop"
          ? port.call("POST", kPath, fmt::format(R"({{"recording": {}}})", action == "start"))
          : port.call(action == "clear" ? "DELETE" : "GET", kPath);
  if (!body.ok() && body.error().code == wire::ErrorCode::kResourceNotFound) {
    return wire::Error{wire::ErrorCode::kUnsupportedVersion,
                       fmt::format("broker {} is too old to record: upgrade it", port.node_id)};
  }
  if (!body.ok()) return body.error();
  auto report = api::report::parse_report(*body);
  if (report.ok()) return report;
  return wire::Error{report.error().code, fmt::format("cannot read the response of broker {}: {}",
                                                      port.node_id, report.error().detail)};
}

// A retry may go to another broker, so only the evidence of all of them gives findings.
api::report::Findings request_findings(const std::vector<ControlPort>& ports,
                                       const api::report::Report& merged) {
  api::findings::Evidence evidence;
  for (const ControlPort& port : ports) {
    auto log = port.call("GET", "/api/v1/report/evidence");
    if (log.ok()) {
      evidence.add_log(wire::Bytes::adopt(*std::move(log)));
    } else {
      evidence.add_missing_log(
          fmt::format("broker {} has not sent it ({})", port.node_id, log.error().detail));
    }
  }
  if (lacks_broker(merged)) evidence.add_missing_log("a broker is down, or does not record");
  return std::move(evidence).judge(api::findings::Evidence::Scope::kRunningBrokers);
}

int run_report_command(const ReportCommand& command) {
  const auto ports = find_control_ports(command.control);
  if (!ports.ok()) return fail(ports.error());
  std::vector<api::report::Report> parts;
  for (const ControlPort& port : *ports) {
    const auto report = request_report(port, command.action);
    if (!report.ok()) return fail(report.error());
    parts.push_back(*report);
  }
  if (command.action == "show" || command.format == "json" || command.format == "markdown") {
    api::report::Report merged = api::report::merge_reports(parts);
    merged.findings = request_findings(*ports, merged);
    print_output("{}", render_report(merged, command.format));
  } else if (command.action == "clear") {
    print_output("The report is cleared.\n");
  } else {
    print_output("Recording is {}. `odradek report` prints the report.\n",
                 command.action == "start" ? "on" : "off");
  }
  return kDone;
}

}  // namespace

void add_report(CLI::App& app, int& exit_code) {
  auto* command = app.add_subcommand(
      "report", "Show the APIs, errors and bugs of clients, and whether Kafka 4 serves them");
  command->footer(kReportHelp);
  const auto options = std::make_shared<ReportCommand>();
  command
      ->add_option("action", options->action,
                   "Print the report, turn recording on or off, or forget what was recorded")
      ->check(one_of({"show", "start", "stop", "clear"}))
      ->capture_default_str();
  add_control_options(*command, options->control);
  // This command has more formats than the others.
  command->remove_option(command->get_option("--output"));
  command->add_option("-o,--output", options->format, "text (or table), json or markdown")
      ->check(one_of({"text", "table", "json", "markdown"}))
      ->capture_default_str();
  command->callback([options, &exit_code] { exit_code = run_report_command(*options); });
}

}  // namespace cli
