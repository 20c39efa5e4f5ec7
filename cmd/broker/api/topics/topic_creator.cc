#include "cmd/broker/api/topics/topic_creator.h"

#include <algorithm>
#include <limits>

#include "cluster/config/broker_config.h"
#include "cluster/controller/controller.h"
#include "cluster/metadata/image.h"
#include "cluster/options/node_settings.h"
#include "cmd/broker/api/controller_call.h"
#include "cmd/broker/api/emulated_release.h"
#include "cmd/broker/api/internal_topics.h"
#include "cmd/broker/api/races/races.h"
#include "cmd/broker/api/topics/image_watch.h"
#include "cmd/broker/api/topics/zookeeper_sizes.h"
#include "cmd/broker/api/topics/zookeeper_timeout.h"
#include "wire/base/log.h"

namespace api {
namespace {

using cluster::config::BrokerConfig;
using cluster::metadata::MetadataImage;
using wire::ErrorCode;

constexpr int16_t kControllersDefault = -1;
constexpr wire::DurationMs kLogIntervalMs = 60'000;
constexpr size_t kLoggedFailuresMax = 100;  // in that interval
// Further topics are tried at each heartbeat.
constexpr size_t kStreamsAttemptsMax = 1'000;

void add_config(TopicCreator::Topic& topic, std::string name, std::string value) {
  auto& config = topic.configs.emplace_back();
  config.name = std::move(name);
  config.value = std::move(value);
}

// As in Apache Kafka 4.3: the broker's value counts where it is set, else the controller's.
int32_t broker_default(const BrokerConfig& config, const std::string& name) {
  // With ZooKeeper no controller has a say.
  const bool is_own = config.given().contains(name) || has_zookeeper(config.release());
  return is_own ? config.get_int(name) : kControllersDefault;
}

TopicCreator::Topic default_topic(const BrokerConfig& config, const std::string& name) {
  TopicCreator::Topic topic;
  topic.name = name;
  topic.num_partitions = broker_default(config, "num.partitions");
  topic.replication_factor = static_cast<int16_t>(std::clamp<int32_t>(
      broker_default(config, "default.replication.factor"), std::numeric_limits<int16_t>::min(),
      std::numeric_limits<int16_t>::max()));
  return topic;
}

// A value that is set, or else the default up to `cap`.
int32_t capped(const BrokerConfig& config, const std::string& name, int32_t cap) {
  const int32_t value = config.get_int(name);
  return config.given().contains(name) ? value : std::min(value, cap);
}

// Up to which the default replication factors of internal topics count.
int32_t replicas_cap(const BrokerConfig& config, const MetadataImage& image) {
  if (!cluster::options::grows_internal_topics(config)) return std::numeric_limits<int32_t>::max();
  const auto& brokers = image.cluster().brokers;
  const auto active = std::count_if(brokers.begin(), brokers.end(), [](const auto& entry) {
    return entry.second->active() && entry.second->has_uncordoned_dirs();
  });
  return std::max(static_cast<int32_t>(active), 1);
}

TopicCreator::Topic offsets_topic(const BrokerConfig& config, int32_t cap) {
  TopicCreator::Topic topic;
  topic.name = kOffsetsTopic;
  topic.num_partitions = config.get_int("offsets.topic.num.partitions");
  topic.replication_factor =
      static_cast<int16_t>(capped(config, "offsets.topic.replication.factor", cap));
  add_config(topic, "cleanup.policy", "compact");
  add_config(topic, "compression.type", "producer");
  add_config(topic, "segment.bytes", std::to_string(config.get_int("offsets.topic.segment.bytes")));
  return topic;
}

TopicCreator::Topic transaction_topic(const BrokerConfig& config, int32_t cap) {
  if (config.given().contains("transaction.state.log.replication.factor"))
    cap = std::max(cap, config.get_int("transaction.state.log.replication.factor"));
  TopicCreator::Topic topic;
  topic.name = kTransactionTopic;
  topic.num_partitions = config.get_int("transaction.state.log.num.partitions");
  topic.replication_factor =
      static_cast<int16_t>(capped(config, "transaction.state.log.replication.factor", cap));
  add_config(topic, "cleanup.policy", "compact");
  add_config(topic, "compression.type", "uncompressed");
  add_config(topic, "segment.bytes",
             std::to_string(config.get_int("transaction.state.log.segment.bytes")));
  // One of the brokers may be down.
  add_config(topic, "min.insync.replicas",
             std::to_string(capped(config, "transaction.state.log.min.isr", std::max(cap - 1, 1))));
  add_config(topic, "unclean.leader.election.enable", "false");
  return topic;
}

// Small clusters set the replication factor of `__consumer_offsets`, but were set up before share
// groups.  So the default is capped at that topic's.
TopicCreator::Topic share_state_topic(const BrokerConfig& config, const MetadataImage& image) {
  const auto offsets = image.topic(kOffsetsTopic);
  const int32_t replicas =
      capped(config, "share.coordinator.state.topic.replication.factor",
             offsets == nullptr || offsets->partitions.empty()
                 ? capped(config, "offsets.topic.replication.factor", replicas_cap(config, image))
                 : static_cast<int32_t>(offsets->partitions[0]->replicas.size()));
  TopicCreator::Topic topic;
  topic.name = cluster::share_state::kStateTopic;
  topic.num_partitions = config.get_int("share.coordinator.state.topic.num.partitions");
  topic.replication_factor = static_cast<int16_t>(replicas);
  add_config(topic, "cleanup.policy", "delete");
  add_config(topic, "compression.type", "producer");
  add_config(topic, "segment.bytes",
             std::to_string(config.get_int("share.coordinator.state.topic.segment.bytes")));
  // One of the brokers may be down.
  add_config(topic, "min.insync.replicas",
             std::to_string(capped(config, "share.coordinator.state.topic.min.isr",
                                   std::max(replicas - 1, 1))));
  add_config(topic, "retention.ms", "-1");
  return topic;
}

bool has_with_leaders(const MetadataImage& image, const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    const auto topic = image.topic(name);
    if (topic == nullptr) return false;
    for (const auto& partition : topic->partitions) {
      if (!partition->has_leader()) return false;
    }
  }
  return true;
}

std::optional<wire::Error> failure_of(
    const wire::CreateTopicsResponse::CreatableTopicResult& result) {
  std::string message = result.error_message.value_or("");
  if (message.empty()) message = wire::error_message(result.error_code);
  switch (result.error_code) {
    case ErrorCode::kNone:
    case ErrorCode::kTopicAlreadyExists:
      return std::nullopt;
    case ErrorCode::kNotController:
    case ErrorCode::kNetworkException:
    case ErrorCode::kRequestTimedOut:
    case ErrorCode::kThrottlingQuotaExceeded:
      return wire::Error{ErrorCode::kLeaderNotAvailable, std::move(message)};
    default:
      return wire::Error{result.error_code, std::move(message)};
  }
}

// Ends with the image that follows the controller's response, or with its timer.
struct PendingCreation {
  TopicCreator::Done done;
  TopicCreator::Failures failures;
  cluster::Timer timer = {};

