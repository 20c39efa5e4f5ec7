// Reads the graph of a JSON Schema from its documents.
#include <algorithm>
#include <array>
#include <set>

#include <fmt/core.h>

#include "cmd/schema/json_schema/nodes.h"

namespace schema::json_schema {
namespace {

constexpr std::array<std::string_view, 16> kKindNames{
    "null",  "boolean", "string", "number", "object", "array", "true", "false",
    "const", "enum",    "allOf",  "anyOf",  "oneOf",  "not",   "if",   "$ref"};

constexpr size_t kReferenceChainMax = 100;
constexpr size_t kPatternsMax = 5'000;

// What the value of a keyword must be.
enum class Value : uint8_t { kCount, kNumber, kLimit, kText, kFlag, kList, kNames, kMap, kAny };

struct Keyword {
  std::string_view name;
  Value value;
  Kind concerns = Kind::kAnything;  // values of this type
};

constexpr Keyword kKeywords[] = {
    {"minLength", Value::kCount, Kind::kString},
    {"maxLength", Value::kCount, Kind::kString},
    {"pattern", Value::kText, Kind::kString},
    {"format", Value::kText, Kind::kString},
    {"minimum", Value::kNumber, Kind::kNumber},
    {"maximum", Value::kNumber, Kind::kNumber},
    {"exclusiveMinimum", Value::kLimit, Kind::kNumber},
    {"exclusiveMaximum", Value::kLimit, Kind::kNumber},
    {"multipleOf", Value::kNumber, Kind::kNumber},
    {"properties", Value::kMap, Kind::kObject},
    {"patternProperties", Value::kMap, Kind::kObject},
    {"additionalProperties", Value::kAny, Kind::kObject},
    {"unevaluatedProperties", Value::kAny, Kind::kObject},
    {"propertyNames", Value::kAny, Kind::kObject},
    {"required", Value::kNames, Kind::kObject},
    {"minProperties", Value::kCount, Kind::kObject},
    {"maxProperties", Value::kCount, Kind::kObject},
    {"dependencies", Value::kMap, Kind::kObject},
    {"dependentRequired", Value::kMap, Kind::kObject},
    {"dependentSchemas", Value::kMap, Kind::kObject},
    {"items", Value::kAny, Kind::kArray},
    {"prefixItems", Value::kList, Kind::kArray},
    {"additionalItems", Value::kAny, Kind::kArray},
    {"contains", Value::kAny, Kind::kArray},
    {"minItems", Value::kCount, Kind::kArray},
    {"maxItems", Value::kCount, Kind::kArray},
    {"uniqueItems", Value::kFlag, Kind::kArray},
    {"enum", Value::kList},
    {"allOf", Value::kList},
    {"anyOf", Value::kList},
    {"oneOf", Value::kList},
    {"$ref", Value::kText},
    {"title", Value::kText},
    {"description", Value::kText},
};

// What it must be instead; null if it is right.
const char* expected_instead(const Json& json, Value value) {
  switch (value) {
    case Value::kCount:
      return json.is_number() && is_multiple(json.real(), 1) ? nullptr : "a whole number";
    case Value::kNumber:
      return json.is_number() ? nullptr : "a number";
    case Value::kLimit:  // a boolean in draft 4
      return json.is_number() || json.is_boolean() ? nullptr : "a number";
    case Value::kText:
      return json.is_string() ? nullptr : "a string";
    case Value::kFlag:
      return json.is_boolean() ? nullptr : "true or false";
    case Value::kList:
      return json.is_array() ? nullptr : "a list";
    case Value::kNames:
      return json.is_array() && std::ranges::all_of(json.items(), &Json::is_string)
                 ? nullptr
                 : "a list of names";
    case Value::kMap:
      return json.is_object() ? nullptr : "an object";
    case Value::kAny:
      break;
  }
  return nullptr;
}

bool is_limit(const std::string& keyword) {
  return keyword.starts_with("min") || keyword.starts_with("max") ||
         keyword.starts_with("exclusive") || keyword == "multipleOf" || keyword == "pattern" ||
         keyword == "uniqueItems";
}

class Parser {
 public:
  Parser(Graph& graph, Origin origin) : graph_(graph), origin_(origin) {}

  wire::Status run() {
    use_draft_of(graph_.documents.root());
    graph_.root = read(graph_.documents.root());
    // Not by recursion: references may form a chain of any length.
    for (size_t next = 0; next < references_.size() && problem_.empty(); ++next) {
      Node& reference = *references_[next];
      const auto target = graph_.documents.target_of(*reference.source);
      if (!target) return target.error();
      is_since_2019_ = reference.is_since_2019;
      use_draft_of(*target->resource);
      reference.parts = {read(*target->schema)};
    }
    if (!problem_.empty()) return invalid(problem_);
    for (const Node* node : references_) {
      for (size_t hops = 0; node->kind == Kind::kReference; node = node->parts.front()) {
        if (++hops <= kReferenceChainMax) continue;
        return invalid(fmt::format("\"$ref\": {} leads to no schema within {} references",
                                   (*node)["$ref"].text(), kReferenceChainMax));
      }
    }
    return {};
  }

