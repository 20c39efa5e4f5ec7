#include "cmd/broker/testing/intercept/injected_error.h"

#include <algorithm>
#include <utility>

namespace api::tree {
namespace {

using wire::FieldInfo;
using wire::FieldKind;

bool has_error_code(const FieldInfo& field) {
  for (const FieldInfo& member : members_of(field)) {
    if (member.kind == FieldKind::kError || (member.is_array && has_error_code(member)))
      return true;
  }
  return false;
}

// Whether a client finds an entry of a response by this field.
bool identifies(const Value& entry, const Value& field) {
  const std::string_view name = field.name();
  if (field.is_array) return name == "entity";
  return role_of(*entry.field, *field.field) != Role::kNone || name == "member_id" ||
         name == "group_instance_id" || name == "resource_type" || name == "user" ||
         name == "feature" || (name == "producer_id" && entry.name() == "markers");
}

// `asked` is a struct, or an element of an array of names or numbers in the struct `around`.
void copy_identity(const Value& around, const Value& asked, int16_t version, Value& entry) {
  const Value& parent = asked.is_struct() ? asked : around;
  const auto sources = asked.is_struct() ? std::span(asked.items) : std::span(&asked, 1);
  for (Value& field : entry.items) {
    if (!identifies(entry, field)) continue;
    const Role role = role_of(*entry.field, *field.field);
    for (const Value& source : sources) {
      const bool is_same = role != Role::kNone
                               ? role == role_of(*parent.field, *source.field)
                               : source.name() == field.name() ||
                                     (source.name() == "name" && field.name() == "user");
      if (!is_same || source.is_array != field.is_array) continue;
      const FieldInfo* const own = field.field;
      field = source;
      field.field = own;
      field.is_null = source.is_null && version >= own->min_nullable_version &&
                      version <= own->max_nullable_version;
    }
  }
}

bool is_same_entry(const Value& a, const Value& b) {
  for (size_t i = 0; i < a.items.size(); ++i) {
    const Value& field = a.items[i];
    if (identifies(a, field) &&
        (field.number != b.items[i].number || field.bytes != b.items[i].bytes))
      return false;
  }
  return true;
}

// The first `served` elements of `entries` are the handler's.  A topic must not appear twice.
void add_elements(const Value& request, int16_t version, size_t served, Value& entries) {
  for (const Value& field : request.items) {
    if (!is_asked_for(field)) continue;
    for (const Value& asked : field.items) {
      // The response of AlterReplicaLogDirs has no level for the directories.
      if (field.name() == "dirs") {
        add_elements(asked, version, served, entries);
        continue;
      }
      Value made = make_struct(*entries.field, version);
      copy_identity(request, asked, version, made);
      size_t at = 0;
      while (at < served && !is_same_entry(made, entries.items[at])) ++at;
      Value& entry = at < served ? entries.items[at] : entries.items.emplace_back(std::move(made));
      add_entries(asked, version, entry);
    }
  }
}

// Apache Kafka's refusals have -1 in these, though their schemas have no default.
void set_unknown(Value& entry) {
  for (Value& field : entry.items) {
    const std::string_view name = field.name();
    if (field.is_struct()) set_unknown(field);
    if (name.ends_with("offset") || name.ends_with("watermark") || name.starts_with("leader_") ||
        name.starts_with("producer_") || name == "node_id" || name == "port") {
      field.number = -1;
    }
  }
}

void refuse_entry(const InjectedError& error, Value& entry) {
  Value refused = make_struct(*entry.field, error.version);
  set_unknown(refused);
  bool has_code = false;
  for (Value& field : refused.items) {
    // A partition in Metadata keeps its replicas.
    if (identifies(refused, field) || (field.is_array && field.field->kind == FieldKind::kInt32)) {
      field = *entry.find(field.name());
    } else if (field.field->kind == FieldKind::kError && !std::exchange(has_code, true)) {
      field.number = static_cast<int16_t>(error.code);
    } else if (field.name() == "error_message") {
      field = {.field = field.field, .bytes = wire::Bytes::copy(error.message)};
    }
  }
  entry = std::move(refused);
}

size_t refuse_selected(const InjectedError& error, Value& entry, Conditions met, bool is_spared) {
  met |= error.selector.met_by(entry);
  if (error.level == ErrorLevel::kInnermost) {
    is_spared = std::ranges::any_of(entry.items, [](const Value& field) {
      return field.is_array && has_error_code(*field.field);
    });
  }
  const bool is_selected = met == error.selector.wanted() && !is_spared;
  for (const Value& field : entry.items) {
    if (!is_selected || field.field->kind != FieldKind::kError) continue;
    refuse_entry(error, entry);
    return 1;
  }
  size_t count = 0;
  for (Value& field : entry.items) {
    if (!field.is_array || field.field->kind != FieldKind::kStruct) continue;
    for (Value& element : field.items) count += refuse_selected(error, element, met, false);
  }
  return count;
}

void add_error_codes(const Value& value, ErrorCounts& errors) {
  if (value.field->kind == FieldKind::kError)
    errors.add(static_cast<wire::ErrorCode>(value.number));
  for (const Value& item : value.items) add_error_codes(item, errors);
}

}  // namespace

ErrorCounts count_errors(const Value& response) {
  ErrorCounts errors;
  add_error_codes(response, errors);
  return errors;
}

void add_entries(const Value& request, int16_t version, Value& response) {
  for (Value& field : response.items) {
    if (field.is_array && has_error_code(*field.field))
      add_elements(request, version, field.items.size(), field);
  }
}

size_t InjectedError::put_into(Value& response) const {
  return refuse_selected(*this, response, met_by_request, level == ErrorLevel::kBelowTop);
}

}  // namespace api::tree