  void finish() {
    if (done) std::exchange(done, nullptr)(std::move(failures));
  }
};

}  // namespace

std::string_view advice_for_failed_creation(ErrorCode code) {
  switch (code) {
    case ErrorCode::kInvalidReplicationFactor:
      return " Start more brokers, or lower the replication factor in this broker's configuration.";
    case ErrorCode::kTopicAuthorizationFailed:
    case ErrorCode::kClusterAuthorizationFailed:
      return " The controller's log names the principal that it denied. A broker's principal "
             "belongs in super.users, or needs the ACLs ClusterAction and Create on the cluster.";
    default:
      return {};
  }
}

TopicCreator::Topic TopicCreator::first_topic(const cluster::config::FirstTopic& first) const {
  Topic topic = default_topic(*services_.config, first.name);
  if (first.partitions > 0) topic.num_partitions = first.partitions;
  if (first.replicas > 0) topic.replication_factor = first.replicas;
  if (!first.cleanup_policy.empty()) add_config(topic, "cleanup.policy", first.cleanup_policy);
  return topic;
}

TopicCreator::Topic TopicCreator::configured_topic(const std::string& name) const {
  const BrokerConfig& config = *services_.config;
  if (name == kOffsetsTopic) {
    Topic topic = offsets_topic(config, replicas_cap(config, *services_.image));
    const int32_t brokers = std::max(count_live_brokers(services_), 1);
    if (is_before(config.release(), "0.11") && topic.replication_factor > brokers)  // KIP-115
      topic.replication_factor = static_cast<int16_t>(brokers);
    return topic;
  }
  if (name == kTransactionTopic)
    return transaction_topic(config, replicas_cap(config, *services_.image));
  if (name == cluster::share_state::kStateTopic) return share_state_topic(config, *services_.image);
  for (cluster::config::FirstTopic first : config.first_topics()) {
    if (first.name != name) continue;
    // A client needs a first topic that still waits for brokers.  Compose files with one broker ask
    // for three replicas, and rely on the automatic creation.
    if (std::cmp_greater(first.replicas, services_.image->cluster().brokers.size()))
      first.replicas = kControllersDefault;
    return first_topic(first);
  }
  return default_topic(config, name);
}

