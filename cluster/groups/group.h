// What all types of groups have in common: an id, a state, and rules for their committed offsets.
//
// A group holds no timers and writes no records.  Its protocol does that (group_protocol.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "wire/base/types.h"
#include "wire/base/uuid.h"
#include "wire/error_code.h"

namespace cluster::groups {

enum class GroupType : uint8_t { kClassic, kConsumer, kShare, kStreams };
inline constexpr size_t kGroupTypeCount = 4;

// "classic", "consumer", "share" or "streams".
std::string_view type_name(GroupType type);

// The sender of an OffsetCommit or a TxnOffsetCommit.
struct Committer {
  std::string_view member_id;
  const std::optional<std::string>& instance_id;
  int32_t epoch = -1;  // the generation or the member epoch
  bool is_transactional = false;
  int16_t api_version = 0;  // of an OffsetCommit
};

// When the offsets of topics without subscribers expire.
struct OffsetExpiry {
  bool expires = true;
  // The start of the retention.  If there is none, it starts at each commit.
  wire::TimestampMs since_ms = wire::kNoTimestamp;
};

class Group {
 public:
  virtual ~Group() = default;

  GroupType type() const { return type_; }
  const std::string& group_id() const { return group_id_; }
  // Requests that only read do not see a group until its first record is committed.
  bool durable() const { return durable_; }
  void set_durable() { durable_ = true; }

  // As ListGroups shows them.
  virtual std::string_view state_name() const = 0;
  virtual std::string_view listed_protocol_type() const { return type_name(type_); }

  // An empty group can be deleted, and some can be replaced by a group of another type.
  virtual bool is_empty() const = 0;
  // The rows hold all of the group and nothing is pending, so the object can be dropped.
  virtual bool is_idle() const { return is_empty(); }
  // Nothing would be lost with it: it has no record either.
  bool is_unused() const { return !durable_ && is_idle(); }
  // Whether the group is deleted once it is idle and has no offsets.
  virtual bool expires() const { return true; }

  // In a transaction, the caller turns STALE_MEMBER_EPOCH into ILLEGAL_GENERATION.
  virtual wire::ErrorCode validate_commit(const Committer& committer) const = 0;
  // Called for each partition after validate_commit().  An error fails the whole commit.  KIP-1251:
  // an older member epoch is valid for partitions that the member has owned since then.
  virtual wire::ErrorCode validate_commit_of(const Committer&, std::string_view /*topic*/,
                                             const wire::Uuid& /*topic_id*/,
                                             wire::PartitionIndex) const {
    return wire::ErrorCode::kNone;
  }
  // Only called for an OffsetFetch that has a member id or an epoch.
  virtual wire::ErrorCode validate_fetch(const std::optional<std::string>& /*member_id*/,
                                         int32_t /*member_epoch*/) const {
    return wire::ErrorCode::kNone;
  }
  virtual wire::ErrorCode validate_offset_delete() const { return wire::ErrorCode::kNone; }
  // The offsets of such a topic are neither deleted nor expired.
  virtual bool is_subscribed_to(std::string_view topic) const = 0;
  virtual OffsetExpiry offset_expiry() const { return {}; }

 protected:
  Group(GroupType type, std::string group_id) : type_(type), group_id_(std::move(group_id)) {}

 private:
  GroupType type_;
  bool durable_ = false;
  std::string group_id_;
};

// Null if `group` is null or of another type.  T has a constant kType.
template <typename T>
T* group_as(Group* group) {
  return group != nullptr && group->type() == T::kType ? static_cast<T*>(group) : nullptr;
}
template <typename T>
const T* group_as(const Group* group) {
  return group != nullptr && group->type() == T::kType ? static_cast<const T*>(group) : nullptr;
}

}  // namespace cluster::groups
