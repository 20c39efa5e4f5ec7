// The code of faults and taps knows no API.  So it gets every message that Apache Kafka's classes wrote.
#include <gtest/gtest.h>

#include "cmd/broker/api/api_table.h"
#include "cmd/broker/testing/intercept/message_text.h"
#include "cmd/broker/testing/intercept/strike.h"
#include "tests/unit/wire/golden/golden_file.h"
#include "wire/api_key.h"
#include "wire/base/utf8.h"
#include "wire/json/json_text.h"

namespace api {
namespace {

struct GoldenBody {
  std::string name;
  wire::ApiKey key;
  int16_t version;
  bool is_request;
  wire::Bytes bytes;

  // A response gets a header, in a chunk of its own.
  bool decode(const wire::Bytes& body, tree::Value& into) const {
    if (is_request) return tree::decode_request(key, version, body, into);
    const size_t size = wire::response_header_version(key, version) == 0 ? 4 : 5;
    const size_t half = body.size() / 2;
    const wire::Bytes chunks[] = {wire::Bytes::copy(std::string(size, '\0')), body.slice(0, half),
                                  body.slice(half)};
    return tree::decode_response(key, version, chunks, into);
  }
};

const std::vector<GoldenBody>& golden_bodies() {
  static const auto* all = [] {
    auto* bodies = new std::vector<GoldenBody>();
    for (const char* file : {"kafka-3.9.2.jsonl.gz", "kafka-4.4.0.jsonl.gz"}) {
      for (const auto& vector : golden::read_lines(file)) {
        const std::string name = vector["message"];
        for (const wire::ApiInfo& api : wire::all_apis()) {
          if (!name.starts_with(api.name)) continue;
          const std::string side = name.substr(api.name.size());
          if (side != "Request" && side != "Response") continue;
          bodies->push_back({name, api.key, vector["version"], side == "Request",
                             golden::from_base64(vector["bytes"].get<std::string>())});
        }
      }
    }
    return bodies;
  }();
  return *all;
}

class UnreadSlot final : public ResponseSlot {
 public:
  void fill() override {}
  void fail(std::string_view) override {}
};

TEST(MessageTree, ReadsWritesAndShowsEveryMessage) {
  const Services services;
  ASSERT_GT(golden_bodies().size(), 1000U);
  for (const GoldenBody& body : golden_bodies()) {
    SCOPED_TRACE(body.name + " v" + std::to_string(body.version));
    tree::Value message;
    ASSERT_TRUE(body.decode(body.bytes, message));
    wire::Writer out;
    tree::encode(body.key, body.version, message, out);
    ASSERT_EQ(out.take_contiguous(), body.bytes);
    const tree::MessageText text = tree::describe_message(message, services, false);
    ASSERT_TRUE(wire::is_json(text.json)) << text.json;
    ASSERT_EQ(wire::escape_controls(text.summary), text.summary);
    if (!body.bytes.empty()) {
      ASSERT_FALSE(body.decode(body.bytes.slice(0, body.bytes.size() - 1), message));
    }
  }
}

TEST(MessageTree, RefusesAMessageWithTooManyValues) {
  wire::Writer request;
  request.write(std::vector<std::string>(tree::kValuesMax));
  tree::Value message;
  EXPECT_FALSE(
      tree::decode_request(wire::ApiKey::kDescribeGroups, 0, request.take_contiguous(), message));
}

// Whether the fault strikes.
bool is_struck_with_error(const GoldenBody& body) {
  Services services;
  ConnectionInfo connection;
  const Intercepted request{services, connection, body.bytes, 0, body.key, body.version, 7, "", ""};
  tree::Value message;
  Strike strike;
  if (!body.decode(body.bytes, message) ||
      !strike.plan({.id = "1", .error = wire::ErrorCode::kNotCoordinator}, request, message)) {
    return false;
  }
  UnreadSlot slot;
  Outcome outcome{slot, {}, false, {}};
  strike.change_outcome(outcome);
  if (outcome.has_failed) return false;  // acks=0
  EXPECT_TRUE(tree::decode_response(body.key, body.version, outcome.message.chunks(), message));
  EXPECT_EQ(tree::describe_message(message, services, false).errors,
            std::vector<std::string>{"NOT_COORDINATOR"});
  return true;
}

TEST(InjectedError, HasAPlaceInEveryVersionOfEveryApi) {
  for (const ApiRow& row : api_table()) {
    if (!contains(row.listeners, ListenerKind::kBroker) || describes_topics(row.key)) continue;
    for (int16_t version = row.min_version; version <= row.max_version; ++version) {
      SCOPED_TRACE(std::string(wire::api_name(row.key)) + " v" + std::to_string(version));
      int struck = 0;
      for (const GoldenBody& body : golden_bodies()) {
        if (body.is_request && body.key == row.key && body.version == version)
          struck += is_struck_with_error(body);
      }
      EXPECT_GT(struck, 0);
    }
  }
}

}  // namespace
}  // namespace api
