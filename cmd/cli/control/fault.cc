// `odradek fault`: add, list, clear.  Each acts on all brokers.
#include <algorithm>
#include <memory>

#include <CLI/CLI.hpp>
#include <nlohmann/json.hpp>

#include "cmd/broker/testing/intercept/message_text.h"
#include "cmd/cli/commands.h"
#include "cmd/cli/control/control_client.h"
#include "cmd/cli/terminal/output.h"
#include "cmd/cli/terminal/print.h"
#include "cmd/client/duration.h"
#include "wire/base/utf8.h"
#include "wire/json/json_text.h"

namespace cli {
namespace {

using Json = nlohmann::ordered_json;
using ControlPorts = std::vector<ControlPort>;

constexpr const char* kFaultsRoute = "/api/v1/faults";

constexpr const char* kFaultAddHelp = R"(
With --topic or --partition only those partitions of a request fail; the others are served. Of the
faults that match a request, the oldest applies. Each broker counts --times and --skip for itself.

Requests between nodes and of these commands are spared unless --client names them. Faults of
produce and fetch also apply to `odradek produce` and `odradek consume`.

Examples:
  odradek fault add produce --topic tweets --error NOT_LEADER_OR_FOLLOWER --times 3
  odradek fault add produce --after-append --times 1    # written, but the client is told a timeout
  odradek fault add fetch --client reader --delay 2s
  odradek fault add offset-commit --group billing --drop-connection
)";

struct FaultOptions {
  ControlOptions control;
  Json fault = Json::object();  // as the route takes it
  std::string id;
};

wire::Result<Json> call_for_json(const ControlPort& port, const char* method,
                                 const std::string& body = {}) {
  const auto response = port.call(method, kFaultsRoute, body);
  if (!response.ok()) return response.error();
  return wire::Result<Json>(wire::parse_json(*response));
}

int add_fault_everywhere(const ControlPorts& ports, FaultOptions& options) {
  int64_t next_id = 1;
  for (const ControlPort& port : ports) {
    const auto listed = call_for_json(port, "GET");
    if (!listed.ok()) return fail(listed.error());
    next_id = std::max(next_id, listed->at("next_id").get<int64_t>());
  }
  const std::string id = options.id.empty() ? std::to_string(next_id) : options.id;
  options.fault["id"] = id;
  Json added;
  for (size_t i = 0; i < ports.size(); ++i) {
    auto response = call_for_json(ports[i], "POST", wire::json_text(options.fault));
    if (response.ok()) {
      added = *std::move(response);
      continue;
    }
    while (i-- > 0) {
      if (!ports[i].call("DELETE", kFaultsRoute + ("/" + id)).ok())
        print_error("WARN fault {} stays on broker {}\n", id, ports[i].node_id);
    }
    return fail(response.error());
  }
  if (options.control.surface.json()) {
    print_json(added);
  } else {
    print_output("fault {}: {}{}\n", id, wire::escape_controls(added.at("text").get<std::string>()),
                 ports.size() > 1 ? fmt::format(" (on each of {} brokers)", ports.size()) : "");
  }
  return kDone;
}

// A fault's strikes are those of all brokers.
int list_faults(const ControlPorts& ports, FaultOptions& options) {
  Json faults = Json::array();
  for (const ControlPort& port : ports) {
    auto listed = call_for_json(port, "GET");
    if (!listed.ok()) return fail(listed.error());
    for (Json& fault : listed->at("faults")) {
      size_t at = 0;
      while (at < faults.size() &&
             (faults[at]["id"] != fault["id"] || faults[at]["text"] != fault["text"]))
        ++at;
      if (at == faults.size()) {
        faults.push_back(fault);
      } else {
        faults[at]["struck"] = faults[at]["struck"].get<int64_t>() + fault["struck"].get<int64_t>();
        if (fault["active"].get<bool>()) faults[at]["active"] = true;
      }
      faults[at]["brokers"].push_back(port.node_id);
    }
  }
  Table table({"ID", "STRUCK", "STATE", "BROKERS", "FAULT"});
  for (Json& fault : faults) {
    const std::string brokers = wire::json_text(fault["brokers"]);
    table.add({api::tree::word(fault["id"].get<std::string>()), wire::json_text(fault["struck"]),
               fault["active"].get<bool>() ? "active" : "spent",
               brokers.substr(1, brokers.size() - 2),
               wire::escape_controls(fault["text"].get<std::string>())});
  }
  options.control.surface.json() ? print_json(faults) : table.print();
  return kDone;
}

// It goes on after a failure, so that as few faults as possible stay.
int clear_faults(const ControlPorts& ports, FaultOptions& options) {
  if (options.id.find_first_of("/?#%") != std::string::npos)
    return fail(client::wrong("that is no id of a fault"));
  int exit_code = kDone;
  int64_t cleared = 0;
  for (const ControlPort& port : ports) {
    const auto response =
        port.call("DELETE", kFaultsRoute + (options.id.empty() ? "" : "/" + options.id));
    if (response.ok()) {
      cleared = std::max(cleared, wire::parse_json(*response).at("cleared").get<int64_t>());
    } else if (response.error().code != wire::ErrorCode::kResourceNotFound) {
      exit_code = fail(response.error());
    }
  }
  if (exit_code != kDone) return exit_code;
  if (cleared == 0 && !options.id.empty())
    return fail(wire::Error{wire::ErrorCode::kResourceNotFound, "there is no fault " + options.id});
  if (options.control.surface.json()) {
    print_json({{"cleared", cleared}});
  } else {
    print_output("cleared {} fault{}\n", cleared, cleared == 1 ? "" : "s");
  }
  return kDone;
}

void add_fault_options(CLI::App& command, FaultOptions& options) {
  Json& fault = options.fault;
  const auto add = [&](const char* name, const char* member, const char* help,
                       bool is_number = false) {
    return command
        .add_option_function<std::string>(
            name,
            [&fault, member, is_number](const std::string& value) {
              // The broker says what is wrong with a value.  It would take a null for none.
              fault[member] =
                  is_number && wire::is_json(value) ? wire::parse_json(value) : Json(value);
              if (fault[member].is_null()) fault[member] = value;
            },
            help)
        ->type_name(is_number ? "N" : "TEXT");
  };
  add("api", "api", "produce, fetch, offset-commit, or the name of another API; any")->required();
  add("--topic", "topic", "Only for this topic");
  add("--partition", "partition", "Only for this partition of the topic", true);
  add("--group", "group", "Only for this group");
  add("--transactional-id", "transactional_id", "Only for this transactional id");
  add("--client,--client-id", "client_id", "Only for clients with this client.id");
  add("--error", "error", "The request is not served, and gets this error: NOT_COORDINATOR");
  command
      .add_option_function<std::string>(
          "--delay",
          [&fault](const std::string& value) {
            const auto delay_ms = client::parse_duration(value);
            if (!delay_ms) throw CLI::ValidationError("--delay", "it takes a duration: 500ms, 2s");
            fault["delay_ms"] = *delay_ms;
          },
          "The response comes so much later: 500ms, 2s")
      ->type_name("DURATION");
  command.add_flag_callback(
      "--drop-connection", [&fault] { fault["drop_connection"] = true; },
      "The request is not served, and its connection is closed");
  command.add_flag_callback(
      "--after-append", [&fault] { fault["after_append"] = true; },
      "The request is served before it fails (default error: REQUEST_TIMED_OUT)");
  add("--times", "times", "Apply to so many requests (default: all, until it is cleared)", true);
  add("--skip", "skip", "Let so many matching requests pass first", true);
  command.add_option("--id", options.id, "A name for the fault (default: the next number)");
}

}  // namespace

