#include "cmd/broker/api/access/topic_guards.h"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cluster/config/broker_config.h"
#include "cluster/controller/deadline.h"
#include "cluster/metadata/topic_name.h"
#include "cmd/broker/api/access/topic_names.h"
#include "cmd/broker/api/authorized_operations.h"
#include "cmd/broker/api/emulated_release.h"
#include "cmd/broker/api/topic_page.h"

namespace api {
namespace {

using wire::ErrorCode;

constexpr wire::Offset kNoOffset = -1;
constexpr std::string_view kMetadataTopic = "__cluster_metadata";  // nobody may create it

bool may_describe(const Access& access, const std::string& topic, Audit audit = Audit::kLogged) {
  return access.may(Operation::kDescribe, ResourceType::kTopic, topic, audit);
}

// Takes the topics out that may not be used so, and adds each of their partitions to the response with the
// error; `fill` sets what else a partition has.
template <typename Response, typename Topics, typename May, typename Fill>
Ruling<Response> guard_partitions(Topics& topics, May may, Fill fill) {
  auto denied = take_out(topics, may);
  if (denied.empty()) return {};
  return amend<Response>([denied = std::move(denied), fill](Response& response) {
    for (const auto& topic : denied) fill(response.topics.emplace_back(), topic);
  });
}

// Before Kafka 2.0, only the cluster has the operation Create (KIP-277).
bool has_create_on_topics(const Access& access) {
  return !emulates_release_before(access.services(), "2.0");
}

bool may_create_topic(const Access& access, const std::string& topic) {
  return has_create_on_topics(access) &&
         access.may(Operation::kCreate, ResourceType::kTopic, topic);
}

// From 0.10.1 to 0.11, a topic does not exist for a client that may not describe it (KAFKA-5547).
ErrorCode error_of_denied_metadata(const Access& access, const std::string& topic) {
  const Services& services = access.services();
  const bool hides = emulates_release_before(services, "1.0") &&
                     !emulates_release_before(services, "0.10.1") &&
                     !may_describe(access, topic, Audit::kSilent);
  return hides ? ErrorCode::kUnknownTopicOrPartition : ErrorCode::kTopicAuthorizationFailed;
}

// Whether the request would create the topic, and may not.
bool creates_without_right(const Access& access, const std::string& topic, bool may_create_all) {
  return !may_create_all && access.services().image->topic(topic) == nullptr &&
         !may_create_topic(access, topic);
}

bool is_deletion_enabled(const Access& access) {
  const auto* config = access.services().config;
  return config == nullptr || config->get_bool("delete.topic.enable");
}

using DeletionResult = wire::DeleteTopicsResponse::DeletableTopicResult;

DeletionResult failed_deletion(std::optional<std::string> name, const wire::Uuid& id,
                               ErrorCode code) {
  DeletionResult result;
  result.name = std::move(name);
  result.topic_id = id;
  result.error_code = code;
  result.error_message = std::string(wire::error_message(code));
  return result;
}

// Nothing if the handler may see the topic.  Whether a topic exists is not left to the controller: that
// may know of one that this image still lacks, and would delete it.
std::optional<DeletionResult> refuse_deletion(const Access& access, const std::string& name) {
  if (!may_describe(access, name))
    return failed_deletion(name, {}, ErrorCode::kTopicAuthorizationFailed);
  const bool exists = access.services().image->topic(name) != nullptr;
  if (access.may(Operation::kDelete, ResourceType::kTopic, name,
                 exists ? Audit::kLogged : Audit::kSilent))
    return std::nullopt;
  if (exists) return failed_deletion(name, {}, ErrorCode::kTopicAuthorizationFailed);
  if (!is_deletion_enabled(access)) return std::nullopt;
  return failed_deletion(name, {}, ErrorCode::kUnknownTopicOrPartition);
}

std::optional<DeletionResult> refuse_deletion(const Access& access, const wire::Uuid& id) {
  const std::string name = topic_name(access, id);
  if (name.empty()) {
    if (!is_deletion_enabled(access)) return std::nullopt;
    return failed_deletion(std::nullopt, id, ErrorCode::kUnknownTopicId);
  }
  if (access.may(Operation::kDelete, ResourceType::kTopic, name)) return std::nullopt;
  // Who may not know of the topic is not told its name.
  const bool is_known = may_describe(access, name, Audit::kSilent);
  return failed_deletion(is_known ? std::optional(name) : std::nullopt, id,
                         ErrorCode::kTopicAuthorizationFailed);
}

}  // namespace

Ruling<wire::MetadataResponse> guard(const Access& access, wire::MetadataRequest& request) {
  using Topic = wire::MetadataRequest::MetadataRequestTopic;
  const bool is_all = !request.topics || (access.version() == 0 && request.topics->empty());
  std::vector<Topic> denied;
  if (!is_all) {
    const auto has_id = [](const Topic& topic) { return !topic.topic_id.is_zero(); };
    constexpr int16_t kFirstWithIds = 12;
    const bool is_wrong =
        std::any_of(request.topics->begin(), request.topics->end(),
                    [&](const Topic& topic) { return !topic.name || has_id(topic); });
    if (access.version() < kFirstWithIds && is_wrong)
      return {};  // refused as a whole, whoever asks
    // Names do not count beside an id.
    if (std::any_of(request.topics->begin(), request.topics->end(), has_id))
      std::erase_if(*request.topics, [&](const Topic& topic) { return !has_id(topic); });
    denied = take_out(*request.topics, [&](const Topic& topic) {
      if (!has_id(topic)) return !topic.name || may_describe(access, *topic.name);
      const std::string name = topic_name(access, topic.topic_id);
      return name.empty() || may_describe(access, name);
    });
    const Services& services = access.services();
    const bool creates = request.allow_auto_topic_creation && services.config != nullptr &&
                         services.config->get_bool("auto.create.topics.enable");
    const bool may_create_all = !creates || access.may(Operation::kCreate, Audit::kSilent);
    for (Topic& topic : take_out(*request.topics, [&](const Topic& each) {
           return !each.topic_id.is_zero() || !each.name ||
                  !creates_without_right(access, *each.name, may_create_all);
         })) {
      denied.push_back(std::move(topic));
    }
    // The oldest clients would be told of all topics then.
    if (request.topics->empty() && access.version() == 0) request.topics->emplace_back().name = "";
  }
  return amend<wire::MetadataResponse>(
      [access, is_all, denied = std::move(denied)](auto& response) {
        std::erase_if(response.topics, [&](const auto& topic) {
          return is_all ? !may_describe(access, topic.name.value_or(""), Audit::kSilent)
                        : topic.name == std::optional<std::string>("") && access.version() == 0;
        });
        for (const Topic& topic : denied) {
          auto& refused = response.topics.emplace_back();
          refused.error_code = error_of_denied_metadata(access, topic.name.value_or(""));
          refused.topic_id = topic.topic_id;
          refused.name = topic.topic_id.is_zero() ? topic.name : std::nullopt;
        }
        for (auto& topic : response.topics) {
          if (topic.topic_authorized_operations == kOperationsNotAsked || !topic.name) continue;
          topic.topic_authorized_operations =
              access.among(topic.topic_authorized_operations, ResourceType::kTopic, *topic.name);
        }
        if (response.cluster_authorized_operations != kOperationsNotAsked) {
          response.cluster_authorized_operations =
              access.may(Operation::kDescribe)
                  ? access.among(response.cluster_authorized_operations, ResourceType::kCluster,
                                 cluster::security::kClusterName)
                  : 0;
        }
      });
}

Ruling<wire::DescribeTopicPartitionsResponse> guard(const Access& access,
                                                    wire::DescribeTopicPartitionsRequest& request) {
  using Topic = wire::DescribeTopicPartitionsRequest::TopicRequest;
  const bool is_all = request.topics.empty();
  const auto& cursor = request.cursor;
  const bool is_wrong =
      cursor && (cursor->partition_index < 0 ||
                 (!is_all && std::none_of(request.topics.begin(), request.topics.end(),
                                          [&](const Topic& topic) {
                                            return topic.name == cursor->topic_name;
                                          })));
  if (is_wrong) return {};  // refused as a whole, whoever asks
  // Hidden topics go before the handler cuts a page: its next cursor would name them.
  if (is_all) {
    const auto is_visible = [&](const std::string& name) {
      return may_describe(access, name, Audit::kSilent);
    };
    for (std::string& name : topics_of_page(request, *access.services().image, is_visible))
      request.topics.emplace_back().name = std::move(name);
  }
  if (cursor) {
    std::erase_if(request.topics,
                  [&](const Topic& topic) { return topic.name < cursor->topic_name; });
  }
  auto denied = take_out(request.topics, [&](const Topic& topic) {
    return is_all || may_describe(access, topic.name);
  });
  // The handler refuses a cursor whose topic is not in the list.
  if (cursor && std::none_of(request.topics.begin(), request.topics.end(), [&](const Topic& topic) {
        return topic.name == cursor->topic_name;
      })) {
    request.cursor.reset();
  }
  const auto finish = [access, denied = std::move(denied)](auto& response) {
    for (auto& topic : response.topics) {
      if (topic.topic_authorized_operations == kOperationsNotAsked) continue;
      topic.topic_authorized_operations = access.among(
          topic.topic_authorized_operations, ResourceType::kTopic, topic.name.value_or(""));
    }
    for (const Topic& topic : denied) {
      auto& refused = response.topics.emplace_back();
      refused.error_code = ErrorCode::kTopicAuthorizationFailed;
      refused.name = topic.name;
    }
  };
  if (!request.topics.empty()) return amend<wire::DescribeTopicPartitionsResponse>(finish);
  // None left, which would mean all.
  wire::DescribeTopicPartitionsResponse refusal;
  finish(refusal);
  return refuse(std::move(refusal));
}

Ruling<wire::CreateTopicsResponse> guard(const Access& access, wire::CreateTopicsRequest& request) {
  using Topic = wire::CreateTopicsRequest::CreatableTopic;
  const bool may_create_all = access.may(Operation::kCreate, Audit::kSilent);
  const auto is_repeated =
      is_repeated_in(request.topics, [](const Topic& topic) { return topic.name; });
  auto denied = take_out(request.topics, [&](const Topic& topic) {
    return may_create_all || topic.name == kMetadataTopic || is_repeated(topic) ||
           may_create_topic(access, topic.name);
  });
  return amend<wire::CreateTopicsResponse>([access, denied = std::move(denied)](auto& response) {
    for (auto& topic : response.topics) {
      if (topic.error_code != ErrorCode::kNone ||
          access.may(Operation::kDescribeConfigs, ResourceType::kTopic, topic.name,
                     Audit::kSilent)) {
        continue;
      }
      topic.topic_config_error_code = ErrorCode::kTopicAuthorizationFailed;
      topic.num_partitions = topic.replication_factor = -1;
      topic.configs.emplace();
    }
    for (const Topic& topic : denied) {
      auto& refused = response.topics.emplace_back();
      refused.name = topic.name;
      refused.error_code = has_create_on_topics(access) ? ErrorCode::kTopicAuthorizationFailed
                                                        : ErrorCode::kClusterAuthorizationFailed;
      refused.error_message = "Authorization failed.";
    }
  });
}

Ruling<wire::DeleteTopicsResponse> guard(const Access& access, wire::DeleteTopicsRequest& request) {
  // Their topics are looked up before anybody asks for rights, and that comes too late.
  if (is_deletion_enabled(access) && cluster::controller::is_out_of_time(request))
    return refuse(cluster::controller::refused(request, ErrorCode::kRequestTimedOut));
  // As in Kafka, this counts for every topic, whatever the topic's own ACLs say.
  if (access.may(Operation::kDelete, Audit::kSilent)) return {};
  std::vector<DeletionResult> refusals;
  const auto is_refused = [&](const std::optional<std::string>& name, const wire::Uuid& id) {
    auto refusal =
        id.is_zero() ? refuse_deletion(access, name.value_or("")) : refuse_deletion(access, id);
    if (!refusal) return false;
    refusals.push_back(*std::move(refusal));
    return true;
  };
  const auto is_repeated =
      is_repeated_in(request.topic_names, [](const std::string& name) { return name; });
  std::erase_if(request.topic_names, [&](const std::string& name) {
    return !is_repeated(name) && is_refused(name, {});
  });
  const auto is_repeated_topic = is_repeated_in(
      request.topics, [](const auto& topic) { return std::pair(topic.name, topic.topic_id); });
  std::erase_if(request.topics, [&](const auto& topic) {
    const bool is_wrong =
        topic.topic_id.is_zero() ? topic.name.value_or("").empty() : topic.name.has_value();
    return !is_wrong && !is_repeated_topic(topic) && is_refused(topic.name, topic.topic_id);
  });
  if (refusals.empty()) return {};
  return amend<wire::DeleteTopicsResponse>([refusals = std::move(refusals)](auto& response) {
    response.responses.insert(response.responses.end(), refusals.begin(), refusals.end());
  });
}

Ruling<wire::CreatePartitionsResponse> guard(const Access& access,
                                             wire::CreatePartitionsRequest& request) {
  const auto is_repeated =
      is_repeated_in(request.topics, [](const auto& topic) { return topic.name; });
  auto denied = take_out(request.topics, [&](const auto& topic) {
    return is_repeated(topic) || access.may(Operation::kAlter, ResourceType::kTopic, topic.name);
  });
  if (denied.empty()) return {};
  return amend<wire::CreatePartitionsResponse>([denied = std::move(denied)](auto& response) {
    for (const auto& topic : denied) {
      auto& refused = response.results.emplace_back();
      refused.name = topic.name;
      refused.error_code = ErrorCode::kTopicAuthorizationFailed;
    }
  });
}

Ruling<wire::DeleteRecordsResponse> guard(const Access& access,
                                          wire::DeleteRecordsRequest& request) {
  const auto taken = take_out(request.topics, [&](const auto& topic) {
    return access.may(Operation::kDelete, ResourceType::kTopic, topic.name);
  });
  // A partition is in the response once, and a topic without partitions is not.
  std::map<std::string, std::set<wire::PartitionIndex>> denied;
  for (const auto& topic : taken) {
    for (const auto& partition : topic.partitions)
      denied[topic.name].insert(partition.partition_index);
  }
  if (denied.empty()) return {};
  return amend<wire::DeleteRecordsResponse>([denied = std::move(denied)](auto& response) {
    for (const auto& [name, partitions] : denied) {
      auto& refused = response.topics.emplace_back();
      refused.name = name;
      for (const wire::PartitionIndex index : partitions) {
        refused.partitions.push_back({.partition_index = index,
                                      .low_watermark = kNoOffset,
                                      .error_code = ErrorCode::kTopicAuthorizationFailed});
      }
    }
  });
}

Ruling<wire::ListOffsetsResponse> guard(const Access& access, wire::ListOffsetsRequest& request) {
  return guard_partitions<wire::ListOffsetsResponse>(
      request.topics, [&](const auto& topic) { return may_describe(access, topic.name); },
      [](auto& refused, const auto& topic) {
        refused.name = topic.name;
        for (const auto& partition : topic.partitions) {
          auto& result = refused.partitions.emplace_back();
          result.partition_index = partition.partition_index;
          result.error_code = ErrorCode::kTopicAuthorizationFailed;
        }
      });
}

Ruling<wire::OffsetForLeaderEpochResponse> guard(const Access& access,
                                                 wire::OffsetForLeaderEpochRequest& request) {
  if (access.may(Operation::kClusterAction, Audit::kSilent)) return {};
  return guard_partitions<wire::OffsetForLeaderEpochResponse>(
      request.topics, [&](const auto& topic) { return may_describe(access, topic.topic); },
      [](auto& refused, const auto& topic) {
        refused.topic = topic.topic;
        for (const auto& partition : topic.partitions) {
          auto& result = refused.partitions.emplace_back();
          result.partition = partition.partition;
          result.error_code = ErrorCode::kTopicAuthorizationFailed;
        }
      });
}

Ruling<wire::DescribeProducersResponse> guard(const Access& access,
                                              wire::DescribeProducersRequest& request) {
  return guard_partitions<wire::DescribeProducersResponse>(
      request.topics,
      [&](const auto& topic) {
        return cluster::metadata::invalid_topic_name(topic.name) ||
               access.may(Operation::kRead, ResourceType::kTopic, topic.name);
      },
      [](auto& refused, const auto& topic) {
        refused.name = topic.name;
        for (const wire::PartitionIndex index : topic.partition_indexes) {
          auto& result = refused.partitions.emplace_back();
          result.partition_index = index;
          result.error_code = ErrorCode::kTopicAuthorizationFailed;
          result.error_message =
              std::string(wire::error_message(ErrorCode::kTopicAuthorizationFailed));
        }
      });
}

}  // namespace api
