// Guards of the APIs of topics (guard.h).
#pragma once

#include "cmd/broker/api/access/guard.h"
#include "wire/api/create_partitions.h"
#include "wire/api/create_topics.h"
#include "wire/api/delete_records.h"
#include "wire/api/delete_topics.h"
#include "wire/api/describe_producers.h"
#include "wire/api/describe_topic_partitions.h"
#include "wire/api/list_offsets.h"
#include "wire/api/metadata.h"
#include "wire/api/offset_for_leader_epoch.h"

namespace api {

Ruling<wire::MetadataResponse> guard(const Access& access, wire::MetadataRequest& request);
Ruling<wire::DescribeTopicPartitionsResponse> guard(const Access& access,
                                                    wire::DescribeTopicPartitionsRequest& request);
Ruling<wire::CreateTopicsResponse> guard(const Access& access, wire::CreateTopicsRequest& request);
Ruling<wire::DeleteTopicsResponse> guard(const Access& access, wire::DeleteTopicsRequest& request);
Ruling<wire::CreatePartitionsResponse> guard(const Access& access,
                                             wire::CreatePartitionsRequest& request);
Ruling<wire::DeleteRecordsResponse> guard(const Access& access,
                                          wire::DeleteRecordsRequest& request);
Ruling<wire::ListOffsetsResponse> guard(const Access& access, wire::ListOffsetsRequest& request);
Ruling<wire::OffsetForLeaderEpochResponse> guard(const Access& access,
                                                 wire::OffsetForLeaderEpochRequest& request);
Ruling<wire::DescribeProducersResponse> guard(const Access& access,
                                              wire::DescribeProducersRequest& request);

}  // namespace api
