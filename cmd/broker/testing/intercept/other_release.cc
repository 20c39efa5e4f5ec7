#include "cmd/broker/testing/intercept/other_release.h"

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <fmt/core.h>

#include "cluster/config/broker_config.h"
#include "cluster/config/config_layers.h"
#include "cluster/config/releases.h"
#include "cluster/metadata/topic_name.h"
#include "cmd/broker/api/api_dispatch.h"
#include "cmd/broker/api/controller_call.h"
#include "cmd/broker/api/emulated_release.h"
#include "cmd/broker/api/races/applications.h"
#include "cmd/broker/api/races/window_table.h"
#include "cmd/broker/api/security/login.h"
#include "cmd/broker/api/topics/image_watch.h"
#include "cmd/broker/testing/intercept/interceptor.h"
#include "cmd/broker/testing/intercept/release_configs.h"
#include "cmd/broker/testing/intercept/release_features.h"
#include "cmd/broker/testing/intercept/release_responses.h"
#include "wire/api/api_versions.h"
#include "wire/api/describe_configs.h"
#include "wire/api/describe_quorum.h"
#include "wire/base/log.h"

namespace api {
namespace {

using cluster::config::Release;

using cluster::config::ReleasedVersions;

// Version 0 is served as by Kafka 3.9, which never sets is_default.  Older releases do, and 0.11 and
// 1.0 have no other version.  So this makes the request one of version 1, which has the source of each
// value, and returns the slot for its response.
ResponseSlot& describe_with_is_default(Intercepted& request, ResponseSlot& slot) {
  std::string frame(request.frame.view());
  frame[3] = 1;
  frame.push_back(0);  // include_synonyms
  request.frame = wire::Bytes::adopt(std::move(frame));
  request.version = 1;
  return catch_outcome(slot, [id = request.correlation_id](Outcome outcome) {
    if (outcome.has_failed) return outcome.deliver();
    wire::Reader reader(outcome.message.take_contiguous().slice(sizeof(id)));
    wire::DescribeConfigsResponse response;
    response.decode(reader, 1);
    for (auto& result : response.results) {
      for (auto& entry : result.configs)
        entry.is_default =
            cluster::config::Source{entry.config_source} == cluster::config::Source::kDefault;
    }
    outcome.message = wire::Writer();
    encode_response_header(outcome.message, wire::ApiKey::kDescribeConfigs, 0, id);
    response.encode(outcome.message, 0);
    outcome.deliver();
  });
}

// The others are the login's matter.
bool has_passed_login(const Intercepted& request) {
  const Login* const login = request.connection.login.get();
  return login == nullptr || login->is_done();
}

bool is_metadata_change(wire::ApiKey key) {
  using wire::ApiKey;
  constexpr std::array kChanges = {ApiKey::kCreateTopics,
                                   ApiKey::kCreatePartitions,
                                   ApiKey::kDeleteTopics,
                                   ApiKey::kCreateAcls,
                                   ApiKey::kDeleteAcls,
                                   ApiKey::kAlterConfigs,
                                   ApiKey::kIncrementalAlterConfigs,
                                   ApiKey::kAlterClientQuotas,
                                   ApiKey::kAlterUserScramCredentials};
  return std::find(kChanges.begin(), kChanges.end(), key) != kChanges.end();
}

// Without KRaft no broker forwards a request (KIP-590).  Returns whether it has responded.
bool refuse_as_other_broker(const Intercepted& request, ResponseSlot& slot) {
  using wire::ApiKey;
  constexpr std::array kOfController = {ApiKey::kCreateTopics,
                                        ApiKey::kCreatePartitions,
                                        ApiKey::kDeleteTopics,
                                        ApiKey::kElectLeaders,
                                        ApiKey::kAlterPartitionReassignments,
                                        ApiKey::kListPartitionReassignments,
                                        ApiKey::kAlterUserScramCredentials,
                                        ApiKey::kUpdateFeatures};
  if (std::ranges::count(kOfController, request.key) == 0) return false;
  const wire::NodeId controller = zookeeper_controller(request.services);
  tree::Value asked;
  if (controller == request.services.node_id ||
      !tree::decode_request(request.key, request.version, request.body(), asked))
    return false;
  respond_with_error(
      request, asked, slot, wire::ErrorCode::kNotController,
      fmt::format("With ZooKeeper only the controller serves {}. Send it to broker {}.",
                  wire::api_name(request.key), controller));
  return true;
}

// Waits until this broker's image has reached the controller's high watermark.  The outcome is true
// in any case, so it is also delivered if the controller does not tell, or the image is late.
void deliver_when_caught_up(Services& services, const ForwardedClient& client, Outcome outcome) {
  constexpr wire::DurationMs kCatchUpMs = 5'000;
  wire::DescribeQuorumRequest request;
  auto& topic = request.topics.emplace_back();
  topic.topic_name = cluster::metadata::kMetadataTopicName;
  topic.partitions.emplace_back();
  auto wait = [&services, outcome = std::move(outcome)](
                  std::optional<wire::DescribeQuorumResponse> quorum) mutable {
    if (!quorum || quorum->topics.empty() || quorum->topics[0].partitions.empty())
      return outcome.deliver();
    services.image_watch->wait(
        services.image,
        [end = quorum->topics[0].partitions[0].high_watermark](const auto& image) {
          return image.provenance().last_offset + 1 >= end;
        },
        kCatchUpMs, [outcome = std::move(outcome)](bool) mutable { outcome.deliver(); });
  };
  forward(*services.quorum.forwarding, client, 0, std::move(request),
          wire::Reply<wire::DescribeQuorumResponse>(std::move(wait)));
}

// A broker with ZooKeeper makes a change itself, so the client's next request sees it.  Returns a slot
// that holds back the response to a forwarded change until that is true here too.
ResponseSlot& hold_until_applied(const Intercepted& request, ResponseSlot& slot) {
  Services& services = request.services;
  if (!is_metadata_change(request.key) || !is_forwarded(services, request.connection.kind))
    return slot;
  ForwardedClient client{request.client_id, request.connection.principal,
                         request.connection.client_host, nullptr};
  auto hold = [&services, client = std::move(client),
               lifetime = services.quorum.forwarding->lifetime()](Outcome outcome) {
    if (outcome.has_failed || lifetime.has_ended() ||
        outcome.errors.has(wire::ErrorCode::kRequestTimedOut))
      return outcome.deliver();
    deliver_when_caught_up(services, client, std::move(outcome));
  };
  return catch_outcome(slot, std::move(hold));
}

class OtherRelease final : public Interceptor {
 public:
  explicit OtherRelease(const Release& release) : release_(release) {
    for (const wire::ApiInfo& api : wire::all_apis())
      apis_.at(static_cast<size_t>(api.key)) = api_versions_in(release, api.name);
  }