void TopicCreator::create_topics(RequestContext& context, wire::CreateTopicsRequest request,
                                 wire::Reply<wire::CreateTopicsResponse> reply) {
  if (const auto* const release = emulated_release(context); has_zookeeper(release))
    refuse_zookeeper_sizes(*release, services_, request, reply);
  apply_zookeeper_timeout(services_.config, request, &wire::CreateTopicsResponse::topics, reply);
  ask_controller(context, &cluster::controller::Controller::create_topics, std::move(request),
                 std::move(reply));
}

void TopicCreator::create_partitions(RequestContext& context, wire::CreatePartitionsRequest request,
                                     wire::Reply<wire::CreatePartitionsResponse> reply) {
  apply_zookeeper_timeout(services_.config, request, &wire::CreatePartitionsResponse::results,
                          reply);
  ask_controller(context, &cluster::controller::Controller::create_partitions, std::move(request),
                 std::move(reply));
}

void TopicCreator::create_automatic(RequestContext& context, const std::vector<std::string>& names,
                                    Done done) {
  std::vector<Topic> topics;
  topics.reserve(names.size());
  for (const std::string& name : names) topics.push_back(configured_topic(name));
  wire::CreateTopicsRequest request = request_for(std::move(topics));
  auto reply = await_topics(request, log_failures(std::move(done)));
  race_creation(context, Creation::kAutomatic, request, reply);
  // As if the client had sent CreateTopics.
  RequestContext creation = context;
  creation.api_key = wire::CreateTopicsRequest::kApiKey;
  creation.api_version = wire::CreateTopicsRequest::kMaxVersion;
  create_topics(creation, std::move(request), std::move(reply));
}

void TopicCreator::create_for_streams(RequestContext& context, std::vector<Topic> topics,
                                      wire::DurationMs retry_ms) {
  const wire::DurationMs now_ms = services_.clock->monotonic_ms();
  std::erase_if(streams_attempts_,
                [&](const auto& attempt) { return attempt.second.until_ms <= now_ms; });
  wire::CreateTopicsRequest request = request_for({});
  std::vector<std::string> names;
  for (Topic& topic : topics) {
    if (streams_attempts_.contains(topic.name)) continue;
    if (streams_attempts_.size() < kStreamsAttemptsMax) {
      streams_attempts_[topic.name].until_ms = now_ms + kWaitMs;
      names.push_back(topic.name);
    }
    request.topics.push_back(std::move(topic));
  }
  if (request.topics.empty()) return;
  Done note_failures = [this, names = std::move(names), retry_ms](Failures failures) {
    for (const std::string& name : names) {
      const auto attempt = streams_attempts_.find(name);
      if (attempt == streams_attempts_.end()) continue;
      if (const auto failure = failures.find(name); failure != failures.end()) {
        attempt->second = {failure->second.detail, services_.clock->monotonic_ms() + retry_ms};
      } else {
        streams_attempts_.erase(attempt);
      }
    }
  };
  auto reply = await_topics(request, log_failures(std::move(note_failures)));
  create_topics(context, std::move(request), std::move(reply));
}

