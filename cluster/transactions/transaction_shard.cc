#include "cluster/transactions/transaction_shard.h"

#include <utility>

#include "cluster/transactions/transaction_records.h"
#include "wire/base/log.h"

namespace cluster::transactions {
namespace {

using wire::ErrorCode;

// For how long a request waits for a change of its transaction that is being written.  Shorter than
// the request timeout of any client.
constexpr wire::DurationMs kConcurrentWaitMs = 1'000;

coordinator::PartitionRuntime::Options runtime_options(const TransactionOptions& options) {
  coordinator::PartitionRuntime::Options runtime;
  runtime.commit_timeout_ms = options.request_timeout_ms;
  runtime.load_bytes = options.state_log_load_buffer_size;
  return runtime;
}

}  // namespace

TransactionShard::TransactionShard(const TransactionOptions& options, TransactionPorts ports,
                                   coordinator::Outbox& outbox, TransactionMarkers& markers,
                                   wire::PartitionIndex partition, wire::Epoch leader_epoch)
    : clock_(ports.clock),
      producer_ids_(ports.producer_ids),
      markers_(markers),
      cluster_(ports.cluster),
      outbox_(outbox),
      timers_(ports.clock, ports.timers),
      runtime_({ports.clock, ports.timers, ports.writer, ports.reader, ports.store},
               runtime_options(options), coordinator::CoordinatorKind::kTransaction, partition,
               leader_epoch, inspect_record),
      transactions_(runtime_.state(),
                    [this](Transaction& transaction) {
                      if (is_prepared(transaction.committed().state)) {
                        completion_.begin(transaction);
                      }
                      upkeep_.watch_ongoing();
                    }),
      waiting_(ports.clock, ports.timers),
      writer_(outbox_, runtime_, transactions_, ports.cluster,
              [this](const std::string& id) {
                waiting_.resume(id, [this, &id] { return is_settled(id); });
              }),
      completion_({ports.clock, timers_, outbox_, markers, transactions_, writer_}, partition,
                  leader_epoch),
      adoption_(options),
      upkeep_({options, ports.clock, timers_, outbox_, runtime_, transactions_, adoption_},
              [this](const std::string& id) { abort_timed_out(id); }) {}

TransactionShard::~TransactionShard() {
  lifetime_.end();
  close();
}

void TransactionShard::load() {
  runtime_.load(
      [this] {
        coordinator::Outbox::Turn turn(outbox_);
        upkeep_.start();
      },
      [this] { unload(); });
}

void TransactionShard::continue_in(wire::Epoch leader_epoch) {
  runtime_.continue_in(leader_epoch);
  completion_.continue_in(leader_epoch);
}

void TransactionShard::close() {
  coordinator::Outbox::Turn turn(outbox_);
  runtime_.close();
  unload();
}

void TransactionShard::unload() {
  coordinator::Outbox::Turn turn(outbox_);
  markers_.forget(runtime_.partition());
  transactions_.clear();
  waiting_.fail_all(ErrorCode::kNotCoordinator);
  timers_.cancel_all();
}

void TransactionShard::on_high_watermark(wire::Offset high_watermark) {
  coordinator::Outbox::Turn turn(outbox_);
  runtime_.on_high_watermark(high_watermark);
}

void TransactionShard::with_producer_id(wire::Callback<void(wire::Result<wire::ProducerId>)> then) {
  producer_ids_.next([this, owner = lifetime_.watch(),
                      then = std::move(then)](wire::Result<wire::ProducerId> id) mutable {
    const ErrorCode error = owner.has_ended() ? ErrorCode::kNotCoordinator : availability();
    if (error != ErrorCode::kNone) {
      return then(wire::Error{error, "the partition has moved, or loads again"});
    }
    coordinator::Outbox::Turn turn(outbox_);
    then(std::move(id));
  });
}

bool TransactionShard::is_settled(const std::string& id) {
  const Transaction* transaction = transactions_.find_in_use(id);
  return transaction == nullptr ||
         (!transaction->pending() && !is_prepared(transaction->committed().state));
}

void TransactionShard::attempt_until(wire::DurationMs deadline_ms, const std::string& id,
                                     Attempt attempt, EndDone done) {
  // Called before this returns, or after it: a copy stays for the next time.
  attempt([this, deadline_ms, id, attempt, done = std::move(done)](EndAnswer answer) mutable {
    if (answer.error != ErrorCode::kConcurrentTransactions) return done(answer);
    wait_until_settled(deadline_ms, id,
                       [this, deadline_ms, id, attempt = std::move(attempt),
                        done = std::move(done)](ErrorCode error) mutable {
                         if (error != ErrorCode::kNone) return done({error, {}});
                         attempt_until(deadline_ms, id, std::move(attempt), std::move(done));
                       });
  });
}

void TransactionShard::wait_until_settled(wire::DurationMs deadline_ms, const std::string& id,
                                          WaitingRequests::Resume resume) {
  const Transaction* transaction = transactions_.find_in_use(id);
  const bool expires = transaction != nullptr && transaction->is_pending(TransactionState::kDead);
  if (expires || clock_.monotonic_ms() >= deadline_ms) {
    return resume(ErrorCode::kConcurrentTransactions);
  }
  if (is_settled(id)) return resume(ErrorCode::kNone);
  waiting_.wait(id, deadline_ms, std::move(resume));
}

void TransactionShard::init(const std::string& id, const InitRequest& request, InitDone done) {
  coordinator::Outbox::Turn turn(outbox_);
  init_with(id, request, std::nullopt, std::move(done));
}

// Null if it needs an id for a new transaction first.
Transaction* TransactionShard::find_or_create(const std::string& id, const InitRequest& request,
                                              std::optional<wire::ProducerId>& fresh) {
  if (Transaction* found = transactions_.find(id)) return found;
  if (!fresh || runtime_.state().damaged()) return nullptr;
  TransactionMetadata created;
  created.producer_id = *std::exchange(fresh, std::nullopt);
  created.timeout_ms = request.timeout_ms;
  created.last_update_ms = clock_.wall_ms();
  return &transactions_.create(id, std::move(created));
}

Transaction* TransactionShard::find_or_adopt(const std::string& id,
                                             const ProducerIdAndEpoch& producer) {
  if (Transaction* found = transactions_.find(id)) return found;
  if (runtime_.state().damaged()) return nullptr;
  auto adopted = adoption_.adopt(id, producer, clock_.wall_ms());
  return adopted ? &transactions_.create(id, *std::move(adopted)) : nullptr;
}

void TransactionShard::init_with(const std::string& id, const InitRequest& request,
                                 std::optional<wire::ProducerId> fresh, InitDone done) {
  Transaction* transaction = find_or_create(id, request, fresh);
  if (const ErrorCode error = availability(); error != ErrorCode::kNone) return done(error, {});
  InitDecision decision = NeedsProducerId{};
  if (transaction != nullptr) {
    decision =
        decide_init(*transaction, request, cluster_.transaction_version(), fresh, clock_.wall_ms());
  }
  if (std::holds_alternative<NeedsProducerId>(decision)) {
    return with_producer_id(
        [this, id, request, done = std::move(done)](wire::Result<wire::ProducerId> next) mutable {
          if (!next.ok()) return done(next.error().code, {});
          init_with(id, request, *next, std::move(done));
        });
  }
  if (const auto* refusal = std::get_if<Refusal>(&decision)) return done(refusal->error, {});
  if (auto* next = std::get_if<TransactionMetadata>(&decision)) {
    return write_init(id, std::move(*next), std::move(done));
  }
  EndRequest abort;
  abort.producer = {transaction->committed().producer_id, std::get<Fence>(decision).epoch};
  abort.from_client = false;
  abort.client_version = cluster_.transaction_version();
  // The producer comes again, and finds the transaction ended.
  end_with(id, abort, fresh, [done = std::move(done)](EndAnswer answer) mutable {
    done(answer.error == ErrorCode::kNone ? ErrorCode::kConcurrentTransactions : answer.error, {});
  });
}

void TransactionShard::write_init(const std::string& id, TransactionMetadata next, InitDone done) {
  const ProducerIdAndEpoch producer{next.producer_id, next.producer_epoch};
  writer_.write(id, std::move(next),
                [this, id, producer, done = std::move(done)](ErrorCode error) mutable {
                  if (error == ErrorCode::kNone) return done(error, producer);
                  const Transaction* transaction = transactions_.find_in_use(id);
                  // A new id that was never written is no id.
                  if (transaction != nullptr && !transaction->pending() &&
                      transaction->committed().producer_epoch == wire::kNoProducerEpoch) {
                    transactions_.erase(id);
                  }
                  done(error, {});
                });
}

void TransactionShard::add(const std::string& id, const AddRequest& request,
                           wire::Callback<void(ErrorCode)> done) {
  coordinator::Outbox::Turn turn(outbox_);
  attempt_until(
      clock_.monotonic_ms() + kConcurrentWaitMs, id,
      [this, id, request](EndDone answer) {
        add_now(id, request, [answer = std::move(answer)](ErrorCode error) mutable {
          answer({error, {}});
        });
      },
      [done = std::move(done)](EndAnswer answer) mutable { done(answer.error); });
}

void TransactionShard::add_now(const std::string& id, const AddRequest& request,
                               wire::Callback<void(ErrorCode)> done) {
  Transaction* transaction = find_or_adopt(id, request.producer);
  if (transaction == nullptr) return done(runtime_.if_intact(ErrorCode::kInvalidProducerIdMapping));
  AddDecision decision = decide_add(*transaction, request, clock_.wall_ms());
  if (const auto* refusal = std::get_if<Refusal>(&decision)) return done(refusal->error);
  writer_.write(id, std::get<TransactionMetadata>(std::move(decision)),
                [this, done = std::move(done)](ErrorCode error) mutable {
                  upkeep_.watch_ongoing();
                  done(error);
                });
}

std::optional<std::map<TopicPartition, ErrorCode>> TransactionShard::verify_added(
    const std::string& id, const AddRequest& request) {
  coordinator::Outbox::Turn turn(outbox_);
  const Transaction* const transaction = transactions_.find(id);
  if (!runtime_.state().damaged() && adoption_.may_lack_partitions(id, transaction))
    return std::nullopt;
  if (transaction != nullptr) return verify(*transaction, request);
  std::map<TopicPartition, ErrorCode> errors;
  for (const TopicPartition& partition : request.partitions) {
    errors[partition] = runtime_.if_intact(ErrorCode::kInvalidProducerIdMapping);
  }
  return errors;
}

void TransactionShard::end(const std::string& id, const EndRequest& request, EndDone done) {
  coordinator::Outbox::Turn turn(outbox_);
  end_with(id, request, std::nullopt, std::move(done));
}

void TransactionShard::end_with(const std::string& id, const EndRequest& request,
                                std::optional<wire::ProducerId> fresh, EndDone done) {
  Transaction* transaction = find_or_adopt(id, request.producer);
  if (transaction == nullptr)
    return done({runtime_.if_intact(ErrorCode::kInvalidProducerIdMapping), {}});
  EndDecision decision = decide_end(*transaction, request, fresh, clock_.wall_ms());
  if (std::holds_alternative<NeedsProducerId>(decision)) {
    return with_producer_id(
        [this, id, request, done = std::move(done)](wire::Result<wire::ProducerId> next) mutable {
          if (!next.ok()) return done({next.error().code, {}});
          end_with(id, request, *next, std::move(done));
        });
  }
  if (const auto* answer = std::get_if<EndAnswer>(&decision)) {
    if (answer->error == ErrorCode::kInvalidTxnState) {
      wire::log::warn("transaction {} is {}, but is to be {}", wire::log::printable(id),
                      state_name(transaction->committed().state),
                      request.commit ? "committed" : "aborted");
    }
    return done(*answer);
  }
  write_end(id, request, std::get<EndChange>(std::move(decision)), std::move(done));
}

void TransactionShard::write_end(const std::string& id, const EndRequest& request, EndChange change,
                                 EndDone done) {
  adoption_.on_ended(id);
  const int16_t client_version = request.client_version;
  const bool keeps_epoch_if_failed = change.is_fence && client_version < kEpochBumpVersion;
  writer_.write(
      id, std::move(change.next),
      [this, id, client_version, keeps_epoch_if_failed, delay_ms = request.markers_delay_ms,
       done = std::move(done)](ErrorCode error) mutable {
        Transaction* transaction = transactions_.find_in_use(id);
        if (error != ErrorCode::kNone || transaction == nullptr) {
          if (transaction != nullptr && keeps_epoch_if_failed) {
            transaction->note_failed_fence();
          }
          return done({error, {}});
        }
        // The outcome is durable: the client is told before the markers are written.
        const ProducerIdAndEpoch afterwards = completion_.begin(*transaction, delay_ms);
        done({ErrorCode::kNone,
              client_version >= kEpochBumpVersion ? afterwards : ProducerIdAndEpoch{}});
      });
}

void TransactionShard::on_time_skipped() {
  if (availability() != ErrorCode::kNone) return;
  coordinator::Outbox::Turn turn(outbox_);
  upkeep_.expire_now();
}

bool TransactionShard::time_out(const std::string& id) {
  const Transaction* transaction = transactions_.find_in_use(id);
  if (transaction == nullptr || transaction->pending() ||
      transaction->committed().state != TransactionState::kOngoing) {
    return false;
  }
  const coordinator::Outbox::Turn turn(outbox_);
  abort_timed_out(id);
  return true;
}

void TransactionShard::abort_timed_out(const std::string& id) {
  const Transaction* transaction = transactions_.find_in_use(id);
  if (transaction == nullptr) return;
  if (cluster_.transaction_version() < kEpochBumpVersion || !transaction->is_epoch_exhausted()) {
    return fence_timed_out(id, std::nullopt);
  }
  with_producer_id([this, id](wire::Result<wire::ProducerId> next) {
    // Without an id the next look finds it still late.
    if (next.ok()) fence_timed_out(id, *next);
  });
}

void TransactionShard::fence_timed_out(const std::string& id,
                                       std::optional<wire::ProducerId> fresh) {
  Transaction* transaction = transactions_.find_in_use(id);
  if (transaction == nullptr || transaction->pending() ||
      transaction->committed().state != TransactionState::kOngoing) {
    return;
  }
  EndRequest abort;
  abort.producer = {transaction->committed().producer_id, transaction->prepare_fence()};
  abort.from_client = false;
  abort.client_version = cluster_.transaction_version();
  end_with(id, abort, fresh, [id](EndAnswer answer) {
    if (answer.error == ErrorCode::kNone) {
      wire::log::info("transaction {} is aborted: it took longer than its timeout",
                      wire::log::printable(id));
    } else {
      wire::log::warn("transaction {} took too long and could not be aborted: {}",
                      wire::log::printable(id), wire::error_name(answer.error));
    }
  });
}

}  // namespace cluster::transactions
