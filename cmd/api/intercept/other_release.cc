#include "cmd/api/intercept/other_release.h"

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
#include "cmd/api/api_dispatch.h"
#include "cmd/api/controller_call.h"
#include "cmd/api/intercept/interceptor.h"
#include "cmd/api/intercept/release_configs.h"
#include "cmd/api/security/login.h"
#include "cmd/api/topics/image_watch.h"
#include "wire/api/api_versions.h"
#include "wire/api/describe_configs.h"
#include "wire/api/describe_quorum.h"
#include "wire/api/share_group_heartbeat.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace api {
namespace {

using cluster::config::Release;

// The versions of an API or of a feature.  As it is, there are none.
struct ReleasedVersions {
  int16_t min = 0;
  int16_t max = -1;
  int16_t level = 0;  // of a feature in a new cluster

  bool exists() const { return max >= min; }
};

ReleasedVersions versions_in(const Release& release, std::string_view Release::*column,
                             std::string_view name) {
  ReleasedVersions versions;
  int16_t* const numbers[] = {&versions.min, &versions.max, &versions.level};
  size_t count = 0;
  for (const std::string_view word : wire::split_words(value_in(release, column, name), "-"))
    *numbers[count++] = static_cast<int16_t>(cluster::config::to_long(word));
  return versions;
}

// Version 0 is served as by Kafka 3.9, which never sets is_default.  Older releases do, and 0.11 and
// 1.0 have no other version.  So this asks in version 1, which has the source of each value.
void describe_with_is_default(Intercepted& request, ResponseSlot& slot,
                              const StaticMinIsr& min_isr) {
  std::string frame(request.frame.view());
  frame[3] = 1;
  frame.push_back(0);  // include_synonyms
  request.frame = wire::Bytes::adopt(std::move(frame));
  request.version = 1;
  request.pass_on(catch_outcome(slot, [min_isr, id = request.correlation_id](Outcome outcome) {
    if (outcome.has_failed) return outcome.deliver();
    min_isr.restore(wire::ApiKey::kDescribeConfigs, 1, id, outcome.message);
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
  }));
}

void pass_on_with_static_min_isr(Intercepted& request, ResponseSlot& slot,
                                 const StaticMinIsr& min_isr) {
  request.pass_on(catch_outcome(slot, [min_isr, key = request.key, version = request.version,
                                       id = request.correlation_id](Outcome outcome) {
    if (!outcome.has_failed) min_isr.restore(key, version, id, outcome.message);
    outcome.deliver();
  }));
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
  if (!is_metadata_change(request.key) || !has_passed_login(request) ||
      !is_forwarded(services, request.connection.kind))
    return slot;
  ForwardedClient client{request.client_id, request.connection.principal,
                         request.connection.client_host, nullptr};
  auto hold = [&services, client = std::move(client),
               lifetime = services.quorum.forwarding->lifetime()](Outcome outcome) {
    if (outcome.has_failed || lifetime.expired() ||
        outcome.errors.has(wire::ErrorCode::kRequestTimedOut))
      return outcome.deliver();
    deliver_when_caught_up(services, client, std::move(outcome));
  };
  return catch_outcome(slot, std::move(hold));
}

class OtherRelease final : public Interceptor {
 public:
  OtherRelease(const Release& release, const cluster::config::BrokerConfig& config)
      : release_(release) {
    using cluster::config::Source;
    constexpr std::string_view kName = "min.insync.replicas";
    min_isr_.value = config.get_string(kName);
    min_isr_.source =
        static_cast<int8_t>(config.given().contains(kName) ? Source::kFile : Source::kDefault);
    for (const wire::ApiInfo& api : wire::all_apis())
      apis_.at(static_cast<size_t>(api.key)) = versions_in(release, &Release::apis, api.name);
  }

  void take(Intercepted& request, ResponseSlot& slot) override {
    // Odradek's own commands manage the broker as it is.  The tools with Kafka's names do not.
    if (request.is_internal() || request.is_of_own_command()) return request.pass_on(slot);
    const ReleasedVersions& known = versions_of(request.key);
    if (request.version < known.min || request.version > known.max) return refuse(request, slot);
    if (request.key == wire::ApiKey::kShareGroupHeartbeat && has_passed_login(request) &&
        !has_feature("share.version"))
      return refuse_share_group(request, slot);
    if (refuse_later_resource(request, slot)) return;
    pass_on_known(request, has_zookeeper(release_) ? hold_until_applied(request, slot) : slot);
  }

