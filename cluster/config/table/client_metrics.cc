// Client metrics subscriptions (KIP-714).
#include "cluster/config/table/config_rows.h"

namespace cluster::config {
namespace {

constexpr ConfigDef kClientMetricsRows[] = {
    {"interval.ms", Type::kInt, "300000", any(), Update::kClusterWide, Effect::kYes,
     "How often the clients push their metrics, from 100 ms to an hour."},
    {"match", Type::kList, "", any(), Update::kClusterWide, Effect::kYes,
     "Which clients push, as name=pattern pairs that must all fit."},
    {"metrics", Type::kList, "", any(), Update::kClusterWide, Effect::kYes,
     "Prefixes of the metrics that are pushed; \"*\" for all."},
};

}  // namespace

std::span<const ConfigDef> client_metrics_rows() {
  return kClientMetricsRows;
}

}  // namespace cluster::config
