// Builds OpenTelemetry's MetricsData, as clients push it.
#pragma once

#include <bit>
#include <cstdint>
#include <string>

namespace cluster::telemetry::payloads {

inline std::string field(int number, const std::string& bytes) {
  std::string text(1, static_cast<char>(number << 3 | 2));
  size_t size = bytes.size();
  for (; size >= 0x80; size >>= 7) text += static_cast<char>(size | 0x80);
  return text + static_cast<char>(size) + bytes;
}

inline std::string key_value(const std::string& key, const std::string& value) {
  return field(1, key) + field(2, field(1, value));
}
inline std::string label(const std::string& key, const std::string& value) {
  return field(7, key_value(key, value));
}

inline std::string point(double value, const std::string& labels = "") {
  std::string text = "\x21";
  for (int shift = 0; shift < 64; shift += 8)
    text += static_cast<char>(std::bit_cast<uint64_t>(value) >> shift);
  return field(1, text + labels);
}

// Each of these is a whole payload, and so are several in a row.
inline std::string metric(const std::string& name, int type, const std::string& content) {
  return field(1, field(2, field(2, field(type, content) + field(1, name))));
}
inline std::string gauge(const std::string& name, const std::string& points) {
  return metric(name, 5, points);
}
inline std::string delta_counter(const std::string& name, const std::string& points) {
  return metric(name, 7, points + "\x10\x01\x18\x01");
}
inline std::string resource(const std::string& key, const std::string& value) {
  return field(1, field(1, field(1, key_value(key, value))));
}

}  // namespace cluster::telemetry::payloads