 private:
  void pass_on_known(Intercepted& request, ResponseSlot& slot) const {
    const bool describes = request.key == wire::ApiKey::kDescribeConfigs;
    if (describes && request.version == 0 && versions_of(request.key).max < 3)
      return describe_with_is_default(request, slot, min_isr_);
    if ((request.key == wire::ApiKey::kCreateTopics || (describes && request.version > 0)) &&
        !has_feature("eligible.leader.replicas.version")) {
      return pass_on_with_static_min_isr(request, slot, min_isr_);
    }
    if (request.key != wire::ApiKey::kApiVersions) return request.pass_on(slot);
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

  bool has_feature(std::string_view name) const {
    return versions_in(release_, &Release::features, name).level > 0;
  }

  // Configs of groups came with the consumer protocol (KIP-848), those of clients' metrics with
  // the API that lists them (KIP-714).  Returns whether it has responded.
  bool refuse_later_resource(const Intercepted& request, ResponseSlot& slot) const {
    constexpr int8_t kClientMetrics = 16;
    constexpr int8_t kGroup = 32;
    const bool is_about_configs = request.key == wire::ApiKey::kDescribeConfigs ||
                                  request.key == wire::ApiKey::kAlterConfigs ||
                                  request.key == wire::ApiKey::kIncrementalAlterConfigs;
    if (!is_about_configs || !has_passed_login(request)) return false;
    return (!has_feature("group.version") && refuse_config_resource(request, slot, kGroup)) ||
           (!versions_of(wire::ApiKey::kListConfigResources).exists() &&
            refuse_config_resource(request, slot, kClientMetrics));
  }

  // 4.1 has their APIs, but not the feature.
  void refuse_share_group(const Intercepted& request, ResponseSlot& slot) const {
    wire::ShareGroupHeartbeatResponse response;
    response.error_code = wire::ErrorCode::kUnsupportedVersion;
    response.error_message = fmt::format("Share groups are off in Kafka {} ({})", release_.name,
                                         cluster::config::kAsVersion);
    encode_response_header(slot.response(), request.key, request.version, request.correlation_id);
    response.encode(slot.response(), request.version);
    ErrorCounts errors;
    errors.add(response.error_code);
    slot.note_errors(errors);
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
    rewrite_features(response);
    message = wire::Writer();
    encode_response_header(message, wire::ApiKey::kApiVersions, version, correlation_id);
    response.encode(message, version);
  }

  void rewrite_features(wire::ApiVersionsResponse& response) const {
    for (auto& feature : std::exchange(response.supported_features, {})) {
      const ReleasedVersions known = versions_in(release_, &Release::features, feature.name);
      feature.min_version = known.min;
      feature.max_version = known.max;
      if (known.exists()) response.supported_features.push_back(std::move(feature));
    }
    for (auto& feature : std::exchange(response.finalized_features, {})) {
      const int16_t level = std::min(feature.max_version_level,
                                     versions_in(release_, &Release::features, feature.name).level);
      feature.min_version_level = feature.max_version_level = level;
      if (level > 0) response.finalized_features.push_back(std::move(feature));
    }
    // With ZooKeeper the epoch is the version of a node that has no features; before KIP-584 none.
    if (response.finalized_features.empty() && response.finalized_features_epoch >= 0) {
      response.finalized_features_epoch =
          versions_of(wire::ApiKey::kUpdateFeatures).exists() ? 0 : -1;
    }
  }

  const Release& release_;
  StaticMinIsr min_isr_;
  std::array<ReleasedVersions, 128> apis_;  // by key
};

// The only default of another release that deletes what a later start would have kept.
void warn_of_offsets_retention(const cluster::config::BrokerConfig& config) {
  constexpr std::string_view kName = "offsets.retention.minutes";
  const char* const today = find_config(cluster::config::Scope::kBroker, kName)->default_value;
  if (config.durability() == cluster::config::Durability::kMemory ||
      config.given().contains(kName) || config.get_string(kName) == today) {
    return;
  }
  wire::log::warn(
      "as in Kafka {}, offsets of idle groups are deleted after {} minutes, also those from "
      "earlier starts; {}={} keeps them as long as usual",
      config.release()->name, config.get_string(kName), kName, today);
}

}  // namespace

void emulate_release(Services& services) {
  const Release* const release = services.config->release();
  if (release == nullptr || !services.config->is_broker()) return;
  warn_of_offsets_retention(*services.config);
  services.clients.other_release = std::make_shared<OtherRelease>(*release, *services.config);
  set_interceptor(services, Interceptor::kVersions, services.clients.other_release.get());
}

}  // namespace api
