#include "cmd/broker/testing/intercept/report/verdict.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/core.h>

#include "cluster/config/config_def.h"
#include "wire/base/text.h"

namespace api::report {
namespace {

using cluster::config::Release;

struct ServedVersions {
  int64_t min = 0;
  int64_t max = -1;  // -1: the release lacks the API
};

// By release, then by API key.  value_in() is too slow to call for each request.
std::vector<std::vector<ServedVersions>> read_served_versions() {
  std::vector<std::vector<ServedVersions>> table;
  std::vector<ServedVersions> row(static_cast<size_t>(wire::all_apis().back().key) + 1);
  for (const Release& release : cluster::config::releases()) {
    for (const std::string_view change : wire::split_words(release.apis, " ")) {
      const auto words = wire::split_words(change, "=-");
      ServedVersions served;
      if (words.size() == 3)
        served = {cluster::config::to_long(words[1]), cluster::config::to_long(words[2])};
      for (const wire::ApiInfo& api : wire::all_apis()) {
        if (api.name == words[0]) row[static_cast<size_t>(api.key)] = served;
      }
    }
    table.push_back(row);
  }
  return table;
}

ServedVersions served_by(const Release& release, wire::ApiKey api) {
  static const auto kTable = read_served_versions();
  const auto position = static_cast<size_t>(&release - cluster::config::releases().data());
  return kTable[position][static_cast<size_t>(api)];
}

const Release& kafka4() {
  return cluster::config::releases().back();
}

std::string describe_refusal(RequestKind request) {
  const char* const more = request.api == wire::ApiKey::kProduce
                               ? ", with message format v2. It advertises the older versions, but "
                                 "closes the connection"
                               : "";
  return fmt::format("{} v{}: Kafka 4 needs v{} or later{}.", wire::api_name(request.api),
                     request.version, served_by(kafka4(), request.api).min, more);
}

std::string describe_doubt(RequestKind request, const Release& emulated) {
  return fmt::format(
      "{} v{}: Kafka 4 needs v{} or later, which Kafka {} does not offer. Run without "
      "--as-version to see whether the client can use it.",
      wire::api_name(request.api), request.version, served_by(kafka4(), request.api).min,
      emulated.name);
}

// Kafka 4 has kept all versions of these, so they say nothing about a client.
bool is_part_of_connecting(wire::ApiKey api) {
  return api == wire::ApiKey::kApiVersions || api == wire::ApiKey::kMetadata ||
         api == wire::ApiKey::kSaslHandshake || api == wire::ApiKey::kSaslAuthenticate;
}

bool has_only_connected(const Client& client) {
  return std::ranges::all_of(
      client.requests, [](const auto& entry) { return is_part_of_connecting(entry.first.api); });
}

bool has_unread_request(const Client& client) {
  return std::any_of(client.errors.begin(), client.errors.end(),
                     [](const auto& entry) { return !entry.first.api; });
}

bool hides_removed_versions(const Release* emulated) {
  return emulated != nullptr && served_by(*emulated, wire::ApiKey::kFetch).min > 0;
}

// A readiness probe, for example.  If the broker hides the removed versions, a client that needs them
// looks the same, because it gives up after Metadata.
bool is_idle_client(const Client& client, const Release* emulated) {
  return has_only_connected(client) && !has_unread_request(client) &&
         client.dropped_requests == 0 && !hides_removed_versions(emulated);
}

void add_broker_notes(const Report& report, std::vector<std::string>& notes) {
  std::vector<int32_t> off;
  std::vector<int32_t> not_read;
  for (const auto& [id, broker] : report.brokers) {
    if (broker.state == Broker::State::kOff) off.push_back(id);
    if (broker.state == Broker::State::kNotRead) not_read.push_back(id);
    if (broker.unclean_stops > 0) {
      notes.push_back(fmt::format(
          "Broker {} did not stop cleanly. Its last requests before that may be missing.", id));
    }
  }
  const auto named = [](const std::vector<int32_t>& ids) {
    return (ids.size() == 1 ? "broker " : "brokers ") + wire::join(ids, ", ");
  };
  if (!off.empty()) {
    notes.push_back(
        fmt::format("Recording is off on {}. `odradek report start` turns it on.", named(off)));
  }
  if (!not_read.empty()) {
    notes.push_back(fmt::format(
        "The requests to {} are missing. `odradek report` reads all brokers that are running.",
        named(not_read)));
  }
}

void add_limit_notes(const Report& report, std::vector<std::string>& notes) {
  bool has_others = false;
  int64_t requests = 0;
  int64_t errors = 0;
  for (const auto& [key, client] : report.clients()) {
    has_others |= key.id_pattern == kOthers;
    requests += client.dropped_requests;
    errors += client.dropped_errors;
  }
  if (has_others) {
    notes.push_back(fmt::format(
        "The report keeps {} clients apart, and {} with the same software. It counts the rest "
        "together, as {}.",
        Report::kClientsMax, Report::kClientsPerSoftwareMax, kOthers));
  }
  if (requests > 0 || errors > 0) {
    notes.push_back(
        fmt::format("The report is full, and has dropped the details of {} requests and {} errors.",
                    requests, errors));
  }
}

std::string scope_note(const Release* emulated) {
  return "The verdict covers only the requests that were sent. " +
         (hides_removed_versions(emulated)
              ? std::string("A client that finds no common version sends none: run without "
                            "--as-version to see the version that it needs.")
              : fmt::format("A client may choose other versions when it sees those of Kafka 4: "
                            "confirm with --as-version {}.",
                            kafka4().name));
}

std::string summarize(size_t clients, size_t refused, size_t unknown) {
  if (clients == 0) return "No client was recorded. Odradek's own commands are left out.";
  const std::string all = fmt::format("{} client{}", clients, clients == 1 ? "" : "s");
  const std::string_view release = kafka4().name;
  if (refused > 0)
    return fmt::format("Apache Kafka {} would refuse {} of {} (KIP-896).", release, refused, all);
  if (unknown > 0) {
    return fmt::format("For {} of {}, this run gives no verdict on Apache Kafka {}.", unknown, all,
                       release);
  }
  return fmt::format("Apache Kafka {} serves every request version that {} used.", release, all);
}

}  // namespace

std::string_view verdict_name(Verdict verdict) {
  if (verdict == Verdict::kOk) return "ok";
  return verdict == Verdict::kRefused ? "refused" : "unknown";
}

bool is_removed_in_kafka4(RequestKind request) {
  // Every release responds to any version of ApiVersions (KIP-35).
  return request.api != wire::ApiKey::kApiVersions &&
         request.version < served_by(kafka4(), request.api).min;
}

bool is_work(wire::ApiKey api) {
  return !is_part_of_connecting(api) && api != wire::ApiKey::kDescribeCluster &&
         api != wire::ApiKey::kGetTelemetrySubscriptions && api != wire::ApiKey::kPushTelemetry;
}

bool has_worked(const Client& client) {
  return std::ranges::any_of(client.requests,
                             [](const auto& entry) { return is_work(entry.first.api); });
}

bool uses_records_or_group(wire::ApiKey api) {
  using Key = wire::ApiKey;
  constexpr std::array kApis = {Key::kProduce,
                                Key::kFetch,
                                Key::kShareFetch,
                                Key::kJoinGroup,
                                Key::kSyncGroup,
                                Key::kHeartbeat,
                                Key::kOffsetCommit,
                                Key::kTxnOffsetCommit,
                                Key::kConsumerGroupHeartbeat,
                                Key::kShareGroupHeartbeat,
                                Key::kStreamsGroupHeartbeat};
  return std::ranges::find(kApis, api) != kApis.end();
}

bool lacks_broker(const Report& report) {
  const auto has_any = [&report](Broker::State state) {
    return std::ranges::any_of(report.brokers,
                               [state](const auto& entry) { return entry.second.state == state; });
  };
  return has_any(Broker::State::kNotRead) ||
         (has_any(Broker::State::kOff) && has_any(Broker::State::kRecording));
}

std::string describe_emulation(const Release* emulated) {
  return emulated == nullptr ? "without --as-version" : fmt::format("as Kafka {}", emulated->name);
}

Verdict judge_request(RequestKind request, const Release* emulated) {
  if (!is_removed_in_kafka4(request)) return Verdict::kOk;
  const bool had_choice = emulated == nullptr || served_by(*emulated, request.api).max >=
                                                     served_by(kafka4(), request.api).min;
  return had_choice ? Verdict::kRefused : Verdict::kUnknown;
}

ClientVerdict judge_client(const Client& client, const Release* emulated) {
  ClientVerdict result;
  const auto add = [&result](Verdict verdict, std::string text) {
    result.verdict = std::max(result.verdict, verdict);
    result.reasons.push_back({verdict, std::move(text)});
  };
  for (const auto& [request, count] : client.requests) {
    const Verdict verdict = judge_request(request, emulated);
    if (verdict == Verdict::kRefused) add(verdict, describe_refusal(request));
    if (verdict == Verdict::kUnknown) add(verdict, describe_doubt(request, *emulated));
  }
  if (client.sends_old_message_format)
    add(Verdict::kRefused, "Message format v0 or v1: Kafka 4 accepts only v2.");
  if (client.skips_sasl_handshake)
    add(Verdict::kRefused, "Kerberos login without SaslHandshake: Kafka 4 needs the handshake.");
  if (client.dropped_requests > 0)
    add(Verdict::kUnknown, "The report had no room for some of this client's requests.");
  if (has_unread_request(client)) {
    add(Verdict::kUnknown,
        "The broker closed a connection without reading the next request. See the errors.");
  } else if (has_only_connected(client)) {
    add(Verdict::kUnknown,
        "The client sent nothing beyond Metadata. It had no work, or gave up before it.");
  }
  return result;
}

ReportVerdict judge_report(const Report& report) {
  size_t refused = 0;
  size_t unknown = 0;
  size_t idle = 0;
  for (const auto& [key, client] : report.clients()) {
    const Release* const emulated = report.release_of(key);
    const Verdict verdict = judge_client(client, emulated).verdict;
    if (verdict == Verdict::kRefused) ++refused;
    if (verdict == Verdict::kUnknown) ++(is_idle_client(client, emulated) ? idle : unknown);
  }
  // Idle clients do not change the verdict on the others, and alone they give none.
  if (idle == report.clients().size()) unknown = std::exchange(idle, 0);
  ReportVerdict result;
  result.notes = report.notes;
  result.summary = summarize(report.clients().size() - idle, refused, unknown);
  if (idle > 0) {
    result.summary += fmt::format(" {} more sent nothing beyond Metadata, and {} not judged.", idle,
                                  idle == 1 ? "is" : "are");
  }
  add_broker_notes(report, result.notes);
  if (lacks_broker(report)) result.summary += " The report does not cover all brokers.";
  if (report.is_partial) result.summary += " The report is incomplete: see its notes.";
  add_limit_notes(report, result.notes);
  if (report.findings)
    result.notes.insert(result.notes.end(), report.findings->notes.begin(),
                        report.findings->notes.end());
  if (unknown > 0 || lacks_broker(report) || report.is_partial || report.clients().empty())
    result.verdict = Verdict::kUnknown;
  if (refused > 0) {
    result.verdict = Verdict::kRefused;
    result.notes.emplace_back(
        "Upgrade a refused client, or remove the setting that pins its protocol version, such as "
        "kafka-python's `api_version`.");
  }
  if (!report.clients().empty()) result.notes.push_back(scope_note(report.release));
  return result;
}

}  // namespace api::report
