// A JSON Schema as a graph in which each node makes one kind of demand, and what is done with it.
//
// An object with several kinds, such as "type" and "enum", becomes an allOf of them.  A list of types
// becomes an anyOf.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/schema/json_schema/documents.h"
#include "cmd/schema/schema.h"
#include "wire/json/tree/json.h"

namespace re2 {
class RE2;
}

namespace schema::json_schema {

using wire::Json;

enum class Kind : uint8_t {
  kNull,
  kBoolean,
  kString,
  kNumber,
  kObject,
  kArray,
  kAnything,
  kNothing,
  kConst,
  kEnum,
  kAllOf,
  kAnyOf,
  kOneOf,
  kNot,
  kCondition,
  kReference,
};

// The type or the keyword.
std::string_view name_of(Kind kind);

class Pattern {
 public:
  explicit Pattern(const std::string& text);

  // What no dialect accepts, such as a missing bracket.
  bool is_malformed() const;
  // Nothing if it cannot be evaluated, or only with too much backtracking.
  std::optional<bool> is_found_in(std::string_view text) const;
  // What that takes at worst, in steps of a comparison.
  size_t cost_of(std::string_view text) const;

 private:
  struct Backtracking;

  std::shared_ptr<const re2::RE2> expression_;
  std::shared_ptr<const Backtracking> backtracking_;  // for what RE2 lacks, such as lookahead
};

// Keeps the first patterns of a schema compiled, which takes longer than to check a whole record.
// Any thread may use it.
class PatternCache {
 public:
  // REQUIRES: the text outlives this.
  Pattern compiled(const std::string& text) const;

 private:
  mutable std::mutex mutex_;
  mutable std::map<std::string_view, Pattern> patterns_;
};

struct Node;

// What an object or an array may have beyond its listed properties or positions.
struct Additional {
  bool is_allowed = true;
  const Node* schema = nullptr;
};

// What an object demands of its members.  Most nodes have none of this.
struct Members {
  using ByName = std::map<std::string_view, const Node*>;

  ByName properties;
  std::vector<std::pair<const Json*, const Node*>> patterns;  // the pattern is the name
  const Node* names = nullptr;
  std::map<std::string_view, const Json*> dependent_names;
  ByName dependent_schemas;
};

struct Node {
  const Json* source = nullptr;  // which has the limits
  Kind kind = Kind::kAnything;
  bool is_since_2019 = false;  // its draft
  // False: it comes from a keyword without "type", and says nothing about values of other types.
  bool is_typed = true;
  bool is_integer = false;
  // False spares each value the search for keywords such as "minimum", "pattern" and "uniqueItems".
  bool has_limits = false;
  // The branches; the positions of an array; if, then and else; or the one of not and $ref.
  std::vector<const Node*> parts = {};
  const Node* items = nullptr;  // for all of an array
  const Node* contains = nullptr;
  Additional additional = {};
  const Members* members = nullptr;  // of kObject

  bool is_combination() const { return kind >= Kind::kAllOf && kind <= Kind::kOneOf; }
  const Json& operator[](std::string_view keyword) const { return (*source)[keyword]; }
};

struct Graph {
  Documents documents;
  std::deque<Node> nodes;
  std::deque<Members> members;
  const Node* root = nullptr;
};

wire::Status read_graph(std::string_view text, const std::vector<Import>& imports, Origin origin,
                        Graph& into);
// Follows references.  REQUIRES: read_graph() has succeeded, so they have an end.
const Node& resolved(const Node& node);

std::vector<std::string> compare(const Node& reader, const Node& writer, Policy policy);
// INVALID_REQUEST has the path in the value and the keyword.  "format" is only a note, as the drafts allow.
wire::Status validate(const Node& root, const Json& value, const PatternCache& patterns);
// The same verdict, without the cost of a message.
bool is_allowed(const Node& root, const Json& value, const PatternCache& patterns);

// With the rounding of decimal fractions in mind: 0.3 is a multiple of 0.1.
bool is_multiple(long double value, long double of);

}  // namespace schema::json_schema
