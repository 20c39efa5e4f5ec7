// The kinds of event that `odradek run --chaos` causes (docs/reference/chaos.md).
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

namespace api::chaos {

enum class EventKind : uint8_t {
  kLostAck,
  kLeaderChange,
  kRebalance,
  kExpelledMember,
  kLostCommit,
  kCoordinatorMove,
  kTransactionTimeout,
  kRestart,
  kLateEffect,
  kUnevenReads,
};

struct EventKindRow {
  EventKind kind;
  std::string_view name;
  // Why an application usually fails under it.
  std::string_view usual_cause;
};

// The rows have the order of the enumerators.
inline constexpr auto kEventKinds = std::to_array<EventKindRow>({
    {EventKind::kLostAck, "lost-ack",
     "The producer has no idempotence, or the application repeats a send by hand, so a record "
     "whose acknowledgement is lost is written twice."},
    {EventKind::kLeaderChange, "leader-change",
     "The producer has too few retries and nothing checks the result of a send, or its retries "
     "overtake each other because it has no idempotence."},
    {EventKind::kRebalance, "rebalance",
     "The consumer drops buffered records or state when its partitions are revoked, or does not "
     "recognise records that are delivered again, or the test stops waiting before two heartbeat "
     "intervals have passed."},
    {EventKind::kExpelledMember, "expelled-member",
     "The consumer does not recognise records that are delivered again, or it ends when a commit "
     "fails."},
    {EventKind::kLostCommit, "lost-commit",
     "The consumer takes a commit for done without checking its result, ends when a commit fails, "
     "or does not recognise records that are delivered again."},
    {EventKind::kCoordinatorMove, "coordinator-move",
     "The application takes NOT_COORDINATOR or COORDINATOR_LOAD_IN_PROGRESS for fatal, does not "
     "repeat the commit that has got them, or does not recognise records that are delivered "
     "again."},
    {EventKind::kTransactionTimeout, "transaction-timeout",
     "After a failed transaction the application does not start a new producer and rewind its "
     "consumer, or does not recognise records that are delivered again, or a reader lacks "
     "isolation.level=read_committed."},
    {EventKind::kRestart, "restart",
     "The application takes a lost connection for fatal, does not repeat the request that was lost "
     "with it, or does not recognise records that are delivered again."},
    {EventKind::kLateEffect, "late-effect",
     "The code relies on a new topic, a deletion or a committed transaction as soon as it has the "
     "response, and does not wait until the effect is visible."},
    {EventKind::kUnevenReads, "uneven-reads",
     "The code expects an order across partitions, or expects one poll to return all records."},
});

constexpr const EventKindRow& row_of(EventKind kind) {
  return kEventKinds.at(static_cast<size_t>(kind));
}

constexpr std::optional<EventKind> find_event_kind(std::string_view name) {
  for (const EventKindRow& row : kEventKinds) {
    if (row.name == name) return row.kind;
  }
  return std::nullopt;
}

}  // namespace api::chaos
