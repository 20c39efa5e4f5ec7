// Bodies, media types and paths of requests to the REST proxy.  The JSON that the proxy would write
// to a topic must be JSON again.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "cmd/client/java_pattern.h"
#include "cmd/services/rest/consumers/instance_options.h"
#include "cmd/services/rest/json_members.h"
#include "cmd/services/rest/v2/routes.h"
#include "cmd/services/rest/v3/routes.h"
#include "wire/base/log.h"

namespace {

void serialize(std::string_view json) {
  (void)rest::Serializer(rest::Format::kBinary).serialize(json);
  (void)rest::Serializer(rest::Format::kString).serialize(json);
  const auto compact = rest::Serializer(rest::Format::kJson).serialize(json);
  // Jackson has limits for the depth and for numbers.
  if (!compact) return;
  const std::string written = compact->value_or("null");
  std::string_view rest = written;
  if (!rest::take_json(rest) || !rest.empty()) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* bytes, size_t size) {
  wire::log::set_level(wire::log::Level::kOff);
  std::string_view text(reinterpret_cast<const char*>(bytes), size);
  (void)rest::format_of_body(text);
  (void)rest::accepts_records(text, rest::Format::kJson);
  (void)client::JavaPattern::compile(text);
  (void)http::match_path("topics/*/partitions/#", http::decoded_segments(text));
  (void)http::match_path("*/...", http::literal_segments(text));

  http::ServerRequest request;
  request.body = text;
  if (const auto options = rest::parse_object(request))
    (void)rest::read_instance_options("group", *options);

  if (const auto body = rest::v2::parse_produce_body(text)) {
    for (const auto& record : body->records) serialize(record.value);
  }
  while (const auto json = rest::take_json(text)) {
    if (const auto record = rest::v3::parse_record(*json)) serialize(record->value.json);
  }
  return 0;
}
