// Any bytes as any request, for a tap and a fault: either refused, or shown as JSON and failed with a
// response that can be read.
//
//   uint8 API | uint8 version | body       the API's place in the table, the version above its lowest
#include <cstddef>
#include <cstdint>

#include "cmd/broker/testing/intercept/message_text.h"
#include "cmd/broker/testing/intercept/strike.h"
#include "wire/api_key.h"
#include "wire/base/check.h"
#include "wire/json/json_text.h"

namespace {

class NoSlot final : public api::ResponseSlot {
 public:
  void fill() override {}
  void fail(std::string_view) override {}
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size < 2) return 0;
  const wire::ApiInfo& info = wire::all_apis()[data[0] % wire::all_apis().size()];
  const int versions = info.max_version - info.min_version + 1;
  const auto version = static_cast<int16_t>(info.min_version + data[1] % versions);
  const auto bytes = wire::Bytes::copy({data + 2, size - 2});
  api::tree::Value message;
  if (!api::tree::decode_request(info.key, version, bytes, message)) return 0;

  api::Services services;
  CHECK(wire::is_json(api::tree::describe_message(message, services, false).json));

  api::ConnectionInfo connection;
  api::Intercepted request{services, connection, bytes, 0, info.key, version, 1, "", ""};
  const api::Fault fault{.selector = {.topic = data[1] < 128 ? "" : "t"},
                         .error = wire::ErrorCode::kNotCoordinator};
  api::Strike strike;
  if (!strike.plan(fault, request, message)) return 0;
  strike.change_request(request);
  CHECK(api::tree::decode_request(info.key, version, request.frame, message));
  NoSlot slot;
  api::Outcome outcome{slot, {}, false, {}};
  strike.change_outcome(outcome);
  CHECK(outcome.has_failed ||
        api::tree::decode_response(info.key, version, outcome.message.chunks(), message) ||
        size > api::tree::kValuesMax / 20);
  return 0;
}
