#include "cmd/broker/testing/intercept/release_responses.h"

#include <algorithm>
#include <array>
#include <map>
#include <string_view>
#include <utility>

#include "cluster/config/config_def.h"
#include "cluster/config/listeners.h"
#include "cluster/config/release_configs.h"
#include "cluster/metadata/image.h"
#include "cmd/broker/api/api_dispatch.h"
#include "cmd/broker/api/authorized_operations.h"
#include "cmd/broker/api/groups/zookeeper_offsets.h"
#include "cmd/broker/testing/intercept/injected_error.h"
#include "wire/base/text.h"

namespace api {
namespace {

using cluster::config::Release;
using wire::ApiKey;
using wire::ErrorCode;

// Releases before `before` return `then` where today's returns `today` with such a message.
struct EarlierError {
  ApiKey api;
  std::string_view before;
  ErrorCode today;
  std::string_view message_start;
  ErrorCode then;
};

// An unknown config has the same error code as an invalid value today, and had it then, too.
constexpr std::string_view kInvalidConfigValue = "Invalid value";

// The first row that fits counts.
// clang-format off
constexpr std::array kEarlierErrors = std::to_array<EarlierError>({
    {ApiKey::kProduce, "2.4", ErrorCode::kInvalidRecord, "", ErrorCode::kCorruptMessage},  // KIP-467
    {ApiKey::kProduce, "2.1", ErrorCode::kUnsupportedCompressionType, "", ErrorCode::kUnknownServerError},
    {ApiKey::kOffsetCommit, "4.0", ErrorCode::kGroupIdNotFound, "", ErrorCode::kIllegalGeneration},
    {ApiKey::kCreateTopics, "2.1", ErrorCode::kInvalidConfig, kInvalidConfigValue, ErrorCode::kUnknownServerError},
    {ApiKey::kCreateTopics, "2.6", ErrorCode::kInvalidConfig, "Null value", ErrorCode::kUnknownServerError},
    {ApiKey::kCreateTopics, "3.3", ErrorCode::kInvalidConfig, "Null value", ErrorCode::kInvalidRequest},
    {ApiKey::kAlterConfigs, "2.7", ErrorCode::kUnknownTopicOrPartition, "", ErrorCode::kUnknownServerError},
    {ApiKey::kAlterConfigs, "3.3", ErrorCode::kInvalidConfig, kInvalidConfigValue, ErrorCode::kInvalidRequest},
    {ApiKey::kIncrementalAlterConfigs, "2.7", ErrorCode::kUnknownTopicOrPartition, "", ErrorCode::kUnknownServerError},
    {ApiKey::kIncrementalAlterConfigs, "3.3", ErrorCode::kInvalidConfig, kInvalidConfigValue, ErrorCode::kInvalidRequest},
    {ApiKey::kIncrementalAlterConfigs, "3.3", ErrorCode::kInvalidConfig, "Can't ", ErrorCode::kInvalidRequest},
});
// clang-format on

// Releases before `before` have a null message for success.  Today's is empty, or "NONE".
struct NullMessage {
  ApiKey api;
  std::string_view before;
};
constexpr std::array kNullMessages = std::to_array<NullMessage>({
    {ApiKey::kFindCoordinator, "2.3"},
    {ApiKey::kDescribeAcls, "2.5"},
    {ApiKey::kCreateAcls, "2.5"},
    {ApiKey::kDescribeConfigs, "2.7"},
});

// What a response needs of its request, which is gone by then.
struct ResponseHead {
  explicit ResponseHead(const Intercepted& request)
      : key(request.key), version(request.version), correlation_id(request.correlation_id) {}

  void encode(const tree::Value& response, wire::Writer& message) const {
    encode_response_header(message, key, version, correlation_id);
    tree::encode(key, version, response, message);
  }

