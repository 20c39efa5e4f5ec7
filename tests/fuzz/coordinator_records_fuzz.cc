// The keys and values of the coordinators' topics: read from a log that any
// broker, or a broken disk, may have written.
#include <cstddef>
#include <cstdint>
#include <cstdlib>

#include "cluster/groups/classic/classic_group.h"
#include "cluster/groups/consumer/embedded_protocol.h"
#include "cluster/groups/group_records.h"
#include "cluster/groups/record_types.h"
#include "cluster/share_state/share_coordinator.h"
#include "cluster/share_state/state_records.h"
#include "cluster/transactions/transaction_records.h"
#include "storage/kv/memory_store.h"

using namespace cluster::groups;  // NOLINT: a program of one function
namespace transactions = cluster::transactions;

static void fuzz_share_state(std::string_view key, std::string_view value) {
  namespace coordinator = cluster::coordinator;
  namespace share_state = cluster::share_state;
  (void)share_state::parse_coordinator_key(key);
  (void)share_state::parse_row_key(key);
  (void)share_state::parse_row(value);
  coordinator::Record record{wire::Bytes::copy(key), wire::Bytes::copy(value)};
  if (share_state::inspect_state_record(record) != coordinator::LogReplay::Verdict::kTake) return;
  storage::MemoryStore store;
  const coordinator::MaterializedState rows(store, coordinator::CoordinatorKind::kShare, 0);
  coordinator::AppendedRecord records[] = {{0, record}, {1, record}};
  share_state::fold_state_records(rows, records);
  const auto& row = records[1].record.value;
  if (!row || !share_state::parse_row(row->view())) std::abort();
}

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size == 0) return 0;
  // The first byte says where the key ends.
  const std::string_view bytes(reinterpret_cast<const char*>(data) + 1, size - 1);
  const size_t key_size = bytes.empty() ? 0 : data[0] % (bytes.size() + 1);
  const std::string_view key = bytes.substr(0, key_size);
  const std::string_view value = bytes.substr(key_size);

  if (const auto offset = parse_offset_key(key)) {
    // What parses is what would be written, but for keys of the old type and ids that are no UTF-8.
    const std::string written = offset_key(offset->group, offset->topic, offset->partition);
    if (parse_offset_key(written) != offset) std::abort();
  }
  if (const auto group = parse_group_key(key)) {
    if (parse_group_key(group_key(*group)) != group) std::abort();
  }
  (void)parse_record_key(key);
  for (const GroupRecordType& type : group_record_types()) (void)type.parses(value);
  if (const auto committed = parse_offset_value(value)) {
    const auto record = offset_record("group", "topic", 0, *committed);
    const auto again = parse_offset_value(record.value->view());
    if (!again || again->offset != committed->offset) std::abort();
  }
  if (const auto stored = parse_group_value(value)) {
    const ClassicGroup group("group", *stored);
    (void)group.is_subscribed_to("topic");
    (void)group.to_record(nullptr);
  }
  // What classic members embed in their requests, and so in these records.
  wire::ConsumerProtocolSubscription subscription;
  wire::ConsumerProtocolAssignment assignment;
  const wire::Bytes embedded = wire::Bytes::copy(value);
  (void)consumer::decode_embedded(embedded, assignment);
  if (consumer::decode_embedded(embedded, subscription)) {
    const auto encoded = consumer::encode_assignment({}, embedded, {});
    if (!encoded || !consumer::decode_embedded(*encoded, assignment)) std::abort();
  }
  if (const auto id = transactions::parse_transaction_key(key)) {
    if (transactions::parse_transaction_key(transactions::transaction_key(*id)) != id) std::abort();
  }
  if (const auto metadata = transactions::parse_transaction_value(value)) {
    const auto written = transactions::transaction_record("id", *metadata, 2);
    if (transactions::parse_transaction_value(written.value->view()) != metadata) std::abort();
  }
  fuzz_share_state(key, value);
  cluster::coordinator::Record record{wire::Bytes::copy(key), wire::Bytes::copy(value)};
  (void)inspect_record(record);
  (void)transactions::inspect_record(record);
  return 0;
}
