#include "cmd/broker/testing/intercept/report/report_json.h"

#include <algorithm>
#include <array>
#include <span>

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include "cmd/broker/testing/intercept/report/verdict.h"
#include "wire/base/utf8.h"
#include "wire/json/json_text.h"
#include "wire/json/json_writer.h"

namespace api::report {
namespace {

constexpr int64_t kFormatVersion = 1;
// By Broker::State.
constexpr std::array<std::string_view, 3> kStateNames = {"not_read", "off", "recording"};

void write_ids(std::string_view name, const IdSample& ids, wire::JsonWriter& json) {
  json.array(name);
  for (const std::string& id : ids.all()) json.value(id);
  json.end();
}

void write_client(const ClientKey& key, const Client& client,
                  const cluster::config::Release* release, wire::JsonWriter& json) {
  const ClientVerdict judged = judge_client(client, release);
  json.object().field("client_id_pattern", key.id_pattern);
  write_ids("client_ids", client.ids, json);
  json.known("software_name", key.software_name).known("software_version", key.software_version);
  json.known("as_version", release == nullptr ? "" : release->name);
  json.field("verdict", verdict_name(judged.verdict)).array("findings");
  for (const Reason& reason : judged.reasons)
    json.object().field("verdict", verdict_name(reason.verdict)).field("text", reason.text).end();
  write_ids("legacy_client_ids", client.legacy_ids, json.end());
  json.field("request_count", client.request_count()).array("requests");
  for (const auto& [kind, count] : client.requests) {
    json.object().field("api", wire::api_name(kind.api)).field("version", kind.version);
    json.field("count", count).field("verdict", verdict_name(judge_request(kind, release))).end();
  }
  json.end().field("error_count", client.error_count()).array("errors");
  for (const auto& [kind, count] : client.errors) {
    json.object().known("api", kind.api ? wire::api_name(*kind.api) : "");
    json.field("error", kind.name).known("detail", kind.detail).field("count", count).end();
  }
  json.end().field("dropped_requests", client.dropped_requests);
  json.field("dropped_errors", client.dropped_errors);
  json.field("was_served", client.was_served);
  json.field("skips_sasl_handshake", client.skips_sasl_handshake);
  json.field("sends_old_message_format", client.sends_old_message_format).end();
}

void write_finding(const Finding& finding, wire::JsonWriter& json) {
  json.object().field("kind", finding.kind_name()).field("certain_loss", finding.is_certain_loss);
  json.field("client_id", finding.client_id).known("group_id", finding.group_id);
  json.known("transactional_id", finding.transactional_id);
  json.known("topic", finding.topic).known("partition", finding.partition);
  json.known("first_offset", finding.first_offset).known("last_offset", finding.last_offset);
  json.known("record_count", finding.record_count);
  json.field("text", finding.description(wire::escape_controls));
  json.field("remedy", finding.remedy()).end();
}

// Goes on after a member that is missing or wrong, and remembers the first one.
class ReportParser {
 public:
  using Json = nlohmann::ordered_json;

  wire::Result<Report> parse(const Json& json) {
    Report report;
    integer(json, "format_version", kFormatVersion, kFormatVersion);
    report.release = release(json);
    for (const Json& entry : array(json, "brokers")) {
      const auto id = static_cast<wire::NodeId>(integer(entry, "node_id", 0, INT32_MAX));
      report.brokers[id] = {state(entry), count(entry, "unclean_stops")};
    }
    for (const Json& entry : array(json, "clients")) {
      const ClientKey key{bounded_name(text(entry, "software_name")),
                          bounded_name(text(entry, "software_version")),
                          bounded_name(text(entry, "client_id_pattern"))};
      // Brokers up to 0.3.0 do not write it for a client.
      const auto* const emulated = entry.contains("as_version") ? release(entry) : report.release;
      report.merge(report.key_for(key, emulated), client(entry));
    }
    if (wrong_member_ == nullptr) return report;
    return wire::Error{wire::ErrorCode::kCorruptMessage,
                       fmt::format("it is no report of format version {}: {} is missing or wrong",
                                   kFormatVersion, wrong_member_)};
  }

 private:
  const cluster::config::Release* release(const Json& json) {
    const std::string name = text(json, "as_version");
    if (name.empty()) return nullptr;
    const auto found = cluster::config::find_release(name);
    return check(found.ok(), "as_version") ? *found : nullptr;
  }