  ApiKey key;
  int16_t version;
  int32_t correlation_id;
};

void change_and_deliver(const ResponseHead& head, Outcome outcome,
                        const std::function<void(tree::Value&)>& change) {
  tree::Value response;
  // A Produce with acks=0 has no response, and one of half a million values stays as it is.
  if (!outcome.has_failed &&
      tree::decode_response(head.key, head.version, outcome.message.chunks(), response)) {
    change(response);
    outcome.errors = tree::count_errors(response);
    outcome.message = wire::Writer();
    head.encode(response, outcome.message);
  }
  outcome.deliver();
}

template <typename Rule>
bool applies(const Rule& rule, const Release& release, ApiKey api) {
  return rule.api == api && is_before(release, rule.before);
}

void translate_errors(const Release& release, ApiKey api, tree::Value& value) {
  for (tree::Value& item : value.items) translate_errors(release, api, item);
  tree::Value* const code = value.is_struct() ? value.find("error_code") : nullptr;
  if (code == nullptr) return;
  const tree::Value* const message = value.find("error_message");
  const auto* const rule = std::ranges::find_if(kEarlierErrors, [&](const EarlierError& each) {
    return code->number == static_cast<int16_t>(each.today) && applies(each, release, api) &&
           (message == nullptr ? "" : message->bytes.view()).starts_with(each.message_start);
  });
  if (rule != kEarlierErrors.end()) code->number = static_cast<int16_t>(rule->then);
}

ResponseSlot& with_earlier_errors(const Release& release, const Intercepted& request,
                                  ResponseSlot& slot) {
  const auto is_for_api = [&](const auto& rule) { return applies(rule, release, request.key); };
  if (std::ranges::none_of(kEarlierErrors, is_for_api)) return slot;
  return catch_outcome(slot, [&release, head = ResponseHead(request)](Outcome outcome) {
    if (outcome.errors.empty()) return outcome.deliver();
    change_and_deliver(head, std::move(outcome), [&](tree::Value& response) {
      translate_errors(release, head.key, response);
    });
  });
}

void drop_messages_of_success(tree::Value& value) {
  for (tree::Value& item : value.items) drop_messages_of_success(item);
  tree::Value* const message = value.is_struct() ? value.find("error_message") : nullptr;
  if (message == nullptr || value.find("error_code")->number != 0) return;
  message->is_null = true;
  message->bytes = {};
}

ResponseSlot& with_null_messages(const Release& release, const Intercepted& request,
                                 ResponseSlot& slot) {
  const auto is_for_api = [&](const auto& rule) { return applies(rule, release, request.key); };
  if (std::ranges::none_of(kNullMessages, is_for_api)) return slot;
  return change_response(request, slot, drop_messages_of_success);
}

void describe_groups_as(const Release& release, tree::Value& response) {
  for (tree::Value& group : response.find("groups")->items) {
    tree::Value& state = *group.find("group_state");
    if (state.bytes.view() == "CompletingRebalance" && is_before(release, "1.1"))
      state.bytes = wire::Bytes::copy(std::string_view("AwaitingSync"));
    // Groups have configs from Kafka 4.0 on (KIP-848).
    if (tree::Value* const operations = group.find("authorized_operations"))
      operations->number &=
          ~int64_t{acl_operation::kDescribeConfigs | acl_operation::kAlterConfigs};
  }
}

void hide_zookeeper_groups(tree::Value& response) {
  std::erase_if(response.find("groups")->items, [](const tree::Value& group) {
    return group.find("group_id")->bytes.view().starts_with(kZookeeperGroupPrefix);
  });
}

using Addresses = std::map<int64_t, cluster::config::HostAndPort>;  // by broker

// Nodes and Odradek's own commands keep using the addresses that the brokers have registered.
Addresses dynamic_addresses(const Intercepted& request) {
  Addresses addresses;
  const auto& image = *request.services.image;
  const std::string prefix = request.connection.view->listener + "://";
  for (const auto& [id, broker] : image.cluster().brokers) {
    const auto& configs = image.configs().broker(id);
    const auto advertised = configs.find("advertised.listeners");
    if (advertised == configs.end()) continue;
    for (const std::string& element : cluster::config::split_list(advertised->second)) {
      const std::string_view endpoint = wire::java_trim(element);
      if (!wire::equals_ignore_case(endpoint.substr(0, prefix.size()), prefix)) continue;
      if (auto address = cluster::config::parse_host_and_port(endpoint.substr(prefix.size())))
        addresses.emplace(id, *std::move(address));
    }
  }
  return addresses;
}

void replace_addresses(const Addresses& addresses, tree::Value& value) {
  for (tree::Value& item : value.items) replace_addresses(addresses, item);
  if (!value.is_struct() || value.find("host") == nullptr) return;
  const tree::Value* const id =
      value.find(value.find("node_id") != nullptr ? "node_id" : "broker_id");
  const auto address = addresses.find(id->number);
  if (address == addresses.end()) return;
  value.find("host")->bytes = wire::Bytes::copy(address->second.host);
  value.find("port")->number = address->second.port;
}

ResponseSlot& with_dynamic_addresses(const Intercepted& request, ResponseSlot& slot) {
  Addresses addresses = dynamic_addresses(request);
  if (addresses.empty()) return slot;
  return change_response(request, slot, [addresses = std::move(addresses)](tree::Value& response) {
    replace_addresses(addresses, response);
  });
}

}  // namespace

void respond_with_error(const Intercepted& request, const tree::Value& asked, ResponseSlot& slot,
                        ErrorCode code, std::string message) {
  tree::Value response =
      tree::make_struct(tree::schema_of(request.key, tree::Side::kResponse), request.version);
  tree::add_entries(asked, request.version, response);
  const tree::InjectedError error{
      .code = code, .message = std::move(message), .version = request.version};
  error.put_into(response);
  ResponseHead(request).encode(response, slot.response());
  slot.note_errors(tree::count_errors(response));
  slot.fill();
}

ResponseSlot& change_response(const Intercepted& request, ResponseSlot& slot,
                              std::function<void(tree::Value&)> change) {
  return catch_outcome(slot,
                       [head = ResponseHead(request), change = std::move(change)](Outcome outcome) {
                         change_and_deliver(head, std::move(outcome), change);
                       });
}

ResponseSlot& translate_response(const Release& release, const Intercepted& request,
                                 ResponseSlot& outer) {
  ResponseSlot& slot = with_null_messages(release, request, outer);
  switch (request.key) {
    case ApiKey::kDescribeGroups:
      if (!is_before(release, "4.0")) return slot;
      return change_response(request, slot, [&release](tree::Value& response) {
        describe_groups_as(release, response);
      });
    case ApiKey::kListGroups:
      return has_zookeeper(release) ? change_response(request, slot, hide_zookeeper_groups) : slot;
    case ApiKey::kMetadata:
    case ApiKey::kFindCoordinator:
    case ApiKey::kDescribeCluster:
      return has_dynamic_advertised_listeners(&release) ? with_dynamic_addresses(request, slot)
                                                        : slot;
    default:
      return with_earlier_errors(release, request, slot);
  }
}

}  // namespace api
