#include "cluster/transactions/transaction_table.h"

#include <algorithm>
#include <utility>

#include "cluster/transactions/transaction_records.h"
#include "wire/base/check.h"

namespace cluster::transactions {

using coordinator::View;

Transaction* TransactionTable::find_in_use(std::string_view id) {
  const auto found = transactions_.find(id);
  return found == transactions_.end() ? nullptr : found->second.get();
}

Transaction* TransactionTable::find(std::string_view id) {
  if (Transaction* transaction = find_in_use(id)) return transaction;
  const std::optional<std::string> row = state_.get(View::kLatest, transaction_key(id));
  if (!row) return nullptr;
  auto metadata = parse_transaction_value(*row);
  if (!metadata) return nullptr;
  Transaction& restored = create(id, *std::move(metadata));
  without_row_.erase(restored.id());
  on_restored_(restored);
  return &restored;
}

Transaction& TransactionTable::create(std::string_view id, TransactionMetadata metadata) {
  const auto [added, is_new] = transactions_.emplace(
      std::string(id), std::make_unique<Transaction>(std::string(id), std::move(metadata)));
  CHECK(is_new);
  note_state(*added->second);
  without_row_.insert(added->first);
  return *added->second;
}

void TransactionTable::erase(std::string_view id) {
  const auto found = transactions_.find(id);
  if (found == transactions_.end()) return;
  ongoing_.erase(found->first);
  without_row_.erase(found->first);
  transactions_.erase(found);
}

void TransactionTable::clear() {
  transactions_.clear();
  ongoing_.clear();
  without_row_.clear();
}

bool TransactionTable::view(std::string_view id,
                            absl::FunctionRef<void(const TransactionMetadata&)> show) const {
  if (const auto found = transactions_.find(id); found != transactions_.end()) {
    show(found->second->committed());
    return true;
  }
  const std::optional<std::string> row = state_.get(View::kCommitted, transaction_key(id));
  if (!row) return false;
  const auto metadata = parse_transaction_value(*row);
  if (metadata) show(*metadata);
  return metadata.has_value();
}

size_t TransactionTable::view_next(
    Cursor& cursor, size_t limit,
    absl::FunctionRef<void(const std::string&, const TransactionMetadata&)> show) const {
  if (!cursor.after) {
    cursor.shown_without_row = without_row_;
    const auto& unsorted = without_row_.in_any_order();
    std::vector<std::string> ids(unsorted.begin(), unsorted.end());
    std::sort(ids.begin(), ids.end());
    for (const std::string& id : ids) show(id, transactions_.find(id)->second->committed());
  }
  const std::vector<Row> rows = rows_behind(cursor.after, limit);
  for (const Row& row : rows) {
    if (cursor.shown_without_row.contains(row.id)) continue;
    // The object may be ahead of its row.
    const auto in_use = transactions_.find(row.id);
    show(row.id, in_use == transactions_.end() ? row.metadata : in_use->second->committed());
  }
  if (!rows.empty()) cursor.after = rows.back().id;
  return rows.size();
}

std::vector<TransactionTable::Row> TransactionTable::rows_behind(
    const std::optional<std::string>& after, size_t limit) const {
  std::vector<Row> rows;
  coordinator::MaterializedState::Walk walk = state_.walk(View::kCommitted);
  // The first key behind `after` in byte order: the same with one more byte.
  walk.seek(after ? transaction_key(*after) + '\0' : std::string());
  for (; walk.valid() && rows.size() < limit; walk.next()) {
    auto id = parse_transaction_key(walk.key());
    auto metadata = parse_transaction_value(walk.value());
    if (id && metadata) rows.push_back({*std::move(id), *std::move(metadata)});
  }
  return rows;
}

void TransactionTable::note_state(const Transaction& transaction) {
  if (!without_row_.empty()) without_row_.erase(transaction.id());
  if (transaction.committed().state == TransactionState::kOngoing) {
    ongoing_.insert(transaction.id());
  } else {
    ongoing_.erase(transaction.id());
  }
}

}  // namespace cluster::transactions
