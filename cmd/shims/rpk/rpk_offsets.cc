#include "cmd/shims/rpk/rpk_offsets.h"

#include <absl/time/time.h>
#include <fmt/core.h>

#include "cmd/cli/surface.h"
#include "cmd/client/records/reader.h"
#include "wire/base/number.h"

namespace cli::shims {
namespace {

using Kind = OffsetBound::Kind;

std::optional<int64_t> whole_number(std::string_view text) {
  if (text.starts_with('+')) text.remove_prefix(1);
  return wire::parse_number<int64_t>(text);
}

bool is_digits(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

struct TimeBound {
  OffsetBound bound;
  bool is_duration = false;
};

// One end of a range of times; `base` is what a duration is counted from.
std::optional<TimeBound> parse_time_bound(const std::string& text, wire::TimestampMs base) {
  if (text == "end") return TimeBound{{Kind::kEnd, 0}};
  if (is_digits(text) && (text.size() == 13 || text.size() == 10)) {
    return TimeBound{{Kind::kTime, *whole_number(text) * (text.size() == 10 ? 1000 : 1)}};
  }
  if (const auto duration = parse_go_duration(text)) {
    return TimeBound{{Kind::kTime, base + *duration}, true};
  }
  const bool is_utc = text.ends_with('Z') || text.size() == std::string_view("2026-01-31").size();
  const auto time = is_utc ? client::parse_time(text) : std::nullopt;
  if (!time) return std::nullopt;
  return TimeBound{{Kind::kTime, *time}};
}

// A time may have colons itself: the first cut that leaves two times is the right one.
std::optional<OffsetRange> parse_times(const std::string& text, wire::TimestampMs now) {
  if (const auto from = parse_time_bound(text, now); from && from->bound.kind == Kind::kTime) {
    return OffsetRange{from->bound, {}};
  }
  for (size_t colon = text.find(':'); colon != std::string::npos;
       colon = text.find(':', colon + 1)) {
    const std::string left = text.substr(0, colon);
    const std::string right = text.substr(colon + 1);
    const auto from =
        left.empty() ? TimeBound{{Kind::kStart, 0}, true} : parse_time_bound(left, now);
    if (!from || from->bound.kind == Kind::kEnd) continue;
    if (right.empty() && !left.empty()) return OffsetRange{from->bound, {}};
    const auto to = parse_time_bound(right, from->is_duration ? now : from->bound.value);
    if (to) return OffsetRange{from->bound, to->bound};
  }
  return std::nullopt;
}

std::optional<OffsetRange> parse_offsets(const std::string& text) {
  if (text == "start" || text == "oldest") return OffsetRange{};
  if (text == "end" || text == "newest") return OffsetRange{{Kind::kEnd, 0}, {}};
  if (text.starts_with('+') || text.starts_with('-')) {
    const auto number = whole_number(text);
    if (!number) return std::nullopt;
    return OffsetRange{{text.front() == '+' ? Kind::kStart : Kind::kEnd, *number}, {}};
  }
  const size_t divider = text.find_first_of(":-");
  const std::string left = text.substr(0, divider);
  const auto from = whole_number(left);
  if (!from && !left.empty()) return std::nullopt;
  OffsetRange range{.from = from ? OffsetBound{Kind::kOffset, *from} : OffsetBound{}, .to = {}};
  if (divider == std::string::npos) return from ? std::optional(range) : std::nullopt;
  const std::string right = text.substr(divider + 1);
  if (right.empty()) return from ? std::optional(range) : std::nullopt;
  const auto to = whole_number(right);
  if (!to && right != "end") return std::nullopt;
  range.to = to ? OffsetBound{Kind::kOffset, *to} : OffsetBound{Kind::kEnd, 0};
  return range;
}

}  // namespace

std::optional<wire::DurationMs> parse_go_duration(std::string_view text) {
  absl::Duration duration;
  // Abseil also takes "0" and "inf", which have no unit.
  if (text.find_first_of("hms") == std::string_view::npos ||
      !absl::ParseDuration(std::string(text), &duration) ||
      absl::AbsDuration(duration) > absl::Nanoseconds(INT64_MAX))
    return std::nullopt;
  return absl::ToInt64Milliseconds(duration);
}

wire::Result<OffsetRange> parse_offset_range(const std::string& text, wire::TimestampMs now) {
  const auto range = text.starts_with('@') ? parse_times(text.substr(1), now) : parse_offsets(text);
  if (!range) {
    return client::wrong(
        fmt::format("invalid --offset \"{}\": it takes start, end, :end, 47, 47:95, :47, +2, "
                    "-3, @TIME, @TIME:TIME. A TIME is like 1769860800, 2026-01-31, -1h30m or "
                    "2026-01-31T12:00:00Z; as in Redpanda's rpk, it must be in UTC",
                    text));
  }
  const bool is_empty = range->to && range->to->kind == range->from.kind &&
                        range->from.kind != Kind::kStart && range->to->value <= range->from.value;
  if (is_empty) {
    return client::wrong(fmt::format("invalid --offset \"{}\": end {} <= start {}", text,
                                     range->to->value, range->from.value));
  }
  return *range;
}

wire::Result<std::map<client::TopicPartition, wire::Offset>> offsets_of(
    client::Client& client, const std::set<client::TopicPartition>& partitions,
    const OffsetBound& bound, client::Isolation isolation) {
  const auto starts = client::start_offsets(
      client, partitions, {.kind = client::StartPosition::Kind::kEarliest}, isolation);
  if (!starts.ok()) return starts;
  const auto ends = client::start_offsets(
      client, partitions, {.kind = client::StartPosition::Kind::kLatest}, isolation);
  if (!ends.ok()) return ends;
  std::map<client::TopicPartition, wire::Offset> offsets;
  if (bound.kind == Kind::kTime) {
    auto timed = client::start_offsets(
        client, partitions, {.kind = client::StartPosition::Kind::kTimestamp, .value = bound.value},
        isolation);
    if (!timed.ok()) return timed;
    offsets = *std::move(timed);
  }
  for (const client::TopicPartition& partition : partitions) {
    const wire::Offset start = starts->at(partition);
    const wire::Offset end = std::max(start, ends->at(partition));
    wire::Offset& offset = offsets[partition];
    if (bound.kind == Kind::kStart) offset = start + bound.value;
    if (bound.kind == Kind::kEnd) offset = end + bound.value;
    if (bound.kind == Kind::kOffset) offset = bound.value;
    offset = std::clamp(offset, start, end);
  }
  return offsets;
}

}  // namespace cli::shims
