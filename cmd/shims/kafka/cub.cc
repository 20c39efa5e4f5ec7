// cub and ub: Confluent's utility belts, which compose files and entrypoints call to wait for what they need.
#include <algorithm>
#include <cstdio>
#include <cstdlib>

#include <fmt/core.h>

#include "cmd/cli/terminal/warnings.h"
#include "cmd/platform/http/client.h"
#include "cmd/shims/tool.h"
#include "cmd/shims/zookeeper_option.h"
#include "wire/base/base64.h"
#include "wire/base/number.h"

namespace cli::shims {
namespace {

constexpr std::string_view kOfServices =
    "sr-ready kr-ready connect-ready ksql-server-ready control-center-ready";
constexpr std::string_view kNoTls =
    "this program asks without TLS; ask a port of the service that has none";

constexpr OptionRow kCubOptions[] = {
    {"b|bootstrap_broker_list|bootstrap-servers|bootstrap_servers", Takes::kText, "Brokers to ask.",
     Use::kRead, "", "kafka-ready"},
    {"z|zookeeper_connect|zookeeper-connect", Takes::kText, "Of earlier releases.", Use::kRead, "",
     "kafka-ready"},
    {"c|config", Takes::kText, "Property file of the client.", Use::kRead, "", "kafka-ready"},
    {"s|security-protocol|security_protocol|security", Takes::kText, "PLAINTEXT.", Use::kRead, "",
     "kafka-ready"},
    {"username", Takes::kText, "Of a service that asks for one.", Use::kRead, "", kOfServices},
    {"password", Takes::kText, "The same.", Use::kRead, "", kOfServices},
    {"secure", Takes::kNothing, "", Use::kRefused, kNoTls},
    {"ignore_cert", Takes::kNothing, "", Use::kRefused, kNoTls},
    kHelpRow,
};

// What a service answers when it is ready.
struct Service {
  std::string_view verb;
  const char* path;
  std::string_view expected;  // in the body
};
constexpr Service kServices[] = {{"sr-ready", "/config", "compatibilityLevel"},
                                 {"kr-ready", "/topics", ""},
                                 {"connect-ready", "/", "version"},
                                 {"ksql-server-ready", "/info", "Ksql"},
                                 {"control-center-ready", "/", "Control Center"}};

constexpr wire::DurationMs kServiceTimeoutMs = 30'000;

struct Wanted {
  std::string bootstrap;
  bool is_zookeeper = false;  // `bootstrap` is the value of -z
  PropertyFile configs;
  int64_t brokers = 1;
  int64_t timeout_seconds = 0;
};

// How many brokers the cluster has; 0 if none answers.  An error if the configs ask for what is not possible.
wire::Result<size_t> count_brokers(const Wanted& wanted) {
  // One attempt, which a broker that hangs must not make much longer than the whole wait.
  PropertyFile configs = wanted.configs;
  configs.try_emplace("request.timeout.ms",
                      std::to_string(std::clamp<int64_t>(wanted.timeout_seconds, 5, 60) * 1000));
  auto client = wanted.is_zookeeper
                    ? connect_by_zookeeper(
                          {wanted.bootstrap, client::Endpoints::kControllers, configs, "cub", 0})
                    : connect(wanted.bootstrap, configs, "cub", 0);
  if (!client.ok() && client.error().code != wire::ErrorCode::kRequestTimedOut) {
    return client.error();
  }
  if (!client.ok()) return size_t{0};
  const auto brokers = (*client)->brokers();
  return brokers.ok() ? brokers->size() : 0;
}

int wait_for_brokers(const Wanted& wanted) {
  client::Wait wait(terminal_caller(), std::min<int64_t>(wanted.timeout_seconds, INT32_MAX) * 1000);
  size_t count = 0;
  do {
    const auto counted = count_brokers(wanted);
    if (!counted.ok()) return failed(counted.error().detail);
    count = *counted;
    if (static_cast<int64_t>(count) >= wanted.brokers) return 0;
  } while (
      wait.again(fmt::format("{} of {} brokers at {}", count, wanted.brokers, wanted.bootstrap)));
  std::fprintf(stderr, "Expected %lld brokers but found only %zu at %s within %lld seconds.\n",
               static_cast<long long>(wanted.brokers), count, wanted.bootstrap.c_str(),
               static_cast<long long>(wanted.timeout_seconds));
  return 1;
}

// What stands behind the verb.
Words arguments_of(const ToolOptions& options) {
  return {options.rest().begin() + 1, options.rest().end()};
}

int kafka_ready(const ToolOptions& options) {
  Wanted wanted;
  wanted.bootstrap = options.value_or("b", "");
  if (const auto path = options.value("c")) {
    auto read = read_property_file(*path);
    if (!read.ok()) return failed(read.error().detail);
    client::overlay_properties(wanted.configs, *read);
  }
  if (const auto protocol = options.value("s")) wanted.configs["security.protocol"] = *protocol;
  std::vector<int64_t> numbers;
  for (const std::string& word : arguments_of(options)) {
    if (const auto value = wire::parse_number<int64_t>(word)) {
      numbers.push_back(*value);
    } else if (wanted.bootstrap.empty()) {
      wanted.bootstrap = word;
    }
  }
  if (numbers.size() != 2) {
    return usage("kafka-ready takes the number of brokers and the seconds to wait", kCubOptions);
  }
  wanted.brokers = numbers[0];
  wanted.timeout_seconds = numbers[1];
  warn_of_unread(wanted.configs, {});
  if (wanted.bootstrap.empty() && wanted.configs.contains("bootstrap.servers"))
    wanted.bootstrap = wanted.configs.at("bootstrap.servers");
  if (wanted.bootstrap.empty()) {
    if (!options.has("z")) return usage("kafka-ready takes -b HOST:PORT", kCubOptions);
    wanted.bootstrap = options.value_or("z", "");
    wanted.is_zookeeper = true;
  }
  return wait_for_brokers(wanted);
}

int service_ready(const ToolOptions& options, const Service& service) {
  const Words arguments = arguments_of(options);
  const auto seconds =
      arguments.size() == 3 ? wire::parse_number<int64_t>(arguments[2]) : std::nullopt;
  if (!seconds) {
    return usage(fmt::format("{} takes a host, a port and the seconds to wait", service.verb),
                 kCubOptions);
  }
  const std::string& host = arguments[0];
  const std::string& port = arguments[1];
  http::Request request{
      .url = {.has_tls = false, .host = host, .port = port, .target = service.path}};
  if (options.has("username") || options.has("password")) {
    const std::string credentials =
        options.value_or("username", "") + ":" + options.value_or("password", "");
    request.headers.emplace_back("Authorization", "Basic " + wire::encode_base64(credentials));
  }
  client::Wait wait(terminal_caller(), std::min<int64_t>(*seconds, INT32_MAX) * 1000);
  const http::ClientOptions limits{.timeout_ms = kServiceTimeoutMs};
  auto response = http::send(request, limits);
  while (!response.ok() && response.error().code == wire::ErrorCode::kNetworkException) {
    if (!wait.again(fmt::format("{}:{}: {}", host, port, response.error().detail))) {
      return failed(fmt::format("{} cannot be reached on port {}.", host, port));
    }
    response = http::send(request, limits);
  }
  if (!response.ok()) return failed(fmt::format("{}:{}: {}", host, port, response.error().detail));
  if (response->status / 100 == 2 && response->body.find(service.expected) != std::string::npos) {
    return 0;
  }
  return failed(fmt::format("Unexpected response with code: {} and content: {}", response->status,
                            response->body));
}

// The hosts of advertised.listeners become 0.0.0.0.
int print_listeners(const ToolOptions& options) {
  const Words arguments = arguments_of(options);
  if (arguments.size() != 1) return usage("listeners takes advertised.listeners", kCubOptions);
  std::string text = arguments[0];
  for (size_t at = text.find("://"); at != std::string::npos; at = text.find("://", at)) {
    at += 3;
    const size_t port = text.find(':', at);
    if (port == std::string::npos) break;
    text.replace(at, port - at, "0.0.0.0");
  }
  std::printf("%s\n", text.c_str());
  return 0;
}

}  // namespace

int cub(const Words& words) {
  const auto options = ToolOptions::parse(kCubOptions, words, Style::kPosix);
  if (!options.ok()) return usage(options.error().detail, kCubOptions);
  const std::string verb = options->rest().empty() ? "" : options->rest().front();
  if (options->has("help")) {
    return usage(fmt::format("cub kafka-ready | zk-ready | listeners | {}", kOfServices),
                 kCubOptions);
  }
  if (const auto checked = options->check_verb(kCubOptions, verb); !checked.ok()) {
    return usage(checked.error().detail, kCubOptions);
  }
  if (verb == "kafka-ready") return kafka_ready(*options);
  if (verb == "listeners") return print_listeners(*options);
  if (verb == "zk-ready") {
    std::fprintf(stderr, "there is no ZooKeeper to wait for\n");
    return 0;
  }
  if (verb == "ensure-topic") {
    return failed(
        "ensure-topic is not part of this tool: use kafka-topics --create --if-not-exists");
  }
  for (const Service& service : kServices) {
    if (service.verb == verb) return service_ready(*options, service);
  }
  return failed(
      fmt::format("of cub and ub there are kafka-ready, zk-ready, listeners, {} here, not \"{}\"",
                  kOfServices, verb));
}

}  // namespace cli::shims
