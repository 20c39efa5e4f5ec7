// The one path on which this node has topics and partitions created.
//
//   topic      asked for by                      principal at the controller
//   explicit   CreateTopics, CreatePartitions    the client's, with its quota
//   automatic  Metadata                          the client's, with its quota
//   streams    StreamsGroupHeartbeat             the client's, with its quota
//   internal   FindCoordinator                   the broker's own login
//   first      odradek.create.topics             the broker's own login
//
// Every request goes to the active controller.  Lives on shard 0.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cluster/config/first_topics.h"
#include "cmd/broker/api/request_context.h"
#include "wire/api/create_partitions.h"
#include "wire/api/create_topics.h"
#include "wire/base/callback.h"
#include "wire/base/reply.h"
#include "wire/base/result.h"

namespace api {

class TopicCreator {
 public:
  using Topic = wire::CreateTopicsRequest::CreatableTopic;
  // By topic.  That a topic exists is no failure.  LEADER_NOT_AVAILABLE stands for every error that
  // passes by itself: no active controller, a timeout, a used-up quota.
  using Failures = std::map<std::string, wire::Error>;
  // Called when the image has the new topics with their leaders, because old clients take the first
  // response about a topic for final; after kWaitMs at the latest.
  using Done = wire::Callback<void(Failures)>;
  static constexpr wire::DurationMs kWaitMs = 5'000;

  // REQUIRES: services outlives this, and this outlives the controller and the image watch.
  explicit TopicCreator(Services& services) : services_(services) {}
  TopicCreator(const TopicCreator&) = delete;
  TopicCreator& operator=(const TopicCreator&) = delete;

  void create_topics(RequestContext& context, wire::CreateTopicsRequest request,
                     wire::Reply<wire::CreateTopicsResponse> reply);
  void create_partitions(RequestContext& context, wire::CreatePartitionsRequest request,
                         wire::Reply<wire::CreatePartitionsResponse> reply);
  // The caller checks auto.create.topics.enable.  Failures are logged.
  void create_automatic(RequestContext& context, const std::vector<std::string>& names, Done done);
  // The internal topics of a streams group. Leaves out a topic whose creation is pending, or has
  // failed in the last `retry_ms`. The caller checks the client's rights. Failures are logged.
  void create_for_streams(RequestContext& context, std::vector<Topic> topics,
                          wire::DurationMs retry_ms);
  // Why that has failed in this time; empty if it has not.
  std::string streams_failure(const std::string& name) const;
  // Failures are logged.
  void create_internal(const std::string& name, Done done);
  // Under the broker's own login.  One attempt; the caller reports a failure.
  void create_as_broker(Topic topic, Done done);

  // A topic as this broker's configuration wants it.
  Topic configured_topic(const std::string& name) const;
  Topic first_topic(const cluster::config::FirstTopic& first) const;

 private:
  wire::CreateTopicsRequest request_for(std::vector<Topic> topics) const;
  wire::Reply<wire::CreateTopicsResponse> await_topics(const wire::CreateTopicsRequest& request,
                                                       Done done);
  Done log_failures(Done done);

  Services& services_;
  // Clients ask again and again: a failure is logged once a minute.
  std::set<std::pair<std::string, wire::ErrorCode>> logged_;
  wire::DurationMs logged_since_ms_ = 0;
  struct StreamsAttempt {
    std::string failure;  // empty while the creation is pending
    wire::DurationMs until_ms = 0;
  };
  std::map<std::string, StreamsAttempt> streams_attempts_;
};

// What an operator can do about a failure, as a sentence; empty if the error says it all.
std::string_view advice_for_failed_creation(wire::ErrorCode code);

}  // namespace api
