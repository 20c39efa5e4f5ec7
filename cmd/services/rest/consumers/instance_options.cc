#include "cmd/services/rest/consumers/instance_options.h"

#include <algorithm>

#include <fmt/core.h>

#include "cmd/services/rest/call.h"
#include "wire/base/text.h"

namespace rest {
namespace {

constexpr size_t kNameBytesMax = 255;
constexpr int64_t kMinBytesMax = 10'000'000;

// The rule that the value breaks; null if there is none.
const char* set_option(const wire::Json& option, InstanceOptions& options) {
  using Kind = client::StartPosition::Kind;
  const std::string& name = option.name();
  const std::string text = wire::to_lower(option.text());
  ConsumerOptions& consumer = options.consumer;
  if (name == "format") {
    options.format = format_by_name(text).value_or(Format::kString);
    if (options.format == Format::kString) return "binary, json, avro, jsonschema or protobuf";
  } else if (name == "auto.offset.reset") {
    const bool is_earliest = text == "earliest";
    if (!is_earliest && text != "latest" && text != "none") return "earliest, latest or none";
    consumer.reset = client::StartPosition{is_earliest ? Kind::kEarliest : Kind::kLatest};
    if (text == "none") consumer.reset.reset();
  } else if (name == "auto.commit.enable") {
    if (text != "true" && text != "false") return "true or false";
    consumer.commits_automatically = text == "true";
  } else if (name == "consumer.request.timeout.ms" || name == "requestWaitMs") {
    options.read_timeout_ms = integer_in(option, 0, INT32_MAX).value_or(-1);
    if (options.read_timeout_ms < 0) return "a number of milliseconds";
  } else if (name == "name" || name == "id") {
    if (text.empty() || text.size() > kNameBytesMax) return "a text of 1 to 255 bytes";
    if (name == "id" || options.name.empty()) options.name = option.text();
  }
  return nullptr;
}

// Confluent's proxy knows no other property of Kafka's consumer.  The last two are older names.
Result<> check_option_names(const wire::Json& body) {
  if (body.find("isolation.level") != nullptr) {
    return Problem{Code::kUnprocessable,
                   "isolation.level is no option of one consumer. Set the broker's "
                   "odradek.rest.proxy.consumer.isolation.level"};
  }
  return check_members(
      body, {"name", "id", "format", "auto.offset.reset", "auto.commit.enable", "fetch.min.bytes",
             "consumer.request.timeout.ms", "responseMinBytes", "requestWaitMs"});
}

}  // namespace

Result<InstanceOptions> read_instance_options(const std::string& group, const wire::Json& body) {
  if (group.size() > kNameBytesMax)
    return Problem{Code::kBadConsumerConfig, "the name of a group has at most 255 bytes"};
  if (auto known = check_option_names(body); !known) return known.error();
  InstanceOptions options;
  options.consumer.group = group;
  for (const wire::Json& option : body.items()) {
    const char* const rule = option.is_null() ? nullptr : set_option(option, options);
    if (rule == nullptr) continue;
    return Problem{Code::kBadConsumerConfig,
                   fmt::format("{} is {}, but takes {}", option.name(), excerpt(option), rule)};
  }
  const wire::Json& min_bytes =
      body[body["fetch.min.bytes"].is_null() ? "responseMinBytes" : "fetch.min.bytes"];
  if (!min_bytes.is_null()) {
    const auto number = integer_in(min_bytes, -1, kMinBytesMax);
    if (!number) {
      return Problem{Code::kBadFetchMinBytes,
                     fmt::format("fetch.min.bytes is {}, but takes -1 to {}", excerpt(min_bytes),
                                 kMinBytesMax)};
    }
    options.min_bytes = static_cast<size_t>(std::max<int64_t>(*number, 0));
  }
  return options;
}

}  // namespace rest
