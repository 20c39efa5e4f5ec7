// The types of an Avro schema, and what is done with them.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "cmd/schema/json.h"
#include "cmd/schema/schema.h"

namespace schema::avro {

enum class Kind : uint8_t {
  kNull,
  kBoolean,
  kInt,
  kLong,
  kFloat,
  kDouble,
  kBytes,
  kString,
  kRecord,
  kEnum,
  kFixed,
  kArray,
  kMap,
  kUnion,
};

std::string_view name_of(Kind kind);

struct Name {
  std::string space;
  std::string name;

  std::string full() const { return space.empty() ? name : space + "." + name; }
};

struct Node;

struct Field {
  std::string_view name;
  const Node* type = nullptr;
  const Json* source = nullptr;

  const Json* default_value() const { return source->find("default"); }
};

struct Node {
  Kind kind = Kind::kNull;
  const Json* source = nullptr;
  bool is_imported = false;
  Name name = {};
  std::vector<Name> aliases = {};
  std::vector<Field> fields = {};
  // Of the fields, or of the symbols of an enum.
  absl::flat_hash_map<std::string_view, size_t> positions = {};
  // The branches of a union, or the one type of items or values.
  std::vector<const Node*> parts = {};
  size_t size = 0;  // of a fixed

  bool is_named() const { return kind >= Kind::kRecord && kind <= Kind::kFixed; }
  // As a union knows it.
  std::string label() const { return is_named() ? name.full() : std::string(name_of(kind)); }
  const std::vector<Json>& symbols() const { return (*source)["symbols"].items(); }
};

// A schema with its imports.  The nodes point into the documents.
struct Types {
  std::deque<Json> documents;
  std::deque<Node> nodes;
  const Node* root = nullptr;
};

wire::Status read_types(std::string_view text, const std::vector<Import>& imports, Origin origin,
                        Types& into);
wire::Result<std::string> print(const Node& root, Form form);
std::vector<std::string> compare(const Node& reader, const Node& writer);

// A union with several branches beside null names the branch: {"string": "a"}.  Bytes are characters up
// to U+00FF, and decimals are numbers.
wire::Result<std::string> decode(const Node& root, std::string_view data);
// Also takes the value of a union without its branch, and defaults for missing fields.
wire::Result<std::string> encode(const Node& root, const Json& value);

}  // namespace schema::avro
