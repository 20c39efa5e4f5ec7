#include "cluster/groups/group_table.h"

#include <algorithm>
#include <set>
#include <utility>

#include "cluster/coordinator/partition_runtime.h"
#include "cluster/groups/classic/classic_protocol.h"
#include "cluster/groups/group_records.h"
#include "cluster/groups/record_types.h"
#include "wire/base/check.h"

namespace cluster::groups {

using coordinator::View;

namespace {

constexpr int16_t kClassicRecord = static_cast<int16_t>(RecordType::kGroup);
// Each known record type has a bit in a uint32_t.
constexpr int16_t kRecordTypesEnd = 32;
// Copying so many takes as long.
constexpr size_t kIdsPerLookup = 8;
constexpr int kLookupsPerView = 3;

bool is_among(const GroupRecordType& type, uint32_t record_types) {
  return (record_types >> type.id & 1) != 0;
}

}  // namespace

GroupTable::GroupTable(const ShardParts& parts)
    : runtime_(parts.runtime), state_(parts.runtime.state()) {
  for (size_t type = 0; type < kGroupTypeCount; ++type) {
    protocols_[type] = make_protocol(static_cast<GroupType>(type), parts);
  }
}

ClassicProtocol& GroupTable::classic() const {
  return static_cast<ClassicProtocol&>(protocol(GroupType::kClassic));
}

bool GroupTable::has_offsets(View view, std::string_view group_id) const {
  return state_.walk(view, offset_key_prefix(group_id)).valid();
}

uint32_t GroupTable::record_types_of(View view, std::string_view group_id) const {
  uint32_t types = 0;
  coordinator::MaterializedState::Walk walk = state_.walk(view);
  for (int type = kClassicRecord + 1; type < kRecordTypesEnd;) {
    const std::string prefix = record_key(static_cast<int16_t>(type), group_id);
    walk.seek(prefix);
    if (!walk.valid()) break;
    if (walk.key().starts_with(prefix)) types |= uint32_t{1} << type;
    // Types without any row are skipped.
    type = std::max<int>(type + 1, coordinator::leading_int16(walk.key()).value_or(0));
  }
  return types;
}

// A classic record comes first: see add_repair().
std::unique_ptr<Group> GroupTable::restore_written(View view, std::string_view group_id) const {
  const GroupRows rows(state_, view, group_id);
  if (std::unique_ptr<Group> group = classic().restore(rows)) return group;
  const uint32_t types = record_types_of(view, group_id);
  for (const GroupRecordType& type : group_record_types()) {
    if (type.makes_group && is_among(type, types)) return protocol(type.group_type).restore(rows);
  }
  return has_offsets(view, group_id) ? classic().make_group(group_id) : nullptr;
}

std::unique_ptr<Group> GroupTable::restore(View view, std::string_view group_id) const {
  std::unique_ptr<Group> group = restore_written(view, group_id);
  if (!group && !state_.keys_in_open_transactions(offset_key_prefix(group_id)).empty()) {
    group = classic().make_group(group_id);
  }
  if (group) group->set_durable();
  return group;
}

Group* GroupTable::find_in_use(std::string_view group_id) {
  const auto found = groups_.find(group_id);
  return found == groups_.end() ? nullptr : found->second.get();
}

Group* GroupTable::find(std::string_view group_id) {
  if (Group* group = find_in_use(group_id)) return group;
  std::unique_ptr<Group> restored = restore(View::kLatest, group_id);
  if (!restored || state_.damaged()) return nullptr;
  Group& group = add(std::move(restored));
  protocol_of(group).on_restored(group);
  return &group;
}

Group& GroupTable::add(std::unique_ptr<Group> group) {
  Group& added = *group;
  const bool is_new = groups_.try_emplace(added.group_id(), std::move(group)).second;
  CHECK(is_new);
  return added;
}

Group& GroupTable::put(std::unique_ptr<Group> group, Records& records) {
  const std::string& group_id = group->group_id();
  if (const Group* replaced = find(group_id)) {
    add_tombstones(*replaced, records);
    erase(group_id, wire::ErrorCode::kRebalanceInProgress);
  } else {
    add_stale_tombstones(GroupType::kClassic, group_id, records);
  }
  return add(std::move(group));
}

Group& GroupTable::put_simple(std::string_view group_id) {
  return add(classic().make_group(group_id));
}

void GroupTable::erase(std::string_view group_id, wire::ErrorCode error) {
  drop_cache();
  unwritten_.erase(group_id);
  const auto found = groups_.find(group_id);
  if (found == groups_.end()) return;
  const std::unique_ptr<Group> group = std::move(found->second);
  groups_.erase(found);
  protocol_of(*group).on_dropped(*group, error);
}

void GroupTable::reload(const std::string& group_id) {
  // The caller's string may be the group's own.
  const std::string id(group_id);  // NOLINT(performance-unnecessary-copy-initialization)
  erase(id, wire::ErrorCode::kCoordinatorNotAvailable);
  is_reloading_ = true;
  if (runtime_.availability() == wire::ErrorCode::kNone) find(id);
  is_reloading_ = false;
}

void GroupTable::clear() {
  for (const std::string& id : ids_in_use()) erase(id, wire::ErrorCode::kNotCoordinator);
  unwritten_.clear();
  drop_cache();
}

void GroupTable::add_tombstones(GroupType group_type, std::string_view group_id,
                                Records& records) const {
  for (const GroupRecordType& type : group_record_types()) {
    if (type.group_type != group_type) continue;
    std::string prefix = record_key(type.id, group_id);
    if (!type.has_name) {
      add_tombstone(records, std::move(prefix));
      continue;
    }
    std::set<std::string> keys;
    for (auto walk = state_.walk(View::kLatest, prefix); walk.valid(); walk.next()) {
      keys.emplace(walk.key());
    }
    for (const coordinator::Record& record : records) {
      if (!record.key.view().starts_with(prefix)) continue;
      std::string key(record.key.view());
      if (record.value) {
        keys.insert(std::move(key));
      } else {
        keys.erase(key);
      }
    }
    for (const std::string& key : keys) add_tombstone(records, key);
  }
}

void GroupTable::add_stale_tombstones(GroupType own_type, std::string_view group_id,
                                      Records& records) const {
  const uint32_t types = record_types_of(View::kLatest, group_id);
  GroupType done = own_type;
  for (const GroupRecordType& type : group_record_types()) {
    if (!is_among(type, types) || type.group_type == own_type || type.group_type == done) continue;
    done = type.group_type;
    add_tombstones(done, group_id, records);
  }
}

void GroupTable::add_tombstones(const Group& group, Records& records) const {
  add_tombstones(group.type(), group.group_id(), records);
  add_stale_tombstones(group.type(), group.group_id(), records);
}

// Apache Kafka's coordinator accepts the stale tombstones only while it has no classic group.
void GroupTable::add_repair(std::string_view group_id, Records& records) const {
  if (record_types_of(View::kLatest, group_id) == 0) return;
  const std::optional<std::string> classic_row = state_.get(View::kLatest, group_key(group_id));
  if (!classic_row) return;
  add_tombstone(records, group_key(group_id));
  add_stale_tombstones(GroupType::kClassic, group_id, records);
  add_record(records, group_key(group_id), wire::Bytes::copy(*classic_row));
}

void GroupTable::keep_unwritten(std::string_view group_id, wire::Offset written_end) {
  unwritten_.try_emplace(std::string(group_id), written_end);
}

void GroupTable::on_high_watermark(wire::Offset high_watermark) {
  for (auto it = unwritten_.begin(); it != unwritten_.end();) {
    if (it->second >= high_watermark) {
      ++it;
      continue;
    }
    if (Group* group = find_in_use(it->first)) group->set_durable();
    unwritten_.erase(it++);
  }
}

void GroupTable::drop_unwritten() {
  for (const auto& [group_id, end] : std::exchange(unwritten_, {})) {
    const Group* group = find_in_use(group_id);
    if (group != nullptr && group->is_unused()) erase(group_id);
  }
}

bool GroupTable::view(std::string_view group_id, absl::FunctionRef<void(const Group&)> show) const {
  const auto found = groups_.find(group_id);
  if (found != groups_.end() && found->second->durable()) {
    show(*found->second);
    return true;
  }
  // A group that is being replaced is shown until the replacement is committed.
  const std::unique_ptr<Group> restored = found == groups_.end()
                                              ? restore(View::kCommitted, group_id)
                                              : restore_written(View::kCommitted, group_id);
  if (restored) show(*restored);
  return restored != nullptr;
}

bool GroupTable::peek(std::string_view group_id, absl::FunctionRef<void(const Group&)> show) const {
  if (const auto found = groups_.find(group_id); found != groups_.end()) {
    show(*found->second);
    return true;
  }
  const std::unique_ptr<Group> restored = restore(View::kLatest, group_id);
  if (restored) show(*restored);
  return restored != nullptr;
}

void GroupTable::begin_search(IdSearch& search) {
  // A write that has dropped the cache changes the rows only when it is committed.
  const bool are_rows_current = runtime_.is_settled() && !runtime_.is_read_only();
  if (!cache_ && are_rows_current) cache_ = std::make_shared<GroupSummaryCache>();
  search.cache = cache_;
  search.rows = Rows::kOffsets;
  // These first: one that leaves them meanwhile has rows by then.
  for (const std::string& pending : state_.keys_in_open_transactions(offset_key_prefix())) {
    if (auto key = parse_offset_key(pending)) search.ids.insert(std::move(key->group));
  }
  for (const auto& [id, group] : groups_) search.ids.insert(id);
  if (!cache_ || !cache_->is_complete()) return;
  for (const auto& [id, summary] : cache_->groups()) search.ids.insert(id);
  search.is_done = true;
}

void GroupTable::search_ids(IdSearch& search, int& budget) {
  if (!search.rows) {
    begin_search(search);
    budget -= static_cast<int>(search.ids.size() / kIdsPerLookup);
  }
  if (search.is_done) return;
  coordinator::MaterializedState::Walk walk = state_.walk(View::kCommitted);
  for (; budget > 0 && !search.is_done; --budget) {
    if (auto id = next_group(walk, *search.rows, search.position)) {
      search.ids.insert(std::move(*id));
      continue;
    }
    search.is_done = search.rows == Rows::kRecords;
    search.rows = Rows::kRecords;
    search.position.clear();
  }
}

void GroupTable::summarize(IdSearch& search, int& budget, ShowSummary show) const {
  const std::shared_ptr<GroupSummaryCache> cache = search.cache.lock();
  while (budget > 0 && !search.ids.empty()) {
    const std::string id = std::move(search.ids.extract(search.ids.begin()).value());
    const bool is_cacheable = cache && !groups_.contains(id);
    if (const GroupSummary* cached = is_cacheable ? cache->find(id) : nullptr) {
      show(id, *cached);
      --budget;
      continue;
    }
    view(id, [&](const Group& group) {
      GroupSummary summary{group.type(), std::string(group.listed_protocol_type()),
                           std::string(group.state_name())};
      show(id, summary);
      if (is_cacheable) cache->add(id, std::move(summary));
    });
    budget -= kLookupsPerView;
  }
  if (cache && search.ids.empty()) cache->finish();
}

std::vector<std::string> GroupTable::ids_in_use() const {
  std::vector<std::string> ids;
  ids.reserve(groups_.size());
  for (const auto& [id, group] : groups_) ids.push_back(id);
  return ids;
}

std::optional<std::string> GroupTable::next_group(Rows rows, std::string& position) const {
  coordinator::MaterializedState::Walk walk = state_.walk(View::kLatest);
  return next_group(walk, rows, position);
}

std::optional<std::string> GroupTable::next_group(coordinator::MaterializedState::Walk& walk,
                                                  Rows rows, std::string& position) {
  if (rows == Rows::kOffsets) {
    walk.seek(position.empty() ? offset_key_prefix() : position);
    std::optional<OffsetKey> key = walk.valid() ? parse_offset_key(walk.key()) : std::nullopt;
    if (!key) return std::nullopt;
    position = key_behind(offset_key_prefix(key->group));
    return std::move(key->group);
  }
  if (position.empty()) position = group_key_prefix();
  for (walk.seek(position); walk.valid(); walk.seek(position)) {
    const int16_t id = coordinator::leading_int16(walk.key()).value_or(kRecordTypesEnd);
    if (id < 0 || id >= kRecordTypesEnd) break;
    const GroupRecordType* type = find_record_type(id);
    if (type == nullptr || !type->makes_group) {
      position = key_behind(std::string(walk.key().substr(0, sizeof(id))));
      continue;
    }
    std::optional<RecordKey> key = parse_record_key(walk.key());
    // Earlier releases did not check these keys.  In any case the walk moves on.
    position = std::string(walk.key()) + '\0';
    if (!key) continue;
    const std::string prefix = record_key(id, key->group);
    if (walk.key().starts_with(prefix)) position = key_behind(prefix);
    return std::move(key->group);
  }
  return std::nullopt;
}

}  // namespace cluster::groups