  Client client(const Json& json) {
    Client read;
    read.ids = ids(json, "client_ids");
    read.legacy_ids = ids(json, "legacy_client_ids");
    for (const Json& entry : array(json, "requests")) {
      const auto version = static_cast<int16_t>(integer(entry, "version", INT16_MIN, INT16_MAX));
      read.requests[{api_key(entry), version}] = count(entry, "count");
    }
    for (const Json& entry : array(json, "errors")) {
      ErrorKind kind{std::nullopt, bounded_name(text(entry, "error")), text(entry, "detail")};
      if (!text(entry, "api").empty()) kind.api = api_key(entry);
      read.errors[kind] = count(entry, "count");
    }
    read.dropped_requests = count(json, "dropped_requests");
    read.dropped_errors = count(json, "dropped_errors");
    // Brokers up to 0.4.0 do not write it.
    read.was_served = json.contains("was_served") && flag(json, "was_served");
    read.skips_sasl_handshake = flag(json, "skips_sasl_handshake");
    read.sends_old_message_format = flag(json, "sends_old_message_format");
    return read;
  }

  IdSample ids(const Json& json, const char* name) {
    IdSample sample;
    for (const Json& id : array(json, name)) {
      if (check(id.is_string(), name)) sample.add(bounded_name(id.get<std::string>()));
    }
    return sample;
  }

  wire::ApiKey api_key(const Json& json) {
    const std::string name = text(json, "api");
    for (const wire::ApiInfo& info : wire::all_apis()) {
      if (info.name == name) return info.key;
    }
    check(false, "api");
    return {};
  }

  Broker::State state(const Json& json) {
    const auto* const found =
        std::find(kStateNames.begin(), kStateNames.end(), text(json, "state"));
    if (!check(found != kStateNames.end(), "state")) return {};
    return static_cast<Broker::State>(found - kStateNames.begin());
  }

  std::span<const Json> array(const Json& json, const char* name) {
    const auto* const elements = member(json, name).get_ptr<const Json::array_t*>();
    if (!check(elements != nullptr, name)) return {};
    return *elements;
  }

  // Empty for null.
  std::string text(const Json& json, const char* name) {
    const Json& value = member(json, name);
    return !value.is_null() && check(value.is_string(), name) ? value.get<std::string>() : "";
  }

  int64_t integer(const Json& json, const char* name, int64_t min, int64_t max) {
    const Json& value = member(json, name);
    const int64_t number = value.is_number_integer() ? value.get<int64_t>() : min - 1;
    return check(number >= min && number <= max, name) ? number : min;
  }

  int64_t count(const Json& json, const char* name) { return integer(json, name, 0, kCountMax); }

  bool flag(const Json& json, const char* name) {
    const Json& value = member(json, name);
    return check(value.is_boolean(), name) && value.get<bool>();
  }

  const Json& member(const Json& json, const char* name) {
    static const Json kNull;
    const auto found = json.find(name);
    return check(found != json.end(), name) ? *found : kNull;
  }

  bool check(bool is_right, const char* name) {
    if (!is_right && wrong_member_ == nullptr) wrong_member_ = name;
    return is_right;
  }

  const char* wrong_member_ = nullptr;
};

}  // namespace

std::string report_json(const Report& report) {
  const ReportVerdict judged = judge_report(report);
  wire::JsonWriter json;
  json.object().field("format_version", kFormatVersion);
  json.known("as_version", report.release == nullptr ? "" : report.release->name);
  json.field("verdict", verdict_name(judged.verdict)).field("summary", judged.summary);
  json.field("notes", judged.notes);
  if (report.findings) {
    json.array("findings");
    for (const Finding& finding : report.findings->all) write_finding(finding, json);
    json.end();
  }
  json.array("brokers");
  for (const auto& [id, broker] : report.brokers) {
    json.object().field("node_id", id);
    json.field("state", kStateNames[static_cast<size_t>(broker.state)]);
    json.field("unclean_stops", broker.unclean_stops).end();
  }
  json.end().array("clients");
  for (const auto& [key, client] : report.clients())
    write_client(key, client, report.release_of(key), json);
  return json.take();
}

wire::Result<Report> parse_report(std::string_view text) {
  return ReportParser().parse(wire::parse_json(text));
}

}  // namespace api::report
