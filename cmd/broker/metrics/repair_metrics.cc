#include "cmd/broker/metrics/repair_metrics.h"

#include <algorithm>
#include <string_view>

#include "cluster/replica/replica_set.h"
#include "cmd/broker/metrics/exposition.h"

namespace metrics {
namespace {

using cluster::replica::ReplicaReport;

void write_repair_counts(const cluster::replica::RepairCounts& counts,
                         std::vector<std::string>& page) {
  write_metric("odradek_damaged_batches_total", MetricType::kCounter,
               "Damaged batches that reads or the scrub have found.", counts.damaged_batches, page);
  write_metric("odradek_suspect_marks_total", MetricType::kCounter,
               "Times that a replica has become suspect.", counts.suspect_replicas, page);
  Family repairs("odradek_repairs_total", MetricType::kCounter,
                 "Damaged batches that were overwritten, and suspect replicas that were copied.");
  repairs.sample({{"kind", "overwrite"}}, counts.overwritten_batches);
  repairs.sample({{"kind", "copy"}}, counts.copied_replicas);
  page.push_back(repairs.take());
  write_metric("odradek_accepted_losses_total", MetricType::kCounter,
               "Times that a replica has gone on without records that it may have lost.",
               counts.accepted_losses, page);
  write_metric("odradek_refused_truncations_total", MetricType::kCounter,
               "Times that a follower has refused to truncate below its high watermark.",
               counts.refused_truncations, page);
}

}  // namespace

void write_repairs(const cluster::replica::ReplicaSet& replicas, std::vector<std::string>& page) {
  write_repair_counts(replicas.repair_counts(), page);
  const std::vector<ReplicaReport> reports = replicas.reports();
  const auto gauge = [&](std::string_view name, std::string_view help,
                         bool (*counts)(const ReplicaReport&)) {
    write_metric(name, MetricType::kGauge, help, int64_t{std::ranges::count_if(reports, counts)},
                 page);
  };
  gauge("odradek_damaged_replicas", "Replicas with a damaged batch that is not overwritten yet.",
        [](const ReplicaReport& each) { return each.damaged_batch.has_value(); });
  gauge(
      "odradek_suspect_replicas", "Replicas that must copy from a whole one.",
      [](const ReplicaReport& each) { return each.partition->log()->suspect_mark().has_value(); });
  gauge("odradek_suspect_replicas_without_room",
        "Suspect replicas whose disk has no room for the copy.",
        [](const ReplicaReport& each) { return each.lacking_bytes > 0; });
  gauge("odradek_waiting_leaders",
        "Replicas that are elected after a crash, and wait for another replica.",
        [](const ReplicaReport& each) { return !each.awaited.empty(); });
  gauge("odradek_replicas_refusing_truncation",
        "Followers that have committed records which their leader lacks.",
        [](const ReplicaReport& each) { return each.refuses_truncation; });
}

void write_scrubs(std::span<const cluster::replica::ScrubProgress> scrubs,
                  std::vector<std::string>& page) {
  Family read("odradek_scrub_read_bytes_total", MetricType::kCounter,
              "Bytes that the scrub has read.");
  Family remaining("odradek_scrub_remaining_bytes", MetricType::kGauge,
                   "Bytes that the running pass of the scrub has still to read.");
  Family passes("odradek_scrub_passes_total", MetricType::kCounter,
                "Passes over all logs that the scrub has finished.");
  Family findings("odradek_scrub_findings_total", MetricType::kCounter,
                  "Damaged places and lost segments that the scrub has found. Each pass counts "
                  "unrepaired damage again.");
  for (const cluster::replica::ScrubProgress& scrub : scrubs) {
    const Label directory{"logdirectory", scrub.directory};
    read.sample({directory}, scrub.read_bytes);
    remaining.sample({directory}, scrub.remaining_bytes);
    passes.sample({directory}, scrub.passes);
    findings.sample({directory}, scrub.findings);
  }
  for (Family* family : {&read, &remaining, &passes, &findings}) page.push_back(family->take());
}

}  // namespace metrics
