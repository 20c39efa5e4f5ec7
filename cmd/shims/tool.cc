#include "cmd/shims/tool.h"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>

#include <fmt/core.h>

#include "cluster/config/image_release.h"
#include "cmd/cli/kafka_home/release.h"
#include "cmd/cli/terminal/interrupt.h"
#include "cmd/cli/terminal/output.h"
#include "cmd/cli/terminal/warnings.h"
#include "cmd/platform/os/text_file.h"
#include "cmd/shims/zookeeper_option.h"
#include "wire/base/text.h"

namespace cli::shims {
namespace {

wire::Error refuse_as(wire::ErrorCode code, std::string why) {
  return {code, std::move(why)};
}

// In the words of Java's clients, and then why: without the hint that is for the verbs.
wire::Error timed_out(const wire::Error& last) {
  const size_t hint = last.detail.find("): ");
  return {wire::ErrorCode::kRequestTimedOut,
          (interrupted() ? "Interrupted while waiting for a broker. "
                         : "Timed out waiting for a node assignment. ") +
              (hint == std::string::npos ? last.detail : last.detail.substr(0, hint + 1))};
}

// That of the folder, or of the image in whose place `compose convert` has put this container.
bool stands_in_for_release_before(std::string_view name) {
  const char* const image = std::getenv("KAFKA_ODRADEK_AS_VERSION");
  const auto* const release = image == nullptr ? nullptr : cluster::config::release_of_image(image);
  return kafka_home::is_script_before(name) || (release != nullptr && is_before(*release, name));
}

// These tools lack the requests of the oldest releases: records before 0.11, and most of what was done
// in ZooKeeper before 2.4.  A broker serves all APIs to the client id of Odradek's own commands.
std::string client_id_for_release(std::string_view usual) {
  if (usual == "admin-1") return std::string(usual);  // kafka-broker-api-versions shows the release
  const bool has_records = usual.starts_with("console-") || usual.starts_with("perf-");
  return stands_in_for_release_before(has_records ? "0.11" : "2.4")
             ? client::ConnectOptions().client_id
             : std::string(usual);
}

}  // namespace

std::string tools_version() {
  const std::string version = kafka_home::script_version();
  if (version.empty()) return "4.4.0";
  // Scripts expect all parts of the number.
  const auto dots = std::count(version.begin(), version.end(), '.');
  return dots < (version.starts_with("0.") ? 3 : 2) ? version + ".0" : version;
}

int failed(const std::string& why) {
  std::fflush(stdout);
  std::fprintf(stderr, "%s\n", why.c_str());
  return 1;
}

int lenient_exit_code(wire::ErrorCode code) {
  switch (code) {
    case wire::ErrorCode::kNone:
    case wire::ErrorCode::kGroupIdNotFound:
    case wire::ErrorCode::kNonEmptyGroup:
    case wire::ErrorCode::kUnknownMemberId:  // a commit to a group that has members
    case wire::ErrorCode::kGroupSubscribedToTopic:
    case wire::ErrorCode::kUnknownTopicOrPartition:
    case wire::ErrorCode::kOffsetOutOfRange:
      return 0;
    default:
      return 1;
  }
}

wire::TimestampMs now_ms() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(
             std::chrono::system_clock::now().time_since_epoch())
      .count();
}

int usage(std::string_view text, std::span<const OptionRow> rows) {
  std::fprintf(stderr, "%s\n%s", std::string(text).c_str(), help_text(rows).c_str());
  return 1;
}

Parsed parse_tool(std::span<const OptionRow> rows, const Words& words, std::string_view about,
                  OtherWords other_words) {
  auto parsed = ToolOptions::parse(rows, words);
  if (!parsed.ok()) return {ToolOptions(), usage(parsed.error().detail, rows)};
  if (words.empty() || parsed->has("help")) return {*parsed, usage(about, rows)};
  if (parsed->has("version")) {
    std::printf("%s\n", tools_version().c_str());
    return {*parsed, 0};
  }
  for (const std::string& word : other_words == OtherWords::kRead ? Words() : parsed->rest()) {
    // Not the value of name=value, which may be a secret.
    warn_once(fmt::format(
        "\"{}\" belongs to no option and has no effect: each value needs its option before it",
        word.substr(0, word.find('='))));
  }
  return {std::move(*parsed), std::nullopt};
}

std::optional<std::string> cluster_named_by(const ToolOptions& options) {
  return options.value(options.has("bootstrap-server") ? "bootstrap-server" : "zookeeper");
}

