#include "cmd/broker/testing/intercept/findings/observation.h"

#include <algorithm>
#include <type_traits>
#include <utility>

#include <fmt/core.h>

#include "wire/reader.h"
#include "wire/writer.h"

namespace api::findings {
namespace {

constexpr int64_t kNumberMax = int64_t{1} << 53;

template <typename Value>
void encode_value(const Value& value, wire::Writer& out) {
  if constexpr (requires { Value::fields(value); }) {
    std::apply([&out](const auto&... field) { (encode_value(field, out), ...); },
               Value::fields(value));
  } else if constexpr (std::is_same_v<Value, std::vector<Fingerprint>>) {
    out.write_unsigned_varint(static_cast<uint32_t>(value.size()));
    for (const Fingerprint& record : value) {
      out.write(record.exact);
      out.write(record.similar);
      out.write(record.key);
    }
  } else {
    out.write(value);
  }
}

template <typename Value>
void decode_value(wire::Reader& in, Value& value) {
  if constexpr (requires { Value::fields(value); }) {
    std::apply([&in](auto&... field) { (decode_value(in, field), ...); }, Value::fields(value));
  } else if constexpr (std::is_same_v<Value, std::vector<Fingerprint>>) {
    for (uint32_t left = in.read_unsigned_varint(); left > 0 && in.ok(); --left) {
      Fingerprint& record = value.emplace_back();
      in.read(record.exact);
      in.read(record.similar);
      in.read(record.key);
    }
  } else {
    in.read(value);
    if constexpr (std::is_same_v<Value, int64_t>)
      value = std::clamp<int64_t>(value, -1, kNumberMax);
  }
}

template <size_t kIndex = 0>
void decode_event(wire::Reader& in, size_t index, Event& event) {
  if constexpr (kIndex == std::variant_size_v<Event>) {
    in.fail("its kind is unknown");
  } else if (index == kIndex) {
    decode_value(in, event.emplace<kIndex>());
  } else {
    decode_event<kIndex + 1>(in, index, event);
  }
}

void decode_observation(wire::Reader& in, Observation& observation) {
  in.set_flexible(true);
  decode_value(in, observation.time_ms);
  decode_value(in, observation.connection.id);
  decode_value(in, observation.client_id);
  decode_event(in, in.read_unsigned_varint(), observation.event);
  const auto* const started = std::get_if<Started>(&observation.event);
  if (started != nullptr && started->format != Started::kFormat)
    in.fail("it is of another version of Odradek");
}

}  // namespace

wire::Bytes encode_observation(const Observation& observation) {
  wire::Writer out;
  out.set_flexible(true);
  out.write(int32_t{0});
  out.write(observation.time_ms);
  out.write(observation.connection.id);
  out.write(observation.client_id);
  out.write_unsigned_varint(static_cast<uint32_t>(observation.event.index()));
  std::visit([&out](const auto& event) { encode_value(event, out); }, observation.event);
  out.patch(0, static_cast<int32_t>(out.size() - sizeof(int32_t)));
  return out.take_contiguous();
}

wire::Result<DecodedLog> decode_observations(const wire::Bytes& log) {
  DecodedLog decoded;
  for (wire::Reader frames(log);; decoded.size = frames.position()) {
    uint32_t size = 0;
    frames.read(size);
    wire::Reader in(frames.read_bytes(size));
    if (!frames.ok()) return decoded;
    decode_observation(in, decoded.observations.emplace_back());
    if (!in.ok()) {
      return wire::Error{wire::ErrorCode::kCorruptMessage,
                         fmt::format("the observation at byte {}: {}", decoded.size, in.error())};
    }
  }
}

}  // namespace api::findings