void add_fault(CLI::App& app, int& exit_code) {
  auto* fault = app.add_subcommand("fault", "Make requests to a development broker fail");
  fault->require_subcommand(1);
  fault->footer(R"(
Examples:
  odradek fault add produce --topic tweets --error NOT_LEADER_OR_FOLLOWER --times 3
  odradek fault list
  odradek fault clear
)");
  const auto options = std::make_shared<FaultOptions>();
  const auto add_verb = [&](const char* name, const char* help, const char* footer,
                            int (*action)(const ControlPorts&, FaultOptions&)) {
    auto* command = fault->add_subcommand(name, help);
    command->footer(footer);
    command->callback([options, action, &exit_code] {
      const auto ports = find_control_ports(options->control);
      exit_code = ports.ok() ? action(*ports, *options) : fail(ports.error());
    });
    return command;
  };
  add_fault_options(*add_verb("add", "Add a fault", kFaultAddHelp, add_fault_everywhere), *options);
  add_verb("list", "List the faults; STRUCK counts the requests that each has applied to",
           "\nExamples:\n  odradek fault list -o json\n", list_faults);
  add_verb("clear", "Remove one fault, or all; delayed responses leave at once",
           "\nExamples:\n  odradek fault clear\n  odradek fault clear 2\n", clear_faults)
      ->add_option("id", options->id, "Only this one")
      ->check([](const std::string& id) { return std::string(id.empty() ? "it is empty" : ""); });
  for (CLI::App* command : fault->get_subcommands(nullptr))
    add_control_options(*command, options->control);
}

}  // namespace cli