 private:
  void use_draft_of(const Json& resource) {
    const std::string& draft = resource["$schema"].text();
    if (draft.empty()) return;
    is_since_2019_ =
        draft.find("2019-09") != std::string::npos || draft.find("2020-12") != std::string::npos;
  }

  // Reading goes on behind a problem; the first one is reported.
  void fail(std::string why) {
    if (problem_.empty()) problem_ = std::move(why);
  }

  Node& add(Kind kind, const Json& source) {
    return graph_.nodes.emplace_back(Node{&source, kind, is_since_2019_});
  }

  const Node* read_if_present(const Json& holder, std::string_view keyword) {
    const Json* const json = holder.find(keyword);
    return json == nullptr ? nullptr : read(*json);
  }

  const Node* read(const Json& json) {
    if (const auto known = known_.find(&json); known != known_.end()) return known->second;
    if (!json.is_object() && !json.is_boolean())
      fail(fmt::format("{} is no schema: that is an object, true or false", excerpt(json)));
    if (!json.is_object() || json.items().empty()) {
      const bool is_false = json.is_boolean() && !json.is_true();
      const Node*& shared = is_false ? nothing_ : anything_;
      if (shared == nullptr) shared = &add(is_false ? Kind::kNothing : Kind::kAnything, json);
      return shared;
    }
    std::vector<const Node*> demands = read_demands(json);
    if (demands.size() == 1) return known_[&json] = demands.front();
    Node& node = add(demands.empty() ? Kind::kAnything : Kind::kAllOf, json);
    node.parts = std::move(demands);
    return known_[&json] = &node;
  }

  std::vector<const Node*> read_demands(const Json& json) {
    std::vector<const Node*> demands;
    if (json["$ref"].is_string()) {
      demands.push_back(references_.emplace_back(&add(Kind::kReference, json)));
      if (!is_since_2019_) return demands;  // these drafts ignore the keywords beside it
    }
    const std::set<Kind> concerned = check_keywords(json);
    if (json.find("enum") != nullptr) demands.push_back(&add(Kind::kEnum, json));
    if (json.find("const") != nullptr) demands.push_back(&add(Kind::kConst, json));
    for (const Kind kind : {Kind::kAllOf, Kind::kAnyOf, Kind::kOneOf}) {
      const Json& branches = json[name_of(kind)];
      if (!branches.is_array()) continue;
      Node& node = add(kind, json);
      for (const Json& branch : branches.items()) node.parts.push_back(read(branch));
      demands.push_back(&node);
    }
    for (const Kind kind : {Kind::kNot, Kind::kCondition}) {
      const Node* const first = read_if_present(json, name_of(kind));
      if (first == nullptr) continue;
      Node& node = add(kind, json);
      node.parts = {first};
      if (kind == Kind::kCondition)
        node.parts = {first, read_if_present(json, "then"), read_if_present(json, "else")};
      demands.push_back(&node);
    }
    if (const Json* const type = json.find("type")) {
      demands.push_back(read_type(*type, json));
      return demands;
    }
    for (const Kind kind : concerned) {
      Node& node = read_typed(kind, json);
      node.is_typed = false;
      demands.push_back(&node);
    }
    return demands;
  }

  // Returns the types that they are about.
  std::set<Kind> check_keywords(const Json& json) {
    std::set<Kind> concerned;
    for (const Json& member : json.items()) {
      const auto* const keyword = std::ranges::find(kKeywords, member.name(), &Keyword::name);
      if (keyword == std::end(kKeywords)) continue;
      const bool is_note = is_since_2019_ && keyword->name == "format";
      if (keyword->concerns != Kind::kAnything && !is_note) concerned.insert(keyword->concerns);
      const char* const expected = expected_instead(member, keyword->value);
      // Draft 3 has "required": true in a property.  As Confluent's registry, we take it in no object.
      const bool has_effect = json["type"].text() == name_of(keyword->concerns) ||
                              keyword->concerns != Kind::kObject || !json["type"].is_string();
      if (expected != nullptr && has_effect && origin_ == Origin::kNew)
        fail(fmt::format("\"{}\" is {}, not {}", member.name(), expected, excerpt(member)));
    }
    if (json["pattern"].is_string()) check_pattern(json["pattern"].text());
    return concerned;
  }

