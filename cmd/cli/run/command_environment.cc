#include "cmd/cli/run/command_environment.h"

#include <utility>

#include <fmt/core.h>

#include "cmd/cli/broker/cluster_plan.h"
#include "cmd/client/kafka/errors.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace cli {
namespace {

struct RunPlaceholder {
  std::string_view name;
  std::string RunFacts::*value;
  const char* variable = nullptr;
  const char* needs = "a listener for clients";
};

constexpr RunPlaceholder kRunPlaceholders[] = {
    {"bootstrap", &RunFacts::bootstrap, "ODRADEK_BOOTSTRAP"},
    {"host", &RunFacts::host},
    {"port", &RunFacts::port, kRunPortVariable},
    {"protocol", &RunFacts::protocol},
    {"release", &RunFacts::release, "ODRADEK_RELEASE"},
    {"http", &RunFacts::http, "ODRADEK_HTTP", "odradek.http.listener"},
    {"http_urls", &RunFacts::http_urls, "ODRADEK_HTTP_URLS", "odradek.http.listener"},
    {"registry", &RunFacts::registry, "ODRADEK_SCHEMA_REGISTRY", "--schema-registry"},
    {"rest_proxy", &RunFacts::rest_proxy, "ODRADEK_REST_PROXY", "--rest-proxy"},
    {"user", &RunFacts::user, "ODRADEK_USER", "--secure"},
    {"password", &RunFacts::password, "ODRADEK_PASSWORD", "--secure"},
    {"ca", &RunFacts::ca, "ODRADEK_CA", "--secure"},
    {"client_config", &RunFacts::client_config, "ODRADEK_CLIENT_CONFIG", "--secure"},
};

// The name, if `text` begins with {name}.  It takes more than the known names have, to find mistakes.
std::string_view leading_placeholder(std::string_view text) {
  if (!text.starts_with('{')) return {};
  const size_t end = text.find_first_not_of(
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.-", 1);
  return end != std::string_view::npos && text[end] == '}' ? text.substr(1, end - 1) : "";
}

wire::Result<std::string> placeholder_value(std::string_view name, const RunFacts& facts) {
  std::vector<std::string> known;
  for (const RunPlaceholder& placeholder : kRunPlaceholders) {
    known.push_back(fmt::format("{{{}}}", placeholder.name));
    if (placeholder.name != name) continue;
    if (const std::string& value = facts.*placeholder.value; !value.empty()) return value;
    return client::wrong(fmt::format("--env: {} needs {}", known.back(), placeholder.needs));
  }
  return client::wrong(fmt::format(
      "--env has no placeholder {{{}}}. It has {}. For the text itself, double the braces", name,
      wire::join(known, ", ")));
}

}  // namespace

wire::Result<std::string> fill_placeholders(std::string_view text, const RunFacts& facts) {
  std::string filled;
  while (!text.empty()) {
    const std::string_view inner = text.starts_with('{') ? leading_placeholder(text.substr(1)) : "";
    if (!inner.empty() && text.substr(inner.size() + 2).starts_with("}}")) {
      filled += fmt::format("{{{}}}", inner);
      text.remove_prefix(inner.size() + 4);
    } else if (const std::string_view name = leading_placeholder(text); !name.empty()) {
      const auto value = placeholder_value(name, facts);
      if (!value.ok()) return value.error();
      filled += *value;
      text.remove_prefix(name.size() + 2);
    } else {
      filled += text.front();
      text.remove_prefix(1);
    }
  }
  return filled;
}

wire::Result<CommandEnvironment> command_environment(CommandEnvironment inherited,
                                                     const RunFacts& facts,
                                                     const std::vector<std::string>& assignments) {
  CommandEnvironment environment = std::move(inherited);
  // What the shell has set for another cluster must not mix with what is set for this one.
  environment.erase("ODRADEK_SECURITY_PROTOCOL");
  environment.erase("ODRADEK_SASL_MECHANISM");
  for (const RunPlaceholder& placeholder : kRunPlaceholders) {
    if (placeholder.variable == nullptr) continue;
    environment.erase(placeholder.variable);
    if (const std::string& value = facts.*placeholder.value; !value.empty())
      environment[placeholder.variable] = value;
  }
  environment["KAFKA_BOOTSTRAP_SERVERS"] = facts.bootstrap;
  if (facts.is_release_emulated) environment[kAsVersionVariable] = facts.release;
  if (!facts.registry.empty()) environment["SCHEMA_REGISTRY_URL"] = facts.registry;
  if (!facts.registry.empty() && !facts.user.empty()) {
    // Our commands take the registry's login from its URL.
    environment["ODRADEK_SCHEMA_REGISTRY"].insert(
        facts.registry.rfind('/') + 1, fmt::format("{}:{}@", facts.user, facts.password));
  }
  for (const std::string& assignment : assignments) {
    const size_t equals = assignment.find('=');
    if (equals == 0 || equals == std::string::npos) {
      return client::wrong(
          fmt::format("--env takes NAME=VALUE, such as BROKERS={{bootstrap}}, not \"{}\"",
                      wire::log::printable(assignment)));
    }
    auto value = fill_placeholders(std::string_view(assignment).substr(equals + 1), facts);
    if (!value.ok()) return value.error();
    environment[assignment.substr(0, equals)] = *std::move(value);
  }
  return environment;
}

}  // namespace cli
