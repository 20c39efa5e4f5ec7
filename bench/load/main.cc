// odradek_load: the same load against any Kafka broker, one measurement a run, one JSON line on
// standard output.
#include <cstdio>
#include <iostream>
#include <map>

#include <CLI/CLI.hpp>
#include <nlohmann/json.hpp>

#include "bench/load/clock.h"
#include "bench/load/consumer.h"
#include "bench/load/end_to_end.h"
#include "bench/load/groups.h"
#include "bench/load/keyed.h"
#include "bench/load/log_walk.h"
#include "bench/load/process.h"
#include "bench/load/replayer.h"
#include "bench/load/topic.h"
#include "bench/load/verify.h"
#include "cmd/platform/os/text_file.h"
#include "wire/error_code.h"

namespace {

using Json = nlohmann::ordered_json;
using load::Mode;

const std::map<std::string, Mode> kModes = {
    {"produce", Mode::kProduce},   {"fetch", Mode::kFetch},
    {"commit", Mode::kCommit},     {"api-versions", Mode::kApiVersions},
    {"metadata", Mode::kMetadata}, {"end-to-end", Mode::kEndToEnd},
    {"verify", Mode::kVerify},     {"check", Mode::kCheck},
    {"create", Mode::kCreate},     {"heartbeat", Mode::kHeartbeat},
    {"share", Mode::kShare},       {"keyed", Mode::kKeyed},
    {"consume", Mode::kConsume}};

const std::map<std::string, load::Client> kClients = {{"librdkafka", load::Client::kLibrdkafka},
                                                      {"java", load::Client::kJava}};

const std::map<std::string, wire::CompressionType> kCodecs = {
    {"none", wire::CompressionType::kNone},
    {"gzip", wire::CompressionType::kGzip},
    {"snappy", wire::CompressionType::kSnappy},
    {"lz4", wire::CompressionType::kLz4},
    {"zstd", wire::CompressionType::kZstd}};

constexpr double kMiB = 1024.0 * 1024;

double share(double part, double whole) {
  return whole > 0 ? part / whole : 0;
}

double mib(int64_t bytes) {
  return static_cast<double>(bytes) / kMiB;
}

Json latencies(const load::Histogram& histogram) {
  const auto us = [](int64_t ns) { return static_cast<double>(ns) / 1000; };
  return {{"p50_us", us(histogram.percentile_ns(0.5))},
          {"p90_us", us(histogram.percentile_ns(0.9))},
          {"p99_us", us(histogram.percentile_ns(0.99))},
          {"p999_us", us(histogram.percentile_ns(0.999))},
          {"max_us", us(histogram.max_ns())},
          {"count", histogram.count()}};
}

Json costs(double seconds, int64_t requests, int64_t bytes, double broker_cpu, double client_cpu) {
  return {{"seconds", seconds},
          {"requests", requests},
          {"requests_per_s", share(static_cast<double>(requests), seconds)},
          {"mib_per_s", share(mib(bytes), seconds)},
          {"broker_cpu_seconds", broker_cpu},
          {"broker_cpu_s_per_gib", share(broker_cpu, mib(bytes) / 1024)},
          {"broker_cpu_us_per_request", share(broker_cpu * 1e6, static_cast<double>(requests))},
          {"broker_cpu_share", share(broker_cpu, seconds)},
          {"client_cpu_share", share(client_cpu, seconds)}};
}

Json figures(const load::Measurement& run) {
  Json json =
      costs(run.seconds, run.requests, run.bytes, run.broker_cpu_seconds, run.client_cpu_seconds);
  json["latency"] = latencies(run.latency);
  json["rss_mib"] = mib(run.resident_bytes);
  return json;
}

wire::Result<Json> replay(const load::Options& options) {
  auto workload = load::prepare(options);
  if (!workload.ok()) return workload.error();
  if (options.waits) {
    std::cout << "ready" << std::endl;
    std::cin.ignore(1);
  }
  const load::Options measured = load::under_load(options);
  load::Replayer replayer(measured, *workload);
  auto run = replayer.run();
  if (!run.ok()) return run.error();
  Json json = figures(*run);
  if (options.idle_connections > 0) {
    json["rss_kib_per_idle_connection"] =
        static_cast<double>(run->resident_bytes_idle - run->resident_bytes_before) / 1024 /
        options.idle_connections;
  }
  return json;
}

wire::Result<Json> end_to_end(const load::Options& options) {
  auto run = load::run_end_to_end(options);
  if (!run.ok()) return run.error();
  Json json = costs(run->seconds, run->records, run->records * options.record_bytes,
                    run->broker_cpu_seconds, run->client_cpu_seconds);
  json["latency"] = latencies(run->consumed);
  json["acknowledged"] = latencies(run->acknowledged);
  json["rss_mib"] = mib(run->resident_bytes);
  return json;
}

wire::Result<Json> keyed(const load::Options& options) {
  auto run = load::run_keyed_producer(options);
  if (!run.ok()) return run.error();
  Json json = costs(run->seconds, run->requests, run->records * options.record_bytes,
                    run->broker_cpu_seconds, run->client_cpu_seconds);
  json["records_per_s"] = share(static_cast<double>(run->records), run->seconds);
  json["records_in_all"] = run->records_in_all;
  json["machine_cpu_share"] = share(run->machine_cpu_seconds, run->seconds);
  json["latency"] = latencies(run->latency);
  json["lateness"] = latencies(run->lateness);
  return json;
}

wire::Result<Json> create(const load::Options& options) {
  const int64_t began = load::monotonic_ns();
  if (auto created = load::create_topic(options); !created.ok()) return created.error();
  return Json{{"seconds", static_cast<double>(load::monotonic_ns() - began) / load::kNsPerSecond},
              {"rss_mib", mib(load::resident_bytes_of(options.broker_pids))}};
}

wire::Result<Json> run(const load::Options& options) {
  switch (options.mode) {
    case Mode::kEndToEnd:
      return end_to_end(options);
    case Mode::kKeyed:
      return keyed(options);
    case Mode::kConsume: {
      const auto consumed = load::run_consumer(options);
      if (!consumed.ok()) return consumed.error();
      return Json{
          {"records_per_s", share(static_cast<double>(consumed->requests), consumed->seconds)},
          {"mib_per_s", share(mib(consumed->bytes), consumed->seconds)}};
    }
    case Mode::kCreate:
      return create(options);
    case Mode::kShare: {
      const auto consumed = load::run_share_consumers(options);
      if (!consumed.ok()) return consumed.error();
      return figures(*consumed);
    }
    case Mode::kVerify: {
      auto verified = load::verify(options);
      if (!verified.ok()) return verified.error();
      return Json{{"batches", verified->batches}, {"records", verified->records}};
    }
    case Mode::kCheck: {
      auto checked = load::check_logs(options);
      if (!checked.ok()) return checked.error();
      return Json{{"batches", checked->batches},
                  {"records", checked->records},
                  {"mib", mib(checked->bytes)}};
    }
    default:
      return replay(options);
  }
}

void add_options(CLI::App& app, load::Options& options, std::string& authority) {
  app.add_option("mode", options.mode, "what is done")
      ->required()
      ->transform(CLI::CheckedTransformer(kModes));
  app.add_option("--host", options.host);
  app.add_option("--port", options.port)->required();
  app.add_option("--load-port", options.load_port, "of another broker, which gets the load");
  app.add_option("--tls-authority", authority,
                 "over TLS; PEM file that the broker's certificate is checked with");
  app.add_option("--topic", options.topic, "made if there is none");
  app.add_option("--topic-config", options.topic_configs, "KEY=VALUE of a topic that is made");
  app.add_option("--replicas", options.replicas,
                 "ids of the brokers of a topic that is made, the leader first")
      ->delimiter(',');
  app.add_option("--replication-factor", options.replication_factor, "without --replicas");
  app.add_option("--client", options.client, "whose batching (keyed)")
      ->transform(CLI::CheckedTransformer(kClients));
  app.add_option("--evict", options.evicted_file,
                 "the segment; what is read leaves the cache (fetch)");
  app.add_option("--partitions", options.partitions, "requests go to them in turn");
  app.add_option("--connections", options.connections);
  app.add_option("--idle-connections", options.idle_connections, "silent ones beside them");
  app.add_option("--depth", options.depth, "requests in flight on each connection");
  app.add_option("--groups", options.groups, "that commit, or send heartbeats");
  app.add_option("--members", options.members, "of each group that sends heartbeats");
  app.add_option("--acks", options.acks, "1 or -1");
  app.add_option("--batch-bytes", options.batch_bytes, "on the wire");
  app.add_option("--record-bytes", options.record_bytes);
  app.add_option("--compression", options.compression)->transform(CLI::CheckedTransformer(kCodecs));
  app.add_option("--fetch-bytes", options.fetch_bytes, "of one answer");
  app.add_option("--fill-bytes", options.fill_bytes, "that a topic to be fetched holds at least");
  app.add_option("--lag", options.lag_records,
                 "records behind the end of each partition (consume)");
  app.add_option("--passes", options.passes, "ends after the log was read so often (fetch)");
  app.add_option("--rate", options.rate,
                 "requests (keyed: records) per second; 0: as answers come");
  app.add_option("--warm-up", options.warm_up_seconds, "seconds that do not count");
  app.add_option("--seconds", options.seconds, "of load");
  app.add_option("--requests", options.requests_max, "ends after so many");
  app.add_flag("--wait", options.waits, "says `ready` before the load, and waits for a line");
  app.add_option("--broker-pid", options.broker_pids, "whose CPU time is measured: one, or several")
      ->delimiter(',');
}

int fail(const wire::Error& error) {
  std::fprintf(stderr, "odradek_load: %s (%s)\n", error.detail.c_str(),
               std::string(wire::error_name(error.code)).c_str());
  return 1;
}

}  // namespace

int main(int argc, char** argv) {
  load::Options options;
  CLI::App app("Raw load against a Kafka broker; prints one JSON line.");
  std::string authority;
  add_options(app, options, authority);
  CLI11_PARSE(app, argc, argv);
  load::allow_many_files();
  if (!authority.empty()) {
    tls::TlsSettings settings;
    settings.trust_store.location = authority;
    settings.checks_host = false;
    auto tls = tls::TlsContext::for_client(settings, os::read_bytes);
    if (!tls.ok()) return fail(tls.error());
    options.tls = *tls;
  }
  auto result = run(options);
  if (!result.ok()) return fail(result.error());
  std::cout << result->dump() << "\n";
  return 0;
}
