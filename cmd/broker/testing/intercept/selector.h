// Finds the parts of any message that are about a topic, a partition, a group or a transactional id.
// It knows them by the names of their fields.
#pragma once

#include <cstdint>
#include <string>

#include "cmd/broker/testing/intercept/message_tree.h"

namespace api {
struct Services;
}

namespace api::tree {

// What a field names.
enum class Role : uint8_t {
  kNone,
  kTopic,
  kTopicId,
  kPartition,
  kGroup,
  kTransaction,
  kCoordinatorKey,  // a group or a transactional id
  kResource,        // of configs: its struct has the type
};
Role role_of(const wire::FieldInfo& parent, const wire::FieldInfo& field);

// A set of the conditions of a Selector.
using Conditions = unsigned;
inline constexpr Conditions kOnTopic = 1;
inline constexpr Conditions kOnPartition = 2;
inline constexpr Conditions kOnGroup = 4;
inline constexpr Conditions kOnTransaction = 8;

// Those that some version of a message can meet.
Conditions conditions_of(const wire::FieldInfo& message);

// How much of a request is selected.
enum class Share : uint8_t { kNothing, kPart, kAll };

// Without conditions it selects everything.
struct Selector {
  std::string topic = {};
  int32_t partition = -1;
  std::string group = {};
  std::string transactional_id = {};
  wire::Uuid topic_id = {};  // zero: the topic does not exist

  // Call it for each message: the topic may have been created again.
  void look_up_topic(const Services& services);

  Conditions wanted() const;
  // By the struct's own fields, without its arrays.
  Conditions met_by(const Value& entry) const;
  // `met`: by the structs around `entry`.
  bool is_in(const Value& entry, Conditions met = 0) const;
  // Moves the selected elements of the arrays to `taken`, which gets the structs around them, too.
  // A struct that is selected as a whole is only copied.
  Share take(Value& entry, Value& taken, Conditions met = 0) const;
};

// Whether the elements of this field are what a request asks about.
bool is_asked_for(const Value& field);

}  // namespace api::tree
