// The records of consumer, share and streams groups, and how one group's rows are read.
//
//   key    int16 type | group string                    one record for the group
//          int16 type | group string | name string      one for each member or regular expression
//   value  int16 version | body
//
// `Value` is a generated struct of wire/coordinator/, whose kApiKey is the record's type.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "cluster/coordinator/materialized_state.h"
#include "cluster/coordinator/record.h"
#include "wire/reader.h"
#include "wire/writer.h"

namespace cluster::groups {

using Records = std::vector<coordinator::Record>;

// The first is also the prefix of the keys of the second.
std::string record_key(int16_t type, std::string_view group_id);
std::string record_key(int16_t type, std::string_view group_id, std::string_view name);

template <typename Value>
wire::Bytes encode_value(const Value& value, int16_t version = Value::kMaxVersion) {
  wire::Writer writer;
  writer.write(version);
  value.encode(writer, version);
  return writer.take_contiguous();
}

// False if the bytes are cut off or of an unknown version.
template <typename Value>
bool decode_value(std::string_view bytes, Value& value) {
  const std::optional<int16_t> version = coordinator::leading_int16(bytes);
  if (!version || *version < Value::kMinVersion || *version > Value::kMaxVersion) return false;
  wire::Reader reader(wire::Bytes::copy(bytes.substr(sizeof(int16_t))));
  value.decode(reader, *version);
  return reader.ok();
}

void add_record(Records& records, std::string key, wire::Bytes value);
void add_tombstone(Records& records, std::string key);

template <typename Value>
void add_record(Records& records, std::string_view group_id, const Value& value) {
  add_record(records, record_key(Value::kApiKey, group_id), encode_value(value));
}
template <typename Value>
void add_record(Records& records, std::string_view group_id, std::string_view name,
                const Value& value) {
  add_record(records, record_key(Value::kApiKey, group_id, name), encode_value(value));
}
template <typename Value>
void add_tombstone(Records& records, std::string_view group_id, std::string_view name) {
  add_tombstone(records, record_key(Value::kApiKey, group_id, name));
}

// Valid during one call.  A row that does not parse is logged and counts as absent.
class GroupRows {
 public:
  GroupRows(const coordinator::MaterializedState& state, coordinator::View view,
            std::string_view group_id)
      : state_(state), view_(view), group_id_(group_id) {}

  std::string_view group_id() const { return group_id_; }

  // Reads the group's one row of this type.  False if there is none.
  template <typename Value>
  bool read(Value& value) const {
    const std::optional<std::string> row = state_.get(view_, record_key(Value::kApiKey, group_id_));
    if (!row) return false;
    if (decode_value(*row, value)) return true;
    log_unreadable(Value::kApiKey);
    value = Value();
    return false;
  }
  // Calls visit(const std::string& name, Value& value) for each member or regular expression.
  template <typename Value, typename Visit>
  void for_each(Visit visit) const {
    walk(Value::kApiKey, [&](const std::string& name, std::string_view row) {
      Value value;
      if (!decode_value(row, value)) return log_unreadable(Value::kApiKey);
      visit(name, value);
    });
  }

 private:
  void walk(int16_t type,
            absl::FunctionRef<void(const std::string&, std::string_view)> visit) const;
  void log_unreadable(int16_t type) const;

  const coordinator::MaterializedState& state_;
  coordinator::View view_;
  std::string_view group_id_;
};

}  // namespace cluster::groups