std::string refused_bootstrap(const ToolOptions& options) {
  const auto& order = options.order();
  const auto first = std::find_if(order.begin(), order.end(), [](const std::string& option) {
    return option.starts_with("bootstrap-");
  });
  const bool is_server_first = first != order.end() && *first == "bootstrap-server";
  return fmt::format("argument --{}: not allowed with argument --{}",
                     is_server_first ? "bootstrap-controller" : "bootstrap-server",
                     is_server_first ? "bootstrap-server" : "bootstrap-controller");
}

PropertyFile parse_pairs(const std::vector<std::string>& words) {
  PropertyFile pairs;
  for (const std::string& word : words) {
    const size_t equals = word.find('=');
    pairs[word.substr(0, equals)] = equals == std::string::npos ? "" : word.substr(equals + 1);
  }
  return pairs;
}

wire::Result<PropertyFile> read_property_file(const std::string& path) {
  const auto bytes = os::read_bytes(path);
  if (!bytes.ok()) {
    return refuse_as(wire::ErrorCode::kInvalidConfig,
                     fmt::format("{} ({})", path, bytes.error().detail));
  }
  auto properties = cluster::config::parse_properties(*bytes);
  if (!properties.ok()) {
    return refuse_as(wire::ErrorCode::kInvalidConfig, path + ": " + properties.error().detail);
  }
  return properties;
}

wire::Result<PropertyFile> gather_properties(const ToolOptions& options, std::string_view file,
                                             std::string_view pairs) {
  PropertyFile properties;
  const auto add = [&](const PropertyFile& source) {
    if (file == "command-config") return client::overlay_properties(properties, source);
    for (const auto& [name, value] : source) properties.insert_or_assign(name, value);
  };
  if (const auto path = options.value(file)) {
    const auto read = read_property_file(*path);
    if (!read.ok()) return read;
    add(*read);
  }
  for (const std::string& pair : options.values(pairs)) add(parse_pairs({pair}));
  return properties;
}

bool is_true(std::string_view text) {
  return wire::equals_ignore_case(wire::trim(text, " \t\r\n\f"), "true");
}

wire::Result<std::unique_ptr<client::Client>> connect(const std::string& bootstrap,
                                                      const PropertyFile& configs,
                                                      std::string_view client_id,
                                                      wire::DurationMs timeout_ms,
                                                      client::Endpoints endpoints) {
  client::ClientProperties properties;
  client::overlay_properties(properties, configs);
  warn_of_other_bootstrap(properties, bootstrap);
  client::ConnectOptions options{.bootstrap = bootstrap,
                                 .client_id = client_id_for_release(client_id),
                                 .api_timeout_ms = timeout_ms,
                                 .endpoints = endpoints};
  if (auto read = client::read_connection_properties(properties, options); !read.ok())
    return read.error();
  // An init container starts beside the broker: Java's clients ask again, too.
  options.first_broker_wait_ms = options.api_timeout_ms;
  auto client = client::Client::connect(options, terminal_caller());
  if (client.ok() || client.error().code != wire::ErrorCode::kNetworkException) return client;
  return timed_out(client.error());
}

wire::Result<std::unique_ptr<client::Client>> connect(const ToolOptions& options,
                                                      std::string_view client_id,
                                                      wire::DurationMs timeout_ms) {
  const auto read = gather_properties(options, "command-config", "");
  if (!read.ok()) return read.error();
  const PropertyFile& configs = *read;
  warn_of_unread(configs, {});
  if (const auto controller = options.value("bootstrap-controller"))
    return connect(*controller, configs, client_id, timeout_ms, client::Endpoints::kControllers);
  return connect_to_brokers(options, configs, client_id, timeout_ms);
}

wire::Result<std::unique_ptr<client::Client>> connect_to_brokers(const ToolOptions& options,
                                                                 const PropertyFile& configs,
                                                                 std::string_view client_id,
                                                                 wire::DurationMs timeout_ms) {
  const auto named = cluster_named_by(options);
  if (!named) {
    return refuse_as(wire::ErrorCode::kInvalidRequest, "--bootstrap-server must be specified");
  }
  if (uses_zookeeper(options))
    return connect_by_zookeeper(
        {*named, client::Endpoints::kBrokers, configs, client_id, timeout_ms});
  if (options.has("zookeeper")) warn_once("--zookeeper has no effect beside --bootstrap-server");
  return connect(*named, configs, client_id, timeout_ms);
}

}  // namespace cli::shims