  void take(Intercepted& request, ResponseSlot& slot) override {
    // Odradek's own commands manage the broker as it is.  The tools with Kafka's names do not.
    if (request.is_internal() || request.is_of_own_command()) return request.pass_on(slot);
    if (request.key == wire::ApiKey::kApiVersions)
      note_api_versions(request.connection, request.version);
    if (!versions_of(request.key).contains(request.version)) return refuse(request, slot);
    if (request.key == wire::ApiKey::kApiVersions) return pass_on_api_versions(request, slot);
    if (!has_passed_login(request)) return request.pass_on(slot);
    if (refuse_by_rules(request, slot)) return;
    // The response passes these slots from the last to the first.
    ResponseSlot* inner = has_zookeeper_ ? &hold_until_applied(request, slot) : &slot;
    inner = &translate_response(release_, request, *inner);
    if (request.key == wire::ApiKey::kDescribeConfigs && request.version == 0 &&
        versions_of(request.key).max < 3)
      inner = &describe_with_is_default(request, *inner);
    request.pass_on(hide_stored_min_isr(release_, request, *inner));
  }

 private:
  // Returns whether it has responded.
  bool refuse_by_rules(Intercepted& request, ResponseSlot& slot) const {
    if (has_zookeeper_ && refuse_as_other_broker(request, slot)) return true;
    if (request.key == wire::ApiKey::kUpdateFeatures)
      return refuse_feature_update(release_, request, slot);
    return refuse_later_resource(release_, request, slot);
  }

  void pass_on_api_versions(Intercepted& request, ResponseSlot& slot) const {
    // ApiVersions responds at once, so `this` still exists.
    request.pass_on(catch_outcome(slot, [this, version = request.version](Outcome outcome) {
      if (!outcome.has_failed) rewrite_api_versions(outcome.message, version);
      outcome.deliver();
    }));
  }

  const ReleasedVersions& versions_of(wire::ApiKey key) const {
    return apis_[static_cast<size_t>(key)];
  }

  // Every release closes the connection, except for ApiVersions (KIP-35).
  void refuse(const Intercepted& request, ResponseSlot& slot) const {
    const ReleasedVersions& known = versions_of(request.key);
    if (request.key != wire::ApiKey::kApiVersions) {
      return slot.fail(fmt::format(
          "it asked for {} version {}, and Kafka {} ({}) has {}", wire::api_name(request.key),
          request.version, release_.name, cluster::config::kAsVersion,
          known.exists() ? fmt::format("versions {} to {}", known.min, known.max) : "no such API"));
    }
    wire::ApiVersionsResponse response;
    response.error_code = wire::ErrorCode::kUnsupportedVersion;
    if (known.max >= 3) {  // KIP-511; before, the list is empty
      response.api_keys.push_back({.api_key = static_cast<int16_t>(request.key),
                                   .min_version = known.min,
                                   .max_version = known.max});
    }
    encode_response_header(slot.response(), request.key, 0, request.correlation_id);
    response.encode(slot.response(), 0);
    slot.fill();
  }

  // It only takes away, so all that is advertised is served.
  void rewrite_api_versions(wire::Writer& message, int16_t version) const {
    wire::Reader reader(message.take_contiguous());
    int32_t correlation_id = 0;
    reader.read(correlation_id);
    wire::ApiVersionsResponse response;
    response.decode(reader, version);
    for (auto& api : std::exchange(response.api_keys, {})) {
      const auto key = static_cast<wire::ApiKey>(api.api_key);
      // Kafka 4 advertises Produce from 0, or librdkafka would not compress (KAFKA-18659).
      if (key != wire::ApiKey::kProduce)
        api.min_version = std::max(api.min_version, versions_of(key).min);
      api.max_version = std::min(api.max_version, versions_of(key).max);
      if (api.min_version <= api.max_version) response.api_keys.push_back(api);
    }
    show_features_of(release_, response);
    message = wire::Writer();
    encode_response_header(message, wire::ApiKey::kApiVersions, version, correlation_id);
    response.encode(message, version);
  }

  const Release& release_;
  const bool has_zookeeper_ = has_zookeeper(release_);
  std::array<ReleasedVersions, 128> apis_;  // by key
};

}  // namespace

void emulate_release(Services& services) {
  const Release* const release = services.config->release();
  if (release == nullptr || !services.config->is_broker()) return;
  services.race_windows = windows_of(*release);
  services.clients.other_release = std::make_shared<OtherRelease>(*release);
  set_interceptor(services, Interceptor::kVersions, services.clients.other_release.get());
}

}  // namespace api
