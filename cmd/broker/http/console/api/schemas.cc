// Lists the subjects of the schema registry, and shows their versions.
#include "cmd/broker/http/console/api/schemas.h"

#include <algorithm>

#include <fmt/core.h>

#include "cluster/config/broker_config.h"
#include "cmd/broker/http/console/api/facts.h"
#include "cmd/broker/http/console/api/handlers.h"
#include "cmd/broker/http/console/router.h"
#include "cmd/broker/http/registry_port.h"
#include "cmd/platform/http/client.h"
#include "cmd/platform/os/ip_address.h"
#include "cmd/schema/protobuf/parser.h"
#include "wire/base/percent_encoding.h"
#include "wire/base/text.h"

namespace console {
namespace {

constexpr std::string_view kOtherRegistryConfig = "odradek.http.console.schema.registry.url";
constexpr wire::DurationMs kOtherRegistryTimeoutMs = 3'000;
constexpr size_t kSubjectsShown = 100;

// Another registry knows only the console's login, and nothing of the person.
wire::Result<registry::RegistryClient> registry_to_browse(Call& call) {
  bool is_other = false;
  call.on_shard([&](api::Services& services) {
    is_other = !services.config->get_string(kOtherRegistryConfig).empty();
  });
  if (is_other) {
    if (auto allowed = check_cluster_right(call.client, Need::kDescribeCluster); !allowed.ok())
      return allowed.error();
  }
  return schema_registry(call);
}

// A browser would round long numbers if it indented the schema itself.
std::string indented_version(const wire::Json& version) {
  JsonWriter json;
  json.object();
  for (const wire::Json& member : version.items()) {
    const auto inner = wire::Json::parse(member.name() == "schema" ? member.text() : "");
    inner.ok() ? json.field(member.name(), json_text(*inner, {.indents = true}))
               : json.key(member.name()).raw(json_text(member));
  }
  return json.take();
}

void write_messages_in(const schema::protobuf::Scope& scope, const std::string& prefix,
                       JsonWriter& json) {
  for (const schema::protobuf::NamedType& type : scope.types) {
    if (type.is_enum) continue;
    json.value(prefix + type.name);
    write_messages_in(type, prefix + type.name + '.', json);
  }
}

// Writes the names of a Protobuf schema's messages.  Another registry may have a text that does not
// parse here.  It has no messages then, and the attempt to encode by it says why.
void write_messages(const wire::Json& version, JsonWriter& json) {
  json.array("messages");
  if (version["schemaType"].text() == "PROTOBUF") {
    if (const auto file = schema::protobuf::parse_text(version["schema"].text()); file.ok())
      write_messages_in(*file, "", json);
  }
  json.end();
}

}  // namespace

bool has_schema_registry(const api::Services& services) {
  return services.clients.schema_registry != nullptr ||
         !services.config->get_string(kOtherRegistryConfig).empty();
}

void write_registry_address(const api::Services& services, const http::ServerRequest& request,
                            JsonWriter& json) {
  json.key("schema_registry");
  if (services.clients.schema_registry == nullptr) return void(json.null());
  const std::string listener = services.config->get_list(http_ports::kRegistryConfig).front();
  auto address = cluster::config::parse_host_and_port(listener).value();
  const auto ip = os::IpAddress::parse(address.host);
  if (address.host.empty() || (ip && ip->is_any())) {
    const auto console_url = http::parse_url("http://" + request.host);
    address.host = console_url ? console_url->host : request.local_ip;
  }
  const bool has_tls = !services.config->get_string("odradek.schema.registry.tls.listener").empty();
  const std::string url =
      fmt::format("{}://{}", has_tls ? "https" : "http",
                  os::host_and_port(address.host, services.clients.schema_registry->tcp_port()));
  json.object().field("url", url).end();
}

wire::Result<registry::RegistryClient> schema_registry(Call& call) {
  wire::Result<registry::RegistryClient> own = client::wrong(
      "there is no schema registry: start the broker with --schema-registry, or set "
      "odradek.http.console.schema.registry.url");
  registry::RegistryClient::Address other{.url = {}, .timeout_ms = kOtherRegistryTimeoutMs};
  call.on_shard([&](api::Services& services) {
    other.url = services.config->get_string(kOtherRegistryConfig);
    if (http_ports::RegistryPort* const port = services.clients.schema_registry)
      own = port->client_for(call.user, call.request.peer_ip);
  });
  return other.url.empty() ? own : registry::RegistryClient::at(other);
}

http::ServerResponse get_subjects(Call& call, History&) {
  const std::string filter = wire::to_lower(call.find("filter").value_or(""));
  const auto offset = static_cast<size_t>(call.integer("offset", 0, 0, INT32_MAX));
  if (!call.status.ok()) return error_response(call.status.error());
  const auto registry = registry_to_browse(call);
  if (!registry.ok()) return error_response(registry.error());
  const auto names = registry->call({.target = "/subjects"});
  if (!names.ok()) return error_response(names.error());
  JsonWriter json;
  json.object().array("subjects");
  size_t total = 0;
  for (const wire::Json& name : names->items()) {
    if (!has_text(name.text(), filter) || total++ < offset || total > offset + kSubjectsShown)
      continue;
    const auto latest =
        registry->call({.target = registry::subject_path(name.text()) + "/versions/latest"});
    if (!latest.ok() && latest.error().code == wire::ErrorCode::kResourceNotFound) continue;
    if (!latest.ok()) return error_response(latest.error());
    const wire::Json& type = (*latest)["schemaType"];
    json.object().field("name", name.text()).field("type", type.is_string() ? type.text() : "AVRO");
    json.field("version", (*latest)["version"].integer())
        .field("id", (*latest)["id"].integer())
        .end();
  }
  return json_response(json.end().field("total", total).take());
}

http::ServerResponse get_subject(Call& call, History&) {
  const std::string name = call.required("name");
  const int64_t asked = call.integer("version", -1, 1, INT32_MAX);
  if (!call.status.ok()) return error_response(call.status.error());
  const auto registry = registry_to_browse(call);
  if (!registry.ok()) return error_response(registry.error());
  const std::string path = registry::subject_path(name) + "/versions";
  const auto versions = registry->call({.target = path});
  if (!versions.ok()) return error_response(versions.error());
  const auto shown = registry->call({.target = fmt::format("{}/{}", path, asked)});
  if (!shown.ok()) return error_response(shown.error());
  const auto config = registry->call(
      {.target = "/config/" + wire::percent_encoded(name) + "?defaultToGlobal=true"});
  JsonWriter json;
  json.object()
      .key("versions")
      .raw(json_text(*versions))
      .key("shown")
      .raw(indented_version(*shown));
  write_messages(*shown, json);
  json.known("compatibility", config.ok() ? (*config)["compatibilityLevel"].text() : "");
  int64_t previous = 0;
  for (const wire::Json& each : versions->items()) {
    if (each.integer() < (*shown)["version"].integer())
      previous = std::max(previous, each.integer().value_or(0));
  }
  if (previous == 0) return json_response(json.key("previous").null().take());
  const auto before = registry->call({.target = fmt::format("{}/{}", path, previous)});
  if (!before.ok()) return error_response(before.error());
  return json_response(json.key("previous").raw(indented_version(*before)).take());
}

}  // namespace console
