// Keys and values of Confluent's serializers, as JSON and from it.
//
//   byte 0, the schema's id as 4 bytes big-endian, the data
//   or the data alone, and the header __key_schema_id or __value_schema_id: byte 1, the guid as 16 bytes
//
// With Protobuf, the indexes of the message follow the id or the guid.  Not thread-safe; it blocks.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "cmd/services/registry/reading/registry_client.h"
#include "wire/records/record.h"

namespace registry {

enum class Part : bool { kKey, kValue };

struct Decoded {
  std::string schema;  // its id or guid
  schema::Type type = schema::Type::kAvro;
  std::string json;
};

class RecordDecoder {
 public:
  using ToJson =
      std::function<wire::Result<std::string>(const schema::Schema&, std::string_view data)>;

  explicit RecordDecoder(RegistryClient registry, ToJson to_json = &schema::Schema::decode)
      : registry_(std::move(registry)), to_json_(std::move(to_json)) {}

  // Nothing if the part names no schema.  An error says why it does not decode; with NETWORK_EXCEPTION that is
  // the registry's fault.
  std::optional<wire::Result<Decoded>> decode(std::string_view topic,
                                              const wire::RecordView& record, Part part);

 private:
  using Time = std::chrono::steady_clock::time_point;
  struct Known {
    wire::Result<schema::SchemaPtr> schema;
    Time until;
  };

  // The schema of the last key or value, which the next one nearly always has, too.
  struct Recent {
    std::string topic;
    std::string name;
    schema::SchemaPtr schema;
  };

  wire::Result<schema::SchemaPtr> find(const std::string& target);

  RegistryClient registry_;
  ToJson to_json_;
  std::map<std::string, Known> known_;
  size_t known_bytes_ = 0;
  std::optional<Known> outage_;
  Recent recent_key_;
  Recent recent_value_;
};

class RecordEncoder {
 public:
  // With the latest version of the subject.  `message`: see Schema::encode().
  static wire::Result<RecordEncoder> of_subject(const RegistryClient& registry,
                                                std::string_view subject, std::string message);
  // `name` is for messages, such as "version 2 of orders-value".
  static wire::Result<RecordEncoder> of_schema(std::string name, int32_t id,
                                               schema::SchemaPtr schema, std::string message);

  // False if the schema is for objects or scalars, so that an array can only be a list of values.
  bool takes_arrays() const;
  // See Schema::cell_json().
  std::string cell_json(std::string_view column, std::optional<std::string_view> cell) const {
    return schema_->cell_json(column, cell, message_);
  }

  wire::Result<std::string> encode(std::string_view json) const;
  // Also tells of input that could be meant in another way.
  using Warn = std::function<void(const std::string&)>;
  wire::Result<std::string> encode(std::string_view json, const Warn& warn) const;

 private:
  RecordEncoder() = default;

  wire::Result<std::string> encode_data(std::string_view json, const Warn& warn) const;

  std::string name_;
  std::string prefix_;
  schema::SchemaPtr schema_;
  std::string message_;
};

// Whether serializers change or check the data by these rules, for example to encrypt a field.
bool has_data_rules(const wire::Json& rule_set);

}  // namespace registry
