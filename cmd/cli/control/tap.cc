// `odradek tap`: the requests and responses of all brokers, until it is interrupted.
#include <algorithm>
#include <cstdio>
#include <ctime>
#include <memory>

#include <CLI/CLI.hpp>
#include <nlohmann/json.hpp>

#include "cmd/broker/testing/intercept/message_text.h"
#include "cmd/cli/commands.h"
#include "cmd/cli/control/control_client.h"
#include "cmd/cli/terminal/interrupt.h"
#include "cmd/cli/terminal/print.h"
#include "wire/base/ci_commands.h"
#include "wire/base/utf8.h"
#include "wire/json/json_text.h"

namespace cli {
namespace {

using Json = nlohmann::ordered_json;

// One round asks all brokers, and waits for so long in all.
constexpr size_t kTapRoundMs = 200;
// After so long a broker closes the tap of a command that was killed.
constexpr int kTapLeaseMs = 10'000;

struct TapCommand {
  ControlOptions control;
  Json filter = {{"idle_ms", kTapLeaseMs}};
  int64_t count = 0;
};

struct BrokerTap {
  ControlPort port;
  std::string path = {};  // empty: it is not open

  wire::Status open(const Json& filter) {
    const auto response = port.call("POST", "/api/v1/tap", wire::json_text(filter));
    if (!response.ok()) return response.error();
    path = "/api/v1/tap/" + wire::json_text(wire::parse_json(*response).at("id"));
    return {};
  }

  // Appends the new events.  A tap that is lost is opened again in a later round.
  void read(const Json& filter, size_t wait_ms, Json& events) {
    if (path.empty()) {
      if (!open(filter).ok()) return;
      print_error("WARN broker {} is tapped again\n", port.node_id);
    }
    const auto response = port.call("GET", fmt::format("{}?wait_ms={}", path, wait_ms));
    if (!response.ok()) {
      if (interrupted()) return;
      print_error("WARN events of broker {} are lost: {}\n", port.node_id, response.error().detail);
      return path.clear();
    }
    Json taken = wire::parse_json(*response);
    if (const auto dropped = taken.at("dropped").get<int64_t>(); dropped > 0) {
      print_error(
          "WARN broker {} has dropped {} events: they came faster than they were read. --client "
          "and --api choose fewer\n",
          port.node_id, dropped);
    }
    for (Json& event : taken.at("events")) events.push_back(std::move(event));
  }
};

// 12:00:00.123 writer:50312 <- Produce v9 #4 0.4ms NOT_LEADER_OR_FOLLOWER (fault 1) tweets-0{...}
std::string tap_line(const Json& event, bool names_broker) {
  const auto text = [&event](const char* name) {
    const Json& value = event.at(name);
    return value.is_string() ? value.get<std::string>() : wire::json_text(value);
  };
  const std::string direction = text("direction");
  std::string line = fmt::format(
      "{} {}{}:{} {} {} v{} #{}", time_of_day(event.at("time").get<int64_t>()),
      names_broker ? "broker-" + text("node_id") + " " : "", api::tree::word(text("client_id")),
      text("port"), direction == "request" ? "->" : "<-", text("api"), text("version"),
      text("correlation_id"));
  if (direction != "request")
    line += fmt::format(" {:.1f}ms", event.at("elapsed_ms").get<double>());
  if (direction == "closed") line += " CLOSED";
  for (const Json& error : event.at("errors")) line += " " + error.get<std::string>();
  if (!event.at("fault").is_null()) line += " (fault " + text("fault") + ")";
  return text("summary").empty() ? line : line + " " + text("summary");
}

// Each broker's events are in order, and stay so.
void print_events(const std::vector<Json>& rounds, const TapCommand& command, int64_t& left) {
  std::vector<size_t> next(rounds.size());
  for (; left != 0; --left) {
    const Json* first = nullptr;
    size_t from = 0;
    for (size_t i = 0; i < rounds.size(); ++i) {
      if (next[i] == rounds[i].size()) continue;
      const Json& event = rounds[i][next[i]];
      if (first != nullptr && first->at("time").get<int64_t>() <= event.at("time").get<int64_t>())
        continue;
      first = &event;
      from = i;
    }
    if (first == nullptr) break;
    ++next[from];
    const std::string line = command.control.surface.json() ? wire::json_text(*first)
                                                            : tap_line(*first, rounds.size() > 1);
    print_output("{}\n", wire::escape_ci_commands(wire::escape_controls(line)));
  }
  std::fflush(stdout);
}

int run_tap(const TapCommand& command) {
  const auto ports = find_control_ports(command.control);
  if (!ports.ok()) return fail(ports.error());
  watch_for_interrupt();
  int exit_code = kDone;
  std::vector<BrokerTap> taps;
  for (const ControlPort& port : *ports) {
    const wire::Status opened = taps.emplace_back(BrokerTap{port}).open(command.filter);
    if (opened.ok()) continue;
    exit_code = fail(opened.error());
    break;
  }
  if (exit_code == kDone)
    print_error("tapping {} broker{}; Ctrl-C ends it\n", taps.size(), taps.size() > 1 ? "s" : "");
  for (int64_t left = command.count > 0 ? command.count : -1;
       exit_code == kDone && left != 0 && !interrupted();) {
    std::vector<Json> rounds(taps.size(), Json::array());
    bool is_any_open = false;
    for (size_t i = 0; i < taps.size(); ++i) {
      taps[i].read(command.filter, kTapRoundMs / taps.size(), rounds[i]);
      is_any_open = is_any_open || !taps[i].path.empty();
    }
    print_events(rounds, command, left);
    for (size_t i = 0; i < taps.size() && !is_any_open; ++i)
      is_any_open = taps[i].open(command.filter).ok();
    if (!is_any_open)
      exit_code = fail(wire::Error{wire::ErrorCode::kNetworkException, "no broker responds"});
  }
  // One that stays open closes by itself.
  for (const BrokerTap& tap : taps) {
    if (!tap.path.empty()) (void)tap.port.call("DELETE", tap.path);
  }
  return exit_code;
}

}  // namespace

void add_tap(CLI::App& app, int& exit_code) {
  auto* command =
      app.add_subcommand("tap", "Show what clients send to a development broker, and get");
  command->footer(R"(
Prints a line for each request (->) and response (<-): time, client id and port, API, version,
correlation id, how long it took, errors, and the fields that differ from their defaults. -o json
prints all fields. Logins, tokens, sensitive configs and the contents of records are left out.

Examples:
  odradek tap
  odradek tap --client billing --api fetch,produce
  odradek tap --group billing -o json
)");
  const auto options = std::make_shared<TapCommand>();
  Json& filter = options->filter;
  const auto add = [&](const char* name, const char* member, const char* help) {
    command->add_option_function<std::string>(
        name, [&filter, member](const std::string& value) { filter[member] = value; }, help);
  };
  add("--client,--client-id", "client_id", "Only clients with this client.id");
  add("--api", "api", "Only these APIs, separated by commas");
  add("--topic", "topic", "Only what names this topic");
  add("--group", "group", "Only what names this group");
  command->add_flag_callback(
      "--internal", [&filter] { filter["internal"] = true; },
      "Also the requests of other nodes and of the console");
  command->add_option("-n,--count", options->count, "End after so many lines")
      ->check(check_not_negative);
  add_control_options(*command, options->control);
  command->callback([options, &exit_code] { exit_code = run_tap(*options); });
}

}  // namespace cli
