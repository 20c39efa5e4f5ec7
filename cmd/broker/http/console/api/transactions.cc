// The open transactions, and those that hang: a partition waits for a marker that no coordinator will send (KIP-664).
#include "cmd/client/admin/transactions.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/core.h>

#include "cluster/coordinator/partition_hash.h"
#include "cluster/metadata/image.h"
#include "cluster/security/authorizer.h"
#include "cmd/broker/api/internal_topics.h"
#include "cmd/broker/api/services.h"
#include "cmd/broker/http/console/api/facts.h"
#include "cmd/broker/http/console/api/handlers.h"
#include "wire/api/describe_transactions.h"
#include "wire/api/init_producer_id.h"

namespace console {
namespace {

constexpr size_t kOpenShownMax = 200;  // transactions, and partitions

// A transaction as one partition knows it.
struct OpenPart {
  client::TopicPartition partition;
  client::ProducerState producer;
  int64_t held_back = -1;  // not known
  bool hangs = false;
};

// Whether all coordinators have listed their transactions. If not, none is known to hang.
enum class Listing : bool { kPartial, kComplete };

wire::Result<std::vector<client::TransactionDescription>> describe_listed(
    client::Client& client, const std::vector<client::TransactionListing>& listed) {
  std::vector<client::TransactionDescription> open;
  for (size_t i = 0; i < std::min(listed.size(), kOpenShownMax); ++i) {
    auto described = client::describe_transaction(client, listed[i].transactional_id);
    if (!described.ok()) return described.error();
    open.push_back(*std::move(described));
  }
  return open;
}

// Coordinators leave out what the person may not describe.  ACLs treat any id like one of those asked
// for here: one that an ACL names, one that only begins like that, or one that no ACL names.
wire::Result<bool> may_describe_all_transactions(Call& call) {
  constexpr const char* kUnnamed = "(any transactional id)";
  wire::DescribeTransactionsRequest request;
  auto& ids = request.transactional_ids;
  ids.emplace_back(kUnnamed);
  const bool has_looked = call.on_shard([&](api::Services& services) {
    for (const auto& [id, acl] : services.image->acls()) {
      using cluster::security::PatternType;
      using cluster::security::ResourceType;
      if (acl.resource_type != static_cast<int8_t>(ResourceType::kTransactionalId)) continue;
      ids.push_back(acl.resource_name);
      if (acl.pattern_type == static_cast<int8_t>(PatternType::kPrefixed))
        ids.push_back(acl.resource_name + kUnnamed);
    }
  });
  if (!has_looked) return false;
  const auto response = call.client.call<wire::DescribeTransactionsResponse>(request);
  if (!response.ok()) return response.error();
  for (const auto& state : response->transaction_states) {
    if (state.error_code == wire::ErrorCode::kTransactionalIdAuthorizationFailed) return false;
  }
  return !response->transaction_states.empty();
}

// The sum of the leader epochs of the coordinators, or -1 if one of them is not among the brokers that
// the client asks.  Not from Metadata: the person may have no right to describe their topic.
wire::Result<int64_t> coordinator_epochs(Call& call) {
  const auto brokers = call.client.brokers();
  if (!brokers.ok()) return brokers.error();
  int64_t sum = 0;
  bool are_there = true;
  const bool has_looked = call.on_shard([&](api::Services& services) {
    const auto topic = services.image->topic(api::kTransactionTopic);
    if (topic == nullptr) return;
    for (const auto& partition : topic->partitions) {
      sum += partition->leader_epoch;
      are_there = are_there && std::count(brokers->begin(), brokers->end(), partition->leader) > 0;
    }
  });
  return has_looked && are_there ? sum : int64_t{-1};
}

// A leader lists nothing, without an error, if it cannot load its log or has not heard of its election.
// So an unused id of each partition is described: only a coordinator that works says "not found".
wire::Result<bool> coordinators_have_loaded(Call& call) {
  wire::DescribeTransactionsRequest request;
  auto& ids = request.transactional_ids;
  const bool has_looked = call.on_shard([&](api::Services& services) {
    const auto topic = services.image->topic(api::kTransactionTopic);
    if (topic != nullptr) ids.resize(topic->partitions.size());
  });
  if (!has_looked) return false;
  const auto count = static_cast<int32_t>(ids.size());
  for (size_t number = 0, left = ids.size(); left > 0; ++number) {
    const std::string id = "(unused transactional id) " + std::to_string(number);
    auto& place = ids[static_cast<size_t>(cluster::coordinator::partition_for_key(id, count))];
    if (place.empty()) --left;
    place = id;
  }
  const auto brokers = call.client.brokers();
  if (!brokers.ok()) return brokers.error();
  for (const wire::NodeId id : *brokers) {
    if (ids.empty()) break;
    const auto broker = call.client.node(id);
    if (!broker.ok()) return broker.error();
    const auto response = (*broker)->call<wire::DescribeTransactionsResponse>(request);
    if (!response.ok()) return response.error();
    for (const auto& state : response->transaction_states) {
      if (state.error_code == wire::ErrorCode::kTransactionalIdNotFound)
        std::erase(ids, state.transactional_id);
    }
  }
  return ids.empty();
}

bool is_among(const OpenPart& part, const std::vector<client::TransactionDescription>& known) {
  return std::ranges::any_of(known, [&](const client::TransactionDescription& transaction) {
    return transaction.producer_id == part.producer.producer_id &&
           std::ranges::count(transaction.partitions, part.partition) > 0;
  });
}

wire::Result<bool> is_unlisted(client::Client& client, const OpenPart& part) {
  const auto listed = list_open_transactions(client, {part.producer.producer_id});
  if (!listed.ok()) return listed.error();
  const auto known = describe_listed(client, *listed);
  if (!known.ok()) return known.error();
  return !is_among(part, *known);
}

// The partition is asked again: the transaction may have ended before its coordinator was asked.
wire::Result<bool> hangs(Call& call, const OpenPart& part) {
  client::Client& client = call.client;
  // A coordinator that is down or moves lists nothing, but ends its transactions when it is back.
  const auto before = coordinator_epochs(call);
  if (!before.ok()) return before.error();
  if (*before < 0) return false;
  if (auto unlisted = is_unlisted(client, part); !unlisted.ok() || !*unlisted) return unlisted;
  if (auto sees_all = may_describe_all_transactions(call); !sees_all.ok() || !*sees_all)
    return sees_all;
  if (auto loaded = coordinators_have_loaded(call); !loaded.ok() || !*loaded) return loaded;
  // Its coordinator may have loaded only now.
  if (auto unlisted = is_unlisted(client, part); !unlisted.ok() || !*unlisted) return unlisted;
  const auto after = coordinator_epochs(call);
  if (!after.ok()) return after.error();
  if (*after != *before) return false;
  const auto again = client::describe_producers(client, part.partition);
  if (!again.ok()) return again.error();
  return std::any_of(again->begin(), again->end(), [&](const client::ProducerState& producer) {
    return producer.producer_id == part.producer.producer_id &&
           producer.current_txn_start_offset == part.producer.current_txn_start_offset;
  });
}

// The parts of the `known` transactions do not hang, so their coordinators are not asked again.
wire::Result<std::vector<OpenPart>> open_parts(
    Call& call, const Partitions& partitions,
    const std::vector<client::TransactionDescription>& known, Listing listing) {
  client::Client& client = call.client;
  const auto extents = extents_of(client, partitions);
  if (!extents.ok()) return extents.error();
  std::vector<OpenPart> parts;
  for (const auto& [name, extent] : *extents) {
    if (extent.stable_end < 0 || extent.stable_end >= extent.end) continue;
    const auto producers = client::describe_producers(client, name);
    if (!producers.ok() && producers.error().code == wire::ErrorCode::kTopicAuthorizationFailed)
      continue;
    if (!producers.ok()) return producers.error();
    for (const client::ProducerState& producer : *producers) {
      if (producer.current_txn_start_offset < 0) continue;
      OpenPart part{name, producer,
                    std::max<int64_t>(extent.end - producer.current_txn_start_offset, 0)};
      const bool may_hang = listing == Listing::kComplete && !is_among(part, known);
      const auto is_hanging = may_hang ? hangs(call, part) : wire::Result<bool>(false);
      if (!is_hanging.ok()) return is_hanging.error();
      part.hangs = *is_hanging;
      parts.push_back(std::move(part));
      if (parts.size() == kOpenShownMax) return parts;
    }
  }
  return parts;
}

// A request for the other partitions would wait for a silent broker once more.
Partitions partitions_not_led_by(const std::set<wire::NodeId>& brokers,
                                 const std::vector<client::TopicDescription>& topics) {
  Partitions partitions;
  for (const client::TopicDescription& topic : topics) {
    for (const client::PartitionState& partition : topic.partitions) {
      if (!brokers.contains(partition.leader)) partitions.insert({topic.name, partition.index});
    }
  }
  return partitions;
}

// Why there may be more open transactions than are listed.
wire::Result<std::vector<std::string>> why_incomplete(
    Call& call, const std::vector<client::TopicDescription>& topics,
    const std::set<wire::NodeId>& silent_brokers, size_t listed) {
  std::vector<std::string> reasons;
  reasons.reserve(silent_brokers.size());
  for (const wire::NodeId id : silent_brokers)
    reasons.push_back(
        fmt::format("Broker {} does not respond, or still loads its transactions.", id));
  const auto sees_all = may_describe_all_transactions(call);
  if (!sees_all.ok()) return sees_all.error();
  if (!*sees_all) reasons.emplace_back("You may not describe all transactional ids.");
  const auto epochs = coordinator_epochs(call);
  if (!epochs.ok()) return epochs.error();
  const auto have_loaded = *epochs >= 0 && *sees_all && silent_brokers.empty()
                               ? coordinators_have_loaded(call)
                               : *epochs >= 0;
  if (!have_loaded.ok()) return have_loaded.error();
  if (!*have_loaded) reasons.emplace_back("A transaction coordinator is down, or still loading.");
  const auto is_offline = [](const client::TopicDescription& topic) {
    return std::ranges::count(topic.partitions, wire::kNoNode, &client::PartitionState::leader) > 0;
  };
  if (std::ranges::any_of(topics, is_offline)) reasons.emplace_back("A partition has no leader.");
  if (listed >= kOpenShownMax) reasons.push_back(fmt::format("Only {} are listed.", kOpenShownMax));
  return reasons;
}

void write_part(const OpenPart& part, JsonWriter& json) {
  json.object().field("topic", part.partition.topic).field("partition", part.partition.partition);
  json.known("first_offset", part.producer.current_txn_start_offset);
  json.known("held_back", part.held_back).end();
}

// A new producer with the id fences the old one, and the coordinator aborts the transaction in all its
// partitions.  The request is not repeated until that is done, because a partition may be offline.
wire::Status fence_producer(client::Client& client, const client::TransactionDescription& open) {
  wire::InitProducerIdRequest request;
  request.transactional_id = open.transactional_id;
  // It has no effect, but must not exceed transaction.max.timeout.ms.
  request.transaction_timeout_ms = 1;
  const auto response = client.call_coordinator<wire::InitProducerIdResponse>(
      open.transactional_id, client::Client::CoordinatorType::kTransaction, request,
      [](const auto& each) { return each.error_code; });
  if (!response.ok()) return response.error();
  const wire::ErrorCode code = response->error_code;
  if (code == wire::ErrorCode::kNone || code == wire::ErrorCode::kConcurrentTransactions) return {};
  return wire::Error{code, client::describe(code)};
}

http::ServerResponse abort_by_id(Call& call) {
  const std::string id = call.required("transactional_id");
  const int64_t start = call.integer("start", -1, 0, INT64_MAX);
  call.allow_only({"transactional_id", "start"});
  if (!call.status.ok()) return error_response(call.status.error());
  const auto open = client::describe_transaction(call.client, id);
  if (!open.ok()) return error_response(open.error());
  if (open->state != "Ongoing" || (start >= 0 && open->start_ms != start))
    return error_response(409, "INVALID_TXN_STATE",
                          "The transaction has ended. Nothing was changed.");
  if (const wire::Status fenced = fence_producer(call.client, *open); !fenced.ok())
    return error_response(fenced.error());
  // Its producer may have been quicker.
  const auto after = client::describe_transaction(call.client, id);
  if (!after.ok()) return error_response(after.error());
  const bool is_aborted = after->state == "PrepareAbort" || after->state == "CompleteAbort";
  if (is_aborted && after->start_ms == open->start_ms) return json_response("{}");
  return error_response(
      409, "INVALID_TXN_STATE",
      fmt::format("A producer has used the transactional id meanwhile, and its state is now {}. "
                  "The transaction may have been committed.",
                  after->state));
}

}  // namespace

http::ServerResponse get_transactions(Call& call, History&) {
  const auto topics = client::list_topics(call.client);
  if (!topics.ok()) return error_response(topics.error());
  const auto listed = list_reachable_transactions(call.client);
  if (!listed.ok()) return error_response(listed.error());
  const std::set<wire::NodeId>& silent = listed->silent_brokers;
  const auto open = describe_listed(call.client, listed->transactions);
  if (!open.ok()) return error_response(open.error());
  const auto parts = open_parts(call, partitions_not_led_by(silent, *topics), *open,
                                silent.empty() ? Listing::kComplete : Listing::kPartial);
  if (!parts.ok()) return error_response(parts.error());
  const auto reasons = why_incomplete(call, *topics, silent, std::max(open->size(), parts->size()));
  if (!reasons.ok()) return error_response(reasons.error());
  JsonWriter json;
  json.object().field("incomplete", *reasons).array("transactions");
  for (const OpenPart& part : *parts) {
    if (!part.hangs) continue;
    json.object().key("transactional_id").null().field("producer_id", part.producer.producer_id);
    json.field("producer_epoch", part.producer.producer_epoch).field("state", "Hanging");
    json.known("start", part.producer.last_timestamp).key("timeout_ms").null();
    write_part(part, json.field("hanging", true).array("partitions"));
    json.end().end();
  }
  for (const client::TransactionDescription& transaction : *open) {
    json.object().field("transactional_id", transaction.transactional_id);
    json.field("producer_id", transaction.producer_id);
    json.field("producer_epoch", transaction.producer_epoch).field("state", transaction.state);
    json.known("start", transaction.start_ms).field("timeout_ms", transaction.timeout_ms);
    json.field("hanging", false).array("partitions");
    for (const client::TopicPartition& partition : transaction.partitions) {
      const auto part = std::find_if(parts->begin(), parts->end(), [&](const OpenPart& each) {
        return each.partition == partition && each.producer.producer_id == transaction.producer_id;
      });
      write_part(part != parts->end() ? *part : OpenPart{partition, {}}, json);
    }
    json.end().end();
  }
  return json_response(json.take());
}

http::ServerResponse post_abort(Call& call, History&) {
  if (call.find("transactional_id")) return abort_by_id(call);
  const std::string topic = call.required("topic");
  const int64_t index = call.integer("partition", -1, 0, INT32_MAX);
  const int64_t producer_id = call.integer("producer_id", -1, 0, INT64_MAX);
  if (index < 0 || producer_id < 0)
    call.reject("give transactional_id, or topic, partition and producer_id");
  call.allow_only({"topic", "partition", "producer_id"});
  if (!call.status.ok()) return error_response(call.status.error());
  const auto partitions = find_partitions(call.client, topic, index);
  if (!partitions.ok()) return error_response(partitions.error());
  const auto parts = open_parts(call, *partitions, {}, Listing::kComplete);
  if (!parts.ok()) return error_response(parts.error());
  for (const OpenPart& part : *parts) {
    if (!part.hangs || part.producer.producer_id != producer_id) continue;
    const wire::Status aborted = client::abort_transaction(
        call.client, {part.partition, producer_id,
                      static_cast<wire::ProducerEpoch>(part.producer.producer_epoch),
                      std::max(part.producer.coordinator_epoch, 0)});
    return aborted.ok() ? json_response("{}") : error_response(aborted.error());
  }
  return error_response(409, "INVALID_TXN_STATE",
                        "this producer has no hanging transaction in the partition, a coordinator "
                        "is down, or you may not describe all transactional ids");
}

}  // namespace console
