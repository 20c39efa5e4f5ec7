#include "cmd/schema/avro/times.h"

#include <algorithm>
#include <utility>

#include <absl/time/time.h>

namespace schema::avro {
namespace {

struct TimeForm {
  const char* format;
  std::string_view example;
};

constexpr TimeForm kDateForm{"%E4Y-%m-%d", "2025-01-31"};
constexpr TimeForm kTimeForm{"%H:%M:%E*S", "12:30:00.250"};
constexpr TimeForm kLocalForm{"%E4Y-%m-%d%ET%H:%M:%E*S", "2025-01-31T12:30:00.250"};
constexpr TimeForm kZonedForm{"%E4Y-%m-%d%ET%H:%M:%E*S%Ez", "2025-01-31T12:30:00.250Z"};

struct TimeType {
  std::string_view name;
  TimeForm form;
  absl::Duration unit;
};

constexpr TimeType kTimeTypes[] = {
    {"date", kDateForm, absl::Hours(24)},
    {"time-millis", kTimeForm, absl::Milliseconds(1)},
    {"time-micros", kTimeForm, absl::Microseconds(1)},
    {"local-timestamp-millis", kLocalForm, absl::Milliseconds(1)},
    {"local-timestamp-micros", kLocalForm, absl::Microseconds(1)},
    {"local-timestamp-nanos", kLocalForm, absl::Nanoseconds(1)},
    {"timestamp-millis", kZonedForm, absl::Milliseconds(1)},
    {"timestamp-micros", kZonedForm, absl::Microseconds(1)},
    {"timestamp-nanos", kZonedForm, absl::Nanoseconds(1)},
};

// By their "connect.name".  Debezium's timestamps have no zone.
constexpr std::pair<std::string_view, std::string_view> kDebeziumTypes[] = {
    {"io.debezium.time.Date", "date"},
    {"io.debezium.time.Time", "time-millis"},
    {"io.debezium.time.MicroTime", "time-micros"},
    {"io.debezium.time.Timestamp", "local-timestamp-millis"},
    {"io.debezium.time.MicroTimestamp", "local-timestamp-micros"},
    {"io.debezium.time.NanoTimestamp", "local-timestamp-nanos"},
};

const TimeType* find_time_type(std::string_view name) {
  const auto* const found = std::ranges::find(kTimeTypes, name, &TimeType::name);
  return found == std::end(kTimeTypes) ? nullptr : found;
}

}  // namespace

std::string_view logical_type_of(const Node& type) {
  const Json& source = *type.source;
  if (const Json* const stated = source.find("logicalType")) return stated->text();
  const std::string& connect_name = source["connect.name"].text();
  for (const auto& [name, logical_type] : kDebeziumTypes) {
    if (name == connect_name) return logical_type;
  }
  return {};
}

std::string_view time_example(std::string_view logical_type) {
  const TimeType* const type = find_time_type(logical_type);
  return type == nullptr ? "" : type->form.example;
}

std::optional<int64_t> time_number(const std::string& text, std::string_view logical_type) {
  const TimeType* const type = find_time_type(logical_type);
  // Avro has no leap seconds, and Abseil would move one to the next minute.
  if (type == nullptr || text.find(":60") != std::string::npos) return std::nullopt;
  std::string joined = text;
  std::ranges::replace(joined, ' ', 'T');
  absl::Time time;
  if (!absl::ParseTime(type->form.format, joined, &time, nullptr)) return std::nullopt;
  // A time that is too precise or out of range leaves a rest.
  absl::Duration rest;
  const int64_t number = absl::IDivDuration(time - absl::UnixEpoch(), type->unit, &rest);
  return rest == absl::ZeroDuration() ? std::optional(number) : std::nullopt;
}

std::optional<std::string> time_text(int64_t number, std::string_view logical_type) {
  constexpr absl::Time kYear1 = absl::FromUnixSeconds(-62'135'596'800);
  constexpr absl::Time kYear10000 = absl::FromUnixSeconds(253'402'300'800);
  const TimeType* const type = find_time_type(logical_type);
  if (type == nullptr) return std::nullopt;
  const absl::Time time = absl::UnixEpoch() + type->unit * number;
  const bool is_in_range = logical_type.starts_with("time-")
                               ? number >= 0 && time < absl::UnixEpoch() + absl::Hours(24)
                               : time >= kYear1 && time < kYear10000;
  if (!is_in_range) return std::nullopt;
  if (!logical_type.starts_with("timestamp-"))
    return absl::FormatTime(type->form.format, time, absl::UTCTimeZone());
  return absl::FormatTime(kLocalForm.format, time, absl::UTCTimeZone()) + 'Z';
}

}  // namespace schema::avro
