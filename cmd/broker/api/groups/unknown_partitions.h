// Topics and partitions that do not exist, in requests about committed offsets.
//
// OffsetCommit, TxnOffsetCommit and OffsetDelete do not show them to the group coordinator: the
// handler takes them out of the request and adds them, with their error, to the coordinator's
// response.
#pragma once

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>
#include <vector>

#include "cluster/metadata/image.h"
#include "wire/error_code.h"

namespace api {

// Takes the unknown partitions out of `topics` and returns them as the response shows them.
// `find_topic` returns the topic of the metadata image, or null: then `unknown_topic` is the error
// of its partitions, and the response has the topic even if the request names no partition of it.
template <typename ResponseTopic, typename RequestTopic, typename FindTopic>
std::vector<ResponseTopic> take_unknown_partitions(
    std::vector<RequestTopic>& topics, FindTopic find_topic,
    wire::ErrorCode unknown_topic = wire::ErrorCode::kUnknownTopicOrPartition) {
  std::vector<ResponseTopic> unknown;
  for (RequestTopic& topic : topics) {
    const cluster::metadata::TopicPtr known = find_topic(topic);
    const auto exists = [&known](const auto& partition) {
      return known != nullptr && known->partition(partition.partition_index) != nullptr;
    };
    // In most requests everything exists: nothing is copied then.
    const auto& partitions = topic.partitions;
    if (known != nullptr && std::all_of(partitions.begin(), partitions.end(), exists)) continue;
    const wire::ErrorCode error =
        known == nullptr ? unknown_topic : wire::ErrorCode::kUnknownTopicOrPartition;
    ResponseTopic& refused = unknown.emplace_back();
    refused.name = topic.name;
    if constexpr (requires { refused.topic_id; }) refused.topic_id = topic.topic_id;
    for (const auto& partition : partitions) {
      if (!exists(partition)) refused.partitions.push_back({partition.partition_index, error});
    }
    std::erase_if(topic.partitions, std::not_fn(exists));
  }
  std::erase_if(topics, [](const auto& topic) { return topic.partitions.empty(); });
  return unknown;
}

// The same for a commit. Each topic that stays has both its name and its id afterwards.
template <typename ResponseTopic, typename RequestTopic>
std::vector<ResponseTopic> resolve_topics(std::vector<RequestTopic>& topics,
                                          const cluster::metadata::MetadataImage& image,
                                          bool are_named_by_id) {
  const auto resolve = [&image, are_named_by_id](RequestTopic& topic) {
    auto known = are_named_by_id ? image.topic(topic.topic_id) : image.topic(topic.name);
    if (known == nullptr) return known;
    if (are_named_by_id) topic.name = known->name;
    topic.topic_id = known->id;
    return known;
  };
  return take_unknown_partitions<ResponseTopic>(topics, resolve,
                                                are_named_by_id
                                                    ? wire::ErrorCode::kUnknownTopicId
                                                    : wire::ErrorCode::kUnknownTopicOrPartition);
}

// Adds them to the topics of the coordinator's response.  A topic that is in both appears once, as
// Apache's response builders have it.
template <typename ResponseTopic>
void add_unknown_partitions(std::vector<ResponseTopic>& topics,
                            std::vector<ResponseTopic> unknown) {
  for (ResponseTopic& topic : unknown) {
    const auto same = std::find_if(topics.begin(), topics.end(), [&](const ResponseTopic& other) {
      if constexpr (requires { other.topic_id; }) {
        if (other.topic_id != topic.topic_id) return false;
      }
      return other.name == topic.name;
    });
    if (same == topics.end()) {
      topics.push_back(std::move(topic));
    } else {
      std::move(topic.partitions.begin(), topic.partitions.end(),
                std::back_inserter(same->partitions));
    }
  }
}

}  // namespace api
