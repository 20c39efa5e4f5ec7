#include "cmd/broker/metrics/client_metrics.h"

#include <string_view>
#include <utility>

#include <fmt/core.h>

#include "cluster/telemetry/client_instances.h"
#include "cluster/telemetry/client_series.h"
#include "cmd/broker/metrics/exposition.h"

namespace metrics {
namespace {

constexpr size_t kClientSeriesPerTurn = 512;

std::string_view metric_of_series(std::string_view series) {
  return series.substr(0, series.find('{'));
}

void write_telemetry_counts(const api::Services::Clients& clients, std::vector<std::string>& page) {
  write_metric("odradek_telemetry_instances", MetricType::kGauge,
               "Clients that have asked for their telemetry subscription.",
               uint64_t{clients.telemetry->size()}, page);
  write_metric("odradek_telemetry_evicted_instances_total", MetricType::kCounter,
               "Clients that were forgotten to make room for others.",
               clients.telemetry->evictions(), page);
  write_metric("odradek_telemetry_series", MetricType::kGauge,
               "Series of clients; odradek.telemetry.max.series limits them.",
               uint64_t{clients.telemetry_series->values().size()}, page);
  Family dropped("odradek_telemetry_dropped_points_total", MetricType::kCounter,
                 "Data points of clients that the broker has dropped, by reason.");
  const cluster::telemetry::DropCounts& counts = clients.telemetry_series->dropped();
  dropped.sample({{"reason", "too_many"}}, counts[cluster::telemetry::kTooMany]);
  dropped.sample({{"reason", "too_large"}}, counts[cluster::telemetry::kTooLarge]);
  dropped.sample({{"reason", "unsubscribed"}}, counts[cluster::telemetry::kUnsubscribed]);
  dropped.sample({{"reason", "unsupported_type"}}, counts[cluster::telemetry::kUnsupportedType]);
  page.push_back(dropped.take());
}

}  // namespace

bool write_client_metrics(const api::Services::Clients& clients, std::string& last,
                          std::vector<std::string>& page) {
  const cluster::telemetry::ClientSeries::Values& values = clients.telemetry_series->values();
  auto next = values.upper_bound(last);
  std::string text;
  for (size_t count = 0; count < kClientSeriesPerTurn && next != values.end(); ++count, ++next) {
    if (const std::string_view name = metric_of_series(next->first);
        name != metric_of_series(last)) {
      text += fmt::format("# HELP {0} From a client's telemetry.\n# TYPE {0} {1}\n", name,
                          name.ends_with("_total") ? "counter" : "gauge");
    }
    last = next->first;
    text.append(last).append(" ").append(number_text(next->second.number)) += '\n';
  }
  page.push_back(std::move(text));
  if (next != values.end()) return true;
  write_telemetry_counts(clients, page);
  return false;
}

}  // namespace metrics