std::string TopicCreator::streams_failure(const std::string& name) const {
  const auto attempt = streams_attempts_.find(name);
  if (attempt == streams_attempts_.end() ||
      attempt->second.until_ms <= services_.clock->monotonic_ms())
    return "";
  return attempt->second.failure;
}

void TopicCreator::create_internal(const std::string& name, Done done) {
  create_as_broker(configured_topic(name), log_failures(std::move(done)));
}

void TopicCreator::create_as_broker(Topic topic, Done done) {
  wire::CreateTopicsRequest request = request_for({std::move(topic)});
  auto reply = await_topics(request, std::move(done));
  if (is_forwarded(services_, ListenerKind::kBroker))
    return services_.quorum.forwarding->send_as_broker(std::move(request), std::move(reply));
  services_.quorum.controller->create_topics({.version = wire::CreateTopicsRequest::kMaxVersion},
                                             std::move(request), std::move(reply));
}

wire::CreateTopicsRequest TopicCreator::request_for(std::vector<Topic> topics) const {
  wire::CreateTopicsRequest request;
  request.topics = std::move(topics);
  // A controller refuses a request without time.
  request.timeout_ms = std::max(services_.config->get_int("request.timeout.ms"), 1);
  return request;
}

wire::Reply<wire::CreateTopicsResponse> TopicCreator::await_topics(
    const wire::CreateTopicsRequest& request, Done done) {
  const auto pending = std::make_shared<PendingCreation>();
  pending->done = std::move(done);
  for (const Topic& topic : request.topics) {
    pending->failures.emplace(topic.name, wire::Error{ErrorCode::kLeaderNotAvailable,
                                                      "No active controller has responded."});
  }
  pending->timer.set(*services_.timers, kWaitMs, [pending] { pending->finish(); });
  return wire::Reply<wire::CreateTopicsResponse>(
      [&services = services_, pending](std::optional<wire::CreateTopicsResponse> response) {
        if (!pending->done) return;
        std::vector<std::string> created;
        for (const auto& result : response.value_or(wire::CreateTopicsResponse()).topics) {
          if (auto failure = failure_of(result)) {
            pending->failures.insert_or_assign(result.name, *std::move(failure));
          } else {
            pending->failures.erase(result.name);
            created.push_back(result.name);
          }
        }
        services.image_watch->wait(
            services.image,
            [created = std::move(created)](const MetadataImage& image) {
              return has_with_leaders(image, created);
            },
            kWaitMs,
            [pending](bool) {
              pending->timer.cancel();
              pending->finish();
            });
      });
}

TopicCreator::Done TopicCreator::log_failures(Done done) {
  return [this, done = std::move(done)](Failures failures) mutable {
    const wire::DurationMs now_ms = services_.clock->monotonic_ms();
    if (now_ms - logged_since_ms_ >= kLogIntervalMs) {
      logged_.clear();
      logged_since_ms_ = now_ms;
    }
    for (const auto& [name, error] : failures) {
      if (logged_.size() >= kLoggedFailuresMax || !logged_.emplace(name, error.code).second)
        continue;
      wire::log::warn("topic {} was not created for a client: {}{}", name, error.detail,
                      advice_for_failed_creation(error.code));
    }
    done(std::move(failures));
  };
}

}  // namespace api
