// Whether Apache Kafka 4, which has removed old versions of requests (KIP-896), would serve the
// clients of a report.
//
// The versions are those that the newest release in cluster/config/release_table.cc serves.  They
// differ from the KIP's first list, and from what Kafka advertises for Produce.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/broker/testing/intercept/report/report.h"

namespace api::report {

// From best to worst.
enum class Verdict : uint8_t { kOk, kUnknown, kRefused };
std::string_view verdict_name(Verdict verdict);

// The texts below contain nothing that a client has chosen.
struct Reason {
  Verdict verdict = Verdict::kUnknown;
  std::string text;
};

struct ClientVerdict {
  Verdict verdict = Verdict::kOk;
  std::vector<Reason> reasons;
};

struct ReportVerdict {
  Verdict verdict = Verdict::kOk;
  std::string summary;
  std::vector<std::string> notes;  // what the report lacks, or cannot know
};

bool is_removed_in_kafka4(RequestKind request);

// False for what a client sends to connect, log in and look at the cluster, as a readiness probe does.
bool is_work(wire::ApiKey api);
bool has_worked(const Client& client);
// True for what a producer or consumer sends to write, to read, or as a member of a group.  An admin
// client that lists or describes groups sends none of these.
bool uses_records_or_group(wire::ApiKey api);

// Whether the report may lack all the traffic of a broker.
bool lacks_broker(const Report& report);

// "as Kafka 2.8", or for null "without --as-version".
std::string describe_emulation(const cluster::config::Release* emulated);

// `emulated` is null if the broker has offered all of its versions.
Verdict judge_request(RequestKind request, const cluster::config::Release* emulated);
ClientVerdict judge_client(const Client& client, const cluster::config::Release* emulated);
ReportVerdict judge_report(const Report& report);

}  // namespace api::report
