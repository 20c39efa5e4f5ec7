#include "storage/producer/producer_table.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "storage/producer/packed_producer.h"
#include "wire/base/elapsed.h"

namespace storage {
namespace {

constexpr size_t kPlainProducersMax = 32;
// Each change copies its block.
constexpr size_t kProducerBlockBytesMax = 1'024;

// Returns the entries from the first one on whose id is not below `id`.
std::string_view entries_from(std::string_view entries, wire::ProducerId id) {
  while (!entries.empty() && PackedProducer(entries).id() < id)
    entries.remove_prefix(PackedProducer(entries).bytes().size());
  return entries;
}

PackedProducer take_first(std::string_view& entries) {
  const PackedProducer first(entries);
  entries.remove_prefix(first.bytes().size());
  return first;
}

}  // namespace

std::optional<ProducerState> ProducerTable::find(wire::ProducerId id) const {
  const auto found = plain_.find(id);
  return found != plain_.end() ? found->second : find_packed(id);
}

std::optional<ProducerState> ProducerTable::find_packed(wire::ProducerId id) const {
  const auto block = blocks_.lower_bound(id);
  if (block == blocks_.end()) return std::nullopt;
  const std::string_view rest = entries_from(block->second.entries.view(), id);
  if (rest.empty() || PackedProducer(rest).id() != id) return std::nullopt;
  return PackedProducer(rest).state();
}

void ProducerTable::put(wire::ProducerId id, const ProducerState& state) {
  if (const auto found = plain_.find(id); found != plain_.end()) {
    found->second = state;
  } else if (plain_.size() < kPlainProducersMax && !find_packed(id)) {
    plain_.emplace(id, state);
  } else {
    put_packed(id, state);
  }
}

void ProducerTable::put_packed(wire::ProducerId id, const ProducerState& state) {
  auto found = blocks_.lower_bound(id);
  if (found == blocks_.end()) found = blocks_.try_emplace(INT64_MAX).first;
  Block& block = found->second;
  const std::string_view old = block.entries.view();
  std::string_view behind = entries_from(old, id);
  std::string changed(old.substr(0, old.size() - behind.size()));
  if (!behind.empty() && PackedProducer(behind).id() == id) {
    take_first(behind);
  } else {
    ++packed_count_;
  }
  PackedProducer::append(id, state, changed);
  changed += behind;
  block.oldest_ms = std::min(block.oldest_ms, state.last_timestamp);

  std::string_view upper = changed;
  wire::ProducerId lower_end = 0;
  while (changed.size() > kProducerBlockBytesMax && upper.size() > changed.size() / 2)
    lower_end = take_first(upper).id();
  block.entries = wire::Bytes::copy(upper);
  const auto lower = std::string_view(changed).substr(0, changed.size() - upper.size());
  if (!lower.empty()) blocks_.emplace(lower_end, Block{wire::Bytes::copy(lower), block.oldest_ms});
}

void ProducerTable::erase_expired(wire::TimestampMs now_ms, wire::DurationMs expiration_ms) {
  const auto is_old = [&](wire::TimestampMs time_ms) {
    return wire::elapsed_ms(time_ms, now_ms) >= expiration_ms;
  };
  const auto has_expired = [&](wire::ProducerId, const ProducerState& state) {
    return is_old(state.last_timestamp);
  };
  forgotten_.expire_until(now_ms - expiration_ms);
  absl::erase_if(plain_, [&](const auto& entry) {
    return entry.second.open_transaction_offset == wire::kNoOffset &&
           has_expired(entry.first, entry.second);
  });
  for (auto& [end, block] : blocks_) {
    if (is_old(block.oldest_ms)) erase_in_block(block, has_expired);
  }
  absl::erase_if(blocks_, [](const auto& entry) { return entry.second.entries.empty(); });
}

std::optional<wire::ProducerId> ProducerTable::forget_packed_if(wire::ProducerId first,
                                                                size_t count, Test test) {
  const auto forget = [&](wire::ProducerId id, const ProducerState& state) {
    if (!forgotten_.can_take(state) || !test(state)) return false;
    forgotten_.add(id, state);
    return true;
  };
  auto block = blocks_.lower_bound(first);
  for (size_t tested = 0; block != blocks_.end() && tested < count;) {
    tested += erase_in_block(block->second, forget);
    block = block->second.entries.empty() ? blocks_.erase(block) : std::next(block);
  }
  return block == blocks_.end() ? std::nullopt : std::optional(block->first);
}

size_t ProducerTable::erase_in_block(
    Block& block, absl::FunctionRef<bool(wire::ProducerId, const ProducerState&)> test) {
  size_t count = 0;
  std::string kept;
  block.oldest_ms = INT64_MAX;
  for (std::string_view rest = block.entries.view(); !rest.empty(); ++count) {
    const PackedProducer producer = take_first(rest);
    const ProducerState state = producer.state();
    if (state.open_transaction_offset == wire::kNoOffset && test(producer.id(), state)) {
      --packed_count_;
    } else {
      kept += producer.bytes();
      block.oldest_ms = std::min(block.oldest_ms, state.last_timestamp);
    }
  }
  block.entries = wire::Bytes::copy(kept);
  return count;
}

std::optional<wire::ProducerId> ProducerTable::visit_from(wire::ProducerId first, size_t count,
                                                          Visit visit) const {
  auto plain = plain_.lower_bound(first);
  auto next_block = blocks_.lower_bound(first);
  std::string_view packed;
  for (;; --count) {
    while (packed.empty() && next_block != blocks_.end())
      packed = entries_from((next_block++)->second.entries.view(), first);
    if (packed.empty() && plain == plain_.end()) return std::nullopt;
    const bool is_plain =
        plain != plain_.end() && (packed.empty() || plain->first < PackedProducer(packed).id());
    const wire::ProducerId id = is_plain ? plain->first : PackedProducer(packed).id();
    if (count == 0) return id;
    visit(id, is_plain ? (plain++)->second : take_first(packed).state());
  }
}

}  // namespace storage
