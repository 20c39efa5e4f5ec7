// The types of an Avro schema, and what is done with them.
#pragma once

#include <compare>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "cmd/schema/avro/avro.h"
#include "wire/json/tree/json.h"

namespace schema::avro {

using wire::Json;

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
  std::string_view space;
  std::string_view name;

  std::string full() const {
    return std::string(space).append(space.empty() ? "" : ".").append(name);
  }
  auto operator<=>(const Name&) const = default;
};

struct Node;

struct Field {
  std::string_view name;
  const Node* type = nullptr;
  const Json* source = nullptr;
  const Json* default_value = nullptr;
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

// The attributes that the specification does not define, and those of logical types, in the written order.
std::vector<const Json*> other_attributes(const Node& type);
std::vector<const Json*> other_attributes(const Field& field);
// "descending" or "ignore"; empty for "ascending".
std::string order_of(const Field& field);

// Docs and aliases.
enum class Notes : bool { kIgnore, kCompare };
// Whether the two differ only in their spelling, such as the order of attributes.
bool are_equal(const Node& first, const Node& second, Notes notes);
// Types that are equal with their notes have the same hash.
size_t outline_of(const Node& root);

enum class Dialect : uint8_t {
  // A union with several branches beside null names the branch: {"string":"a"}.  Decimals are numbers.
  kPlain,
  // The same, with dates and times as the text of RFC 3339.
  kReadable,
  // As Avro's library for C prints it: all unions name their branch, decimals are bytes, and the text is ASCII.
  kAvroC,
  // As Confluent's tools in Java print it: all unions but the root have the full name of their branch, and
  // decimals are bytes.
  kJava,
};
// Bytes are characters up to U+00FF.  If the root is of the type bytes, its data has no length, here and in the
// encoders: Confluent's serializers write it so.
wire::Result<std::string> decode(const Node& root, std::string_view data, Dialect dialect);
// Takes the plain dialect, and ordinary JSON: a union without its branch, no member for a field that has a
// default or may be null, numbers in strings, and dates and times as text.
wire::Result<Encoded> encode(const Node& root, const Json& value);
// Takes what the JsonDecoder of Avro's library for Java takes.
wire::Result<std::string> encode_as_java(const Node& root, const Json& value);

}  // namespace schema::avro
