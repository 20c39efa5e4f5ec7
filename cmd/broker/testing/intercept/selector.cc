#include "cmd/broker/testing/intercept/selector.h"

#include <utility>

#include "cluster/metadata/image.h"
#include "cmd/broker/api/services.h"

namespace api::tree {
namespace {

using wire::FieldKind;

constexpr std::string_view kForgottenTopics = "forgotten_topics_data";

// `words` begins and ends with a blank.
bool is_one_of(std::string_view name, std::string_view words) {
  for (size_t at = 0; (at = words.find(name, at + 1)) != std::string_view::npos;) {
    if (words[at - 1] == ' ' && words[at + name.size()] == ' ') return true;
  }
  return false;
}

Conditions met_by_field(const Selector& selector, const Value& parent, const Value& value) {
  const auto equals = [&](const std::string& wanted, Conditions condition) {
    return !wanted.empty() && value.bytes.view() == wanted ? condition : 0;
  };
  switch (role_of(*parent.field, *value.field)) {
    case Role::kNone:
      return 0;
    case Role::kTopic:
      return equals(selector.topic, kOnTopic);
    case Role::kTopicId:
      return !selector.topic_id.is_zero() && value.uuid() == selector.topic_id ? kOnTopic : 0;
    case Role::kPartition:
      return selector.partition >= 0 && value.number == selector.partition ? kOnPartition : 0;
    case Role::kGroup:
      return equals(selector.group, kOnGroup);
    case Role::kTransaction:
      return equals(selector.transactional_id, kOnTransaction);
    case Role::kCoordinatorKey:
      return equals(selector.group, kOnGroup) | equals(selector.transactional_id, kOnTransaction);
    case Role::kResource:
      break;
  }
  using Type = cluster::metadata::ConfigResourceType;
  const Value* const field = parent.find("resource_type");
  const auto type = static_cast<Type>(field == nullptr ? 0 : field->number);
  if (type == Type::kTopic) return equals(selector.topic, kOnTopic);
  return type == Type::kGroup ? equals(selector.group, kOnGroup) : 0;
}

}  // namespace

Role role_of(const wire::FieldInfo& parent, const wire::FieldInfo& field) {
  const std::string_view name = field.name;
  const std::string_view around = parent.name;
  if (field.kind == FieldKind::kUuid) return name == "topic_id" ? Role::kTopicId : Role::kNone;
  if (field.kind == FieldKind::kInt32) {
    const char* const names = field.is_array ? " partitions partition_indexes "
                                             : " index partition partition_index partition_id ";
    return is_one_of(name, names) ? Role::kPartition : Role::kNone;
  }
  if (field.kind != FieldKind::kString) return Role::kNone;
  if (name == "name") {
    const bool is_topic =
        around.find("topic") != std::string_view::npos || is_one_of(around, " responses results ");
    return is_topic ? Role::kTopic : Role::kNone;
  }
  if (is_one_of(name, " topic topic_name topic_names ")) return Role::kTopic;
  if (is_one_of(name, " group_id group_ids groups groups_names ")) return Role::kGroup;
  if (name.ends_with("transactional_id") || name == "transactional_ids") return Role::kTransaction;
  if (name == "coordinator_keys" ||
      (name == "key" && is_one_of(around, " FindCoordinatorRequest coordinators "))) {
    return Role::kCoordinatorKey;
  }
  const bool is_resource =
      name == "resource_name" && is_one_of(around, " resources responses results ");
  return is_resource ? Role::kResource : Role::kNone;
}

Conditions conditions_of(const wire::FieldInfo& message) {
  constexpr Conditions kOfRole[] = {0,
                                    kOnTopic,
                                    kOnTopic,
                                    kOnPartition,
                                    kOnGroup,
                                    kOnTransaction,
                                    kOnGroup | kOnTransaction,
                                    kOnTopic | kOnGroup};
  Conditions conditions = 0;
  for (const wire::FieldInfo& member : members_of(message)) {
    conditions |= kOfRole[static_cast<size_t>(role_of(message, member))];
    if (member.is_array && member.name != kForgottenTopics) conditions |= conditions_of(member);
  }
  return conditions;
}

bool is_asked_for(const Value& field) {
  return field.is_array && field.name() != kForgottenTopics;
}

void Selector::look_up_topic(const Services& services) {
  if (topic.empty() || services.image == nullptr) return;
  const auto known = services.image->topic(topic);
  topic_id = known ? known->id : wire::Uuid();
}

Conditions Selector::wanted() const {
  return (topic.empty() ? 0 : kOnTopic) | (partition < 0 ? 0 : kOnPartition) |
         (group.empty() ? 0 : kOnGroup) | (transactional_id.empty() ? 0 : kOnTransaction);
}

Conditions Selector::met_by(const Value& entry) const {
  Conditions met = 0;
  for (const Value& item : entry.items) {
    if (!item.is_array) met |= met_by_field(*this, entry, item);
  }
  return met;
}

bool Selector::is_in(const Value& entry, Conditions met) const {
  met |= met_by(entry);
  if (met == wanted()) return true;
  for (const Value& field : entry.items) {
    if (!is_asked_for(field)) continue;
    for (const Value& element : field.items) {
      if (element.is_struct() ? is_in(element, met)
                              : (met | met_by_field(*this, entry, element)) == wanted()) {
        return true;
      }
    }
  }
  return false;
}

Share Selector::take(Value& entry, Value& taken, Conditions met) const {
  if (!is_in(entry, met)) return Share::kNothing;
  met |= met_by(entry);
  if (met == wanted()) {
    taken = entry;
    return Share::kAll;
  }
  taken = {.field = entry.field};
  bool has_rest = false;
  for (Value& field : entry.items) {
    if (!field.is_array) taken.items.push_back(field);
    if (!is_asked_for(field)) continue;
    Value moved{.field = field.field, .is_array = true};
    for (Value& element : std::exchange(field.items, {})) {
      Value part;
      Share share = Share::kNothing;
      if (element.is_struct()) {
        share = take(element, part, met);
      } else if ((met | met_by_field(*this, entry, element)) == wanted()) {
        share = Share::kAll;
        part = element;
      }
      if (share != Share::kNothing) moved.items.push_back(std::move(part));
      if (share != Share::kAll) field.items.push_back(std::move(element));
    }
    has_rest = has_rest || (!moved.items.empty() && !field.items.empty());
    taken.items.push_back(std::move(moved));
  }
  return has_rest ? Share::kPart : Share::kAll;
}

}  // namespace api::tree
