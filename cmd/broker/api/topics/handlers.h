// Handlers of requests about topics: their description, creation and deletion.
//
// Each is in the file that is named as its API.  A header a family, so that a change of one does
// not compile all handlers again.
#pragma once

#include "cmd/broker/api/request_context.h"
#include "wire/base/reply.h"

namespace wire {
struct CreatePartitionsRequest;
struct CreatePartitionsResponse;
struct CreateTopicsRequest;
struct CreateTopicsResponse;
struct DeleteTopicsRequest;
struct DeleteTopicsResponse;
struct DescribeTopicPartitionsRequest;
struct DescribeTopicPartitionsResponse;
}  // namespace wire

namespace api {

void handle_create_topics(RequestContext& context, wire::CreateTopicsRequest request,
                          wire::Reply<wire::CreateTopicsResponse> reply);
void handle_delete_topics(RequestContext& context, wire::DeleteTopicsRequest request,
                          wire::Reply<wire::DeleteTopicsResponse> reply);
void handle_create_partitions(RequestContext& context, wire::CreatePartitionsRequest request,
                              wire::Reply<wire::CreatePartitionsResponse> reply);
void handle_describe_topic_partitions(RequestContext& context,
                                      wire::DescribeTopicPartitionsRequest request,
                                      wire::Reply<wire::DescribeTopicPartitionsResponse> reply);

}  // namespace api
