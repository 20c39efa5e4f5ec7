// Produce (key 0), v0-v13.  v0-v2: message sets.  v2: log append time.  v3: record batch v2,
// transactions.  v7: zstd.  v8: errors by record.  v9: flexible.  v10: the new leader's address.
// v11: TRANSACTION_ABORTABLE.  v12: a batch adds its partition to the transaction (KIP-890).
// v13: topic ids.
//
// The functions stand in the order in which a request passes them.  A partition reports the outcome
// of its append later, and PendingProduce responds when it has all outcomes.
#include "cmd/broker/api/records/produce.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cluster/metadata/image.h"
#include "cluster/replica/produce/transaction_verifier.h"
#include "cluster/replica/replica_set.h"
#include "cmd/broker/api/access/access.h"
#include "cmd/broker/api/api_dispatch.h"
#include "cmd/broker/api/emulated_release.h"
#include "cmd/broker/api/records/produce_rules.h"
#include "cmd/broker/api/records/release_refusals.h"
#include "wire/records/record_batch.h"

namespace api {

namespace {

using cluster::replica::AppendOutcome;
using cluster::replica::AppendRequest;
using cluster::replica::TransactionSupport;
using cluster::replica::Verified;
using wire::ErrorCode;
using ProducePtr = std::shared_ptr<PendingProduce>;

// What the appends of a request have in common.
struct AppendPlan {
  Services& services;
  uint64_t connection;
  AppendRequest request;
  std::optional<std::string> transactional_id;  // null: no batch is transactional
};

void plan_topic_appends(const RequestContext& context, int16_t acks, size_t t,
                        wire::ProduceRequest::TopicProduceData& topic, PendingProduce& produce);
void start_appends(const AppendPlan& plan, const ProducePtr& produce);
void verify_and_append(const AppendPlan& plan, const ProducePtr& produce,
                       std::vector<PendingAppend*> waiting);
void append(const ProducePtr& produce, PendingAppend& what, const AppendRequest& request);

}  // namespace

void serve_produce(RequestContext& context, wire::Reader& reader) {
  ProduceMemory& memory = produce_memory_of(context.services);
  wire::ProduceRequest request = memory.take_request();
  request.decode(reader, context.api_version);
  if (!reader.ok()) return context.slot.fail("its body does not parse");
  const ResponseDelivery delivery = delivery_to(context);
  handle_produce(context, request,
                 ProduceReply([delivery](std::optional<wire::ProduceResponse*> response) {
                   response ? delivery.deliver(**response) : delivery.fail();
                 }));
  memory.keep(std::move(request));
}

void handle_produce(RequestContext& context, wire::ProduceRequest& request, ProduceReply reply) {
  if (request.acks == 0) context.expect_no_response();
  const TransactionalBatches transactional = scan_transactional_batches(request);
  merge_topics(request.topic_data);
  if (transactional.any || transactional.corrupt) {
    if (auto refused = refuse_at_sight(context, request, transactional)) return reply(&*refused);
  }

  const ProducePtr produce = produce_memory_of(context.services).take_pending();
  // Every entry stands before the first append: an append may complete at once.
  produce->begin(context, std::move(reply), request.topic_data.size());
  for (size_t t = 0; t < request.topic_data.size(); ++t) {
    plan_topic_appends(context, request.acks, t, request.topic_data[t], *produce);
  }
  if (fails_unexpectedly(produce->response())) {
    return produce->refuse_all(
        ErrorCode::kUnknownServerError,
        "The server experienced an unexpected error when processing the request.");
  }
  if (transactional.any && have_several_producers(produce->appends())) {
    return produce->refuse_all(ErrorCode::kInvalidProducerIdMapping,
                               "Transactional records contained more than one producer ID");
  }
  AppendPlan plan{.services = context.services,
                  .connection = context.connection.id,
                  .request = {.produce_version = context.api_version,
                              .required_acks = request.acks,
                              .is_prechecked = context.slot.is_prechecked(),
                              .timeout_ms = request.timeout_ms},
                  .transactional_id = std::nullopt};
  if (transactional.any) plan.transactional_id = std::move(request.transactional_id);
  AppendOrder& order = produce_memory_of(context.services).order();
  if (!order.must_wait(plan.connection)) return start_appends(plan, produce);
  order.wait(context.connection.id,
             [plan = std::move(plan), produce] { start_appends(plan, produce); });
}

namespace {

// Fills in the response's entries of a topic's partitions, refused ones with their error, and adds
// the appends of the others.
void plan_topic_appends(const RequestContext& context, int16_t acks, size_t t,
                        wire::ProduceRequest::TopicProduceData& topic, PendingProduce& produce) {
  auto& response = produce.response().responses[t];
  response.topic_id = topic.topic_id;
  response.name.swap(topic.name);
  if (context.api_version >= 13) {
    const auto known = context.services.image->topic(topic.topic_id);
    response.name.assign(known ? std::string_view(known->name) : std::string_view());
  }
  const auto errors = merge_partitions(context, response.name, topic);
  produce.add_partitions(t, topic.partition_data.size());
  const bool is_denied =
      context.services.clients.access_control != nullptr &&
      (context.api_version < 13 || !response.name.empty()) &&
      !Access(context).may(Operation::kWrite, ResourceType::kTopic, response.name);
  const cluster::config::Release* const release = emulated_release(context);
  for (size_t p = 0; p < topic.partition_data.size(); ++p) {
    auto& data = topic.partition_data[p];
    auto& entry = response.partition_responses[p];
    entry.index = data.index;
    entry.base_offset = wire::kNoOffset;
    auto partition = context.services.records.replicas->find(response.name, data.index);
    const bool is_here = partition != nullptr;
    const ErrorCode repeated = error_of_repeated(errors.get(), data.index);
    const bool fails_all = repeated == ErrorCode::kUnknownServerError;
    const ErrorCode error = is_denied   ? ErrorCode::kTopicAuthorizationFailed
                            : fails_all ? repeated
                                        : check_target(context, response.name, data, is_here);
    if (error != ErrorCode::kNone) {
      if (data.records) produce.note_refused(t, p, RefusedBatches::batch_of(*data.records), error);
      produce.refuse(t, p, error);
      continue;
    }
    PendingAppend& what = produce.add_append();
    what.topic = static_cast<uint32_t>(t);
    what.index = static_cast<uint32_t>(p);
    what.partition = std::move(partition);
    if (data.records) what.records = *std::move(data.records);
    what.refusal = refusal_of_append(context, response.name, acks, is_here);
    if (release != nullptr && what.refusal == ErrorCode::kNone)
      what.refusal = refusal_of_release(*release, context, acks, *what.partition, what.records);
    what.duplicate_entry_error = repeated;
  }
}

void start_appends(const AppendPlan& plan, const ProducePtr& produce) {
  std::vector<PendingAppend*> waiting;
  for (PendingAppend& what : produce->appends()) {
    if (plan.transactional_id && what.partition && is_verifiable(what.records)) {
      waiting.push_back(&what);
    } else {
      append(produce, what, plan.request);
    }
  }
  if (!waiting.empty()) verify_and_append(plan, produce, std::move(waiting));
  produce->all_started();
}

// Asks the transaction's coordinator first.  REQUIRES: `waiting` are batches of one producer's
// transaction.
void verify_and_append(const AppendPlan& plan, const ProducePtr& produce,
                       std::vector<PendingAppend*> waiting) {
  const TransactionSupport support = transaction_support_of_produce(plan.request.produce_version);
  cluster::replica::TransactionalProducer producer;
  std::vector<cluster::replica::VerificationTarget> targets;
  for (const PendingAppend* each : waiting) {
    const auto batch = wire::RecordBatchView::parse(each->records);
    producer.id = batch->producer_id();
    producer.epoch = batch->producer_epoch();
    targets.push_back({each->partition, batch->base_sequence()});
  }
  producer.transactional_id = *plan.transactional_id;
  producer.support = support;
  produce_memory_of(plan.services).order().hold(plan.connection);
  plan.services.records.transaction_verifier->verify(
      std::move(producer), std::move(targets),
      [produce, request = plan.request, support, waiting = std::move(waiting),
       &services = plan.services,
       connection = plan.connection](std::vector<Verified> verified) mutable {
        for (size_t i = 0; i < waiting.size(); ++i) {
          if (verified[i].error != ErrorCode::kNone) {
            produce->refuse_unverified(*waiting[i], verified[i].error, support);
            continue;
          }
          request.guard = verified[i].guard;
          append(produce, *waiting[i], request);
        }
        produce_memory_of(services).order().release(connection);
      });
}

void append(const ProducePtr& produce, PendingAppend& what, const AppendRequest& request) {
  // The partition will hold the callback, and with it this request, which must not hold the
  // partition.
  const auto partition = std::move(what.partition);
  what.batch = RefusedBatches::batch_of(what.records);
  const ErrorCode refusal =
      what.refusal != ErrorCode::kNone ? what.refusal : produce->error_of_order(what, *partition);
  if (refusal != ErrorCode::kNone) {
    AppendOutcome refused;
    refused.error = refusal;
    return produce->complete(what, std::move(refused));
  }
  // This pointer to one append owns the whole request.  A callback holds it without an allocation.
  std::shared_ptr<PendingAppend> pending(produce, &what);
  partition->append(std::move(what.records), request,
                    [pending = std::move(pending)](AppendOutcome&& outcome) {
                      pending->produce->complete(*pending, std::move(outcome));
                    });
}

}  // namespace

}  // namespace api