  void check_pattern(const std::string& pattern) {
    if (origin_ == Origin::kStored || !patterns_.insert(pattern).second) return;
    if (patterns_.size() > kPatternsMax)
      return fail(fmt::format("it has more than {} different patterns", kPatternsMax));
    if (Pattern(pattern).is_malformed())
      fail(fmt::format("the pattern {} is malformed", excerpt(Json::string(pattern))));
  }

  const Node* read_type(const Json& type, const Json& json) {
    if (type.is_array() && std::ranges::none_of(type.items(), &Json::is_array)) {
      Node& node = add(Kind::kAnyOf, json);
      std::set<std::string_view> seen;
      for (const Json& each : type.items()) {
        if (seen.insert(each.text()).second) node.parts.push_back(read_type(each, json));
      }
      return &node;
    }
    const bool is_integer = type.text() == "integer";
    const auto* const end = kKindNames.begin() + static_cast<size_t>(Kind::kAnything);
    const auto* const name =
        std::find(kKindNames.begin(), end, is_integer ? "number" : type.text());
    if (name == end) {
      fail(
          fmt::format("\"type\" is null, boolean, string, integer, number, object or array, not {}",
                      excerpt(type)));
      return &add(Kind::kAnything, json);
    }
    Node& node = read_typed(static_cast<Kind>(name - kKindNames.begin()), json);
    node.is_integer = is_integer;
    return &node;
  }

  Node& read_typed(Kind kind, const Json& json) {
    Node& node = add(kind, json);
    node.has_limits = std::ranges::any_of(json.items(), is_limit, &Json::name);
    if (kind == Kind::kObject) read_object(node);
    if (kind == Kind::kArray) read_array(node);
    return node;
  }

  Additional read_additional(const Json& holder, std::string_view keyword,
                             std::string_view fallback) {
    const Json* json = holder.find(keyword);
    if (json == nullptr) json = holder.find(fallback);
    if (json == nullptr) return {};
    return json->is_boolean() ? Additional{json->is_true()} : Additional{true, read(*json)};
  }

  void read_object(Node& node) {
    const Json& json = *node.source;
    Members members;
    for (const Json& property : json["properties"].items())
      members.properties[property.name()] = read(property);
    for (const Json& pattern : json["patternProperties"].items()) {
      check_pattern(pattern.name());
      members.patterns.emplace_back(&pattern, read(pattern));
    }
    node.additional = read_additional(json, "additionalProperties", "unevaluatedProperties");
    members.names = read_if_present(json, "propertyNames");
    for (const std::string_view keyword :
         {"dependencies", "dependentRequired", "dependentSchemas"}) {
      if (!is_since_2019_ && keyword != "dependencies") continue;
      for (const Json& each : json[keyword].items()) {
        if (each.is_array()) members.dependent_names[each.name()] = &each;
        if (!each.is_array()) members.dependent_schemas[each.name()] = read(each);
      }
    }
    static const Members kNoDemands;
    const bool is_empty = members.properties.empty() && members.patterns.empty() &&
                          members.names == nullptr && members.dependent_names.empty() &&
                          members.dependent_schemas.empty();
    node.members = is_empty ? &kNoDemands : &graph_.members.emplace_back(std::move(members));
  }

  void read_array(Node& node) {
    const Json& json = *node.source;
    const bool has_prefix = is_since_2019_ && json["prefixItems"].is_array();
    const Json& positions = json[has_prefix ? "prefixItems" : "items"];
    if (positions.is_array()) {
      for (const Json& position : positions.items()) node.parts.push_back(read(position));
    } else if (!is_since_2019_ || !positions.is_true()) {
      node.items = read_if_present(json, "items");
    }
    node.additional =
        read_additional(json, has_prefix ? "items" : "additionalItems", "unevaluatedItems");
    node.contains = read_if_present(json, "contains");
  }

  Graph& graph_;
  const Origin origin_;
  bool is_since_2019_ = false;
  absl::flat_hash_map<const Json*, const Node*> known_;
  // The schemas without keywords share these.
  const Node* anything_ = nullptr;
  const Node* nothing_ = nullptr;
  std::vector<Node*> references_;
  std::set<std::string_view> patterns_;
  std::string problem_;
};

}  // namespace

std::string_view name_of(Kind kind) {
  return kKindNames[static_cast<size_t>(kind)];
}

const Node& resolved(const Node& node) {
  return node.kind == Kind::kReference ? resolved(*node.parts.front()) : node;
}

wire::Status read_graph(std::string_view text, const std::vector<Import>& imports, Origin origin,
                        Graph& into) {
  if (auto added = into.documents.add("", text); !added) return added;
  for (const Import& import : imports) {
    if (auto added = into.documents.add(import.name, import.text); !added)
      return invalid(fmt::format("the reference {}: {}", import.name, added.error().detail));
  }
  return Parser(into, origin).run();
}

}  // namespace schema::json_schema
