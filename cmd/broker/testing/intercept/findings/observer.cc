#include "cmd/broker/testing/intercept/findings/observer.h"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "absl/functional/function_ref.h"
#include "cluster/metadata/image.h"
#include "cluster/replica/partition.h"
#include "cluster/replica/replica_set.h"
#include "cmd/broker/api/internal_topics.h"
#include "cmd/broker/api/security/login.h"
#include "cmd/broker/testing/intercept/faults.h"
#include "cmd/broker/testing/intercept/findings/evidence_log.h"
#include "cmd/broker/testing/intercept/message_tree.h"
#include "cmd/broker/testing/intercept/report/report.h"
#include "storage/log/log.h"
#include "wire/base/clock.h"
#include "wire/records/message_set.h"
#include "wire/records/record_batch.h"

namespace api::findings {
namespace {

using wire::ApiKey;
using wire::ErrorCode;

// A connection with more forgets them, and so repeats some observations.
constexpr size_t kPositionsMax = 10'000;
constexpr int64_t kLatestTimestamp = -1;  // of ListOffsets

// APIs and their versions have different names for the same field.
const tree::Value& field_of(const tree::Value& parent,
                            std::initializer_list<std::string_view> names) {
  static const tree::Value kAbsent{.is_null = true, .number = -1};
  for (const std::string_view name : names) {
    if (const tree::Value* const found = parent.find(name)) return *found;
  }
  return kAbsent;
}

// -1 if it is absent.
int64_t number_of(const tree::Value& parent, std::string_view name) {
  return field_of(parent, {name}).number;
}

std::string name_of(const tree::Value& parent, std::string_view name) {
  return report::bounded_name(field_of(parent, {name}).bytes.view());
}

ErrorCode error_in(const tree::Value& entry) {
  const tree::Value* const code = entry.find("error_code");
  return code == nullptr ? ErrorCode::kNone : ErrorCode{static_cast<int16_t>(code->number)};
}

// Leaves out topics that have only an id, if the broker does not know it.
void for_each_partition(const Services& services, const tree::Value& message,
                        absl::FunctionRef<void(const Partition&, const tree::Value&)> visit) {
  constexpr size_t kTopicBytesMax = 249;
  for (const tree::Value& topic : field_of(message, {"topics", "topic_data", "responses"}).items) {
    const tree::Value* const id = topic.find("topic_id");
    const std::string_view name = field_of(topic, {"name", "topic"}).bytes.view();
    const auto known =
        id != nullptr ? services.image->topic(id->uuid()) : services.image->topic(name);
    if (known == nullptr && name.empty()) continue;
    Partition partition = known != nullptr
                              ? Partition{known->id, known->name}
                              : Partition{.topic = std::string(name.substr(0, kTopicBytesMax))};
    for (const tree::Value& entry :
         field_of(topic, {"partitions", "partition_data", "partition_responses"}).items) {
      partition.index = static_cast<wire::PartitionIndex>(
          field_of(entry, {"partition_index", "partition", "index"}).number);
      visit(partition, entry);
    }
  }
}

// Null if this broker has no replica.
const storage::Log* log_of(const Services& services, const Partition& partition) {
  const auto replica = services.records.replicas->find(partition.topic_id, partition.index);
  return replica == nullptr ? nullptr : replica->log();
}

wire::Offset end_offset_of(const Services& services, const Partition& partition) {
  const storage::Log* const log = log_of(services, partition);
  return log == nullptr ? wire::kNoOffset : log->log_end_offset();
}

Transaction transaction_in(const Services& services, const tree::Value& body) {
  std::string id = name_of(body, "transactional_id");
  if (id.empty()) return {};
  const auto log = services.image->topic(kTransactionTopic);
  return {log == nullptr ? wire::Uuid() : log->id, std::move(id), number_of(body, "producer_id"),
          static_cast<wire::ProducerEpoch>(number_of(body, "producer_epoch"))};
}

// These clients retry in order, and commit the right offsets.  Others, such as KafkaJS, retry each call
// on its own while later calls go on.  kafka-python up to 2.0 has its name only in its default client id.
bool is_known_client(std::string_view software, std::string_view client_id) {
  constexpr std::array<std::string_view, 4> kClients = {"apache-kafka-java", "librdkafka",
                                                        "confluent-kafka", "kafka-python"};
  const std::string_view name = software.empty() ? client_id : software;
  return std::ranges::any_of(kClients, [name](auto known) { return name.starts_with(known); });
}

// Nothing if the response has no whole batch.
std::optional<Fetched> fetched_in(const Partition& partition, const tree::Value& entry,
                                  wire::Offset position) {
  const wire::Bytes& records = field_of(entry, {"records"}).bytes;
  // The batches in a file are sent without being read.
  if (records.file_place() != nullptr)
    return Fetched{partition, position, number_of(entry, "high_watermark")};
  std::set<std::pair<wire::ProducerId, wire::Offset>> aborted;
  for (const tree::Value& each : field_of(entry, {"aborted_transactions"}).items)
    aborted.emplace(number_of(each, "producer_id"), number_of(each, "first_offset"));
  Fetched fetched{partition, position};
  for (wire::BatchIterator batches(records); batches.next();) {
    const auto& batch = batches.batch();
    const auto first = aborted.lower_bound({batch.producer_id(), 0});
    const bool is_aborted = first != aborted.end() && first->first == batch.producer_id() &&
                            first->second <= batch.last_offset();
    if (is_aborted && batch.is_control()) aborted.erase(first);
    if (!is_aborted && !batch.is_control()) fetched.last_record = batch.last_offset();
    fetched.end_offset = batch.last_offset() + 1;
  }
  for (wire::MessageSetIterator messages(records); messages.next();) {
    fetched.last_record = messages.entry().last_offset();
    fetched.end_offset = fetched.last_record + 1;
  }
  return fetched.end_offset > 0 ? std::optional(fetched) : std::nullopt;
}

Listed listed_in(const Services& services, const Partition& partition, const tree::Value& entry,
                 int64_t timestamp) {
  const storage::Log* const log = log_of(services, partition);
  const auto& of_version_0 = field_of(entry, {"old_style_offsets"}).items;
  const wire::Offset offset =
      of_version_0.empty() ? number_of(entry, "offset") : of_version_0[0].number;
  return {partition, log == nullptr ? wire::kNoOffset : log->log_start_offset(),
          timestamp == kLatestTimestamp ? offset : wire::kNoOffset};
}

}  // namespace

// A request, until its outcome.
struct Observer::Exchange {
  ApiKey key;
  int16_t version;
  uint64_t connection_id;
  std::string client_id;
  bool is_of_odradek;  // then only its writes are observed
  bool expects_response = true;
  // What the response completes.
  std::map<Partition, Produced> batches = {};
  std::map<Partition, Committed> commits = {};
  std::map<Partition, int64_t> timestamps = {};  // of ListOffsets
  std::string group_id = {};
  std::string member_id = {};
  Transaction transaction = {};
  bool is_commit = false;
  const Intercepted* request = nullptr;  // until note_handling()
};

void Observer::write_to(std::vector<EvidenceLog*> logs) {
  logs_ = std::move(logs);
  // A log may be new, or empty again.
  for (const auto& entry : sessions_.in_any_order()) sessions_.at(entry.first) = {};
  if (logs_.empty()) sessions_ = {};
}

bool Observer::is_of_interest(const Intercepted& request) const {
  constexpr std::array kApis = {
      ApiKey::kProduce,        ApiKey::kFetch,        ApiKey::kListOffsets,
      ApiKey::kOffsetFetch,    ApiKey::kOffsetCommit, ApiKey::kTxnOffsetCommit,
      ApiKey::kInitProducerId, ApiKey::kEndTxn,       ApiKey::kSyncGroup,
      ApiKey::kHeartbeat,      ApiKey::kLeaveGroup,   ApiKey::kConsumerGroupHeartbeat};
  const Login* const login = request.connection.login.get();
  if (std::ranges::count(kApis, request.key) == 0 || request.body_position == 0 ||
      request.connection.kind != ListenerKind::kBroker || (login != nullptr && !login->is_done()) ||
      services_.image == nullptr || std::ranges::all_of(logs_, &EvidenceLog::is_full))
    return false;
  // A group also skips the records that a fixture has sent.
  return request.key == ApiKey::kProduce || !(request.is_internal() || request.is_of_own_command());
}

void Observer::pass_on(Intercepted& request, ResponseSlot& slot, std::string_view software) {
  tree::Value body;
  if (!is_of_interest(request) ||
      !tree::decode_request(request.key, request.version, request.body(), body))
    return request.pass_on(slot);
  const auto exchange = std::make_shared<Exchange>(
      Exchange{.key = request.key,
               .version = request.version,
               .connection_id = request.connection.id,
               .client_id = report::bounded_name(request.client_id),
               .is_of_odradek = request.is_internal() || request.is_of_own_command(),
               .request = &request});
  // With several shards, a request may be served after its connection has closed.
  if (!request.connection.is_closed) sessions_.try_emplace(request.connection.id);
  note_request(*exchange, body, software);
  body = {};
  request.pass_on(catch_outcome(slot, [this, self = lifetime_.watch(), exchange](Outcome outcome) {
    if (!self.has_ended()) note_outcome(*exchange, outcome);
    outcome.deliver();
  }));
  note_handling(*exchange);
}

void Observer::note_request(Exchange& exchange, const tree::Value& body,
                            std::string_view software) {
  exchange.group_id = name_of(body, "group_id");
  exchange.transaction = transaction_in(services_, body);
  switch (exchange.key) {
    case ApiKey::kProduce:
      return note_batches(exchange, body, software);
    case ApiKey::kFetch:
      return note_positions(exchange, body);
    case ApiKey::kListOffsets:
      return for_each_partition(services_, body, [&](const auto& partition, const auto& entry) {
        exchange.timestamps[partition] = number_of(entry, "timestamp");
      });
    case ApiKey::kOffsetCommit:
    case ApiKey::kTxnOffsetCommit:
      return note_offsets(exchange, body, software);
    case ApiKey::kEndTxn:
      exchange.is_commit = number_of(body, "committed") != 0;
      return;
    case ApiKey::kOffsetFetch:
    case ApiKey::kInitProducerId:
      return;
    default:
      return note_membership(exchange, body);
  }
}

void Observer::note_batches(Exchange& exchange, const tree::Value& body,
                            std::string_view software) {
  exchange.expects_response = number_of(body, "acks") != 0;
  const bool takes_fingerprints = std::ranges::any_of(logs_, &EvidenceLog::takes_fingerprints);
  for_each_partition(services_, body, [&](const Partition& partition, const tree::Value& entry) {
    const wire::Bytes& records = field_of(entry, {"records"}).bytes;
    const storage::Log* const log = log_of(services_, partition);
    Produced batch{.partition = partition,
                   .end_offset = end_offset_of(services_, partition),
                   .keeps_order = is_known_client(software, exchange.client_id),
                   .is_compacted = log != nullptr && log->options().compact};
    if (takes_fingerprints) batch.records = fingerprints_of(records);
    if (const auto header = wire::RecordBatchView::parse(records); header.ok()) {
      batch.created_ms = header->base_timestamp();
      if (header->is_transactional()) {
        batch.transaction = {exchange.transaction.log_id, exchange.transaction.id,
                             header->producer_id(), header->producer_epoch()};
      }
    } else if (const auto message = wire::MessageSetEntry::parse(records); message.ok()) {
      batch.created_ms = message->max_timestamp();
    }
    exchange.batches[partition] = std::move(batch);
  });
}

// An application that computes an offset itself hardly ever adds the leader epoch (KIP-320).
void Observer::note_offsets(Exchange& exchange, const tree::Value& body,
                            std::string_view software) {
  // A client that learns from its commit that it is a member no more does not leave its group.
  exchange.member_id = name_of(body, "member_id");
  for_each_partition(services_, body, [&](const Partition& partition, const tree::Value& entry) {
    exchange.commits[partition] = {
        .partition = partition,
        .group_id = exchange.group_id,
        .offset = number_of(entry, "committed_offset"),
        .transaction = exchange.transaction,
        .is_of_member = !exchange.member_id.empty(),
        .is_by_library = number_of(entry, "committed_leader_epoch") >= 0 &&
                         is_known_client(software, exchange.client_id)};
  });
}

void Observer::note_positions(const Exchange& exchange, const tree::Value& body) {
  for_each_partition(services_, body, [&](const Partition& partition, const tree::Value& entry) {
    const wire::Offset offset = number_of(entry, "fetch_offset");
    if (!partition.topic_id.is_zero() && move_position(exchange, partition, offset))
      observe(exchange, Positioned{partition, offset});
  });
}

bool Observer::move_position(const Exchange& exchange, const Partition& partition,
                             wire::Offset offset) {
  const auto session = sessions_.find(exchange.connection_id);
  if (session == sessions_.end()) return true;
  auto& positions = session->second.positions;
  if (positions.size() >= kPositionsMax) positions.clear();
  const auto [position, is_new] = positions.try_emplace(partition, offset);
  return std::exchange(position->second, offset) != offset || is_new;
}

// A client need not wait for the response to its LeaveGroup, so the request counts.
void Observer::note_membership(Exchange& exchange, const tree::Value& body) {
  exchange.member_id = name_of(body, "member_id");
  if (exchange.key == ApiKey::kLeaveGroup) {
    if (!exchange.member_id.empty())
      observe(exchange, Membership{exchange.group_id, exchange.member_id, true});
    for (const tree::Value& member : field_of(body, {"members"}).items)
      observe(exchange, Membership{exchange.group_id, name_of(member, "member_id"), true});
    return;
  }
  if (exchange.key == ApiKey::kConsumerGroupHeartbeat && number_of(body, "member_epoch") < 0)
    return observe(exchange, Membership{exchange.group_id, exchange.member_id, true});
  const auto session = sessions_.find(exchange.connection_id);
  // A static member is meant to stay (KIP-345).
  if (session == sessions_.end() || exchange.member_id.empty() ||
      std::exchange(session->second.member_id, exchange.member_id) == exchange.member_id ||
      !field_of(body, {"group_instance_id", "instance_id"}).is_null)
    return;
  observe(exchange, Membership{exchange.group_id, exchange.member_id});
}

// Runs once, when the handler has responded or returned.  No other request has run since this one
// came, so it has written whatever a log has gained, even if its response will not say so.
void Observer::note_handling(Exchange& exchange) const {
  const Intercepted* const request = std::exchange(exchange.request, nullptr);
  if (request == nullptr) return;
  const Faults* const faults = services_.clients.faults;
  for (auto& [partition, batch] : exchange.batches) {
    batch.is_provoked = faults != nullptr && faults->find(request->fault) != nullptr;
    if (batch.end_offset >= 0 && end_offset_of(services_, partition) > batch.end_offset)
      batch.base_offset = batch.end_offset;
  }
}

void Observer::note_outcome(Exchange& exchange, Outcome& outcome) {
  if (services_.image == nullptr) return;
  note_handling(exchange);
  const auto session = sessions_.find(exchange.connection_id);
  if (session != sessions_.end()) {
    session->second.has_failed |= outcome.has_failed;
    session->second.has_lost_coordinator = outcome.errors.has(ErrorCode::kNotCoordinator) ||
                                           outcome.errors.has(ErrorCode::kCoordinatorNotAvailable);
  }
  const bool is_disconnected = session == sessions_.end() || session->second.has_failed;
  if (!exchange.member_id.empty() && outcome.errors.has(ErrorCode::kUnknownMemberId))
    observe(exchange, Membership{exchange.group_id, exchange.member_id, true});
  tree::Value response;
  const bool has_response =
      outcome.message.size() > 0 &&
      tree::decode_response(exchange.key, exchange.version, outcome.message.chunks(), response);
  if (exchange.key == ApiKey::kProduce) {
    note_appends(exchange, has_response ? &response : nullptr,
                 exchange.expects_response ? is_disconnected : outcome.has_failed);
  } else if (!exchange.commits.empty()) {
    note_commits(exchange, has_response ? &response : nullptr);
  } else if (has_response && (exchange.key != ApiKey::kFetch || !is_disconnected)) {
    note_response(exchange, response);
  }
}

void Observer::note_appends(Exchange& exchange, const tree::Value* response, bool is_disconnected) {
  const auto complete = [&exchange](const Partition& partition, const tree::Value& entry) {
    const auto batch = exchange.batches.find(partition);
    if (batch == exchange.batches.end()) return;
    batch->second.error = error_in(entry);
    if (error_in(entry) == ErrorCode::kNone)
      batch->second.base_offset = number_of(entry, "base_offset");
  };
  if (response != nullptr) for_each_partition(services_, *response, complete);
  for (auto& [partition, batch] : exchange.batches) {
    if (exchange.is_of_odradek && !batch.is_written()) continue;
    // Odradek's own clients get no findings.
    if (exchange.is_of_odradek) batch.error = ErrorCode::kNone;
    batch.is_disconnected = is_disconnected && !exchange.is_of_odradek;
    observe(exchange, std::move(batch));
  }
}

void Observer::note_commits(Exchange& exchange, const tree::Value* response) {
  const auto complete = [&exchange](const Partition& partition, const tree::Value& entry) {
    const auto commit = exchange.commits.find(partition);
    if (commit != exchange.commits.end())
      commit->second.is_accepted = error_in(entry) == ErrorCode::kNone;
  };
  if (response != nullptr) for_each_partition(services_, *response, complete);
  for (auto& [partition, commit] : exchange.commits) observe(exchange, std::move(commit));
}

void Observer::note_response(Exchange& exchange, const tree::Value& response) {
  const bool has_succeeded = error_in(response) == ErrorCode::kNone;
  if (exchange.key == ApiKey::kEndTxn) {
    return observe(exchange,
                   TransactionEnded{exchange.transaction, exchange.is_commit && has_succeeded,
                                    !exchange.is_commit});
  }
  if (!has_succeeded) return;
  if (exchange.key == ApiKey::kInitProducerId && !exchange.transaction.id.empty()) {
    return observe(exchange, TransactionEnded{.transaction = exchange.transaction,
                                              .is_abort = exchange.transaction.producer_id < 0});
  }
  if (exchange.key == ApiKey::kOffsetFetch) {
    for (const tree::Value& group : field_of(response, {"groups"}).items)
      note_missing_commits(exchange, name_of(group, "group_id"), group);
    return note_missing_commits(exchange, exchange.group_id, response);
  }
  for_each_partition(services_, response,
                     [&](const Partition& partition, const tree::Value& entry) {
                       if (error_in(entry) != ErrorCode::kNone) return;
                       if (exchange.key == ApiKey::kFetch)
                         return note_fetched(exchange, partition, entry);
                       const auto asked = exchange.timestamps.find(partition);
                       if (asked != exchange.timestamps.end())
                         observe(exchange, listed_in(services_, partition, entry, asked->second));
                     });
}

void Observer::note_fetched(const Exchange& exchange, const Partition& partition,
                            const tree::Value& entry) {
  // A Fetch in a session names only the partitions whose position has changed (KIP-227).
  const auto& positions = sessions_.at(exchange.connection_id).positions;
  const auto position = positions.find(partition);
  auto fetched = fetched_in(partition, entry, position == positions.end() ? 0 : position->second);
  if (!fetched) return;
  move_position(exchange, partition, fetched->end_offset);
  observe(exchange, *std::move(fetched));
}

void Observer::note_missing_commits(const Exchange& exchange, const std::string& group_id,
                                    const tree::Value& response) {
  if (error_in(response) != ErrorCode::kNone) return;
  for_each_partition(
      services_, response, [&](const Partition& partition, const tree::Value& entry) {
        if (error_in(entry) == ErrorCode::kNone && number_of(entry, "committed_offset") < 0)
          observe(exchange, FoundNoCommit{partition, group_id});
      });
}

void Observer::on_connection_closed(const ConnectionInfo& connection) {
  const auto session = sessions_.extract(connection.id);
  if (session.empty()) return;
  // A broker that stops closes its connections without a reason.
  const bool is_by_client = connection.close_reason.empty() &&
                            !session.mapped().has_lost_coordinator &&
                            services_.image->cluster().is_active(services_.node_id);
  observe(connection.id, "", Disconnected{is_by_client});
}

void Observer::observe(const Exchange& exchange, Event event) {
  observe(exchange.connection_id, exchange.client_id, std::move(event));
}

void Observer::observe(uint64_t connection_id, const std::string& client_id, Event event) {
  const Observation observation{services_.clock->wall_ms(),
                                {.id = static_cast<int64_t>(connection_id)},
                                client_id,
                                std::move(event)};
  for (EvidenceLog* const log : logs_) log->add(observation);
}

}  // namespace api::findings
