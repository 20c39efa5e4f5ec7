// Handlers of requests about transactions and their producers.
#pragma once

#include "cmd/broker/api/request_context.h"
#include "wire/api_declarations.h"
#include "wire/base/reply.h"

namespace api {

void handle_init_producer_id(RequestContext& context, wire::InitProducerIdRequest request,
                             wire::Reply<wire::InitProducerIdResponse> reply);
void handle_add_partitions_to_txn(RequestContext& context, wire::AddPartitionsToTxnRequest request,
                                  wire::Reply<wire::AddPartitionsToTxnResponse> reply);
void handle_add_offsets_to_txn(RequestContext& context, wire::AddOffsetsToTxnRequest request,
                               wire::Reply<wire::AddOffsetsToTxnResponse> reply);
void handle_end_txn(RequestContext& context, wire::EndTxnRequest request,
                    wire::Reply<wire::EndTxnResponse> reply);
void handle_write_txn_markers(RequestContext& context, wire::WriteTxnMarkersRequest request,
                              wire::Reply<wire::WriteTxnMarkersResponse> reply);
// The response of one that is refused as a whole.
wire::WriteTxnMarkersResponse refused_markers(const wire::WriteTxnMarkersRequest& request,
                                              wire::ErrorCode error);
void handle_txn_offset_commit(RequestContext& context, wire::TxnOffsetCommitRequest request,
                              wire::Reply<wire::TxnOffsetCommitResponse> reply);
void handle_describe_producers(RequestContext& context, wire::DescribeProducersRequest request,
                               wire::Reply<wire::DescribeProducersResponse> reply);
void handle_describe_transactions(RequestContext& context,
                                  wire::DescribeTransactionsRequest request,
                                  wire::Reply<wire::DescribeTransactionsResponse> reply);
void handle_list_transactions(RequestContext& context, wire::ListTransactionsRequest request,
                              wire::Reply<wire::ListTransactionsResponse> reply);

}  // namespace api
