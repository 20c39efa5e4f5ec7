// Requests that take effect after their response, as in Apache Kafka.
//
//   window          with ZooKeeper                                  with KRaft
//   new topic       unknown, unless CreateTopics has waited for it  unknown
//   deleted topic   its name is taken                               it is still listed
//
// The controller changes a topic at once.  A window only changes what this broker tells applications
// about it.  Lives on the handlers' shard.
#pragma once

#include <memory>
#include <set>
#include <string>

#include "cluster/metadata/topics.h"
#include "cmd/broker/api/race_windows.h"
#include "cmd/broker/api/request_context.h"
#include "wire/api/create_topics.h"
#include "wire/api/delete_topics.h"
#include "wire/base/reply.h"

namespace api {

// The windows that this request opens.  Odradek's own commands and fixtures open none, and see none.
RaceWindows windows_for(const RequestContext& context);

// The topics as an application sees them while a window is open.
struct RacedTopics {
  cluster::metadata::TopicsImage topics;
  std::set<std::string> names_in_windows;
};
// Null if this client sees the topics as they are.
std::unique_ptr<const RacedTopics> raced_topics(const RequestContext& context);

enum class Creation : bool { kAutomatic, kExplicit };

// Takes topics with a taken name out of the request.  Makes `reply` add their errors, and open the
// windows of the new topics.
void race_creation(const RequestContext& context, Creation creation,
                   wire::CreateTopicsRequest& request,
                   wire::Reply<wire::CreateTopicsResponse>& reply);
// Makes `reply` open the windows of the deleted topics.
void race_deletion(const RequestContext& context, const wire::DeleteTopicsRequest& request,
                   wire::Reply<wire::DeleteTopicsResponse>& reply);

void close_topic_windows(Services& services);

}  // namespace api
