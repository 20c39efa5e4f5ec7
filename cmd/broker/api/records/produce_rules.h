// What Apache decides about a produce request before anything is appended: which requests fail as a
// whole, and what counts of a partition that is named more than once.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/broker/api/records/pending_produce.h"
#include "cmd/broker/api/request_context.h"
#include "wire/api/produce.h"

namespace api {

inline constexpr int16_t kFirstProduceVersionOfBatches = 3;  // before: message sets

// What a request has to do with transactions, by the headers of its batches.
struct TransactionalBatches {
  bool any = false;
  // The records of a partition do not begin with a batch or message.  Apache finds that out while
  // it looks for transactional batches, and then fails all partitions; behind the first
  // transactional batch it looks no further.
  bool corrupt = false;
};
TransactionalBatches scan_transactional_batches(const wire::ProduceRequest& request);

// The response, if Apache refuses the request as a whole before it looks at its partitions.
std::optional<wire::ProduceResponse> refuse_at_sight(const RequestContext& context,
                                                     const wire::ProduceRequest& request,
                                                     const TransactionalBatches& transactional);
// Before version 7 Apache asks every batch for its codec, and fails as a whole if it is unknown.
bool fails_unexpectedly(const wire::ProduceResponse& response);

// The error of records for `topic` (empty: an id that no topic has) that is found before their
// transaction is verified.  `is_here`: this broker has the partition.
wire::ErrorCode check_target(const RequestContext& context, std::string_view topic,
                             const wire::ProduceRequest::PartitionProduceData& data, bool is_here);
// The error that counts only after the transaction was verified.
wire::ErrorCode refusal_of_append(const RequestContext& context, std::string_view topic,
                                  int16_t acks, bool is_here);

// Whether the records begin with a transactional batch that has a producer id.
bool is_verifiable(const wire::Bytes& records);
// Apache refuses a request with the transactions of several producers.
bool have_several_producers(const std::vector<PendingAppend>& appends);
cluster::replica::TransactionSupport transaction_support_of_produce(int16_t version);

// Apache keeps the partitions of a request in maps.  Of a partition that is named twice the last
// valid records are appended, and the response has the error of invalid ones, if there are any.
void merge_topics(std::vector<wire::ProduceRequest::TopicProduceData>& topics);
// Returns the errors that the response has for partitions that are appended to nevertheless; one
// that fails the whole request (fails_unexpectedly()) goes before others.  Null: none is named twice.
using RepeatedErrors = std::map<wire::PartitionIndex, wire::ErrorCode>;
std::unique_ptr<RepeatedErrors> merge_partitions(const RequestContext& context,
                                                 std::string_view name,
                                                 wire::ProduceRequest::TopicProduceData& topic);
wire::ErrorCode error_of_repeated(const RepeatedErrors* errors, wire::PartitionIndex index);

}  // namespace api
