#include "cmd/broker/metrics/exposition.h"

#include <cmath>
#include <iterator>

#include <fmt/core.h>

namespace metrics {
namespace {

std::string_view type_name(MetricType type) {
  switch (type) {
    case MetricType::kCounter:
      return "counter";
    case MetricType::kGauge:
      return "gauge";
    case MetricType::kHistogram:
      return "histogram";
    case MetricType::kSummary:
      return "summary";
    case MetricType::kUntyped:
      break;
  }
  return "untyped";
}

}  // namespace

std::string number_text(double value) {
  if (std::isnan(value)) return "NaN";
  return std::isinf(value) ? (value > 0 ? "+Inf" : "-Inf") : fmt::format("{}", value);
}

std::string escaped_label(std::string_view value) {
  std::string escaped;
  escaped.reserve(value.size());
  for (const char c : value) {
    if (c == '\\' || c == '"') escaped += '\\';
    escaped += c == '\n' ? std::string_view("\\n") : std::string_view(&c, 1);
  }
  return escaped;
}

void Family::sample(Labels labels, double value) {
  add("", labels, number_text(value));
}

void Family::part(std::string_view suffix, Labels labels, double value) {
  add(suffix, labels, number_text(value));
}

void Family::histogram_ms(Label label, const wire::LatencyHistogram& times) {
  constexpr double kMicrosPerMs = 1'000;
  const auto& bounds = wire::LatencyHistogram::kBoundsMicros;
  uint64_t count = 0;
  for (size_t i = 0; i < times.buckets().size(); ++i) {
    count += times.buckets()[i];
    const std::string bound = i < bounds.size() ? number_text(bounds[i] / kMicrosPerMs) : "+Inf";
    part("_bucket", {label, {"le", bound}}, count);
  }
  part("_sum", {label}, static_cast<double>(times.sum_micros()) / kMicrosPerMs);
  part("_count", {label}, count);
}

void Family::add(std::string_view suffix, Labels labels, std::string_view value) {
  samples_.append(name_).append(suffix);
  char separator = '{';
  for (const auto& [label, text] : labels) {
    samples_ += separator;
    separator = ',';
    samples_.append(label).append("=\"").append(escaped_label(text)) += '"';
  }
  if (separator == ',') samples_ += '}';
  samples_ += ' ';
  samples_.append(value) += '\n';
}

std::string Family::take() {
  if (samples_.empty()) return {};
  std::string text =
      fmt::format("# HELP {} {}\n# TYPE {} {}\n", name_, help_, name_, type_name(type_));
  text += std::exchange(samples_, {});
  return text;
}

}  // namespace metrics
