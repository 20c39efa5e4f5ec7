// Guards of the APIs of transactions (guard.h).
#pragma once

#include "cmd/broker/api/access/guard.h"
#include "wire/api/add_offsets_to_txn.h"
#include "wire/api/add_partitions_to_txn.h"
#include "wire/api/describe_transactions.h"
#include "wire/api/end_txn.h"
#include "wire/api/init_producer_id.h"
#include "wire/api/list_transactions.h"
#include "wire/api/txn_offset_commit.h"
#include "wire/api/write_txn_markers.h"

namespace api {

Ruling<wire::InitProducerIdResponse> guard(const Access& access,
                                           wire::InitProducerIdRequest& request);
Ruling<wire::AddPartitionsToTxnResponse> guard(const Access& access,
                                               wire::AddPartitionsToTxnRequest& request);
Ruling<wire::AddOffsetsToTxnResponse> guard(const Access& access,
                                            wire::AddOffsetsToTxnRequest& request);
Ruling<wire::EndTxnResponse> guard(const Access& access, wire::EndTxnRequest& request);
Ruling<wire::TxnOffsetCommitResponse> guard(const Access& access,
                                            wire::TxnOffsetCommitRequest& request);
Ruling<wire::WriteTxnMarkersResponse> guard(const Access& access,
                                            wire::WriteTxnMarkersRequest& request);
Ruling<wire::DescribeTransactionsResponse> guard(const Access& access,
                                                 wire::DescribeTransactionsRequest& request);
Ruling<wire::ListTransactionsResponse> guard(const Access& access,
                                             wire::ListTransactionsRequest& request);

}  // namespace api
