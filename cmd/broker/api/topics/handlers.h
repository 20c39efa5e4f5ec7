// Handlers of requests about topics: their description, creation and deletion.
#pragma once

#include "cmd/broker/api/request_context.h"
#include "wire/api_declarations.h"
#include "wire/base/reply.h"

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
